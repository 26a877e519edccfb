package console_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestStoryTasksOfTheSupportAgent counts the steps from the first page on.
func TestStoryTasksOfTheSupportAgent(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "registrar", "set", "registrar-a", "--name", "Acme Ltd")
	s.delegate(t, "dark.example")
	s.run(t, "clock", "advance", "400d")
	s.epp(t, "registrar-a", "create", "host", "ns1.meadow.example", "--ip", "10.1.2.3")
	s.epp(t, "registrar-a", "update", "domain", "meadow.example", "--add-ns", "ns1.meadow.example", "--add-ds", someDS)
	s.run(t, "domain", "status", "dark.example", "--add", "serverHold", "--reason", "phishing")
	b := s.browser(t, "support")
	about := func(name, task string, steps int, then func()) {
		b.task(task, steps, func() { b.enter("Search", name); then() })
	}
	about("meadow.example", "find a name", 1, func() { b.has("Paid until") })
	about("dark.example", "why does it not resolve", 1, func() { b.has("It does not resolve. Taken out of the DNS by the registry.") })
	about("dark.example", "who changed it", 1, func() { b.has("operator, 19 Apr 2028") })
	about("meadow.example", "lock it for a case", 4, func() {
		b.click("Lock for a case")
		b.fill("id", "D2028-0113")
		b.shoot("domain-lock")
		b.enter("Why", "Complaint received")
		b.has("UDRP D2028-0113 is open")
	})
	about("dark.example", "lift a lock", 3, func() { b.click("Put back into the DNS"); b.enter("Why", "Cleaned up"); b.has("No locks.") })
	about("meadow.example", "see it as of a date", 3, func() { b.fill("at", "2027-06-01"); b.click("Show"); b.has("how it was on 1 Jun 2027") })
	about("meadow.example", "show a holder's data", 3, func() { b.click("Show it"); b.enter("Why", "For the panel"); b.has("Jane Doe") })
	b.shoot("contact")
	about("meadow.example", "write a note", 3, func() {
		b.click("Write a note")
		b.enter("Note", "The holder telephoned. She keeps the name and its DNS while the panel decides.")
		b.has("The holder telephoned.")
	})
	about("ns1.hoster.invalid", "who uses a host", 1, func() { b.has("Used by 2 names") })
	about("meadow.example", "print an extract", 2, func() { b.click("Printable extract"); b.has("Extract from the register") })
	b.shoot("extract")
	for name, address := range map[string]string{"domains": "/domains", "cases": "/cases", "case": "/cases/D2028-0113", "search": "/search?q=ns1", "domain": "/domains/meadow.example"} {
		b.open(address)
		b.shoot(name)
	}
	b.open("/domains/meadow.example")
	b.picture("domain")
}

func TestStoryTasksOfTheAuditor(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "clock", "advance", "10d")
	s.run(t, "person", "set", "finance", "--role", "viewer")
	file := filepath.Join(t.TempDir(), "example.toml")
	must(t, os.WriteFile(file, []byte(strings.Replace(s.run(t, "tld", "show", "example"), "redemption_days = 30", "redemption_days = 40", 1)), 0o600))
	s.run(t, "tld", "apply", "-f", file, "--yes")
	s.askSecondFor(t, "'hold'")
	s.as(t, "support").get("/contacts/holder-a/disclose").submit("Put on record", "reason", "She telephoned")
	s.as(t, "support").get("/domains/meadow.example").follow("Take out").submit("Take", "reason", "Phishing")
	s.run(t, "case", "open", "D-1", "--type", "udrp", "--name", "secret-b.test", "--reason", "Complaint")
	s.run(t, "case", "act", "D-1", "lock", "--reason", "Complaint")
	b := s.browser(t, "auditor")
	b.open("/approvals/1")
	b.shoot("proposal")
	s.run(t, "approval", "approve", "1")
	b.task("all changes of a person", 2, func() { b.enter("actor", "support"); b.has("Phishing") })
	if selection := b.download("CSV"); strings.Count(selection, ",support,") != strings.Count(selection, "\n")-1 {
		t.Errorf("the changes of support:\n%s", selection)
	}
	b.task("all changes of an object", 1, func() { b.enter("object", "meadow.example"); b.has("Taken out of the DNS") })
	if selection := b.download("CSV"); strings.Count(selection, ",meadow.example,") != strings.Count(selection, "\n")-1 {
		t.Errorf("the changes of meadow.example:\n%s", selection)
	}
	b.task("all changes between two dates", 3, func() { b.fill("since", "2027-03-16"); b.enter("until", "2027-03-16"); b.has("Registered") })
	if selection := b.download("CSV"); strings.Contains(selection, "2027-03-26") {
		t.Errorf("the changes of 16 March:\n%s", selection)
	}
	b.task("who approved", 1, func() { b.shoot("audit"); b.click("Who approved"); b.has("Approved by operator") })
	b.shoot("approvals")
	b.task("who saw personal data", 1, func() { b.click("Who saw personal data"); b.has("She telephoned") })
	b.task("locks without a case", 1, func() { b.click("Locks without a case"); b.has("meadow.example") })
	if selection := b.download("CSV"); strings.Count(selection, "\n") != 2 {
		t.Errorf("the locks without a case:\n%s", selection)
	}
	b.task("roles as of a date", 3, func() { b.click("Roles as of a date"); b.enter("at", "2027-03-20"); b.has("finance staff finance") })
	b.task("policy then and now", 2, func() { b.click("Policy then and now"); b.enter("at", "2027-03-20"); b.has("Redemption days 30 40") })
	b.task("refused logins", 1, func() { b.click("Refused logins"); b.has("No login was refused") })
	b.task("export the selection", 1, func() {
		if all := b.download("CSV"); !strings.Contains(all, "support,Taken out of the DNS,domain,meadow.example,Phishing,operator") {
			t.Errorf("the export:\n%s", all)
		}
	})
}
