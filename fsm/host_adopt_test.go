package fsm_test

import (
	"testing"
)

// TestHostsAreAdoptedAfterTheLevelIsRaised: a TLD that came at level 4 left its name servers
// outside. They find their domains, registered or not yet, without an operator.
func TestHostsAreAdoptedAfterTheLevelIsRaised(t *testing.T) {
	w := newWorldAt(t, 4)
	for _, line := range []string{
		"operator tld_put @tld.json",
		`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 1000000}`,
		`operator registrar_create {"id": "reg-b", "roid": "RB", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 1000000}`,
		"reg-b contact_create @contact.json",
		`reg-a host_create {"name": "ns1.hoster.new"}`,
		`reg-a host_create {"name": "ns1.later.new"}`,
		"operator tld_put @tld_new.json",
		`operator registrar_update {"id": "reg-b", "add_tlds": ["new"]}`,
		`reg-b domain_create {"name": "hoster.new", "registrant": "c-one"}`,
		`operator feature_level_raise {"level": 5}`,
	} {
		w.must(line)
	}
	w.tickAll()
	w.must(`reg-b domain_create {"name": "later.new", "registrant": "c-one"}`)
	for _, host := range []string{"ns1.hoster.new", "ns1.later.new"} {
		w.must(`reg-b host_update {"name": "` + host + `", "add_addresses": ["wAACCg=="]}`)
	}
}
