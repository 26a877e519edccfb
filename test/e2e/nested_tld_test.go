package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// nestedPolicy is the document of a signed TLD.
const nestedPolicy = `name = "{tld}"
roid_suffix = "NESTED"
auto_renew = false
currency = "EUR"
create_price = "0"
renew_price = "0"
transfer_price = "0"
restore_price = "0"
min_period_years = 1
max_period_years = 10
min_name_servers = 1
max_name_servers = 13
apex_ttl_seconds = 3600
delegation_ttl_seconds = 3600
[soa]
mname = "a.nic.{tld}"
rname = "hostmaster.nic.{tld}"
refresh_seconds = 14400
retry_seconds = 3600
expire_seconds = 1209600
minimum_seconds = 3600
[signing]
denial = "{denial}"
ds_ttl_seconds = 3600
[[apex_servers]]
name = "a.nic.{tld}"
addresses = ["192.0.2.1"]
`

// nestedUnbound knows the key of xx alone, and where both zones are served.
const nestedUnbound = `server:
  interface: 127.0.0.1@PORT
  identity: "IDENTITY"
  do-daemonize: no
  chroot: ""
  username: ""
  directory: "DIR"
  pidfile: "DIR/unbound.pid"
  use-syslog: no
  logfile: ""
  val-log-level: 2
  do-not-query-localhost: no
  module-config: "validator iterator"
  harden-algo-downgrade: yes
  val-override-date: "TIME"
  trust-anchor-file: "ANCHOR"
stub-zone:
  name: "xx."
  stub-addr: PRIMARY
stub-zone:
  name: "com.xx."
  stub-addr: PRIMARY
`

// TestStoryTLDBelowAnotherValidates has a validating resolver go from the trust anchor of xx down
// to names below com.xx, before, during and after a rollover of the key of com.xx, to which nobody
// lends a hand.
func TestStoryTLDBelowAnotherValidates(t *testing.T) {
	t.Parallel()
	requireTool(t, "unbound", "unbound")
	now := time.Date(2026, 2, 1, 0, 0, 0, 0, time.UTC)
	c := devtest.Start(t, program(t), "--clock", now.Format(time.RFC3339))
	for tld, denial := range map[string]string{"xx": "nsec", "com.xx": "nsec3"} {
		policy := strings.NewReplacer("{tld}", tld, "{denial}", denial).Replace(nestedPolicy)
		c.MustCLI("tld", "apply", "-f", clitest.TempFile(t, tld+".toml", policy), "--yes")
		c.MustCLI("registrar", "set", "registrar-a", "--add-tld", tld)
	}
	create := []string{"epp", "--dev", c.Dir, "-r", "registrar-a", "create"}
	c.MustCLI(append(create, "host", "ns1.host.invalid")...)
	c.MustCLI(append(create, "domain", "shop.com.xx", "--ns", "ns1.host.invalid", "--ds", "12345 13 2 "+strings.Repeat("ab", 32))...)
	requireSigned := func(stage string) {
		t.Helper()
		c.Eventually(catchUpTime, "a resolver validates below com.xx "+stage, func() error { return validatesBelow(t, c, now) })
	}
	requireSigned("at first")

	was := nestedKeys(t, c)
	c.MustCLI("key", "roll", "com.xx", "--reason", "test")
	const longest = 12 // half days; the waits are for TTLs of an hour, and for propagation
	for step := 1; ; step++ {
		c.MustCLI("clock", "advance", "12h")
		now = now.Add(12 * time.Hour)
		requireSigned(fmt.Sprintf("%d half days after the rollover began", step))
		is := nestedKeys(t, c)
		if was["active"] != is["active"] && is["retiring"] == "" {
			break
		}
		if step == longest {
			t.Fatalf("the rollover is not over: %v became %v", was, is)
		}
	}
}

// nestedKeys returns the keys of com.xx by their states.
func nestedKeys(t *testing.T, c *devtest.Cluster) map[string]string {
	t.Helper()
	var answer keyListAnswer
	if err := json.Unmarshal([]byte(c.MustCLI("key", "list", "com.xx", "--json")), &answer); err != nil {
		t.Fatal(err)
	}
	keys := map[string]string{}
	for _, k := range answer.Keys {
		keys[k.State] = k.ID
	}
	return keys
}

// validatesBelow asks a new resolver, whose clock is the cluster's, for names of com.xx, and how xx
// delegates it.
func validatesBelow(t *testing.T, c *devtest.Cluster, now time.Time) error {
	t.Helper()
	told := c.CLI("key", "ds", "xx")
	if told.Code != 0 {
		return errors.New(told.Stderr)
	}
	anchor := filepath.Join(t.TempDir(), "anchor")
	if err := os.WriteFile(anchor, []byte(told.Stdout), 0o600); err != nil {
		t.Fatal(err)
	}
	config := strings.NewReplacer("ANCHOR", anchor, "TIME", now.Add(time.Minute).Format("20060102150405")).Replace(nestedUnbound)
	resolver := newSecondary(t, "unbound", config, strings.Replace(c.Node("n2").DNS, ":", "@", 1), "unbound", "-d", "-c")
	resolver.start()
	defer resolver.kill()
	for _, ask := range []dns.Question{
		{Name: "com.xx.", Qtype: dns.TypeDS}, {Name: "com.xx.", Qtype: dns.TypeSOA}, {Name: "a.nic.com.xx.", Qtype: dns.TypeA},
		{Name: "shop.com.xx.", Qtype: dns.TypeDS}, {Name: "absent.com.xx.", Qtype: dns.TypeA},
	} {
		query := new(dns.Msg).SetQuestion(ask.Name, ask.Qtype).SetEdns0(1232, true)
		client := &dns.Client{Timeout: clientTimeout}
		reply, _, err := client.ExchangeContext(context.Background(), query, resolver.address)
		if err != nil {
			return err
		}
		if isAbsent := ask.Name == "absent.com.xx."; !reply.AuthenticatedData || isAbsent != (len(reply.Answer) == 0) {
			return fmt.Errorf("not secure:\n%s", reply)
		}
	}
	return nil
}
