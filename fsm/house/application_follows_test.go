package house_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestWaitingApplicationFollowsOnlyItsCustomersContact(t *testing.T) {
	const postal = `"postal": [{"type": "loc", "name": %q, "city": "Bern", "country_code": "CH"}]`
	const moved = `"postal": [{"type": "loc", "address": {"city": "Thun", "country_code": "CH"}}]`
	for name, c := range map[string]struct{ registrar, person, want string }{
		"the customer":                {"house", "Ann", "found@mail.test Thun"},
		"another holder":              {"house", "Bob", "lost@mail.test Bern"},
		"another registrar's contact": {"rival", "Ann", "lost@mail.test Bern"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.Do("operator", "registrar_create", `"id": "rival", "roid": "R", "currency": "EUR", "tlds": ["example"]`)
			s.settle()
			s.Do(c.registrar, "contact_create", `"id": "ann", "roid": "C", "email": "lost@mail.test", `+postal, c.person)
			s.appliesAs("AAAAAAAAAA", "new", "lost@mail.test", "Ann")
			s.Do(c.registrar, "contact_update", `"id": "ann", "email": "found@mail.test", `+moved)
			s.View(func(tx *store.ReadTx) {
				application, _ := tx.PortalRequest("AAAAAAAAAA")
				if got := application.Address + " " + application.Holder.Postal.City; got != c.want {
					t.Errorf("the application has %s, want %s", got, c.want)
				}
				hasMoved := application.Address != "lost@mail.test"
				if left := tx.PortalRequestsOf(registry.AddressKeyOf("lost@mail.test")); hasMoved && len(left) > 0 {
					t.Errorf("the old mailbox still has %d requests", len(left))
				}
			})
		})
	}
}
