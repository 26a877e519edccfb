package e2e

import (
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/await"
	"cadastre/test/devtest"
	"cadastre/test/dnslab"
)

// keptCustomers is a directory of release 0.3.0, which brought the site for registrants, and of the releases
// from feature level 12 on. It has one node with two direct customers.
const keptCustomers = "customers"

// customersAddresses are spelled as they were stored. Release 0.3.0 knows them only in this spelling.
var customersAddresses = []string{"Direct@Mail.test", "direct@xn--bcher-kva.test"}

// TestMakeUpgradeCustomers keeps a node whose customers have used the site; `make upgrade-data` runs it.
func TestMakeUpgradeCustomers(t *testing.T) {
	out := filepath.Join(newReleaseDir(t), keptCustomers)
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", keptClock)
	s := &featureSession{session: newSession(t, program(t), c), info: c.Info()}
	for _, file := range readScript(t, featuresScript).Files {
		if file.Name == "site.toml" {
			c.MustCLI("tld", "apply", "--yes", "-f", s.write(file.Name, string(file.Data)))
		}
	}
	c.MustCLI("registrar", "create", "house", "--house", "--name", "Front desk", "--tld", "site")
	for i, address := range customersAddresses {
		id := fmt.Sprint("direct-", i)
		c.MustCLI("house", "create", "contact", id, "--name", "Customer", "--city", "Bern", "--cc", "CH", "--email", address)
		c.MustCLI("house", "create", "domain", id+".site", "--registrant", id)
	}
	s.requireAccess("before the upgrade", customersAddresses...)
	if code := c.Stop(); code != cli.ExitOK {
		t.Fatalf("stopping ended with %d", code)
	}
	keepCluster(t, s.info, out)
}

// requireAccess logs in with each address, which must reach the name of its own customer and no other.
func (s *featureSession) requireAccess(stage string, typed ...string) {
	s.t.Helper()
	site := s.info.Nodes[0].Portal
	for own, address := range typed {
		browser := s.newBrowser()
		await.True(s.t, time.Minute, "the site sends links", func() bool { return browser(site+"login", url.Values{"email": {address}}) == http.StatusOK })
		browser(s.takeLink("/enter"), nil)
		for i := range typed {
			if status := browser(fmt.Sprintf("%snames/direct-%d.site/code", site, i), nil); (status == http.StatusOK) != (i == own) {
				s.t.Errorf("%s: customer %d asks for the code of name %d: status %d", stage, own, i, status)
			}
		}
	}
}

func TestStoryCustomersKeepAccessAfterUpgrade(t *testing.T) {
	t.Parallel()
	requireTool(t, "xz", "xz-utils")
	for _, kept := range findKept(t, keptCustomers) {
		t.Run(filepath.Base(filepath.Dir(kept)), func(t *testing.T) {
			t.Parallel()
			if dnslab.Enter(t) != nil {
				upgradeCustomers(t, kept)
			}
		})
	}
}

func upgradeCustomers(t *testing.T, kept string) {
	o, dir := openKeptCluster(t, kept)
	s := &featureSession{session: &session{t: t, values: map[string]string{"dev": dir}}, info: o.info}
	o.start("n1")
	o.waitVoters("n1", 1)
	s.requireAccess("at the old level", customersAddresses...)
	o.operate("n1", "cluster", "raise-level")
	await.True(t, time.Minute, "the addresses are indexed", func() bool {
		r := o.try("n1", "status")
		return r.Stdout != "" && !strings.Contains(r.Stdout, "indexing")
	})
	s.requireAccess("at the new level", "direct@mail.test", "direct@bücher.test")
	o.requireValidZone("n1", "example")
}
