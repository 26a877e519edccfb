package api_test

import (
	"strings"
	"testing"
)

func TestStoryAPIHouseOrders(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.addPerson("clerk", "--role support")
	s.addPerson("books", "--role finance")
	s.addPerson("local", "--role support --tld test")
	staff, clerk := s.as("operator"), s.as("clerk")
	const domain, order = " /v1/domains/direct.example", `{"name": "direct.example", "registrant": "walk-in", "name_servers": [{"name": "ns.direct.invalid"}]}`
	clerk.call("POST /v1/domains", order).is(403)
	staff.call("POST /v1/registrars", `{"id": "nic", "name": "Registry", "currency": "EUR", "tlds": ["example", "test"], "house": true}`).is(201, `{"epp_password": ""}`)
	clerk.call("POST /v1/contacts", `{"id": "walk-in", "email": "w@mail.invalid", "postal": [{"name": "W", "city": "Bonn", "country": "DE"}]}`).is(201)
	s.as("books").call("POST /v1/domains", order).is(403)
	clerk.call("POST /v1/domains", order).is(201)
	clerk.call("PATCH"+domain, `{"name_servers": [{"name": "ns.other.invalid"}]}`).is(200)
	clerk.call("POST"+domain+"/renew", `{"expires_at": "2028-03-16"}`).is(200)
	s.as("local").call("PATCH"+domain, `{"client_statuses": ["clientHold"]}`).is(404)
	s.as("local").call("DELETE"+domain, "").is(403)
	clerk.call("PATCH /v1/domains/meadow.example", `{"client_statuses": ["clientHold"]}`).is(404)
	clerk.call("DELETE /v1/domains/meadow.example", "").is(403)
	s.run("clock advance 10d")
	clerk.call("DELETE"+domain, "")
	clerk.call("POST"+domain+"/restore", "").is(200)
	if history := s.run("history direct.example"); strings.Count(history, "nic (staff:clerk)") != 5 {
		t.Errorf("want the clerk in five versions:\n%s", history)
	}
	staff.call("POST /v1/registrars", `{"id": "newcomer", "name": "New", "currency": "EUR", "testing": true}`).is(201)
	staff.call("GET /v1/registrars/newcomer", "").is(200, `{"state": "testing", "house": false}`)
}

func TestStoryOldMailboxIsNamed(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	staff := s.as("operator")
	s.run("registrar create nic --house --name Registry --tld example")
	for id, name := range map[string]string{"holder": "Jane", "second": "Jane", "locked": "Jane", "helper": "Hal", "payer": "Pat"} {
		s.run("house create contact " + id + " --name " + name + " --city Oslo --cc NO --email jane@old.invalid")
	}
	s.run("epp create contact foreign --name Jane --city Oslo --cc NO --email jane@old.invalid")
	s.run("house create domain bakery.example --registrant holder --contact tech:helper")
	s.run("house create domain mill.example --registrant second")
	s.run("house update contact locked --add-status clientUpdateProhibited")

	said := s.run("house update contact holder --email jane@new.invalid --correction")
	const named = "the old e-mail address keeps the rights of the contact "
	if !strings.Contains(said, "also corrected: the contact second (mill.example)") || !strings.Contains(said, "NOT corrected: the contact locked") {
		t.Errorf("want what became of Jane's other contacts:\n%s", said)
	}
	s.run("house update contact locked --rem-status clientUpdateProhibited")
	s.run("house delete contact locked")
	if strings.Count(said, named) != 3 || !strings.Contains(said, named+"locked") ||
		!strings.Contains(said, named+"helper (bakery.example)") || !strings.Contains(said, named+"payer (used by no name)") {
		t.Errorf("want the locked contact and those of the two other customers:\n%s", said)
	}
	same := staff.call("PATCH /v1/contacts/helper", `{"email": "jane@old.invalid", "voice": "+47.22334455"}`).is(200)
	staff.call("PATCH /v1/contacts/helper", `{"email": "jane@new.invalid"}`).is(200, `{"contacts_at_old_email": ["payer"]}`)
	last := staff.call("PATCH /v1/contacts/payer", `{"email": "jane@new.invalid"}`).is(200)
	for _, a := range []*answer{same, last} {
		if strings.Contains(string(a.raw), "contacts_at_old_email") {
			t.Errorf("%s: want no other contacts, got %s", a.request, a.raw)
		}
	}
}
