package e2e

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/devcmd"
	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

// firstAnswer asks until there is an answer, and returns it whatever it says.
func firstAnswer(c *devtest.Cluster, what string, ask func() (string, error)) (answer string) {
	c.Eventually(30*time.Second, what, func() (err error) {
		answer, err = ask()
		return err
	})
	return answer
}

// TestStoryKilledNodeShowsNothingOlder kills all nodes at once. The first that is back has no
// leader, yet its first zone is no older than the one that it served, and its first answers about
// registrations are not older either.
func TestStoryKilledNodeShowsNothingOlder(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	n := c.Node("n1")
	c.MustCLI("epp", "create", "host", "ns1.host.invalid")
	last := ""
	for i := range 3 {
		last = fmt.Sprintf("kept-%d.example", i)
		c.MustCLI("epp", "create", "domain", last, "--ns", "ns1.host.invalid")
	}
	for _, id := range []string{"n1", "n2", "n3"} { // a commit needs only two, and a node owes only what it had
		waitReferral(t, c, id, last)
	}
	if answer, err := devcmd.QueryWHOIS(t.Context(), n.WHOIS, last); err != nil || !strings.Contains(answer, "Domain Name: "+last) {
		t.Fatalf("WHOIS before the end: %v %s", err, answer)
	}
	served := serialAt(n.DNS)

	o := killAll(t, c)
	o.start("n1")
	firstAnswer(c, "an answer over DNS without a leader", func() (string, error) {
		answer, err := devcmd.QueryDNS(t.Context(), n.DNS, "example", dns.TypeSOA)
		if err != nil {
			return "", err
		}
		if len(answer.Answer) == 0 {
			t.Errorf("no zone without a leader, serial %d was served before", served)
		} else if soa, ok := answer.Answer[0].(*dns.SOA); !ok || int32(soa.Serial-served) < 0 { // RFC 1982
			t.Errorf("the first zone has %v, serial %d was served before", answer.Answer, served)
		}
		return "", nil
	})
	o.start("n2")
	o.start("n3")
	whois := firstAnswer(c, "an answer over WHOIS", func() (string, error) { return devcmd.QueryWHOIS(t.Context(), n.WHOIS, last) })
	rdap := firstAnswer(c, "an answer over RDAP", func() (string, error) {
		status, body, err := askRDAP(t.Context(), o.info, n, "domain/"+last, devcluster.Files{})
		return fmt.Sprintf("%d %s", status, body), err
	})
	if !strings.Contains(whois, "Domain Name: "+last) {
		t.Errorf("the first answer over WHOIS does not know %s: %s", last, whois)
	}
	if !strings.HasPrefix(rdap, fmt.Sprint(http.StatusOK)) {
		t.Errorf("the first answer over RDAP does not know %s: %s", last, rdap)
	}
	for _, id := range []string{"n2", "n3"} {
		whois := firstAnswer(c, "an answer of "+id, func() (string, error) { return devcmd.QueryWHOIS(t.Context(), o.node(id).WHOIS, last) })
		if !strings.Contains(whois, "Domain Name: "+last) {
			t.Errorf("the first answer of %s does not know %s: %s", id, last, whois)
		}
	}
}
