package fsm_test

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/test/filled"
)

// TestEveryPolicyFieldTravels sets every field of a policy, also those of later versions,
// and requires that it comes through the log's form unchanged.
func TestEveryPolicyFieldTravels(t *testing.T) {
	var full registry.TLDPolicy
	filled.Fill(&full)
	message := core.PolicyToProto(&full)
	for _, part := range []protoreflect.Message{message.ProtoReflect(), message.GetSigning().ProtoReflect(), message.GetRdds().ProtoReflect()} {
		list := part.Descriptor().Fields()
		for i := range list.Len() {
			if !part.Has(list.Get(i)) {
				t.Errorf("%s is lost on the way into the log", list.Get(i).FullName())
			}
		}
	}
	if diff := cmp.Diff(full, core.PolicyFromProto(message), cmpopts.EquateComparable(netip.Addr{})); diff != "" {
		t.Errorf("a policy changes on its way through the log (-before +after):\n%s", diff)
	}
}
