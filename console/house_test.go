package console_test

import (
	"net/http"
	"strings"
	"testing"
)

func houseSite(t *testing.T) *site {
	s := newSite(t, 1)
	s.as(t, "support").get("/do").is(http.StatusForbidden).has("house registrar")
	s.run(t, "registrar", "create", "nic", "--house", "--name", "Example Registry", "--tld", "example", "--tld", "test")
	return s
}

func TestStoryStaffRegisterDirectly(t *testing.T) {
	t.Parallel()
	s := houseSite(t)
	clerk := s.as(t, "support")
	customer := []string{"person", "Jürg Müller", "city", "Bern", "cc", "ch", "email", "juerg@mail.invalid"}
	t.Run("one form", func(t *testing.T) {
		clerk.get("/do").submit("Check the name", "name", "meadow.example").has("meadow.example is not available")
		form := clerk.get("/do").submit("Check the name", "name", "walk-in.example").has("walk-in.example is available, for 10.00 EUR")
		form.submit(showChanges).has("Fill in “Registrant's name”")
		form.submit(showChanges, append(customer, "registrant", "holder-a")...).has("either a new registrant or")
		preview := form.submit(showChanges, append(customer, "years", "2", "ns", "ns.walk-in.invalid")...).has("Jürg Müller", "cadastre house create domain").lacks("does not cover")
		preview.submit("Register walk-in.example for 20.00 EUR").has("Registered walk-in.example", "support (staff), for Example Registry")
		preview.submit("Register").has("Nothing was done twice")
		holdsAll(t, s.run(t, "history", "walk-in.example"), "nic (staff:support)")
		holdsAll(t, s.run(t, "audit", "--actor", "support"), "walk-in.example")
		holdsAll(t, s.run(t, "registrar", "show", "nic"), "house registrar", "-20.00 EUR")
	})
	t.Run("a refused name leaves no contact", func(t *testing.T) {
		before := s.run(t, "contact", "list", "--registrar", "nic")
		clerk.order("domain/new", append(customer, "name", "refused.example", "contact", "tech:nobody")...).refusesAt("contact")
		if after := s.run(t, "contact", "list", "--registrar", "nic"); after != before {
			t.Errorf("the contacts were\n%s\nand are\n%s", before, after)
		}
	})
	t.Run("renew, change and restore", func(t *testing.T) {
		clerk.get("/domains/walk-in.example").follow("Renew").submit(showChanges).submit("Renew").has("Renewed walk-in.example")
		clerk.get("/domains/walk-in.example").follow("Change").submit(showChanges, "ns", "ns.other.invalid").submit("Change").has("ns.other.invalid")
		s.run(t, "clock", "advance", "10d")
		s.run(t, "house", "delete", "domain", "walk-in.example", "--why", "asked by phone")
		clerk.get("/domains/walk-in.example").follow("Restore").has("restore report domain walk-in.example").
			submit("Restore", "reason", "a mistake").has("Restored walk-in.example").lacks("Send the report")
		holdsAll(t, s.run(t, "history", "walk-in.example"), "nic (staff:operator)", "asked by phone")
	})
	t.Run("only the house's names, and only by role", func(t *testing.T) { checkLimitsOfStaff(t, s) })
	t.Run("in a browser", func(t *testing.T) {
		b := s.browser(t, "support")
		b.click("Orders")
		b.inspect("orders")
		b.enter("Is it available?", "bakery.example")
		b.inspect("register")
		b.picture("register")
		fillCustomer(b)
		b.inspect("register-preview")
		b.click("Register bakery.example for 10.00 EUR")
		b.shoot("house-domain")
		b.open("/registrars/nic")
		b.inspect("house")
	})
	t.Run("with a second person", func(t *testing.T) {
		s.askSecondFor(t, "'names'")
		clerk.get("/domains/inside.example").follow("Change").submit(showChanges, "ns", "ns.second.invalid").submit("Change").has("Not done yet")
		clerk.get("/approvals/1/approve").has("A second person must approve this order").lacks(`name="_do"`)
		s.run(t, "approval", "approve", "1")
		holdsAll(t, s.run(t, "domain", "list", "--registrar", "nic"), "ns.second.invalid")
	})
	s.run(t, "check")
}

func checkLimitsOfStaff(t *testing.T, s *site) {
	clerk := s.as(t, "support")
	s.as(t, "finance").get("/do").is(http.StatusForbidden)
	clerk.get("/domains/meadow.example").lacks("/do/domain/")
	clerk.order("domain/delete", "name", "meadow.example").has("The house registrar has no such domain")
	s.run(t, "house", "create", "contact", "known", "--name", "Kim Known", "--city", "Oslo", "--cc", "NO", "--email", "kim@mail.invalid")
	s.run(t, "house", "create", "domain", "outside.test", "--registrant", "known")
	clerk.get("/do/contact/update?name=known").is(http.StatusForbidden).lacks("Kim Known")
	clerk.get("/contacts/known").follow("Show it").submit("Put on record", "reason", "she called")
	clerk.get("/do/contact/update?name=known").submit(showChanges, "email", "kim@post.invalid").submit("Change").has("Changed known")
	s.run(t, "domain", "status", "outside.test", "--add", "serverTransferProhibited", "--reason", "a dispute")
	clerk.post("/registrars/registrar-a/messages/1", nil).is(http.StatusForbidden)
	clerk.get("/registrars/nic/messages").has("outside.test").submit("Acknowledge").has("Nothing waits")
	scoped := s.as(t, "scoped")
	scoped.order("domain/renew", "name", "outside.test").has("has no such domain")
	scoped.order("domain/new", "name", "inside.example", "registrant", "known").submit("Register").has("Registered inside.example")
	for person, refusal := range map[string]string{"finance": "needs the role support", "scoped": "TLDs only"} {
		files := s.filesOf(person)
		out, err := s.Run(t.Context(), "house", "renew", "domain", "outside.test", "--addr", s.info.Nodes[0].Admin, "--ca", s.info.CA, "--cert", files.Certificate, "--key", files.Key)
		if err == nil || !strings.Contains(out+err.Error(), refusal) {
			t.Errorf("%s renews outside.test: %s %v", person, out, err)
		}
	}
}
