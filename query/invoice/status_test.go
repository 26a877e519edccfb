package invoice_test

import (
	"strings"
	"testing"

	"cadastre/query/invoice"
	"cadastre/store"
	"cadastre/test/billingtest"
)

func TestStatusWarnsOfWhatAClosingCannotTakeBack(t *testing.T) {
	w := billingtest.January(t)
	want := func(parts ...string) {
		t.Helper()
		w.Read(func(tx *store.ReadTx) error {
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
	w.Now = w.Now.AddDate(0, 2, 0)
	w.Do("operator", "billing_settings", `"seller": {"name": "R", "country": "NL", "registration_number": "1"}, "tax": {"category": "O"}`)
	want("no bank account in EUR")
}
