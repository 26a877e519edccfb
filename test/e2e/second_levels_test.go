package e2e

import (
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

func TestStorySecondLevelsFollowTheirTLD(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-01-04T10:00:00Z")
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
	say("reserved", "load", "--tld", "metropolis", "-f", clitest.TempFile(t, "reserved.txt", "police\n"), "--class", "blocked")
	say("reserved", "load", "--tld", "metropolis", "-f", clitest.TempFile(t, "reserved.txt", "harbour\ntax*\n"))
	added := say("tld", "add", "co.metropolis", "--yes")
	requireLines(t, "tld add", added, "can buy names in co.metropolis", "co.metropolis gets a copy of the loaded list of reserved names")
	if strings.Contains(added, "list of premium") {
		t.Errorf("there is no premium list, but: %s", added)
	}
	say("tld", "add", "org.metropolis", "renew_price=6.00", "--yes")
	requireLines(t, "reserved load", say("reserved", "load", "--tld", "metropolis", "--tld", "co.metropolis", "-f", clitest.TempFile(t, "more.txt", "court\n")),
		"1 labels reserved under .metropolis, .co.metropolis.")
	say("reserved", "load", "--from-tld", "metropolis", "--tld", "org.metropolis")
	for _, level := range []string{"co.metropolis", "org.metropolis"} {
		const want = "LABEL CLASS court reserved harbour reserved police blocked tax* reserved"
		if got := strings.Join(strings.Fields(c.MustCLI("reserved", "list", "--tld", level)), " "); got != want {
			t.Errorf("%s reserves %q, want %q", level, got, want)
		}
	}

	kept := say("tld", "set", "metropolis", "renew_price=77.00", "--strict", "--yes")
	requireLines(t, "tld set", kept, "co.metropolis has the old value of renew_price, and keeps it", "--second-levels")
	if strings.Contains(kept, "org.metropolis") || strings.Contains(say("tld", "show", "co.metropolis"), "77.00") {
		t.Errorf("a level with a price of its own is named, or one has changed without the flag: %s", kept)
	}

	moved := clitest.TempFile(t, "policy.toml", strings.ReplaceAll(c.MustCLI("tld", "show", "metropolis"), ".old.test", ".new.test"))
	requireLines(t, "opt-out", say("tld", "apply", "-f", moved, "--without-second-levels", "--dry-run"),
		"co.metropolis has the old value of soa.mname, apex_servers, and keeps it")
	requireLines(t, "tld apply", say("tld", "apply", "-f", moved, "--yes"), "Applied to .metropolis, .co.metropolis, .org.metropolis.")
	if org := say("tld", "show", "org.metropolis"); strings.Contains(org, ".old.test") || !strings.Contains(org, "renew_price = '6.00'") {
		t.Errorf("the second level has:\n%s", org)
	}

	requireLines(t, "tld set", say("tld", "set", "metropolis", "restore_price=55.00", "--second-levels", "--yes"),
		"Applied to .metropolis, .co.metropolis, .org.metropolis.")

	for _, step := range []struct{ line, want string }{
		{"on --tld org.metropolis", ".org.metropolis is frozen."},
		{"on --tld metropolis", ".metropolis is frozen. .co.metropolis is frozen."},
		{"off --tld co.metropolis", ".co.metropolis goes on."},
		{"on --tld metropolis", ".metropolis is frozen. .co.metropolis is frozen."},
		{"on --tld co.metropolis", ".co.metropolis is frozen."},
		{"off --tld co.metropolis", "The own freeze of .co.metropolis has ended. It stays frozen with .metropolis. To open it now, run this command again."},
		{"off --tld metropolis", ".metropolis goes on. .co.metropolis goes on. .org.metropolis stays frozen. " +
			"To open it, run: cadastre freeze off --tld org.metropolis --reason TEXT"},
		{"on --tld metropolis --without-second-levels", ".metropolis is frozen."},
		{"on --tld co.metropolis", ".co.metropolis is frozen."},
		{"off --tld org.metropolis", ".org.metropolis goes on."},
	} {
		if got := strings.Join(strings.Fields(say(strings.Fields("freeze --reason break-in "+step.line)...)), " "); got != step.want {
			t.Errorf("freeze %s: %q, want %q", step.line, got, step.want)
		}
		say("clock", "advance", "1h")
	}
}
