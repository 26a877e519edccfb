package e2e

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// operateApprovals has two operators work where some commands take both: one that is a command, one
// that is more, and one that cannot wait.
func operateApprovals(t *testing.T, c *devtest.Cluster) {
	dir := t.TempDir()
	second := operatorOf(t, c, "second", filepath.Join(dir, "second"), "n1")
	third := operatorOf(t, c, "third", filepath.Join(dir, "third"), "n1")
	as := func(flags []string, command string, code int, wanted string) {
		t.Helper()
		r := devtest.Run(t, program(t), append(strings.Fields(command), flags...)...)
		if out := r.Stdout + r.Stderr; r.Code != code || !strings.Contains(out, wanted) {
			t.Errorf("%s: %d %s, want %d %q", command, r.Code, out, code, wanted)
		}
	}
	first := []string{"--dev", c.Dir}
	c.MustCLI("epp", "-r", "registrar-a", "create", "domain", "approved.example")
	rules := clitest.TempFile(t, "rules.toml", "second_person = ['hold', 'names', 'nodes']\n")
	as(first, "approval rules -f "+rules, cli.ExitOK, "second_person = ['hold', 'names', 'nodes']")
	defer as(first, "approval rules -f "+clitest.TempFile(t, "none.toml", "second_person = []\n"), cli.ExitOK, "second_person = []")

	as(first, "domain status approved.example --add serverHold --reason test", cli.ExitPending, "cadastre approval approve 1")
	as(first, "approval approve 1", cli.ExitError, "a second person must decide")
	as(second, "approval list", cli.ExitOK, "domain server update approved.example; add statuses: serverHold")
	as(second, "approval approve 1", cli.ExitOK, "Approved proposal 1.")
	as(first, "domain status approved.example", cli.ExitOK, "serverHold")

	as(first, "operator revoke third --reason left", cli.ExitPending, "cadastre approval approve 2")
	as(third, "cluster members", cli.ExitOK, "n1")
	as(second, "approval approve 2", cli.ExitOK, "Approved proposal 2.")
	as(third, "cluster members", cli.ExitError, "the certificate was revoked")

	c.MustCLI("registrar", "set", "registrar-b", "--change-limit", "1")
	for _, name := range []string{"limit-a.example", "limit-b.example"} {
		c.MustCLI("epp", "-r", "registrar-b", "create", "domain", name)
		out := c.MustCLI("epp", "-r", "registrar-b", "update", "domain", name, "--auth", "Qw7!xVb2#Lk9$Zp4-Tn6")
		if waits := strings.Contains(out, "1001"); waits != (name == "limit-b.example") {
			t.Errorf("the change of %s: %s", name, out)
		}
	}
	as(second, "approval approve 3", cli.ExitOK, "Approved proposal 3.")
	if out := c.MustCLI("epp", "-r", "registrar-b", "info", "domain", "limit-b.example"); strings.Contains(out, "pendingUpdate") {
		t.Errorf("the approved change still waits: %s", out)
	}
	c.MustCLI("registrar", "set", "registrar-b", "--change-limit", "0")
	c.MustCLI("contact", "verify", "decide1", "--until", "2040-01-01", "--evidence", rules)

	c.MustCLI("epp", "-r", "registrar-a", "create", "domain", "urgent.example")
	as(first, "domain status urgent.example --add serverHold --reason test --urgent", cli.ExitOK, "Changed domain")
	as(second, "approval list", cli.ExitOK, "to be confirmed")
	as(second, "approval approve 4", cli.ExitOK, "Approved proposal 4.")
	as(first, "domain delete urgent.example --reason test --urgent", cli.ExitPending, "cadastre approval approve 5")
	as(first, "approval refuse 5", cli.ExitOK, "5")
	as(second, "approval list", cli.ExitOK, "Nothing waits")

	as(second, "approval approve 2", cli.ExitError, "has already decided on this proposal")
	as(first, "approval rules -f "+clitest.TempFile(t, "empty.toml", ""), cli.ExitError, "has no second_person")
	as(first, "domain set urgent.example --ns ns1.a.invalid,ns2.a.invalid --reason test --urgent", cli.ExitPending, "this cannot be urgent")
	as(second, "approval list", cli.ExitOK, "name servers: (names: ns1.a.invalid ns2.a.invalid)")
	as(first, "domain status urgent.example --remove serverHold --reason test", cli.ExitOK, "Changed domain")
	as(second, "approval approve 6", cli.ExitError, "nothing was done, the proposal is void")
	as(second, "approval show 6", cli.ExitOK, "void (what it was about has changed")
}

// TestStoryStaffVerbs goes through verbs of staff that need a cluster with nothing else in it.
func TestStoryStaffVerbs(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-03-16T00:00:00Z")
	do := func(command string, code int, wanted string) {
		t.Helper()
		r := devtest.Run(t, program(t), append(strings.Split(command, " "), "--dev", c.Dir)...)
		if out := r.Stdout + r.Stderr; r.Code != code || !strings.Contains(out, wanted) {
			t.Errorf("%s: %d %.500s, want %d %q", command, r.Code, out, code, wanted)
		}
	}

	const identity = " --openid-issuer https://idp.example --openid-subject 7"
	do("person set lea --role support --tld example"+identity, cli.ExitOK, "The roles are for .example only.")
	do("person set lea --role support,policy", cli.ExitOK, "lea is support and policy now. The roles are for .example only. The OpenID subject 7")
	do("person set lea --all-tlds", cli.ExitOK, "lea is support and policy now. The OpenID subject 7")
	do("person set nobody --all-tlds", cli.ExitError, "give the person at least one role")
	do("operator revoke lea --reason left", cli.ExitOK, "")
	do("person set lea"+identity, cli.ExitOK, "stays revoked")
	do("person set lea --role viewer", cli.ExitOK, "was revoked with the certificates, and is removed")

	c.MustCLI("epp", "-r", "registrar-a", "create", "domain", "kept.example")
	do("note add kept.example red\x1b[31m\nline", cli.ExitOK, "Noted")
	do("history kept.example", cli.ExitOK, `red\x1b[31m\nline`)

	do("clock advance 10d", cli.ExitOK, "")
	do("domain restore kept.example --reason appeal", cli.ExitError, "not being deleted")
	do("domain delete kept.example --reason error", cli.ExitOK, "deleted")
	do("domain restore kept.example --reason appeal", cli.ExitOK, "kept.example is restored. Its term ends at 2028-03-16")
	do("domain renew kept.example --years 2 --reason panel", cli.ExitOK, "2030-03-16T00:00:00.000Z. Its registrar was charged 20.00")
	do("domain renew kept.example --free --reason panel", cli.ExitOK, "2031-03-16T00:00:00.000Z. Its registrar was charged 0.00")

	do("case open C1 --type abuse --name kept.example,free.example --reason report", cli.ExitOK, "names added: 2")
	do("case act C1 lock --reason report", cli.ExitOK, "2 names locked")
	do("case release C1 hold --reason cleaned", cli.ExitError, "has not taken this action")
	do("case release C1 lock --name kept.example --reason cleaned", cli.ExitUsage, "give either names")
	do("case release C1 --name kept.example,other.example --reason innocent", cli.ExitError, "no name was taken out")
	do("case release C1 --name kept.example --reason innocent", cli.ExitOK, "Names taken out of the case C1: 1.")
	do("case release C1 lock --reason cleaned", cli.ExitOK, "Lifted the lock")

	// 20 000 labels of 57 bytes wait in parts that are more than one message together.
	do("approval rules -f "+clitest.TempFile(t, "rules.toml", "second_person = ['lists']\n"), cli.ExitOK, "lists")
	var labels strings.Builder
	for i := range 20_000 {
		fmt.Fprintf(&labels, "%s%05d\n", strings.Repeat("a-long-label-", 4), i)
	}
	do("reserved load --tld example -f "+clitest.TempFile(t, "labels.txt", labels.String()), cli.ExitPending, "second person")
	do("approval list --json", cli.ExitOK, "label-19999")
	do("approval list", cli.ExitOK, " more")
	do("approval show 1", cli.ExitOK, "label-00000")
	do("approval show 1", cli.ExitOK, "label-19999")
	do("approval rules", cli.ExitOK, "lists")
}
