package e2e

import (
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestStoryLimitsOfStaff covers what nodes decide outside the state machine: calls that take a second
// person, and what staff of one TLD can read.
func TestStoryLimitsOfStaff(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--tld", "example", "--tld", "test")
	first, second, limited := []string{"--dev", c.Dir}, operatorOf(t, c, "second", t.TempDir(), "n1"), operatorOf(t, c, "lea", t.TempDir(), "n1")
	as := func(flags []string, command string, code int, wanted string) string {
		t.Helper()
		r := devtest.Run(t, program(t), append(strings.Fields(command), flags...)...)
		out := r.Stdout + r.Stderr
		if r.Code != code || !strings.Contains(out, wanted) {
			t.Errorf("%s: %d %s, want %d %q", command, r.Code, out, code, wanted)
		}
		return out
	}
	c.MustCLI("person", "set", "lea", "--role", "support", "--tld", "test")
	c.MustCLI("epp", "-r", "registrar-a", "create", "domain", "own.test")
	as(first, "domain renew own.test --reason routine", cli.ExitOK, "")
	as(first, "case open S --type court --name own.test,other.example --secret --reason wiretap", cli.ExitOK, "open")
	as(first, "case act S lock --reason wiretap", cli.ExitOK, "locked")
	as(first, "domain renew own.test --case-id S --reason wiretap", cli.ExitOK, "")
	as(first, "history own.test", cli.ExitOK, "wiretap")
	if out := as(limited, "history own.test", cli.ExitOK, "routine"); strings.Contains(out, "wiretap") {
		t.Errorf("staff of one TLD read the reason of a hidden case: %s", out)
	}

	as(first, "approval rules -f "+clitest.TempFile(t, "rules.toml", "second_person = ['keys', 'nodes']\n"), cli.ExitOK, "keys")
	as(first, "cluster remove n9 --urgent --reason test", cli.ExitError, "no such node")
	as(second, "approval list", cli.ExitOK, "Nothing waits")
	as(second, "approval show 1", cli.ExitOK, "failed")
	as(first, "key generate example", cli.ExitPending, "cadastre approval approve 2")
	as(second, "approval approve 2", cli.ExitOK, "Approved proposal 2.")
	as(first, "key generate example --urgent", cli.ExitOK, "")
	as(second, "approval list", cli.ExitOK, "to be confirmed")
}
