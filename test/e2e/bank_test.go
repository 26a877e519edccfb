package e2e

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// operateBank runs a TLD as a bank does: each name waits for two people, and resolves once both
// have agreed.
func operateBank(t *testing.T, c *devtest.Cluster) {
	policy := c.MustCLI("tld", "show", "example")
	strict := strings.NewReplacer("needed_for = []", "needed_for = ['create']", "people = 1", "people = 2").Replace(policy)
	c.MustCLI("tld", "apply", "-f", clitest.TempFile(t, "bank.toml", strict), "--yes")
	defer c.MustCLI("tld", "apply", "-f", clitest.TempFile(t, "usual.toml", policy), "--yes")
	dir := t.TempDir()
	ann := operatorOf(t, c, "ann", filepath.Join(dir, "ann"), "n1")
	bob := operatorOf(t, c, "bob", filepath.Join(dir, "bob"), "n1")
	approve := func(who []string, number string) string {
		r := devtest.Run(t, program(t), append([]string{"approval", "approve", number}, who...)...)
		return r.Stdout + r.Stderr
	}

	c.MustCLI("epp", "-r", "registrar-a", "create", "host", "ns.bank.invalid")
	if out := c.MustCLI("epp", "-r", "registrar-a", "create", "domain", "bank.example", "--ns", "ns.bank.invalid"); !strings.Contains(out, "1001") {
		t.Errorf("the creation: %s", out)
	}
	requireNameServer(t, c, "bank.example.", "")
	requireLines(t, "info", c.MustCLI("epp", "-r", "registrar-a", "info", "domain", "bank.example"), "pendingCreate")
	number := proposalAbout(t, c, "bank.example")
	approve(ann, number)
	if out := approve(ann, number); !strings.Contains(out, "a second person must approve it too") {
		t.Errorf("ann agrees twice: %s", out)
	}
	requireNameServer(t, c, "bank.example.", "")
	approve(bob, number)
	requireNameServer(t, c, "bank.example.", "ns.bank.invalid.")
}

// proposalAbout returns the number of the proposal about the name.
func proposalAbout(t *testing.T, c *devtest.Cluster, name string) string {
	t.Helper()
	list := c.MustCLI("approval", "list")
	for line := range strings.Lines(list) {
		if strings.Contains(line, name) {
			return strings.Fields(line)[0]
		}
	}
	t.Fatalf("nothing waits for %s: %s", name, list)
	return ""
}

// operateTheft has somebody with a registrar's stolen credential point all its names elsewhere:
// none that is locked follows, and ten others at most.
func operateTheft(t *testing.T, c *devtest.Cluster) {
	for _, host := range []string{"ns.honest.invalid", "ns.thief.invalid"} {
		c.MustCLI("epp", "-r", "registrar-b", "create", "host", host)
	}
	var names []string
	for i := range 15 {
		names = append(names, fmt.Sprintf("prey-%02d.example", i))
		c.MustCLI("epp", "-r", "registrar-b", "create", "domain", names[i], "--ns", "ns.honest.invalid")
	}
	locked := names[:3]
	for _, name := range locked {
		c.MustCLI("domain", "lock", name, "--reason", "contract")
	}
	c.MustCLI("registrar", "set", "registrar-b", "--change-limit", "10")
	defer c.MustCLI("registrar", "set", "registrar-b", "--change-limit", "0")
	stolen := 0
	for _, name := range names {
		c.CLI("epp", "-r", "registrar-b", "update", "domain", name, "--add-ns", "ns.thief.invalid", "--rem-ns", "ns.honest.invalid")
		if out := c.MustCLI("epp", "-r", "registrar-b", "info", "domain", name); strings.Contains(out, "ns.thief.invalid") {
			stolen++
			if slices.Contains(locked, name) {
				t.Errorf("%s was locked", name)
			}
		}
	}
	if stolen == 0 || stolen > 10 { // what the registrar itself changed within the hour counts too
		t.Errorf("%d names were stolen, want 10 at most", stolen)
	}
}
