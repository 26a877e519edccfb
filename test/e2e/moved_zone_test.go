package e2e

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/devcmd"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// datedZone is a zone as most are kept elsewhere: its serial is a date and a number.
const datedZone = `example. 900 IN SOA a.nic.example. hostmaster.nic.example. 2026122001 1800 900 604800 300
example. 3600 IN NS a.nic.example.
a.nic.example. 3600 IN A 192.0.2.1
moved.example. 3600 IN NS ns1.moved.example.
moved.example. 3600 IN NS ns2.hoster.invalid.
ns1.moved.example. 3600 IN A 198.51.100.4
`

// TestStorySecondariesFollowAMovedZone: three kinds of secondaries hold a zone as it was elsewhere,
// under a dated serial, which is later than the time in seconds until 2034. The zone moves here, is
// registered in at random, signed, and has its chain changed; in the end all hold the same.
func TestStorySecondariesFollowAMovedZone(t *testing.T) {
	t.Parallel()
	binary := program(t)
	requireTool(t, "nsd", "NSD")
	requireTool(t, "knotd", "Knot DNS")
	requireTool(t, "named", "BIND")
	c := devtest.Start(t, binary, "--nodes", "1")
	policy := c.MustCLI("tld", "show", "example")
	signedBy := func(denial string) {
		t.Helper()
		lines := strings.Split(policy, "\n")
		for i, line := range lines {
			switch {
			case strings.HasPrefix(line, "denial = "):
				lines[i] = fmt.Sprintf("denial = %q", denial)
			case strings.HasPrefix(line, "opt_out = "):
				lines[i] = "opt_out = false"
			}
		}
		c.MustCLI("tld", "apply", "-f", clitest.TempFile(t, "policy.toml", strings.Join(lines, "\n")), "--yes")
		c.Eventually(catchUpTime, "the zone is signed by "+denial, func() error {
			if as := keyList(t, c).SignedAs; !strings.HasPrefix(as, denial+" ") {
				return fmt.Errorf("it is signed as %q", as)
			}
			return nil
		})
	}
	n := c.Node("n1")
	at := strings.Replace(n.DNS, ":", "@", 1)
	secondaries := []*secondary{
		newSecondary(t, "nsd", nsdConfig, at, "nsd", "-d", "-c"),
		newSecondary(t, "knot", knotConfig, at, "knotd", "-c"),
		newSecondary(t, "bind", bindConfig, strings.Replace(n.DNS, ":", " port ", 1), "named", "-f", "-c"),
	}
	for _, s := range secondaries {
		if err := os.WriteFile(filepath.Join(s.config.Dir, "example.zone"), []byte(datedZone), 0o600); err != nil {
			t.Fatal(err)
		}
		s.start()
		c.Eventually(catchUpTime, s.name+" serves the zone from elsewhere", func() error {
			if got := serialAt(s.address); got != 2026122001 {
				return fmt.Errorf("its serial is %d", got)
			}
			return nil
		})
	}
	configureSecondaries(t, c, "n1", secondaries...)
	same := func(what string) {
		t.Helper()
		c.Eventually(catchUpTime, what, func() error {
			want := serialAt(n.DNS)
			for _, s := range secondaries {
				if got := serialAt(s.address); got != want || got == 0 {
					return fmt.Errorf("%s serves serial %d, the node %d", s.name, got, want)
				}
			}
			return nil
		})
	}
	c.MustCLI("import", "zone", clitest.TempFile(t, "elsewhere.zone", datedZone), "--registrar", "registrar-a")
	same("the imported zone")
	policy = strings.Replace(policy, "first_serial = 0", "first_serial = 2026123101", 1) // it went on elsewhere meanwhile
	c.MustCLI("tld", "apply", "-f", clitest.TempFile(t, "serial.toml", policy), "--yes")
	c.Eventually(catchUpTime, "a serial beyond that from elsewhere", func() error {
		if got := serialAt(n.DNS); int32(got-2026123101) <= 0 { // RFC 1982 section 3.2
			return fmt.Errorf("it is %d", got)
		}
		return nil
	})
	same("the zone that has moved here")

	seed := uint64(2026)
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	for i, denial := range []string{"nsec", "nsec3"} {
		signedBy(denial)
		for range 6 {
			name := fmt.Sprintf("random-%d.example", random.IntN(8))
			answer := c.CLI("epp", "create", "domain", name, "--ns", "ns1.moved.example", "--ns", "ns2.hoster.invalid")
			if answer.Code != cli.ExitOK || random.IntN(3) == 0 {
				c.MustCLI("epp", "delete", "domain", name)
			}
		}
		if i == 0 { // whose name server the others use
			c.MustCLI("domain", "status", "moved.example", "--add", "serverHold", "--reason", "test")
		}
	}
	c.MustCLI("epp", "create", "domain", "last.example", "--ns", "ns1.moved.example")
	c.Eventually(catchUpTime, "the last registration everywhere", func() error {
		for _, s := range secondaries {
			answer, err := devcmd.QueryDNS(context.Background(), s.address, "last.example", dns.TypeNS)
			if err != nil {
				return fmt.Errorf("ask %s: %w", s.name, err)
			}
			if len(answer.Ns) == 0 || answer.Ns[0].Header().Rrtype != dns.TypeNS {
				return fmt.Errorf("%s has no last.example", s.name)
			}
		}
		return nil
	})
	same("the last publication")
	want := zoneAt(t, n.DNS, true)
	for _, s := range secondaries {
		if diff := cmp.Diff(want, zoneAt(t, s.address, false)); diff != "" {
			t.Errorf("%s holds another zone (-node +%s):\n%s", s.name, s.name, diff)
		}
		requireValidZone(t, s.name, transferFrom(t, s.address, false))
	}
	if answer, err := devcmd.QueryDNS(context.Background(), secondaries[0].address, "ns1.moved.example", dns.TypeA); err != nil || len(answer.Answer) == 0 {
		t.Errorf("the address that others need while moved.example is on hold: %v, %v", err, answer)
	}
}
