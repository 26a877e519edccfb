package check_test

import (
	"strings"
	"testing"

	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

func TestTaxThatCameBackTwiceIsFound(t *testing.T) {
	w := newWorld(t, registry.MaxFeatureLevel)
	month, tax := registry.MonthOf(w.Now), registry.Tax{Category: registry.TaxStandard, Rate: 2100}
	for n, i := range []store.Invoice{
		{Number: "A-000001", Net: money.Of(100)}, {Number: "A-000002", Net: money.Of(-100), Undoes: "A-000001"}, {Number: "A-000003", Net: money.Of(-100), Corrects: "A-000001"},
	} {
		i.Sequence, i.Registrar, i.Currency, i.Month, i.TaxAmount = uint64(n+1), "reg-a", "EUR", month, money.Of(tax.On(i.Net.Minor()))
		i.Sums = store.TaxedSums{{SoldIn: month, Tax: tax, Net: i.Net, TaxAmount: i.TaxAmount}}
		w.write(func(tx *store.Tx) {
			tx.AddInvoice(&i)
			tx.PutBooks(&store.Books{LastInvoice: i.Sequence})
		})
		isFound := false
		w.View(func(tx *store.ReadTx) {
			err := check.Run(t.Context(), tx, check.Options{}, func(p check.Problem) { isFound = isFound || strings.Contains(p.String(), "more tax was given back") })
			if err != nil || isFound != (i.Corrects != "") {
				t.Errorf("after %s it is found: %v (%v)", i.Number, isFound, err)
			}
		})
	}
}
