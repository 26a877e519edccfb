package health

import (
	"slices"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

func TestKeysForParentAfterARestore(t *testing.T) {
	key := func(state registry.KeyState) *clusterpb.ZoneKey {
		return &clusterpb.ZoneKey{State: uint32(state), Ds: "a record", HeldBy: []string{"n1"}}
	}
	active, other := key(registry.KeyActive), key(registry.KeyRestored)
	want := func(when string, keys ...*clusterpb.ZoneKey) {
		t.Helper()
		if got := KeysForParent([]*clusterpb.ZoneKey{active, other}); !slices.Equal(got, keys) {
			t.Errorf("%s: %v, want %v", when, got, keys)
		}
	}
	want("the active key is confirmed", active)
	other.AwaitsConfirmation = true
	want("none is confirmed", active, other)
	other.AwaitsConfirmation, other.State, other.DsSeenAtMs = false, uint32(registry.KeyPublished), 1
	want("the restored key is confirmed", other)
}
