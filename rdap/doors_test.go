package rdap_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"cadastre/rdap"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/whois"
)

// TestNoDoorShowsWhatADomainWithholds asks for a person in every way, as every kind of asker:
// nobody learns more than from the answer about the person's domains.
func TestNoDoorShowsWhatADomainWithholds(t *testing.T) {
	var st *store.Store
	ended := []byte(strings.Repeat("e", 32))
	w := newSearchWorld(t, func(tx *store.Tx) {
		tx.PutDisclosureGrant(&registry.DisclosureGrant{ID: "G9", Requester: "late", CertificateSHA256: ended, CreatedAt: made, ExpiresAt: dataTime.Add(-1)})
		for _, name := range []registry.DomainName{"one.example", "signed.example"} { // moved to reg-b, with the contacts of reg-a
			old, _ := tx.Domain(name)
			next := *old
			next.Sponsor = "reg-b"
			tx.PutDomain(old, &next)
		}
		thin, _ := tx.Domain("one.thin")
		tx.DeleteDomain(thin)
	}, func(cfg *rdap.Config) { st, _ = cfg.Viewer.(*store.Store) })
	for _, who := range []struct {
		asker
		sees int // of the secrets, in the answer about the domain
	}{
		{asker{"the public", "", nil}, 0},
		{asker{"the losing registrar", "reg-a", registrarFingerprint}, 0},
		{asker{"the gaining registrar", "reg-b", otherFingerprint}, 1}, // the handle, as in EPP
		{asker{"a requester", "", wideFingerprint}, len(secrets()) - 1},
		{asker{"a requester for the TLD", "", grantFingerprint}, len(secrets()) - 1},
		{asker{"a requester whose grant has ended", "", ended}, 0},
	} {
		shown := func(path string) (seen []string) {
			body := w.ask(path, who.registrar, who.fingerprint).Body.String()
			body = strings.ReplaceAll(body, "https://rdap.example"+path, "") // what was asked is said again
			for _, secret := range secrets() {
				if secret != "c-one" && strings.Contains(body, secret) {
					seen = append(seen, secret)
				}
			}
			return seen
		}
		known := shown("/domain/one.example")
		if len(known) != who.sees {
			t.Errorf("%s sees %q of the domain, want %d", who.title, known, who.sees)
		}
		if who.registrar == "reg-a" { // its own object, with nothing that says whose it is now
			known = secrets()
		}
		for _, path := range []string{"/entity/C1-EX", "/entity/c1-ex", "/entity/c-one", "/entities?handle=C1-EX", "/entities?handle=c-one", "/entities?handle=c-o*", "/entities?fn=Secret%20Person", "/entities?fn=sec*",
			"/entities?fn=" + url.QueryEscape("Geheime") + "*", "/domains?name=one*", "/domains?name=one.example", "/domains?nsLdhName=ns1.one.example", "/domains/reverse_search/entity?handle=C1-EX", "/nameserver/ns1.one.example",
			"/lookup?name=one.example", "/help"} {
			for _, secret := range shown(path) {
				if !slices.Contains(known, secret) {
					t.Errorf("%s sees %q at %s", who.title, secret, path)
				}
			}
		}
		if who.registrar == "reg-a" {
			if got, _ := w.find(t, "/domains/reverse_search/entity?handle=C1-EX", who.registrar, who.fingerprint); got != nil {
				t.Errorf("%s is told that its contact is used by %q", who.title, got)
			}
		}
	}
	if err := st.View(func(tx *store.ReadTx) error {
		for _, line := range []string{"one.example", "contact C1-EX", "contact c-one", "nameserver ns1.one.example"} {
			answer := strings.ReplaceAll(string(whois.Answer(tx, line, dataTime)), line, "")
			for _, secret := range secrets() {
				if strings.Contains(answer, secret) {
					t.Errorf("port 43 answers %q with %q", line, secret)
				}
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

// TestNobodyCountsContacts: to the public a contact that is there is as one that is not, by any of
// its names.
func TestNobodyCountsContacts(t *testing.T) {
	w := newSearchWorld(t, nil)
	for _, path := range []string{"/entity/%s", "/entities?handle=%s"} {
		for _, pair := range [][2]string{{"C1-EX", "C7-EX"}, {"c-one", "c-xxx"}, {"c-open", "c-opxx"}} {
			there, absent := strings.ReplaceAll(path, "%s", pair[0]), strings.ReplaceAll(path, "%s", pair[1])
			a, b := w.ask(there, "", nil), w.ask(absent, "", nil)
			if a.Code != b.Code || strings.ReplaceAll(a.Body.String(), pair[0], pair[1]) != b.Body.String() {
				t.Errorf("%s is answered %d %s\nand %s %d %s", there, a.Code, a.Body, absent, b.Code, b.Body)
			}
		}
	}
}

func person(id, roid, name string, more ...registry.PostalInfo) *registry.Contact {
	return &registry.Contact{Provenance: registry.Provenance{ROID: registry.ROID(roid), Sponsor: "reg-b"}, ID: registry.ContactID(id), Postal: append([]registry.PostalInfo{{Type: "int", Name: name}}, more...)}
}

// TestTheHandleOfAHolderLeadsToHim, also if somebody has a contact of that id, and to nobody when
// he is gone.
func TestTheHandleOfAHolderLeadsToHim(t *testing.T) {
	var gone *registry.Contact
	w := newSearchWorld(t, func(tx *store.Tx) {
		tx.PutContact(nil, person("C1-EX", "C9-EX", "Somebody Else"))
		gone = person("gone", "C8-EX", "Gone")
		tx.PutContact(nil, gone)
		tx.PutContact(nil, person("C8-EX", "C10-EX", "Somebody Else"))
	})
	for _, path := range []string{"/entity/C1-EX", "/entity/c1-ex"} {
		if got := property(decode(t, w.ask(path, "", wideFingerprint), http.StatusOK), "fn"); len(got) < 4 || got[3] != "Secret Person" {
			t.Errorf("%s is %v", path, got)
		}
	}
	if key := w.record.entries[0].Key; key != "C1-EX" {
		t.Errorf("on record is %q, which does not say who was shown", key)
	}
	if got, _ := w.find(t, "/domains/reverse_search/entity?handle=C1-EX&fieldSet=id", "", wideFingerprint); !slices.Equal(got, []string{"one.example", "signed.example"}) {
		t.Errorf("his domains are %q", got)
	}
	if got, _ := w.find(t, "/entities?handle=C1-EX", "", wideFingerprint); !slices.Equal(got, []string{"C1-EX"}) {
		t.Errorf("a search by his handle finds %q", got)
	}
	w = newSearchWorld(t, func(tx *store.Tx) {
		tx.PutContact(nil, gone)
		tx.DeleteContact(gone)
		tx.PutContact(nil, person("C8-EX", "C10-EX", "Somebody Else"))
	})
	if got := w.ask("/entity/C8-EX", "", wideFingerprint); got.Code != http.StatusNotFound {
		t.Errorf("the handle of somebody who is gone is answered %d %s", got.Code, got.Body)
	}
}

// TestWhoHasNoDomainIsNotPublished: it was for a domain that he agreed to it.
func TestWhoHasNoDomainIsNotPublished(t *testing.T) {
	w := newSearchWorld(t, func(tx *store.Tx) {
		for _, test := range []struct{ id, name string }{{"jane-1", "Jane Gone"}, {"jane-2", "Jane Holder"}, {"jane-3", "Jane Billing"}, {"jane-4", "Jane Thin"}} {
			c := person(test.id, strings.ToUpper(test.id)+"-EX", test.name)
			c.Disclose = &registry.Disclose{Flag: true, Fields: []string{"name.int", "email"}}
			tx.PutContact(nil, c)
		}
		putDomains(tx, "jane-2", "jane%d.example", 1)
		putDomains(tx, "jane-4", "jane%d.thin", 1)
		tx.PutDomain(nil, &registry.Domain{Provenance: registry.Provenance{ROID: "BILL", Sponsor: "reg-a"}, Name: "billed.example", TLD: "example", Contacts: []registry.DomainContact{{Role: registry.RoleBilling, ID: "jane-3"}}})
	})
	names := func(fingerprint []byte) (all []string) {
		for _, e := range list(at(decode(t, w.ask("/entities?fn=jane*&count=true", "", fingerprint), http.StatusOK), "entitySearchResults")) {
			all = append(all, str(property(e, "fn")[3]))
		}
		return all
	}
	if got := names(nil); !slices.Equal(got, []string{"Jane Holder"}) {
		t.Errorf("everybody is shown %q", got)
	}
	if got := names(wideFingerprint); len(got) != 4 {
		t.Errorf("a requester finds %q", got)
	}
}

// TestWhoSeesAllSeesBothForms: in both scripts, and with both addresses; a search finds either
// name, and the person once.
func TestWhoSeesAllSeesBothForms(t *testing.T) {
	w := newSearchWorld(t, func(tx *store.Tx) {
		c := person("ivan", "C5-EX", "I. Petrov", registry.PostalInfo{Type: "loc", Name: "Иван Сергеевич Петров", Street: []string{"ул. Ленина 1, кв. 7"}})
		c.Email, c.AdditionalEmail = "first@example.net", registry.AdditionalEmail{Address: "иван@example.net", Primary: true}
		c.Disclose = &registry.Disclose{Flag: true, Fields: []string{"name.int", "email"}}
		tx.PutContact(nil, c)
		tx.PutContact(nil, person("anna", "C6-EX", "Anna Mueller", registry.PostalInfo{Type: "loc", Name: "Anna Müller"}))
		putDomains(tx, "ivan", "ivan%d.example", 1)
	})
	whole, public := w.ask("/domain/ivan0.example", "", wideFingerprint).Body.String(), w.ask("/domain/ivan0.example", "", nil).Body.String()
	for secret, isOpen := range map[string]bool{"I. Petrov": true, "Иван Сергеевич Петров": false, "кв. 7": false, "иван@example.net": true, "first@example.net": false} {
		if !strings.Contains(whole, secret) || strings.Contains(public, secret) != isOpen {
			t.Errorf("%q is in the whole answer: %t, and in that to the public: %t", secret, strings.Contains(whole, secret), strings.Contains(public, secret))
		}
	}
	for name, want := range map[string]string{"Иван Сергеевич Петров": "C5-EX", "ИВАН*": "C5-EX", "i. petrov": "C5-EX", "anna*": "C6-EX", "ANNA MÜLLER": "C6-EX"} {
		if got, _ := w.find(t, "/entities?count=true&fn="+url.QueryEscape(name), "", wideFingerprint); !slices.Equal(got, []string{want}) {
			t.Errorf("a search for %s finds %q", name, got)
		}
	}
	if got := w.ask("/entities?fn="+url.QueryEscape("Иван*"), "", nil).Code; got != http.StatusNotFound {
		t.Errorf("everybody finds him by the name that is not shown: %d", got)
	}
}
