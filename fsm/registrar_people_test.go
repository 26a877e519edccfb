package fsm_test

import (
	"slices"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func worldWithPeople(t *testing.T) *world {
	w := newWorld(t)
	w.must(`operator tld_put @tld.json`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 2500}`)
	w.must(`operator registrar_create {"id": "reg-b", "roid": "RB", "currency": "EUR", "tlds": ["example"]}`)
	w.must(`operator person_set {"name": "tom", "registrar": "reg-a", "roles": [10]}`)
	w.must(`operator person_set {"name": "bill", "registrar": "reg-a", "roles": [11]}`)
	w.must(`operator person_set {"name": "mia", "registrar": "reg-a", "roles": [12]}`)
	w.must(`operator person_set {"name": "bea", "registrar": "reg-b", "roles": [12]}`)
	w.must(`tom@reg-a contact_create @contact.json`)
	w.must(`tom@reg-a domain_create {"name": "one.example", "registrant": "c-one", "auth_info": $AUTH}`)
	return w
}

func TestPeopleSendRegistrarsCommands(t *testing.T) {
	w := worldWithPeople(t)
	const done, role = "ok", "the roles of"
	for _, step := range [][2]string{
		{`bill@reg-a domain_delete {"name": "one.example"}`, role},
		{`bill@reg-a poll_ack {"sequence": 1}`, role},
		{`bea@reg-b domain_delete {"name": "one.example"}`, "sponsored by another"},
		{`bea@reg-a domain_delete {"name": "one.example"}`, "no such person"},
		{`mia@reg-a! domain_lock {"name": "one.example"}`, "this kind of actor"},
		{`mia@reg-a domain_create {"name": "two.example", "registrant": "c-one", "auth_info": $AUTH}`, "charged=10.00"},
		{`mia@reg-a domain_create {"name": "three.example", "registrant": "c-one", "auth_info": $AUTH}`, "do not cover"},

		{`tom@reg-a registrar_update {"id": "reg-a", "add_sources": ["192.0.2.0/24"]}`, done},
		{`tom@reg-a registrar_update {"id": "reg-a", "low_balance_minor": 0}`, role},
		{`bill@reg-a registrar_update {"id": "reg-a", "low_balance_minor": 1000}`, done},
		{`bill@reg-a registrar_update {"id": "reg-a", "low_balance_minor": 1, "remove_sources": ["192.0.2.0/24"]}`, role},
		{`mia@reg-a registrar_update {"id": "reg-a", "low_balance_minor": 1, "deposit_minor": 100}`, role},
		{`mia@reg-a registrar_update {"id": "reg-a", "change_limit": 0}`, role},
		{`mia@reg-a registrar_update {"id": "reg-b", "low_balance_minor": 1}`, role},
		{`reg-a registrar_update {"id": "reg-a", "low_balance_minor": 1}`, "this kind of actor"},

		{`operator registrar_update {"id": "reg-a", "state": 2}`, done},
		{`tom@reg-a domain_delete {"name": "one.example"}`, "suspended"},
		{`mia@reg-a registrar_update {"id": "reg-a", "state": 1}`, role},
		{`tom@reg-a poll_ack {"sequence": 1}`, done}, // of the low balance
		{`operator registrar_update {"id": "reg-a", "state": 1}`, done},
		{`operator! freeze {"on": true}`, done},
		{`tom@reg-a domain_delete {"name": "one.example"}`, "stopped all changes"},
	} {
		if got := w.run(step[0]); !strings.Contains(got, step[1]) {
			t.Errorf("%s: %s, want %q", step[0], got, step[1])
		}
	}
}

func TestHistoryNamesThePersonBesideTheRegistrar(t *testing.T) {
	w := worldWithPeople(t)
	w.must(`reg-a domain_update {"name": "one.example", "add_statuses": ["clientHold"]}`)
	w.must(`mia@reg-a domain_update {"name": "one.example", "remove_statuses": ["clientHold"]}`)
	var got []string
	err := w.store.View(func(tx *store.ReadTx) error {
		d, _ := tx.Domain(registry.DomainName("one.example"))
		tx.History(d.ROID, func(v *store.Version) bool {
			got = append(got, v.Person+"@"+v.Actor)
			return true
		})
		return nil
	})
	if want := []string{"tom@reg-a", "@reg-a", "mia@reg-a"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("history by %v (%v), want %v", got, err, want)
	}
}
