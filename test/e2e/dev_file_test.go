package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/test/devtest"
)

// TestStoryDevFromFile tries the file that init writes. Its relay's password does not exist, and its
// addresses are of no machine.
func TestStoryDevFromFile(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "registry.toml")
	answers := []string{
		"init", "--out", file, "--tld", "ge", "--name", "Trial Registry", "--address", "Quay 1, 0105, Tbilisi", "--email", "desk@nic.test", "--registration-number", "123",
		"--tax-rate", "18", "--tax-number", "404123456", "--iban", "GE29NB0000000101904917", "--price", "30", "--direct-price", "40",
		"--nodes", "192.0.2.1 192.0.2.2", "--relay", "cadastre@smtp.nic.test:587", "--acme", "yes",
	}
	if r := devtest.Run(t, program(t), answers...); r.Code != 0 || !strings.Contains(r.Stderr, "no name server has an IPv6 address") {
		t.Fatalf("init: %d %s", r.Code, r.Stderr)
	}
	if r := devtest.Run(t, program(t), answers...); r.Code == 0 || !strings.Contains(r.Stderr, "exists already") {
		t.Errorf("init over a file: %d %s", r.Code, r.Stderr)
	}
	c := devtest.Start(t, program(t), "--nodes", "1", "-f", file)
	for command, want := range map[string]string{
		"tld show ge": "create_price = '30.00'", "tld show ge --json": `"parent_server": ""`,
		"billing settings": "Asia/Tbilisi", "registrar show house": "Trial Registry", "epp check domain ქართული.ge": "avail=1",
	} {
		if got := c.MustCLI(strings.Fields(command)...); !strings.Contains(got, want) {
			t.Errorf("%s lacks %q:\n%s", command, want, got)
		}
	}
	c.Eventually(time.Minute, "dev suggests commands", func() error {
		if !strings.Contains(c.Output(), "cluster members") {
			return errors.New(c.Output())
		}
		return nil
	})
	for _, suggested := range regexp.MustCompile(`(?m)^ +cadastre (epp .*)`).FindAllStringSubmatch(c.Output(), -1) {
		if r := devtest.Run(t, program(t), strings.Fields(suggested[1])...); r.Code != 0 {
			t.Errorf("%s: %s%s", suggested[1], r.Stdout, r.Stderr)
		}
	}
	c.MustCLI("history", "demo.ge")
	if status := c.CLI("status").Stdout; !strings.Contains(status, "1 of 1 voters") || strings.Contains(status, "leaves the machines") {
		t.Errorf("the status of a trial is\n%s", status)
	}
	config, err := os.ReadFile(c.Node("n1").Config)
	if err != nil || !strings.Contains(string(config), "Trial Registry") {
		t.Fatalf("the site lacks the registry's name: %v\n%s", err, config)
	}
	for _, outside := range []string{"letsencrypt", "smtp.nic.test", "192.0.2.", "mail-password"} {
		if strings.Contains(string(config), outside) {
			t.Errorf("the node's settings name %s", outside)
		}
	}
}
