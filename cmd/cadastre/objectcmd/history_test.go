package objectcmd

import (
	"testing"

	"cadastre/admin/jsondoc"
)

func TestHistoryShowsAmounts(t *testing.T) {
	for _, test := range []struct{ name, value, want string }{
		{"low_balance_minor", "12345", "low_balance: 123.45"},
		{"premium_names", "label=gold renew_price_minor=50000", "premium_names: label=gold renew_price=500.00"},
		{"key", "257 3 13 AbC==", "key: 257 3 13 AbC=="},
	} {
		if got := factText(jsondoc.Fact{Name: test.name, Value: test.value}); got != test.want {
			t.Errorf("%q, want %q", got, test.want)
		}
	}
}
