package fsm_test

import (
	"fmt"
	"testing"
)

// TestTokenSparesPremiumNames: a promotion for a TLD does not give its premium names away unless it
// says so. A token from before that rule keeps its meaning.
func TestTokenSparesPremiumNames(t *testing.T) {
	w := newWorldAt(t, 5)
	w.must(`operator tld_put @tld.json`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 9000000}`)
	w.must(`reg-a contact_create @contact.json`)
	w.must(`operator allocation_token_create {"token_sha256": ` + sumOf("old") + `, "tld": "example", "price_minor": 100}`)
	w.must(`operator feature_level_raise {"level": 6}`)
	for _, c := range []struct {
		label, token string
		isPremium    bool
		want         int64
	}{
		{"old", "", true, 100},
		{"plain", `"tld": "example", "price_minor": 100`, false, 100},
		{"bank", `"tld": "example", "price_minor": 100`, true, 1000000},
		{"half", `"tld": "example", "discount_percent": 50`, true, 1000000},
		{"asked", `"tld": "example", "discount_percent": 50, "includes_premium": true`, true, 500000},
		{"named", `"name": "named.example", "price_minor": 100`, true, 100},
	} {
		if c.isPremium {
			w.must(`operator premium_load {"tld": "example", "names": [{"label": "` + c.label + `", "class": "top", "create_price_minor": 1000000, "renew_price_minor": 1000}]}`)
		}
		if c.token != "" {
			w.must(`operator allocation_token_create {"token_sha256": ` + sumOf(c.label) + `, ` + c.token + `}`)
		}
		create := func(fee int64) int64 {
			return w.apply(w.command("reg-a", "domain_create", fmt.Sprintf(
				`{"name": "%s.example", "registrant": "c-one", "fee": {"amount_minor": %d}, "allocation_token_sha256": %s}`, c.label, fee, sumOf(c.label)))).GetChargedMinor()
		}
		if less, charged := create(c.want-1), create(c.want); less != 0 || charged != c.want {
			t.Errorf("%s: charged %d for a fee that is too low and %d for %d", c.label, less, charged, c.want)
		}
	}
}
