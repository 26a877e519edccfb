package registry_test

import (
	"testing"

	"cadastre/registry"
)

func TestOneMailboxHasOneKey(t *testing.T) {
	for _, test := range []struct {
		a, b   string
		isSame bool
	}{
		{"Jo@Mail.Test", "jo@mail.test", true},
		{"jo@bücher.test", "jo@xn--bcher-kva.test", true},
		{"JO@BÜCHER。test", "jo@XN--BCHER-KVA.test", true},
		{"jo@mail.test.", "jo@mail.test", true},
		{"jürg@bücher.test", "jürg@xn--bcher-kva.test", true},
		{"İpek@mail.test", "ipek@mail.test", false},
		{"\u212Aim@mail.test", "kim@mail.test", false}, // the sign for kelvin
		{"jo@straße.test", "jo@strasse.test", false},
		{"no address", "nor this", false},
	} {
		if isSame := registry.AddressKeyOf(test.a) == registry.AddressKeyOf(test.b); isSame != test.isSame {
			t.Errorf("%q and %q have the same key: %t", test.a, test.b, isSame)
		}
		if differs := registry.AddressKeyOf(test.a) != registry.AddressKeyAsWritten(test.a); differs != registry.HasOlderAddressKey(test.a) {
			t.Errorf("the keys of %q differ: %t, but HasOlderAddressKey says otherwise", test.a, differs)
		}
	}
}
