package portal

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"cadastre/query/listing"
	"cadastre/store"
)

// crowd gives reg-a so many contacts with the address, whose ids sort before all others.
func (w *world) crowd(address string, count int) {
	w.t.Helper()
	var lines []string
	for n := range count {
		lines = append(lines, fmt.Sprintf(`reg-a contact_create {"id": "a-%04d", "email": %q, "postal": [{"type": "int", "name": "A", "city": "Bern", "country_code": "CH"}]}`, n, address))
	}
	w.Must(lines...)
}

func TestContactsElsewhereLockNobodyOut(t *testing.T) {
	w := newWorld(t)
	w.crowd("bert@mail.test", 1010)
	bert := w.as("bert")
	bert.get("/names").is(http.StatusOK, "bert.example", "more contacts than this site can list")
	bert.get("/data?after=a-1005").is(http.StatusOK, "Mx <b>bert</b>")
	if body := bert.get("/data?after=a-1005").Body.String(); !strings.Contains(body, "/data/a-1009/erasure") {
		t.Errorf("the last contact cannot ask for erasure: %s", body)
	}

	for n := 0; n < 1010; n += 5 { // now only names of a TLD without the site use them
		contacts := ""
		for i := 1; i < 5; i++ {
			contacts += fmt.Sprintf(`,{"role": "tech", "id": "a-%04d"}`, n+i)
		}
		w.Must(fmt.Sprintf(`reg-a domain_create {"name": "customer-%d.other", "registrant": "a-%04[1]d", "contacts": [%s]}`, n, contacts[1:]))
	}
	w.as("bert").get("/names").is(http.StatusOK, "bert.example").lacks("more contacts than")
}

func TestNoRegistrarEndsALoginOrLiftsItsLimit(t *testing.T) {
	const address = "bert@mail.test"
	w := newWorld(t)
	w.crowd(address, 3)
	link, _, _ := w.loginLink(address), w.loginLink(address), w.loginLink(address)
	w.Must(`reg-a contact_delete {"id": "a-0000"}`, `reg-a contact_update {"id": "a-0001", "email": "other@mail.test"}`)
	must(t, w.server.sendLink(t.Context(), linkRequest{address: address, language: "en"}))
	w.View(func(tx *store.ReadTx) {
		if notices, _, err := listing.Notices(tx, "contact:bert", "", 0); len(notices) != 3 || err != nil {
			t.Errorf("staff see %d login mails, want three: %v", len(notices), err)
		}
	})
	bert := w.client()
	bert.post(link).leadsTo("/names")
	w.Must(`reg-a contact_update {"id": "a-0002", "email": "other@mail.test"}`)
	bert.get("/names").is(http.StatusOK, "bert.example")
	w.requireConsistent()
}

// Staff shut out whoever has got into a mailbox by changing the address, also if other contacts keep it.
func TestHouseRegistrarAndLastContactEndALogin(t *testing.T) {
	w := newWorld(t)
	w.contact("reg-a", "alone", "alone@mail.test")
	for id, registrar := range map[string]string{"holder": "nic", "alone": "reg-a"} {
		session, link := w.as(id), w.loginLink(id+"@mail.test")
		w.Must(fmt.Sprintf(`%s contact_update {"id": %q, "email": "safe@mail.test"}`, registrar, id))
		w.requireConsistent()
		w.Must(fmt.Sprintf(`%s contact_update {"id": %q, "email": "%[2]s@mail.test"}`, registrar, id))
		session.get("/names").leadsTo("/login")
		w.client().post(link).is(http.StatusNotFound)
	}
}

func TestEveryListedRequestCanBeDownloaded(t *testing.T) {
	if atOnce := limits[limitDocuments][0]; atOnce < maxRequestsListed {
		t.Errorf("downloads stop after %v documents", atOnce)
	}
}
