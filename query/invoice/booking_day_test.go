package invoice_test

import "testing"

func TestReversalCountsOnTheDayOfAnUndatedPayment(t *testing.T) {
	w := oneAccount(t)
	w.passTo("2026-01-30T09:00:00Z")
	wrong := w.must("operator", "billing_book", `"registrar": "acme", "kind": "payment", "amount_minor": 777`).GetLedgerRow()
	w.passTo("2026-02-02T09:00:00Z")
	w.must("operator", "billing_book", `"registrar": "acme", "kind": "reversal", "undoes": %d, "text": "never came"`, wrong)
	w.closeAt("2026-02-03T09:00:00Z", "2026-01")
	w.wantIn("rows", "2026-01", ",-7.77,", ",7.77,")
}
