package console_test

import (
	"regexp"
	"slices"
	"testing"
)

func TestStoryClerkLooksAfterACustomer(t *testing.T) {
	t.Parallel()
	s := houseSite(t)
	s.billCustomers(t)
	create := func(id, name, address string) {
		s.run(t, "house", "create", "contact", id, "--name", name, "--city", "Bergen", "--cc", "NO", "--email", address)
	}
	for _, id := range []string{"mill", "cakes", "locked", "unticked"} {
		create(id, "Jane Muller", "old@mail.invalid")
		s.run(t, "house", "create", "domain", "her-"+id+".example", "--registrant", id)
	}
	create("hoster", "Hal Hoster", "hal@mail.invalid")
	create("husband", "John Muller", "old@mail.invalid")
	s.run(t, "house", "update", "domain", "her-mill.example", "--add-contact", "admin:hoster")
	s.run(t, "domain", "lock", "her-locked.example", "--reason", "she asked")
	reference := regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "request", "her-mill.example"))
	s.run(t, "billing", "pay", reference, "--amount", "20.00")
	s.run(t, "clock", "advance", "1m")

	t.Run("pages", func(t *testing.T) {
		clerk := s.as(t, "support")
		clerk.get("/billing/customer?number=1").has("Jane Muller, Bergen", "7.90 EUR of credit", "20.00 EUR", "INV-000001")
		s.as(t, "auditor").get("/billing/customer?number=1").has("7.90 EUR").lacks("Muller")
		clerk.get("/contacts/mill/export").submit("Put on record", "reason", "her letter").has("20.00 EUR")
		clerk.get("/domains/her-locked.example").has("Replace contacts")
		clerk.get("/domains/her-mill.example").has("Change it back", "on a customer's payment")
		clerk.get("/domains/her-mill.example/set").submit("Show", "registrant", "husband").has("admin:hoster")
		s.as(t, "scoped").order("domain/renew", "name", "her-mill.example").has("12.10 EUR", "role for all TLDs")
	})
	t.Run("correction", func(t *testing.T) { checkCorrection(t, s) })
	t.Run("join", func(t *testing.T) {
		for _, id := range []string{"hal-4", "hal-5"} {
			create(id, "Hal Hoster", id+"@mail.invalid")
			s.run(t, "house", "update", "contact", id, "--email", "hal@mail.invalid", "--correction")
		}
		holdsAll(t, s.run(t, "billing", "join", "4", "1", "--dry-run"), "Hal Hoster, Bergen", "7.90 EUR of credit")
		s.as(t, "support").get("/billing/customer?number=4").has("(needs the finance role)")
		preview := s.as(t, "finance").get("/billing/requests").follow("Join equal customers")
		preview.has("Customer 4: Hal Hoster, Bergen", "Customer 5: Hal Hoster").lacks("Muller")
		for _, box := range elements(preview.find("section", "What will change"), "input") {
			if hasAttribute(box, "checked") {
				t.Errorf("%s is ticked although a join cannot be undone", attribute(box, "value"))
			}
		}
		preview.submit("Join them", "_tick", "5", "reason", "one person")
		holdsAll(t, s.run(t, "billing", "customer", "2"), "contacts: hal-5, hoster.", "Customer 4 has the same name")
	})
	t.Run("new holder and erasure", func(t *testing.T) {
		clerk := s.as(t, "support")
		clerk.get("/domains/her-mill.example").follow("Give to a new holder").
			submit(showChanges, "person", "Bea Buyer", "city", "Oslo", "cc", "NO", "email", "bea@mail.invalid").
			has("taken from Jane Müller, Bergen").submit("Hand over").has("Handed over her-mill.example", "Customer 6")
		clerk.get("/contacts/hoster").has("Used by no name")
		s.run(t, "house", "delete", "contact", "mill")
		clerk.get("/search?q=Jane+Müller").has("mill: Jane Müller, Bergen")
		clerk.get("/erasures/new?contact=mill&preview=1").has("Jane Müller, Bergen", "7.90 EUR of credit")
		holdsAll(t, s.run(t, "contact", "erase", "mill", "--reason", "her letter", "--dry-run"), "Jane Müller", "7.90 EUR of credit")
	})
	holdsAll(t, s.run(t, "disclosure", "log"), "page of a customer", "preview of a join", "preview of an erasure")
	s.run(t, "check")
	checkAsClerk(t, slices.Concat(crawl(t, s.as(t, "support"), "support"), crawl(t, s.as(t, "finance"), "finance")))
}

func checkCorrection(t *testing.T, s *site) {
	form := s.as(t, "support").get("/contacts/mill").follow("Correct details").submit("Put on record", "reason", "a call")
	preview := form.submit(showChanges, "intperson", "Jane Müller", "email", "new@mail.invalid")
	preview.has("cakes (her-cakes.example)", "keep their rights: hoster", "rights of these contacts: husband")
	for _, box := range elements(preview.find("section", "What will change"), "input") {
		if hasAttribute(box, "checked") {
			t.Errorf("%s is ticked although this may be somebody else", attribute(box, "value"))
		}
	}
	preview.submit("Change the details", "_tick", "cakes").has("Changed 2 of 4", "her-locked.example uses this contact, and the registry has locked that name")
	for _, id := range []string{"mill", "cakes"} {
		holdsAll(t, s.run(t, "contact", "status", id), "Jane Müller", "new@mail.invalid")
	}
	for _, id := range []string{"locked", "unticked", "husband"} {
		holdsAll(t, s.run(t, "contact", "status", id), "old@mail.invalid")
	}
	holdsAll(t, s.run(t, "billing", "customer", "1"), "contacts: cakes, locked, mill, unticked.")
}
