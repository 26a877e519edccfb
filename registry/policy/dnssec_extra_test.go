package policy_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/registry/policy"
)

func TestAPolicyAddsDSAlgorithms(t *testing.T) {
	tld := &registry.TLD{}
	tld.Policy.ExtraDSAlgorithms = []uint32{18}
	for algorithm, want := range map[uint8]bool{5: false, 13: true, 18: true, 19: false} {
		err := policy.CheckDelegationSigner(tld, &registry.DelegationSigner{Algorithm: algorithm, DigestType: 2, Digest: make([]byte, 32)})
		if (err == nil) != want {
			t.Errorf("algorithm %d: %v", algorithm, err)
		}
	}
}
