package registry_test

import (
	"testing"

	"cadastre/registry"
)

func TestMod97(t *testing.T) {
	// The usual examples of a creditor reference and of an IBAN.
	for text, isRight := range map[string]bool{"RF18539007547034": true, "GB82WEST12345698765432": true, "RF18539007547043": false, "rf18539007547034": false, "1": false} {
		if got := registry.Mod97(text); (got == 1) != isRight {
			t.Errorf("Mod97(%q) = %d", text, got)
		}
	}
	a, b := registry.PaymentReference("reg-a"), registry.PaymentReference("reg-A")
	if registry.Mod97(a) != 1 || len(a) != 20 || a == b {
		t.Errorf("the references are %s and %s", a, b)
	}
}

func TestTaxRoundsHalfAwayFromZero(t *testing.T) {
	for net, want := range map[int64]int64{2250: 473, -2250: -473, 2: 0, 3: 1, 4e18: 84e16} {
		if got := (registry.Tax{Rate: 2100}).On(net); got != want {
			t.Errorf("21 percent of %d is %d, want %d", net, got, want)
		}
	}
}
