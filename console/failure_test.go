package console_test

import (
	"net/http"
	"strings"
	"testing"

	"cadastre/internal/devcluster"
)

const noLeader = "Nothing can be changed now"

// Cookies hold for all ports of a name, so that another port stands here for the next address of
// the console's name.
func TestStoryNodesFail(t *testing.T) {
	t.Parallel()
	s := newSite(t, 3)
	b, c := s.browser(t, "operator"), s.loggedIn(t, "keeper")
	preview := c.get("/people/set?name=survivor&role=viewer&preview=1")
	hasLeader := func() bool { return !strings.Contains(c.get("/me").Text, noLeader) }
	eventually(t, "the form is taken", func() bool { return preview.submit("Give", "reason", "before").Status == http.StatusOK })

	b.open("/cluster")
	must(t, s.KillNode(t.Context(), "n1"))
	eventually(t, "the live page says that it is old", func() bool { return strings.Contains(b.text(), "The node does not answer") })
	b.origin, c.origin = s.origin(1, devcluster.PortConsole), s.origin(1, devcluster.PortConsole)
	b.open("/me")
	b.has("this browser")
	eventually(t, "there is a leader", hasLeader)
	preview.URL.Host = strings.TrimPrefix(c.origin, "https://")
	preview.submit("Give", "reason", "before").has("Nothing was done twice", "survivor")

	must(t, s.KillNode(t.Context(), "n3"))
	eventually(t, "there is no leader", func() bool { return !hasLeader() })
	for address, text := range map[string]string{
		"/cluster": "n3", "/domains": "meadow.example", "/domains/meadow.example": "Paid until", "/registrars/registrar-a": "EUR", "/tlds/example": "EUR", "/audit": "survivor",
	} {
		c.get(address).is(http.StatusOK).has(noLeader, text)
	}
	s.as(t, "support").get(s.origin(1, devcluster.PortConsoleCert)+"/login/certificate").has(noLeader, "Overview")
	b.open("/people/set?name=patient&role=viewer&preview=1")
	b.has("This is untried")
	b.enter("Why", "typed at night")
	b.has(noLeader, "Not done: the cluster has no leader")
	b.shoot("no-leader")

	must(t, s.StartNode(t.Context(), "n3"))
	eventually(t, "the same form is taken", func() bool {
		b.click("Give patient")
		return strings.Contains(b.text(), "patient the registry viewer")
	})
	c.get("/audit").has("typed at night")
}

func TestStoryTwoPeopleEditAtOnce(t *testing.T) {
	s := sample(t)
	s.epp(t, "registrar-a", "create", "domain", "orchard.example", "--ns", "ns1.hoster.invalid")
	b := s.browser(t, "support")
	b.open("/domains/orchard.example")
	b.click("Take out of the DNS")
	b.fill("Why", "Phishing, reported by the bank")
	b.picture("change")
	s.as(t, "operator").get("/domains/orchard.example/lock?preview=1").submit("Put", "reason", "contract").is(http.StatusOK)
	b.click("Take")
	b.has("Not changed: operator changed orchard.example")
	b.click("Take")
	b.has("Taken out of the DNS by the registry", "Phishing, reported by the bank", "contract")
}
