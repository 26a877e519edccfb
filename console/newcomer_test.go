package console_test

import "testing"

func TestOrdersSayWhatToTypeInstead(t *testing.T) {
	c := sample(t).as(t, "tech-a")
	contact := func(id, country, phone string) *page {
		return c.order("contact/create", "name", id, "person", "Jo", "city", "Bonn", "cc", country, "email", "jo@mail.invalid", "voice", phone)
	}
	for typed, want := range map[string]string{
		"+49 30 123-4567": "+49.301234567", "+1 (703) 555.0100": "+1.7035550100", "+39 06 1234": "+39.061234",
		"+380 044 123 45 67": "the 0 after the calling code",
		"1234567":            "no whole telephone number in DE", "030 1234567": "+49.301234567", "+49301234567": "+49.301234567",
		"+49 (0)30 1234567": "+49.301234567",
	} {
		contact("jo-1", "de", typed).has(want)
	}
	contact("jo-1", "Atlantis", "").has("is no country").lacks("Create jo-1")
	contact("jo", "DE", "").has("id has 3 to 16").lacks("Create jo")
	contact("jo-1", "de", "+49 30 123").submit("Create").has("Created jo-1", "+49.30123")
	c.order("contact/update?name=jo-1", "voice", "+49 228 1").submit("Change").has("Changed jo-1", "+49.2281")
	c.order("host/create", "name", "ns.far.invalid", "addresses", "192.0.2.1").has("Leave the addresses empty")
	c.order("domain/create", "name", "bakery\nwww.bakery.example\nbakery.invalid").
		has("such as bakery.example", "“www.bakery.example” is read as bakery.example", "end in .example")
	c.order("domain/renew").has("a file that is not empty")
}

func TestStoryRecordSaysWhatHoldsNow(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.askSecondFor(t, "'hold'")
	const meadow, waits, undo = "/domains/meadow.example", "Proposal 1 waits", "A deletion in the grace period undoes it"
	tech, clerk := s.as(t, "tech-a"), s.as(t, "support")
	tech.order("domain/renew", "name", "meadow.example").submit("Renew").has(undo, "no longer refunds the renewal")
	s.run(t, "clock", "advance", "6d")
	tech.get(meadow).lacks(undo).follow("Delete").has("can be restored until")
	clerk.get(meadow+"/case").submit("Lock", "id", "D1", "review", "soon", "reason", "complaint").is(422).has("the case is secret")
	clerk.get(meadow).follow("Take out").submit("Take", "reason", "phishing")
	s.as(t, "auditor").get(meadow).has(waits)
	clerk.get("/domains/secret-b.test").lacks("Proposal")
	tech.get(meadow).lacks("Proposal")
	s.as(t, "scoped").get(meadow).has(waits) // the name is in their TLD
	s.as(t, "operator").get(meadow).follow("Proposal 1").follow("Approve").submit("Approve", "reason", "seen")
	clerk.get(meadow).has("Taken out of the DNS (registry)").lacks("Proposal")
}

func TestStoryAuditNamesTheNode(t *testing.T) {
	t.Parallel()
	s := newSite(t, 3)
	s.epp(t, "registrar-a", "create", "host", "by-epp.invalid", "--node", "n2")
	s.run(t, "domain", "status", "meadow.example", "--add", "serverRenewProhibited", "--reason", "by-staff", "--node", "n3")
	s.run(t, "person", "set", "no-object", "--role", "viewer", "--node", "n3")
	tech, auditor := s.as(t, "tech-a"), s.as(t, "auditor")
	tech.order("host/create", "name", "by-order.invalid").submit("Create").has("Created")
	s.as(t, "support").get("/domains/meadow.example").follow("Take out").submit("Take", "reason", "by-form")
	auditor.get("/audit?node=n1").has("by-order.invalid Ordered in the console n1", "by-form n1").lacks("by-epp", "by-staff", "no-object")
	auditor.get("/audit?node=n2").has("by-epp.invalid n2").lacks("by-order", "by-staff")
	auditor.get("/audit.csv?node=n3").has("by-staff,,n3", "no-object").lacks("by-epp")
	tech.get("/audit.csv?node=n3").has("by-epp").lacks(",n2,", ",node,")
	holdsAll(t, s.run(t, "audit", "--object", "by-epp.invalid", "--json"), `"n2"`)
}
