package policy_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/registry/policy"
)

func TestNewTLDFitsTheLevel(t *testing.T) {
	for _, test := range []struct {
		level       uint32
		given, want registry.TransferCodes
		warnings    int
	}{
		{9, registry.OwnCodeOnly, 0, 1},
		{9, registry.CodesOfContacts, 0, 0},
		{9, 0, 0, 0},
		{10, registry.OwnCodeOnly, registry.OwnCodeOnly, 0},
	} {
		tld := &registry.TLD{Policy: registry.TLDPolicy{TransferCodes: test.given}}
		warnings := policy.FitNewTLD(tld, test.level)
		if tld.Policy.TransferCodes != test.want || len(warnings) != test.warnings {
			t.Errorf("%+v: got %q with the warnings %q", test, tld.Policy.TransferCodes, warnings)
		}
	}
}
