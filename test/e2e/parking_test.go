package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/devcmd"
	"cadastre/test/devtest"
)

const parkingPolicy = `
[[records]]
name = '@'
type = 'TXT'
data = '"v=spf1 -all"'

[[records]]
name = '_nicname._tcp'
type = 'srv'
data = '0 0 43 Whois.nic.example.'

[[records]]
name = 'whois.nic'
type = 'A'
data = '192.0.2.43'

[parking]
addresses = ['198.51.100.7', '2001:db8::7']
ttl_seconds = 1
`

// TestStoryParking has a validating resolver follow a name from parked to delegated and back. The
// resolver keeps its cache throughout, and must never find an answer bogus.
func TestStoryParking(t *testing.T) {
	t.Parallel()
	requireTool(t, "unbound", "unbound")
	c := devtest.Start(t, program(t))
	epp := func(args ...string) {
		c.MustCLI(append([]string{"epp", "--dev", c.Dir, "-r", "registrar-a"}, args...)...)
	}
	epp("create", "domain", "shop.example")
	epp("create", "host", "ns1.host.invalid")
	epp("create", "host", "ns2.host.invalid")

	text := regexp.MustCompile(`(?ms)^records = \[\]\n|^\[parking\].*?^ttl_seconds = \d+\n`).ReplaceAllString(c.MustCLI("tld", "show", "example"), "")
	text = regexp.MustCompile(`(?m)^(delegation_ttl_seconds|minimum_seconds) = \d+`).ReplaceAllString(text, "$1 = 1")
	dir := t.TempDir()
	policyFile, anchor := filepath.Join(dir, "policy.toml"), filepath.Join(dir, "anchor")
	for file, content := range map[string]string{policyFile: text + parkingPolicy, anchor: c.MustCLI("key", "ds", "example")} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out := c.CLI("tld", "apply", "-f", policyFile, "--yes"); out.Code != 0 || !strings.Contains(out.Stdout+out.Stderr, "does not allow a gTLD") {
		t.Fatalf("tld apply: %+v", out)
	}
	// Under the old SOA record, the resolver would remember for minutes that a name is absent.
	c.Eventually(catchUpTime, "the new SOA record", func() error {
		reply, err := devcmd.QueryDNS(t.Context(), c.Node("n2").DNS, "example", dns.TypeSOA)
		if err == nil && (len(reply.Answer) == 0 || reply.Answer[0].(*dns.SOA).Minttl != 1) {
			err = fmt.Errorf("n2 answers\n%s", reply)
		}
		return err
	})

	resolver := newSecondary(t, "unbound", strings.Replace(unboundConfig, "ANCHOR", anchor, 1), strings.Replace(c.Node("n2").DNS, ":", "@", 1), "unbound", "-d", "-c")
	resolver.start()
	sees := func(name string, rrtype uint16, want string) {
		t.Helper()
		c.Eventually(catchUpTime, fmt.Sprintf("a validated %s with %s", name, want), func() error {
			client := &dns.Client{Timeout: clientTimeout}
			reply, _, err := client.ExchangeContext(t.Context(), new(dns.Msg).SetQuestion(name, rrtype).SetEdns0(1232, true), resolver.address)
			if err == nil && reply.Rcode == dns.RcodeServerFailure {
				t.Fatalf("the resolver fails:\n%s", reply)
			}
			if err == nil && (!reply.AuthenticatedData || !strings.Contains(fmt.Sprint(reply.Answer), want)) {
				err = fmt.Errorf("it answers\n%s", reply)
			}
			return err
		})
	}
	isParked := func() {
		t.Helper()
		sees("shop.example.", dns.TypeA, "198.51.100.7")
		sees("www.shop.example.", dns.TypeAAAA, "2001:db8::7")
		sees("shop.example.", dns.TypeDS, "[]")
		requireValidZone(t, "the export", parseZone(t, c.MustCLI("zone", "export", "example")))
		if why := c.MustCLI("domain", "why", "www.shop.example"); !strings.Contains(why, "is parked") {
			t.Errorf("domain why: %s", why)
		}
	}
	isParked()
	sees("example.", dns.TypeTXT, `"v=spf1 -all"`)
	sees("_nicname._tcp.example.", dns.TypeSRV, "0 0 43 whois.nic.example.")
	sees("_tcp.example.", dns.TypeSRV, "[]")
	sees("whois.nic.example.", dns.TypeA, "192.0.2.43")
	if why := c.MustCLI("domain", "why", "whois.nic.example"); !strings.Contains(why, "A 192.0.2.43") {
		t.Errorf("domain why: %s", why)
	}

	epp("update", "domain", "shop.example", "--add-ns", "ns1.host.invalid", "--add-ns", "ns2.host.invalid", "--add-ds", "12345 13 2 "+strings.Repeat("ab", 32))
	sees("shop.example.", dns.TypeDS, "12345 13 2")
	if zone := c.MustCLI("zone", "export", "example"); strings.Contains(zone, "www.shop.example.") {
		t.Errorf("www is still in the zone:\n%s", zone)
	} else {
		requireValidZone(t, "the export", parseZone(t, zone))
	}

	epp("update", "domain", "shop.example", "--rem-ns", "ns1.host.invalid", "--rem-ns", "ns2.host.invalid")
	sees("shop.example.", dns.TypeDS, "[]")
	isParked()
	c.MustCLI("check")
}
