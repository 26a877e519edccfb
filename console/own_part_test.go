package console_test

import (
	"mime"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestListsAndTheRegistrarsPart(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.applyForShop(t)
	for _, part := range []struct {
		name string
		test func(*testing.T, *site)
	}{
		{"applications", testOwnApplications}, {"own record", testAuditOfOwnRecord}, {"beginnings", testListsTakeBeginnings},
		{"undoing", testUndoingFromTheAuditLog}, {"own people", testAuditOfOwnPeople}, {"file names", testFileNames}, {"urgent hold", testUrgentHold}, {"test registries elsewhere", testTestURL},
	} {
		t.Run(part.name, func(t *testing.T) { part.test(t, s) })
	}
}

func testOwnApplications(t *testing.T, s *site) {
	tech := s.as(t, "tech-a")
	tech.get("/launch").has("shop.test registrar-a landrush").lacks("registrar-b", "Validate")
	tech.get("/launch/shop.test").is(http.StatusForbidden)
	s.as(t, "billing-a").get("/launch").is(http.StatusForbidden)
}

func testAuditOfOwnRecord(t *testing.T, s *site) {
	s.as(t, "billing-a").get("/registrars/registrar-a/warning").submit("Show", "amount", "5.00").submit("Change")
	s.run(t, "registrar", "set", "registrar-a", "--name", "Acme", "--reason", "for staff only")
	s.as(t, "manager-a").get("/audit?kind=registrar").has("billing-a", "Ordered in the console").lacks("registrar-b", "for staff only")
	s.as(t, "tech-a").get("/audit?kind=registrar").has("No change fits.")
}

func testUndoingFromTheAuditLog(t *testing.T, s *site) {
	const latest = "/audit?object=registrar-b"
	operator, auditor := s.as(t, "operator"), s.as(t, "auditor")
	shown := func() string {
		return regexp.MustCompile(`(?m)^.*updated.*$`).ReplaceAllString(s.run(t, "registrar", "list", "--json"), "")
	}
	for _, c := range []struct{ flags, deed, role, button string }{
		{"--deposit 12.50", "Payment booked", "finance", "Book −12.50"},
		{"--deposit=-3", "Payment booked", "finance", "Book +3.00"},
		{"--credit-limit 7", "Credit limit changed", "finance", "Change the credit limit"},
		{"--low-balance 9", "Warning changed", "finance", "Change the warning"},
		{"--source 192.0.2.0/24", "Networks changed", "policy", "Change"},
		{"--state suspended --city Turku --remove-tld test", "Changed", "policy", "Change the registrar"},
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
	operator.get("/audit?q=applied").follow("Undo it").has("for this name", "Reject")
	s.run(t, "maintenance", "create", "--name", "Mistaken", "--start", "2027-04-01", "--end", "2027-04-02", "--system", "EPP=full")
	operator.get("/audit?q=announced").follow("Undo it").has("Mistaken")
	operator.get("/tlds/example/reserved/load").submit("Show", "lines", "mistaken").submit("Put 1", "reason", "slip")
	operator.get("/audit?q=slip").follow("Undo it").has("mistaken")
}

func testAuditOfOwnPeople(t *testing.T, s *site) {
	manager := s.as(t, "manager-a")
	manager.get("/people/set?name=nina&role=billing&issuer=https://login.invalid&subject=nina&preview=1").submit("Give nina", "reason", "new colleague")
	s.as(t, "auditor").get("/audit?actor=manager-a").has("Roles set", "nina", "new colleague", "The keeper role can")
	s.as(t, "auditor").get("/audit/roles.csv?q=nina").has("manager-a")
	manager.get("/audit?kind=cluster").has("Roles set", "nina").lacks("keeper").follow("Undo it").has("nina").lacks("tech-a")
	for _, other := range []string{"tech-a", "manager-b", "scoped"} {
		s.as(t, other).get("/audit").lacks("nina")
	}
}

func testListsTakeBeginnings(t *testing.T, s *site) {
	for _, name := range []string{"apple.example", "mead.example", "pear.example"} {
		s.epp(t, "registrar-a", "create", "domain", name, "--auth", "a-code-of-more-than-Twenty-5-characters")
		s.epp(t, "registrar-b", "transfer", "request", "domain", name, "--auth", "a-code-of-more-than-Twenty-5-characters")
	}
	s.run(t, "case", "open", "C-1", "--type", "court", "--name", "apple.example,mead.example,pear.example", "--reason", "three")
	for _, address := range []string{
		"/registrars/registrar-a/messages.csv?", "/registrars/registrar-a/renewals.csv?before=2030-01-01&", "/registrars/registrar-a/transfers.csv?", "/cases/C-1/names.csv?",
	} {
		all, some := s.as(t, "operator").get(address).Body, s.as(t, "operator").get(address+"q=Mea").Body
		holdsAll(t, all, "apple.example", "mead.example", "pear.example")
		if !strings.Contains(some, "mead.example") || strings.Contains(some, "apple") || strings.Contains(some, "pear") {
			t.Errorf("%sq=Mea:\n%s", address, some)
		}
	}
}

func testFileNames(t *testing.T, s *site) {
	const id = `a";x=b.exe/..\<c>`
	s.run(t, "case", "open", id, "--type", "court", "--name", "meadow.example", "--reason", "odd")
	header := s.as(t, "operator").get("/cases/" + url.PathEscape(id) + "/names.csv").is(http.StatusOK).Header.Get("Content-Disposition")
	kind, parameters, err := mime.ParseMediaType(header)
	if name := parameters["filename"]; err != nil || kind != "attachment" || len(parameters) != 1 || !strings.HasSuffix(name, ".csv") || strings.ContainsAny(name, `"/\<>;`) {
		t.Errorf("%s: %v", header, err)
	}
}

func testUrgentHold(t *testing.T, s *site) {
	s.askSecondFor(t, "'hold'")
	s.as(t, "support").get("/domains/meadow.example").follow("Take out").submit("Take", "reason", "Phishing", "_urgent", "1")
	holdsAll(t, s.run(t, "domain", "status", "meadow.example"), "serverHold")
	s.as(t, "operator").get("/cluster").has("1 change was made at once and is not confirmed")
	s.run(t, "approval", "approve", "1")
	s.as(t, "operator").get("/cluster").lacks("not confirmed")
}

func testTestURL(t *testing.T, s *site) {
	path := s.info.Nodes[0].Config
	config, err := os.ReadFile(path)
	must(t, err)
	before, after, _ := strings.Cut(string(config), "test_registries = ")
	_, after, _ = strings.Cut(after, "\n")
	must(t, os.WriteFile(path, []byte(before+"test_url = 'https://test.nic.invalid:8443/'\n"+after), 0o600))
	must(t, s.KillNode(t.Context(), "n1"))
	must(t, s.StartNode(t.Context(), "n1"))
	if link := s.as(t, "tech-a").get("/test").find("a", "Go to the test registry"); attribute(link, "href") != "https://test.nic.invalid:8443/test" {
		t.Errorf("the link leads to %s", attribute(link, "href"))
	}
}
