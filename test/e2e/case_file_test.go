package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// operateCases suspends a name as a URS provider asks for it, and takes that back. A complaint
// under the UDRP comes in between. The registrar and a resolver see it.
func operateCases(t *testing.T, c *devtest.Cluster) {
	do := func(command, wanted string) {
		t.Helper()
		if out := c.MustCLI(append(strings.Fields(command), "--reason", "notice")...); !strings.Contains(out, wanted) {
			t.Errorf("%s: %s", command, out)
		}
	}
	info := func() string { return c.MustCLI("epp", "-r", "registrar-a", "info", "domain", "disputed.example") }
	c.MustCLI("epp", "-r", "registrar-a", "create", "host", "ns.cases.invalid")
	c.MustCLI("epp", "-r", "registrar-a", "create", "domain", "disputed.example", "--ns", "ns.cases.invalid")
	before := info()
	names := clitest.TempFile(t, "names.txt", "disputed.example\nfree-case.example\nx.other.invalid\n")
	do("case open URS-9 --type urs -f "+names+" --review 2030-01-01", "Left out x.other.invalid")
	do("case act URS-9 lock", "2 names locked (case URS-9)")
	do("case act URS-9 redirect --ns ns1.urs.invalid,ns2.urs.invalid", "2 names redirected")
	requireLines(t, "info", info(), "ns1.urs.invalid", "serverTransferProhibited")
	requireNameServer(t, c, "disputed.example.", "ns1.urs.invalid.")
	do("case open D2027-0001 --type udrp --name disputed.example", "names added: 1")
	do("case act D2027-0001 lock", "1 name locked")
	requireLines(t, "list", c.MustCLI("case", "list"), "lock, redirect to ns1.urs.invalid,ns2.urs.invalid")
	requireLines(t, "show", c.MustCLI("case", "show", "URS-9"), "(nobody)")
	if r := c.CLI("epp", "-r", "registrar-a", "create", "domain", "free-case.example"); r.Code == cli.ExitOK || !strings.Contains(r.Stdout+r.Stderr, "reserved") {
		t.Errorf("a name of the case can be had: %s %s", r.Stdout, r.Stderr)
	}
	do("case close URS-9", "Closed the case")
	requireNameServer(t, c, "disputed.example.", "ns.cases.invalid.")
	requireLines(t, "info under the other case", info(), "ns.cases.invalid", "serverTransferProhibited")
	do("case close D2027-0001", "Closed the case")
	after := info()
	for _, line := range strings.Split(before, "\n") {
		line, _, _ = strings.Cut(line, "endDate=") // a grace period stands still under the lock
		changes := strings.HasPrefix(line, "upDate") || strings.HasPrefix(line, "svTRID") || strings.HasPrefix(line, "messages waiting")
		if !changes && !strings.Contains(after, line) {
			t.Errorf("after the case %q is gone:\n%s", line, after)
		}
	}
}

// requireNameServer waits until the node's DNS has a delegation to the server.
func requireNameServer(t *testing.T, c *devtest.Cluster, name, server string) {
	t.Helper()
	client := &dns.Client{Timeout: clientTimeout}
	c.Eventually(10*time.Second, name, func() error {
		return askedServer(t.Context(), client, c.Node("n1").DNS, name, server)
	})
}
