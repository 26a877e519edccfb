package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/devcmd"
	"cadastre/test/devtest"
)

const bindConfig = `options {
  directory "DIR";
  pid-file "DIR/named.pid";
  session-keyfile "DIR/session.key";
  managed-keys-directory "DIR";
  listen-on port PORT { 127.0.0.1; };
  listen-on-v6 { none; };
  server-id "IDENTITY";
  hostname "IDENTITY";
  version "IDENTITY";
  recursion no;
  dnssec-validation no;
  allow-transfer { 127.0.0.1; };
};
controls { };
key "%KEY%" {
  algorithm hmac-sha256;
  secret "SECRET";
};
zone "example" {
  type secondary;
  file "example.zone";
  masterfile-format text;
  primaries { PRIMARY key "%KEY%"; };
  allow-notify { key "%KEY%"; 127.0.0.1; };
};
`

// TestStorySecondariesFollowARestoredZone loses a cluster with names that a backup does not have.
// Secondaries of three kinds, which have copied these names, come to the restored zone.
func TestStorySecondariesFollowARestoredZone(t *testing.T) {
	t.Parallel()
	binary := program(t)
	requireTool(t, "nsd", "NSD")
	requireTool(t, "knotd", "Knot DNS")
	requireTool(t, "named", "BIND")
	c := devtest.Start(t, binary, "--nodes", "1")
	n := c.Node("n1")
	at := strings.Replace(n.DNS, ":", "@", 1)
	secondaries := []*secondary{
		newSecondary(t, "nsd", nsdConfig, at, "nsd", "-d", "-c"),
		newSecondary(t, "knot", knotConfig, at, "knotd", "-c"),
		newSecondary(t, "bind", bindConfig, strings.Replace(n.DNS, ":", " port ", 1), "named", "-f", "-c"),
	}
	configureSecondaries(t, c, "n1", secondaries...)
	for _, s := range secondaries {
		s.start()
	}
	allServe := func(what, name string, isThere bool) {
		t.Helper()
		c.Eventually(catchUpTime, what, func() error {
			for _, s := range secondaries {
				answer, err := devcmd.QueryDNS(context.Background(), s.address, name, dns.TypeNS)
				if err != nil {
					return err
				}
				if got := len(answer.Ns) > 0 && answer.Ns[0].Header().Rrtype == dns.TypeNS; got != isThere || serialAt(s.address) != serialAt(n.DNS) {
					return fmt.Errorf("%s has %s: %v, at serial %d of %d", s.name, name, got, serialAt(s.address), serialAt(n.DNS))
				}
			}
			return nil
		})
	}
	c.MustCLI("epp", "create", "host", "ns1.host.invalid")
	c.MustCLI("epp", "create", "domain", "kept.example", "--ns", "ns1.host.invalid")
	allServe("the first name", "kept.example", true)
	backup := filepath.Join(t.TempDir(), "backup")
	c.MustCLI("backup", "--out", backup)
	for i := range 3 {
		c.MustCLI("epp", "create", "domain", fmt.Sprintf("lost-%d.example", i), "--ns", "ns1.host.invalid")
		allServe("a name that will be lost", fmt.Sprintf("lost-%d.example", i), true)
	}

	o := killAll(t, c)
	keys := filepath.Join(t.TempDir(), "keys") // which no backup holds
	if err := os.CopyFS(keys, os.DirFS(filepath.Join(n.Data, "keys"))); err != nil {
		t.Fatal(err)
	}
	o.loseData("n1")
	o.restore("--from", backup, "--config", n.Config)
	if err := os.CopyFS(filepath.Join(n.Data, "keys"), os.DirFS(keys)); err != nil && !errors.Is(err, os.ErrExist) {
		t.Fatal(err)
	}
	o.start("n1")
	allServe("the restored zone", "lost-2.example", false)
	// While NSD reloads, its processes with the old and the new zone answer side by side.
	for _, s := range secondaries {
		c.Eventually(catchUpTime, "the node's zone on "+s.name, func() error {
			if diff := cmp.Diff(zoneAt(t, n.DNS, true), zoneAt(t, s.address, false)); diff != "" {
				return fmt.Errorf("it holds another zone (-node +%s):\n%s", s.name, diff)
			}
			return nil
		})
	}
}
