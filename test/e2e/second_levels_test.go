package e2e

import (
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

func TestStoryChangeOfATLDNamesItsSecondLevels(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	say := func(args ...string) string {
		t.Helper()
		r := c.CLI(args...)
		if r.Code != cli.ExitOK {
			t.Fatalf("%v: %s%s", args, r.Stdout, r.Stderr)
		}
		return r.Stdout + r.Stderr
	}
	say("tld", "apply", "--yes", "-f", clitest.TempFile(t, "policy.toml",
		say("tld", "model", "city", "metropolis", "--server", "ns1.old.test", "--server", "ns2.old.test")))
	say("reserved", "load", "--tld", "metropolis", "-f", clitest.TempFile(t, "reserved.txt", "police\n"))
	added := say("tld", "add", "co.metropolis", "--yes")
	requireLines(t, "tld add", added, "can buy names in co.metropolis", "co.metropolis lacks the loaded list of reserved names")
	if strings.Contains(added, "list of premium") {
		t.Errorf("there is no premium list, but: %s", added)
	}
	say("tld", "add", "org.metropolis", "renew_price=6.00", "--yes")

	kept := say("tld", "set", "metropolis", "renew_price=77.00", "--strict", "--yes")
	requireLines(t, "tld set", kept, "co.metropolis has the old value of renew_price, and keeps it", "--second-levels")
	if strings.Contains(kept, "org.metropolis") || strings.Contains(say("tld", "show", "co.metropolis"), "77.00") {
		t.Errorf("a level with a price of its own is named, or one has changed without the flag: %s", kept)
	}

	moved := clitest.TempFile(t, "policy.toml", strings.ReplaceAll(c.MustCLI("tld", "show", "metropolis"), ".old.test", ".new.test"))
	say("tld", "apply", "-f", moved, "--second-levels", "--dry-run")
	requireLines(t, "tld apply", say("tld", "apply", "-f", moved, "--second-levels", "--yes"), "Applied to .metropolis, .co.metropolis, .org.metropolis.")
	if org := say("tld", "show", "org.metropolis"); strings.Contains(org, ".old.test") || !strings.Contains(org, "renew_price = '6.00'") {
		t.Errorf("the second level has:\n%s", org)
	}

	requireLines(t, "freeze", say("freeze", "on", "--tld", "metropolis", "--reason", "a break-in"),
		".metropolis is frozen.", "does not reach .co.metropolis", "does not reach .org.metropolis")
	for _, scope := range []string{"--tld=co.metropolis", "--all"} {
		if out := say("freeze", "on", scope, "--reason", "a break-in"); strings.Contains(out, "does not reach") {
			t.Errorf("%s leaves no level out, but: %s", scope, out)
		}
	}
}
