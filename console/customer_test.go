package console_test

import (
	"regexp"
	"slices"
	"strings"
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
		s.as(t, "auditor").get("/billing/customer?number=1").has("7.90 EUR").lacks("Muller", "Bergen")
		for _, typed := range []string{"INV-000001", reference, "er-mil"} {
			clerk.get("/customers?q=" + typed).has("Jane Muller, Bergen").lacks("Hal Hoster")
		}
		clerk.get("/customers?q=000002").lacks("Hal Hoster")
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

func TestStoryCustomerHasOneSetOfDetails(t *testing.T) {
	t.Parallel()
	s := houseSite(t)
	s.billCustomers(t)
	for _, c := range [][3]string{{"mia-1", "Mia Mulder", "mia@home.invalid"}, {"mia-2", "M. Mulder", "mia@work.invalid"}} {
		s.run(t, "house", "create", "contact", c[0], "--name", c[1], "--street", "Old "+c[0], "--city", "Bergen", "--cc", "NO", "--email", c[2])
		s.run(t, "house", "create", "domain", c[0]+".example", "--registrant", c[0])
		s.run(t, "clock", "advance", "1m")
	}
	s.run(t, "billing", "join", "2", "1", "--reason", "one person")
	clerk := s.as(t, "support")

	shown := clerk.get("/billing/customer?number=1")
	shown.has("M. Mulder, Bergen", "Old mia-2, Bergen, NO", "Other details", "Old mia-1, Bergen, NO").lacks("Mia Mulder, Bergen", "mia@")
	s.as(t, "finance").get("/billing/customer?number=1").has("Old mia-2", "The support role for all TLDs can open them").lacks("mia@")
	clerk.get("/customers").has("M. Mulder, Bergen")
	shown = shown.follow("Show it").submit("Put on record", "reason", "a call")
	shown.has("mia@work.invalid").lacks("mia@home.invalid")

	preview := shown.follow("Correct details").submit(showChanges, "intstreet", "New 7")
	preview.has("Contact mia-1 (mia-1.example)", "Street: Old mia-1", "Contact mia-2 (mia-2.example)", "Street: Old mia-2")
	preview.submit("Change the details", "_tick", "mia-1").has("Changed 1 of 2")
	holdsAll(t, s.run(t, "contact", "status", "mia-1"), "New 7", "Mia Mulder")
	holdsAll(t, s.run(t, "contact", "status", "mia-2"), "Old mia-2")

	holdsAll(t, s.run(t, "house", "update", "contact", "mia-1", "--email", "mia@new.invalid", "--correction"), "also corrected: the contact mia-2")
	holdsAll(t, s.run(t, "contact", "status", "mia-2"), "mia@new.invalid")

	register := func(name string) *page {
		return clerk.order("domain/new", "name", "third.example", "person", name, "street", "New 7", "city", "Bergen", "cc", "NO", "email", "mia@new.invalid")
	}
	register("Maria Mulder").has("enter 1 as the returning customer")
	register("Mia Mulder").lacks("as the returning customer")

	reference := regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "request", "mia-1.example"))
	s.run(t, "billing", "pay", reference, "--amount", "12.10")
	s.run(t, "clock", "advance", "1m")
	credited := s.as(t, "finance").get("/billing/customer?number=1").follow("Credit note").
		submit(showChanges, "amount", "10.00", "text", "Goodwill").submit("Issue a credit note")
	credited.has("INV-000001")
	for _, a := range elements(credited.find("section", "History"), "a") {
		if strings.Contains(attribute(a, "href"), "kind=credit") {
			t.Error("a fully credited invoice offers another credit note")
		}
	}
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
