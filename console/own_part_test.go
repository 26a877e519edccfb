package console_test

import (
	"mime"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"
)

func TestStoryListsAndTheRegistrarsPart(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.applyForShop(t)
	for _, part := range []struct {
		name string
		test func(*testing.T, *site)
	}{
		{"applications", testOwnApplications}, {"own record", testAuditOfOwnRecord}, {"beginnings", testListsTakeBeginnings},
		{"file names", testFileNames}, {"undoing", testUndoingFromTheAuditLog}, {"own people", testAuditOfOwnPeople}, {"undoing roles", testUndoingRoles},
		{"undoing later changes", testNoUndoingOfLaterChanges}, {"undoing an order", testUndoingAnOrder}, {"a name that left", testAuditOfANameThatLeft},
		{"a wrong code", testAuditOfAWrongCode}, {"urgent hold", testUrgentHold}, {"test registries elsewhere", testTestURL},
	} {
		t.Run(part.name, func(t *testing.T) { part.test(t, s) })
	}
}

func testOwnApplications(t *testing.T, s *site) {
	tech := s.as(t, "tech-a")
	tech.get("/launch").has("shop.test Registrar registrar-a landrush").lacks("registrar-b", "Validate")
	tech.get("/launch/shop.test").is(http.StatusForbidden)
	s.as(t, "billing-a").get("/launch").is(http.StatusForbidden)
}

func testAuditOfOwnRecord(t *testing.T, s *site) {
	s.as(t, "billing-a").get("/registrars/registrar-a/warning").submit("Show", "amount", "5.00").submit("Change")
	s.run(t, "registrar", "set", "registrar-a", "--name", "Acme", "--reason", "for staff only")
	s.as(t, "manager-a").get("/audit?kind=registrar").has("billing-a", "Ordered in the console").lacks("registrar-b", "for staff only")
	s.as(t, "tech-a").get("/audit?kind=registrar").has("No change fits.")
}

func testListsTakeBeginnings(t *testing.T, s *site) {
	for _, name := range []string{"apple.example", "mead.example", "pear.example"} {
		s.epp(t, "registrar-a", "create", "domain", name, "--auth", "a-code-of-more-than-Twenty-5-characters")
	}
	check := func(address string) {
		all, some := s.as(t, "operator").get(address).Body, s.as(t, "operator").get(address+"q=Mea").Body
		holdsAll(t, all, "apple.example", "mead.example", "pear.example")
		if !strings.Contains(some, "mead.example") || strings.Contains(some, "apple") || strings.Contains(some, "pear") {
			t.Errorf("%sq=Mea:\n%s", address, some)
		}
	}
	check("/registrars/registrar-a/renewals.csv?before=2030-01-01&") // names that are leaving are not in it
	for _, name := range []string{"apple.example", "mead.example", "pear.example"} {
		s.epp(t, "registrar-b", "transfer", "request", "domain", name, "--auth", "a-code-of-more-than-Twenty-5-characters")
	}
	s.run(t, "case", "open", "C-1", "--type", "court", "--name", "apple.example,mead.example,pear.example", "--reason", "three")
	for _, address := range []string{"/registrars/registrar-a/messages.csv?", "/registrars/registrar-a/transfers.csv?", "/cases/C-1/names.csv?"} {
		check(address)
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
