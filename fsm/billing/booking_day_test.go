package billing_test

import "testing"

func TestReversalCountsOnTheDayOfAnUndatedPayment(t *testing.T) {
	w := oneAccount(t)
	passTo(w, "2026-01-30T09:00:00Z")
	wrong := w.Do("operator", "billing_book", `"registrar": "acme", "kind": "payment", "amount_minor": 777`).GetLedgerRow()
	passTo(w, "2026-02-02T09:00:00Z")
	w.Do("operator", "billing_book", `"registrar": "acme", "kind": "reversal", "undoes": %d, "text": "never came"`, wrong)
	closeAt(w, "2026-02-03T09:00:00Z", "2026-01")
	wantIn(w, "rows", "2026-01", ",-7.77,", ",7.77,")
}
