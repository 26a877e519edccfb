package invoice_test

import (
	"strings"
	"testing"

	"cadastre/query/invoice"
	"cadastre/store"
)

func TestStatusWarnsOfWhatAClosingCannotTakeBack(t *testing.T) {
	w := january(t)
	want := func(parts ...string) {
		t.Helper()
		w.view(func(tx *store.ReadTx) error {
			got := invoice.ReadStatus(tx).Warnings
			for i, part := range parts {
				if i >= len(got) || !strings.Contains(got[i], part) {
					t.Errorf("the warnings %q lack %q", got, part)
				}
			}
			if len(got) > len(parts) {
				t.Errorf("too many warnings: %q", got)
			}
			return nil
		})
	}
	want()
	w.now = w.now.AddDate(0, 2, 0)
	w.must("operator", "billing_settings", `"seller": {"name": "R", "country": "NL", "registration_number": "1"}, "tax": {"category": "O"}`)
	want("The ledger begins in 2026-01", "no bank account in EUR")
}
