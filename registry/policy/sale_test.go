package policy_test

import (
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

func TestOrderOfPrices(t *testing.T) {
	from := time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	until := from.AddDate(0, 1, 0)
	const create, renew, transfer, restore = registry.OperationCreate, registry.OperationRenew, registry.OperationTransfer, registry.OperationRestore
	tld := &registry.TLD{Name: "example", Policy: registry.TLDPolicy{
		CreatePriceMinor: 1001, RenewPriceMinor: 700, TransferPriceMinor: 900, RestorePriceMinor: 4000,
		PremiumNames: []registry.PremiumName{{Label: "gold", Class: "A", CreatePriceMinor: 5000, RenewPriceMinor: 2000, RestorePriceMinor: 8000}},
		Promotions: []registry.Promotion{
			{Name: "all", From: from, Until: until, Operations: []registry.Operation{create, transfer}, DiscountPercent: 10},
			{Name: "two years", From: from, Until: until, Operations: []registry.Operation{create}, Years: []uint32{2}, PriceMinor: 300},
			{Name: "partner", From: from, Until: until, Operations: []registry.Operation{renew, restore}, Registrars: []registry.RegistrarID{"partner"}, PriceMinor: 800, IncludesPremium: true},
		},
	}}
	for name, test := range map[string]struct {
		sale  policy.Sale
		minor int64
		by    string
	}{
		"before it begins":             {policy.Sale{Operation: create, Years: 1, At: from.Add(-time.Millisecond)}, 1001, ""},
		"rounded down":                 {policy.Sale{Operation: create, Years: 1, At: from}, 900, "all"},
		"at its end":                   {policy.Sale{Operation: create, Years: 1, At: until}, 1001, ""},
		"the lowest, not the sum":      {policy.Sale{Operation: create, Years: 2, At: from}, 600, "two years"},
		"a transfer with further year": {policy.Sale{Operation: transfer, Years: 2, At: from}, 1440, "all"},
		"premium is spared":            {policy.Sale{Operation: create, Name: "gold.example", Years: 1, At: from}, 5000, ""},
		"unless it says so":            {policy.Sale{Operation: renew, Name: "gold.example", Registrar: "partner", Years: 3, At: from}, 2400, "partner"},
		"never above the list":         {policy.Sale{Operation: renew, Registrar: "partner", Years: 1, At: from}, 700, ""},
		"a restore":                    {policy.Sale{Operation: restore, Registrar: "partner", At: from}, 800, "partner"},
		"another registrar":            {policy.Sale{Operation: restore, Registrar: "other", At: from}, 4000, ""},
		"the price of a token":         {policy.Sale{Operation: create, Years: 1, At: from, Token: &registry.AllocationToken{HasPrice: true, PriceMinor: 9900}}, 9900, ""},
		"a better token":               {policy.Sale{Operation: create, Years: 1, At: from, Token: &registry.AllocationToken{DiscountPercent: 50}}, 500, ""},
		"a worse token":                {policy.Sale{Operation: create, Years: 1, At: from, Token: &registry.AllocationToken{DiscountPercent: 5}}, 900, "all"},
	} {
		if test.sale.Name == "" {
			test.sale.Name = "plain.example"
		}
		if got := policy.Price(nil, tld, test.sale); got.Amount.Minor() != test.minor || got.Promotion != test.by {
			t.Errorf("%s: %d by %q, want %d by %q", name, got.Amount.Minor(), got.Promotion, test.minor, test.by)
		}
	}
}
