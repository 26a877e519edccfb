package e2e

import (
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/test/devtest"
)

// operateRegistrarPeople has two people of a registrar see what is theirs, and nothing else, and
// lift a registry lock together.
func operateRegistrarPeople(t *testing.T, c *devtest.Cluster) {
	dir := t.TempDir()
	login := func(name string) []string {
		if r := devtest.Run(t, program(t), "ca", "requester", name, "--dir", filepath.Join(c.Dir, "ca"), "--out", filepath.Join(dir, name)); r.Code != cli.ExitOK {
			t.Fatal(r.Stderr)
		}
		p := identity.PathsIn(filepath.Join(dir, name), name)
		return []string{"--addr", c.Node("n1").Admin, "--ca", p.CA, "--cert", p.Certificate, "--key", p.Key}
	}
	as := func(flags []string, command string, code int, wanted string) {
		t.Helper()
		r := devtest.Run(t, program(t), append(strings.Fields(command), flags...)...)
		if out := r.Stdout + r.Stderr; r.Code != code || !strings.Contains(out, wanted) {
			t.Errorf("%s: %d %s, want %d %q", command, r.Code, out, code, wanted)
		}
	}
	mia, tom, bill, police := login("mia"), login("tom"), login("bill"), login("police")
	for name, role := range map[string]string{"mia": "manager", "tom": "technical", "bill": "billing"} {
		c.MustCLI("person", "set", name, "--registrar", "registrar-a", "--role", role, "--requester-cert", identity.PathsIn(filepath.Join(dir, name), name).Certificate)
		defer c.MustCLI("person", "remove", name, "--registrar", "registrar-a")
	}
	c.MustCLI("epp", "-r", "registrar-a", "create", "domain", "vault.example")
	c.MustCLI("epp", "-r", "registrar-b", "create", "domain", "others.example")
	c.MustCLI("domain", "lock", "vault.example", "--reason", "contract")

	as(police, "domain list", cli.ExitError, "no registrar has a person with this certificate")
	as(tom, "domain list --csv", cli.ExitOK, "vault.example,registrar-a")
	if r := devtest.Run(t, program(t), append([]string{"domain", "list"}, tom...)...); strings.Contains(r.Stdout, "others.example") {
		t.Errorf("tom sees another registrar's names: %s", r.Stdout)
	}
	as(tom, "domain list --registrar registrar-b", cli.ExitError, "you may see only the data of registrar-a")
	as(tom, "registrar ledger registrar-a", cli.ExitError, "the roles of tom do not allow this")
	as(bill, "registrar ledger registrar-a", cli.ExitOK, "vault.example")
	as(bill, "registrar ledger registrar-b", cli.ExitError, "you may see only the data of registrar-a")
	as(tom, "cluster members", cli.ExitError, "this certificate may not call it")
	as(tom, "domain set vault.example --ns ns.x.test --reason theft", cli.ExitError, "may not send this command")

	as(tom, "domain unlock vault.example --for 1h --reason move", cli.ExitOK, "A second person of the registrar")
	as(mia, "domain unlock vault.example --for 1h --reason move", cli.ExitOK, "comes back in 1h")
	requireLines(t, "history", c.MustCLI("history", "vault.example"), "tom, mia")
}
