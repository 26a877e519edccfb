package console_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/test/dnslab"
)

// TestStoryNameServersInTheConsole runs in a network namespace, where NSD serves good.example and
// nothing else.
func TestStoryNameServersInTheConsole(t *testing.T) {
	t.Parallel()
	lab := dnslab.Enter(t, "nsd")
	if lab == nil {
		return
	}
	lab.Serve(dnslab.Server{Software: dnslab.NSD, Address: "198.18.1.1", Zones: []dnslab.Zone{dnslab.NewZone("good.example", 42, "ns.good.example/198.18.1.1")}})
	s := newSite(t, 1)
	s.as(t, "support").get("/delegations").has("no TLD's policy asks for that").follow("Test a name").
		submit("Test now", "name", "meadow.example").is(http.StatusUnprocessableEntity).has("No running node has a prober")

	config, err := os.ReadFile(s.info.Nodes[0].Config)
	must(t, err)
	must(t, os.WriteFile(s.info.Nodes[0].Config, append(config, "\n[prober]\nresolver = '"+dnslab.Resolver+"'\n"...), 0o600))
	must(t, s.KillNode(t.Context(), "n1"))
	must(t, s.StartNode(t.Context(), "n1"))
	for registrar, name := range map[string]string{"registrar-a": "lame-a.example", "registrar-b": "lame-b.example"} {
		s.epp(t, registrar, "create", "domain", name)
		s.epp(t, registrar, "create", "host", "ns."+name, "--ip", "198.18.1.1")
		s.epp(t, registrar, "update", "domain", name, "--add-ns", "ns."+name)
	}
	policy := filepath.Join(t.TempDir(), "example.toml")
	must(t, os.WriteFile(policy, []byte(strings.Replace(s.run(t, "tld", "show", "example"), "\nchecks = false", "\nchecks = true", 1)), 0o600))
	s.run(t, "tld", "apply", "--yes", "-f", policy)
	// A week and three days, and one day more: a prober that first looks after the clock has moved begins there.
	for day := 17; day <= 27; day++ {
		s.run(t, "clock", "advance", "1d")
		eventually(t, "the day's scan", func() bool {
			through, _ := os.ReadFile(filepath.Join(s.info.Nodes[0].Data, "prober-scan.json"))
			return strings.Contains(string(through), fmt.Sprintf("2027-03-%dT09:41", day))
		})
	}

	// meadow.example cannot be tested without a resolver, which is no failure of that name.
	s.as(t, "scoped").get("/delegations").has("lame-a.example", "lame-b.example", "does not serve the domain").lacks("meadow.example")
	s.as(t, "operator").get("/delegations?registrar=registrar-b").has("lame-b.example").lacks("lame-a.example")
	s.as(t, "billing-a").get("/delegations").is(http.StatusForbidden)
	own := s.as(t, "tech-a")
	own.get("/delegations?registrar=registrar-b").has("lame-a.example").lacks("lame-b.example")
	if export := own.get("/delegations.csv").Body; !strings.Contains(export, "not_authoritative") || strings.Contains(export, "lame-b") {
		t.Errorf("the registrar's export is %s", export)
	}
	form := own.get("/domains/lame-a.example").has("have failed the registry's tests since", "answer: REFUSED").follow("Test the name servers")
	form.submit("Test now").has("lame-a.example fails the test", "not_authoritative")
	form.submit("Test now", "name", "good.example", "ns", "ns.good.example/198.18.1.1", "ds", "none").has("passes the test, with warnings", "one_network", "42")
	form.submit("Test now", "name", "good.example", "ns", "ns.good.example/198.18.1.1", "ds", "1 13 2 "+strings.Repeat("AB", 32)).has("fails the test", "no_keys")
	s.epp(t, "registrar-a", "create", "domain", "good.example")
	s.epp(t, "registrar-a", "create", "host", "ns.good.example", "--ip", "198.18.1.1")
	s.epp(t, "registrar-a", "update", "domain", "good.example", "--add-ns", "ns.good.example")
	passed := s.as(t, "support").get("/domains/good.example").follow("Test the name servers").submit("Test now").
		has("good.example passes the test", "198.18.1.1 42")
	checkAsClerk(t, []view{{"support", "/delegations/test", passed}, {"tech-a", "/delegations/test", form.submit("Test now")}})
	form.submit("Test now", "name", "lame-b.example").is(http.StatusUnprocessableEntity).has("There are no name servers to test")
	checkText(t, form.submit("Test now", "ds", hostile).is(http.StatusUnprocessableEntity).has("A DS record is a key tag"))
	s.as(t, "scoped").get("/delegations/test").submit("Test now", "name", "secret-b.test", "ns", "ns.good.example/198.18.1.1").is(http.StatusForbidden)
}
