package invoice_test

import (
	"slices"
	"strings"
	"testing"

	"cadastre/fsm/core"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// TestDropFeeHasALineOfItsOwn: it is earned at once, unlike the term that it comes with.
func TestDropFeeHasALineOfItsOwn(t *testing.T) {
	w := january(t)
	var rules registry.TLDPolicy
	w.view(func(tx *store.ReadTx) error { tld, _ := tx.TLD("example"); rules = tld.Policy; return nil })
	rules.RedemptionDays, rules.PendingDeleteDays, rules.DropFees = 0, 0, []registry.DropFee{{Days: 1, AmountMinor: 30000}}
	put := w.command("operator", "tld_put", `"name": "example", "roid": "T"`)
	put.GetTldPut().Policy = core.PolicyToProto(&rules)
	w.apply(put)
	w.now = w.now.AddDate(0, 0, 6)
	w.must("e-zero", "domain_delete", `"name": "e-zero.example"`)
	w.must("d-exempt", "domain_create", `"name": "e-zero.example", "roid": "D", "fee": {"amount_minor": 31001}`)
	w.closeMonth()
	for what, want := range map[string]string{
		"lines": ",example,drop-fee,,,,2026-01,2026-01,1,300.00,300.00,\n", "rows": ",drop-fee,e-zero.example,", "balances": ",320.02,",
	} {
		if got := w.write(invoice.Request{What: what, Registrar: "d-exempt"}); !strings.Contains(got, want) {
			t.Errorf("%s:\n%s\nwant in it:\n%s", what, got, want)
		}
	}
	line := invoice.InvoiceLine{Description: "Drop fee, .example", Quantity: 1, UnitPrice: "300.00", Sum: "300.00"}
	if !slices.ContainsFunc(w.documents(), func(d *invoice.InvoiceDocument) bool { return slices.Contains(d.Lines, line) }) {
		t.Errorf("no invoice has the line %+v", line)
	}
}
