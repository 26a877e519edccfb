package fsm_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
)

// TestTooManyAddressesFromBeforeCanOnlyBecomeFewer: a host that collected addresses at level 4
// keeps them, and its sponsor can exchange and remove them.
func TestTooManyAddressesFromBeforeCanOnlyBecomeFewer(t *testing.T) {
	w := newWorldAt(t, 4)
	addresses := func(from, to int) string {
		var list []string
		for n := from; n <= to; n++ {
			list = append(list, fmt.Sprintf("%q", base64Of(n)))
		}
		return "[" + strings.Join(list, ", ") + "]"
	}
	for _, line := range []string{
		"operator tld_put @tld.json",
		`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 1000000}`,
		"reg-a contact_create @contact.json",
		`reg-a domain_create {"name": "one.example", "registrant": "c-one"}`,
		`reg-a host_create {"name": "ns1.one.example", "addresses": ` + addresses(1, 13) + `}`,
		`reg-a host_update {"name": "ns1.one.example", "add_addresses": ` + addresses(14, 20) + `}`,
		`operator feature_level_raise {"level": 5}`,
		`reg-a host_update {"name": "ns1.one.example", "remove_addresses": ` + addresses(1, 1) + `, "add_addresses": ` + addresses(21, 21) + `}`,
		`reg-a host_update {"name": "ns1.one.example", "remove_addresses": ` + addresses(2, 3) + `}`,
	} {
		w.must(line)
	}
	if got := w.run(`reg-a host_update {"name": "ns1.one.example", "add_addresses": ` + addresses(1, 1) + `}`); !strings.HasPrefix(got, "parameter value refused by policy") {
		t.Errorf("a host with 18 addresses gets another one: %s", got)
	}
}

// base64Of is an address of 192.0.2.0/24 as commands have it.
func base64Of(last int) string {
	return base64.StdEncoding.EncodeToString([]byte{192, 0, 2, byte(last)})
}
