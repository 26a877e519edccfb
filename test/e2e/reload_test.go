package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/devtest"
)

// transferZone copies the zone example, signed if there is a secret, and says why that failed.
func transferZone(server, secret string) error {
	query, transfer := new(dns.Msg).SetAxfr("example."), &dns.Transfer{ReadTimeout: faultTimeout}
	if secret != "" {
		query.SetTsig(secondaryKey+".", dns.HmacSHA256, 300, time.Now().Unix())
		transfer.TsigSecret = map[string]string{secondaryKey + ".": secret}
	}
	parts, err := transfer.In(query, server)
	if err != nil {
		return err
	}
	for part := range parts {
		err = errors.Join(err, part.Error)
	}
	return err
}

// TestStoryHangupReadsConfiguration changes what a running node can take over, and what it cannot, and
// then gives it a file that no node would start with.
func TestStoryHangupReadsConfiguration(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	node := c.Node("n1")
	if err := transferZone(node.DNS, ""); err != nil {
		t.Fatalf("before: %v", err)
	}
	text, err := os.ReadFile(node.Config)
	if err != nil {
		t.Fatal(err)
	}
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(secondarySecret+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	reload := func(config string, want ...string) {
		t.Helper()
		if err := os.WriteFile(node.Config, []byte(config), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := syscall.Kill(node.PID, syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		c.Eventually(20*time.Second, "the node tells of its configuration", func() error {
			log, err := os.ReadFile(node.Log)
			if err != nil {
				return err
			}
			for line := range strings.Lines(string(log)) {
				if !strings.Contains(line, "the configuration ") {
					continue
				}
				missing := ""
				for _, part := range want {
					if !strings.Contains(line, part) {
						missing = part
					}
				}
				if missing == "" {
					return nil
				}
				err = fmt.Errorf("%q is not in %s", missing, line)
			}
			return errors.Join(err, errors.New("no line has all"))
		})
	}
	keyed := fmt.Sprintf("%s\n[[dns.tsig]]\nname = %q\nsecret_file = %q\n[[dns.transfer]]\nkey = %q\n",
		strings.NewReplacer("127.0.0.1/32", "192.0.2.1/32", node.WHOIS, "127.0.0.1:1").Replace(string(text)), secondaryKey, secret, secondaryKey)
	reload(keyed, "was read again", "dns.tsig", "dns.transfer", "needs_restart=whois.listen")
	if err := transferZone(node.DNS, ""); err == nil {
		t.Error("a client without the key still gets the zone")
	}
	if err := transferZone(node.DNS, secondarySecret); err != nil {
		t.Errorf("with the new key: %v", err)
	}

	// A log that is to say less still says that it does.
	reload(strings.Replace(keyed, "level = 'info'", "level = 'error'", 1), "was read again", "changed=log.level")

	reload(strings.Replace(string(text), "[dns.rate_limit]", "[dns.rate_limit]\nper_second = 2000000", 1), "nothing was changed", "2000000")
	if err := transferZone(node.DNS, ""); err == nil {
		t.Error("a wrong file changed who may copy zones")
	}
	if err := transferZone(node.DNS, secondarySecret); err != nil {
		t.Errorf("after a wrong file: %v", err)
	}
}
