package invoice_test

import (
	"slices"
	"strings"
	"testing"

	"cadastre/fsm/core"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
)

// TestDropFeeHasALineOfItsOwn: it is earned at once, unlike the term that it comes with.
func TestDropFeeHasALineOfItsOwn(t *testing.T) {
	w := billingtest.January(t)
	var rules registry.TLDPolicy
	w.Read(func(tx *store.ReadTx) error { tld, _ := tx.TLD("example"); rules = tld.Policy; return nil })
	rules.RedemptionDays, rules.PendingDeleteDays, rules.DropFees = 0, 0, []registry.DropFee{{Days: 1, AmountMinor: 30000}}
	put := w.Build("operator", "tld_put", `"name": "example", "roid": "T"`)
	put.GetTldPut().Policy = core.PolicyToProto(&rules)
	w.MustApply(put)
	w.Now = w.Now.AddDate(0, 0, 6)
	w.Do("e-zero", "domain_delete", `"name": "e-zero.example"`)
	w.Do("d-exempt", "domain_create", `"name": "e-zero.example", "roid": "D", "fee": {"amount_minor": 31001}`)
	w.CloseMonth()
	for what, want := range map[string]string{
		"lines": ",example,drop-fee,,,,2026-01,2026-01,1,300.00,300.00,\n", "rows": ",drop-fee,e-zero.example,", "balances": ",320.02,",
	} {
		if got := w.Write(invoice.Request{What: what, Registrar: "d-exempt"}); !strings.Contains(got, want) {
			t.Errorf("%s:\n%s\nwant in it:\n%s", what, got, want)
		}
	}
	line := invoice.InvoiceLine{Description: "Drop fee, .example", Quantity: 1, UnitPrice: "300.00", Sum: "300.00"}
	if !slices.ContainsFunc(w.Documents(), func(d *invoice.InvoiceDocument) bool { return slices.Contains(d.Lines, line) }) {
		t.Errorf("no invoice has the line %+v", line)
	}
}
