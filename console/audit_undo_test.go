package console_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
)

func testUndoingFromTheAuditLog(t *testing.T, s *site) {
	const latest = "/audit?object=registrar-b"
	operator, auditor := s.as(t, "operator"), s.as(t, "auditor")
	shown := func() string {
		return regexp.MustCompile(`(?m)^.*updated.*$`).ReplaceAllString(s.run(t, "registrar", "list", "--json"), "")
	}
	for _, c := range []struct{ flags, deed, role, button string }{
		{"--deposit 12.50", "Payment of +12.50 booked", "finance", "Book −12.50"},
		{"--deposit=-3", "Payment of −3.00 booked", "finance", "Book +3.00"},
		{"--credit-limit 7", "Credit limit set to 7.00", "finance", "Change the credit limit"},
		{"--low-balance 9", "Balance warning changed", "finance", "Change the warning"},
		{"--source 192.0.2.0/24", "Networks changed", "policy", "Change"},
		{"--state suspended --city Turku --remove-tld test", "State set to suspended. TLDs changed. City changed", "policy", "Change the registrar"},
	} {
		before := shown()
		s.run(t, append([]string{"registrar", "set", "registrar-b", "--reason", "mistake"}, strings.Fields(c.flags)...)...)
		if shown() == before {
			t.Fatalf("%s has changed nothing", c.flags)
		}
		auditor.get(latest).has(c.deed, "The "+c.role+" role can").lacks("Undo it")
		operator.get(latest).follow("Undo it").submit(c.button, "reason", "undone")
		if after := shown(); after != before {
			t.Errorf("%s, undone, leaves\n%s\nand not\n%s", c.flags, after, before)
		}
	}
	s.run(t, "case", "open", "E-1", "--type", "court", "--name", "one.example", "--reason", "at-first")
	s.run(t, "case", "open", "E-1", "--name", "two.example", "--reason", "later-on")
	operator.get("/audit?q=at-first").has("Case opened").lacks("Case extended")
	operator.get("/audit?q=later-on").has("Case extended").lacks("Case opened")
	operator.get("/audit?q=applied").follow("Go to the list").has("for this name", "Reject")
	s.run(t, "maintenance", "create", "--name", "Mistaken", "--start", "2027-04-01", "--end", "2027-04-02", "--system", "EPP=full")
	operator.get("/audit?q=announced").follow("Go to the list").has("Mistaken")
	operator.get("/tlds/example/reserved/load").submit("Show", "lines", "mistaken").submit("Put 1", "reason", "slip")
	operator.get("/audit?q=slip").follow("Go to the list").has("mistaken")
}

func testAuditOfOwnPeople(t *testing.T, s *site) {
	manager := s.as(t, "manager-a")
	manager.get("/people/set?name=nina&role=billing&issuer=https://login.invalid&subject=nina&preview=1").submit("Give nina", "reason", "new colleague")
	s.as(t, "auditor").get("/audit?actor=manager-a").has("Roles set", "nina", "new colleague", "The keeper role can")
	s.as(t, "auditor").get("/audit/roles.csv?q=nina").has("manager-a")
	manager.get("/audit?kind=cluster").has("Roles set to billing at registrar-a", "nina", "tech-a").lacks("keeper", "manager-b")
	for _, other := range []string{"tech-a", "manager-b", "scoped"} {
		s.as(t, other).get("/audit").is(http.StatusOK).lacks("nina")
	}

	// A namesake at another registrar, and a change that leaves the roles as they are.
	for _, subject := range []string{"first", "second"} {
		s.run(t, "person", "set", "nina", "--registrar", "registrar-b", "--role", "technical", "--openid-issuer", "https://login.invalid", "--openid-subject", subject)
	}
	s.as(t, "manager-b").get("/audit?q=nina").has("Person changed", "Roles set to technical at registrar-b").lacks("billing")
	manager.get("/audit?q=nina").has("Undo it").lacks("technical", "Person changed")
}

func testUndoingRoles(t *testing.T, s *site) {
	operator, manager := s.as(t, "operator"), s.as(t, "manager-a")
	s.run(t, "person", "set", "sam", "--role", "support", "--tld", "example")
	s.run(t, "person", "set", "sam", "--role", "keeper", "--all-tlds")
	operator.get("/audit?q=sam").has("Roles set to keeper. Before: support for example", "Changed again since").follow("Undo it").submit("Give sam", "reason", "slip")
	operator.get("/people.csv?q=sam").has("sam,,support,example")
	operator.get("/people/set?person=sam").submit("Show", "tlds", "").has("cadastre person set --role support --all-tlds sam")
	s.run(t, "person", "remove", "sam")
	operator.get("/audit?q=sam").follow("Add again").submit("Show").submit("Give sam", "reason", "slip")
	operator.get("/people.csv?q=sam").has("sam,,support,example")

	s.run(t, "person", "set", "bill", "--registrar", "registrar-a", "--role", "billing", "--openid-issuer", "https://login.invalid", "--openid-subject", "bill")
	manager.get("/audit?q=bill+").follow("Undo it").submit("Remove bill")
	manager.get("/people").lacks("bill ")
	for _, c := range []*client{operator, manager} {
		c.get("/audit?q=removed").follow("Add again").submit("Show").has("bill works for registrar-a", "billing", "bill will have no way to log in")
	}
}

func testNoUndoingOfLaterChanges(t *testing.T, s *site) {
	operator := s.as(t, "operator")
	set := func(reason string, flags ...string) {
		s.run(t, append([]string{"registrar", "set", "registrar-b", "--reason", reason}, flags...)...)
	}
	set("first-limit", "--credit-limit", "100")
	set("first-payment", "--deposit", "500")
	set("only-mail", "--email", "b@mail.invalid")
	set("second-limit", "--credit-limit", "200")
	operator.get("/audit?q=first-limit").has("Changed again since").lacks("Undo it")
	operator.get("/audit?q=only-mail").has("E-mail changed", "Undo it")
	operator.get("/audit?q=first-payment").follow("Undo it").submit("Book −500.00", "reason", "twice")
	operator.get("/audit?q=first-payment").lacks("Undo it").follow("See the ledger").has("+500.00", "−500.00")

	s.epp(t, "registrar-a", "create", "domain", "held-twice.example")
	for _, flag := range []string{"--add", "--remove", "--add"} {
		s.run(t, "domain", "status", "held-twice.example", flag, "serverHold", "--reason", "decided")
	}
	if text := operator.get("/domains/held-twice.example").Text; strings.Count(text, "Undo it") != 1 || !regexp.MustCompile(`Undo it.*Undone since.*Changed again since`).MatchString(text) {
		t.Errorf("only the second hold can be undone: %s", text)
	}
}

func testUndoingAnOrder(t *testing.T, s *site) {
	const name = "mistyped.example"
	tech := s.as(t, "tech-a")
	s.epp(t, "registrar-a", "create", "domain", name, "--ns", "ns1.hoster.invalid")
	s.epp(t, "registrar-a", "update", "domain", name, "--rem-ns", "ns1.hoster.invalid", "--add-status", "clientRenewProhibited")
	tech.get("/domains/" + name).follow("Change it back").submit("Change " + name).has("No locks.")
	holdsAll(t, s.epp(t, "registrar-a", "info", "domain", name), "ns1.hoster.invalid")
	s.epp(t, "registrar-a", "update", "domain", name, "--add-status", "clientHold")
	tech.get("/domains/" + name).follow("Lift the lock").submit("Change " + name).has("No locks.")

	tech.get("/registrars/registrar-a/access/networks?networks=127.0.0.0/8&preview=1").submit("Change the networks")
	tech.get("/audit?kind=registrar").lacks("Balance warning").follow("Undo it").submit("Change the networks").has("The networks are changed")
}

func testAuditOfANameThatLeft(t *testing.T, s *site) {
	const name = "leaving.example"
	s.epp(t, "registrar-a", "create", "domain", name)
	s.run(t, "domain", "transfer", name, "--to", "registrar-b", "--reason", "decided")
	s.epp(t, "registrar-b", "update", "domain", name, "--add-status", "clientHold")
	s.as(t, "tech-a").get("/audit?object="+name).has("Transferred by staff", "Registered", "Not yours any more").lacks("Changed", "registrar-b", "On its page")
}

// A wrong transfer code is counted by the object's id, which is not the guesser's to know.
func testAuditOfAWrongCode(t *testing.T, s *site) {
	tech := s.as(t, "tech-a")
	tech.order("contact/transfer", "name", "holder-b").submit("Request", "code", "a wrong guess").is(http.StatusUnprocessableEntity)
	tech.get("/audit").is(http.StatusOK).lacks("Wrong transfer code")
}
