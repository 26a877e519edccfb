package admin

import (
	"strings"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

func TestZeroTagIsNotImported(t *testing.T) {
	// The words 0x0100, 0x030d, 0xffff and 0xfbf3 add up to 0x1ffff, which folds to 0 (RFC 4034 appendix B).
	keys := []registry.ZoneKey{{Role: registry.KeyZSK, Algorithm: 13, PublicKey: []byte{0xff, 0xff, 0xfb, 0xf3}}}
	_, err := new(Service).sealImported(keys, []*clusterpb.KeyPair{{PrivateKey: []byte{1}}})
	if err == nil || !strings.Contains(err.Error(), "key tag 0") {
		t.Errorf("got %v, want a refusal", err)
	}
}
