package migration_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/escrow/migration"
	"cadastre/store"
)

// decide sends a command of staff, and lets the ticks finish it.
func (w *world) decide(verb, fields string) {
	w.T.Helper()
	w.do("operator", verb, "%s", fields)
	w.pass(w.now().Add(time.Hour))
}

// adaTable has one contact, of which the cells give roid, sponsor, created_at and email.
func adaTable(t *testing.T, cells string) *migration.Tables {
	return &migration.Tables{Contacts: writeFile(t, "c.csv", "id,roid,sponsor,created_at,email,name,city,country_code\nada,"+cells+",Ada,Town,US\n")}
}

func TestACorrectedFileDoesNotBringBackAnErasedContact(t *testing.T) {
	for _, c := range []struct{ first, second, want string }{
		{",acme,,ada@b.test", ",acme,2020-01-01,ada@b.test", "0 1 map[]"},
		{",acme,,ada@b.test", ",beta,,ada@b.test", "0 1 map[]"},
		{",acme,,ada@b.test", "C1-X,acme,,ada@b.test", "0 0 map[other_data:1]"},
		{"C1-X,acme,2020-01-01,ada@b.test", "C1-X,acme,2020-01-02,ada@b.test", "0 1 map[]"},
		{"C1-X,acme,2020-01-01,ada@b.test", "C2-X,acme,2020-01-01,other@b.test", "1 0 map[]"},
		{",acme,2020-01-01,ada@b.test", ",acme,2027-03-01T00:30:00Z,other@b.test", "1 0 map[]"},
	} {
		w := newWorld(t, date("2027-03-01"))
		w.take(adaTable(t, c.first), migration.Options{})
		w.decide("contact_erase", `"id": "ada"`)
		for _, dryRun := range []bool{true, false} {
			s, _, err := w.try(adaTable(t, c.second), migration.Options{DryRun: dryRun})
			if got := fmt.Sprint(must(s, err).Contacts.Created, " ", s.Contacts.Refused, " ", s.Losses); got != c.want {
				t.Errorf("%s after %s: created, refused and lost %s, want %s", c.second, c.first, got, c.want)
			}
		}
	}
}

func TestAFileDoesNotBringBackErasedFormerValues(t *testing.T) {
	for name, change := range map[string]func(*world){
		"by an import":     func(w *world) { w.take(adaTable(t, ",acme,,new@b.test"), migration.Options{}) },
		"by its registrar": func(w *world) { w.do("acme", "contact_update", `"id": "ada", "email": "new@b.test"`) },
	} {
		t.Run("changed "+name, func(t *testing.T) {
			w := newWorld(t, date("2027-03-01"))
			w.enable("acme")
			w.take(adaTable(t, ",acme,,old@b.test"), migration.Options{})
			change(w)
			w.decide("contact_erase", `"id": "ada", "former": true`)
			for _, cells := range []string{",acme,,old@b.test", ",acme,2020-01-01,old@b.test"} {
				s := w.take(adaTable(t, cells), migration.Options{}, "contact ada\t")
				want(t, "0 new@b.test", s.Contacts.Created, w.contact("ada").Email)
			}
		})
	}
}

func TestACorrectedFileDoesNotBringBackADeletedName(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	file := func(cells string) *migration.Tables {
		return domainTable(t, "name,sponsor,created_at,expires_at\na.example,"+cells+",2030-01-01\n")
	}
	w.take(file("acme,"), migration.Options{})
	w.decide("domain_server_delete", `"name": "a.example", "now": true`)
	for _, cells := range []string{"acme,2020-01-01", "beta,"} {
		w.take(file(cells), migration.Options{}, "a.example\tit was imported before")
		w.View(func(tx *store.ReadTx) { want(t, "false", tx.HasDomain("a.example")) })
	}
	want(t, "1", w.take(file("beta,2027-03-01T00:30:00Z"), migration.Options{}).Domains.Created) // registered anew at the other registry
}

func TestACorrectedFileDoesNotBringBackADeletedHost(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.enable("acme")
	file := func(cells string) *migration.Tables {
		return &migration.Tables{Hosts: writeFile(t, "h.csv", "name,roid,sponsor,created_at\nns.elsewhere.test,"+cells+"\n")}
	}
	w.take(file(",acme,"), migration.Options{})
	w.do("acme", "host_delete", `"name": "ns.elsewhere.test"`)
	w.pass(w.now().Add(time.Hour))
	for _, cells := range []string{",acme,2020-01-01", ",beta,", "H1-X,acme,"} {
		for _, dryRun := range []bool{true, false} {
			s := w.take(file(cells), migration.Options{DryRun: dryRun}, "ns.elsewhere.test\tit was imported before")
			want(t, "0 map[other_data:1]", s.Hosts.Created, s.Losses)
		}
		w.View(func(tx *store.ReadTx) { want(t, "false", tx.HasHost("ns.elsewhere.test")) })
	}
	want(t, "1", w.take(file(",beta,2027-03-01T00:30:00Z"), migration.Options{}).Hosts.Created) // created anew at the other registry
}

func TestANameOfARemovedTLDThatStaysAwayIsALoss(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.enable("acme")
	file := domainTable(t, "name,sponsor,expires_at\na.example,acme,2030-01-01\n")
	w.take(file, migration.Options{})
	w.decide("domain_server_delete", `"name": "a.example", "now": true`)
	w.recreateTLD()
	want(t, "map[other_data:1]", w.take(file, migration.Options{}, "before its TLD was removed").Losses)
}

func TestANameThatFollowingDeletedIsALoss(t *testing.T) {
	w := newFollower(t, date("2027-03-01"))
	const one = "name,sponsor,expires_at\na.example,acme,2030-01-01\n"
	both := domainTable(t, one+"b.example,acme,2030-01-01\n")
	w.take(both, migration.Options{})
	w.take(domainTable(t, one), migration.Options{})
	want(t, "<nil>", w.finish())
	want(t, "map[other_data:1]", w.take(both, migration.Options{AfterFinish: true}, "b.example\tan import deleted it").Losses)
}
