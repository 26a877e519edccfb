package invoice_test

import (
	"slices"
	"testing"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func TestTotalsNameTheCreditNotesOfTheMonth(t *testing.T) {
	d := newDesk(t)
	month := registry.MonthOf(d.Now)
	reference := d.asks("one")
	d.pays(reference, 1210)
	d.Do("operator", "billing_book", `"registrar": %q, "kind": "credit", "invoice": %q, "amount_minor": 400, "text": "goodwill"`,
		reference, d.readRequest(reference).Invoices[0].Number)
	d.CloseMonth()
	d.View(func(tx *store.ReadTx) {
		totals, err := invoice.ReadTotals(tx, month)
		logtest.Check(t, err)
		const want = "Besides the invoices, credit notes of the month give back 4.00 EUR and 0.84 of tax."
		if s := totals.Totals[0]; s.Invoiced != "10.00" || s.Tax != "2.10" || !slices.Contains(totals.Notes(), want) {
			t.Errorf("the totals are %+v, with the notes %q", s, totals.Notes())
		}
	})
	if net := d.sumOf("tax", "net"); net != "6.00" {
		t.Errorf("tax.csv has %s", net)
	}
}
