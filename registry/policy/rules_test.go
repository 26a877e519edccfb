package policy_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
)

// TestNamesCostTheSameBesideLongLists: what is looked up of a name allocates no more beside ten
// thousand labels, many of them in other scripts, than beside one.
func TestNamesCostTheSameBesideLongLists(t *testing.T) {
	allocations := func(labels int) float64 {
		p := registry.TLDPolicy{IDNTables: []string{"ru"}}
		for i := range labels {
			label, err := idn.ALabel(fmt.Sprintf("привет%d", i))
			if err != nil {
				t.Fatal(err)
			}
			p.ReservedLabels = append(p.ReservedLabels, label, fmt.Sprint("taken", i))
			p.PremiumNames = append(p.PremiumNames, registry.PremiumName{Label: fmt.Sprint("gold", i), Class: "tier"})
		}
		tld := &registry.TLD{Name: "example", Policy: p, Rules: &registry.WorkedOut{}}
		return testing.AllocsPerRun(10, func() {
			name := registry.DomainName("plain.example")
			named, err := policy.IDNOf(tld, name, "", "")
			if err != nil || policy.CheckRegistrable(nil, registry.MaxFeatureLevel, tld, name) != nil || policy.CheckReservedVariant(nil, registry.MaxFeatureLevel, tld, name, named, false) != nil {
				t.Fatal("the name is refused")
			}
			if prices := policy.PricesOfNew(nil, tld, name, tld.CreatedAt); prices.IsPremium() {
				t.Fatal("the name is a premium one")
			}
		})
	}
	if few, many := allocations(1), allocations(10_000); many > few {
		t.Errorf("a name takes %v allocations beside 10 000 labels, and %v beside one", many, few)
	}
}
