package e2e

import (
	"strings"
	"testing"

	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestStoryWhyANameIsGone follows names from their deletion to their purge. The TLD has 30 days of
// redemption and 5 of pending delete.
func TestStoryWhyANameIsGone(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-03-01T12:00:00Z")
	policy := strings.NewReplacer("auto_renew = true", "auto_renew = false", "expiry_grace_days = 0", "expiry_grace_days = 14").
		Replace(c.MustCLI("tld", "show", "example"))
	c.MustCLI("tld", "apply", "--yes", "-f", clitest.TempFile(t, "policy.toml", policy))
	why := func(label string, lines ...string) {
		t.Helper()
		requireLines(t, label, c.CLI("domain", "why", label+".example").Stdout, lines...)
	}
	for _, label := range []string{"typo", "gone", "seized", "lapsed"} {
		c.MustCLI("epp", "create", "domain", label+".example")
	}
	c.MustCLI("epp", "delete", "domain", "typo.example")
	why("typo", "is not registered. It was deleted by the registrar registrar-a on 2027-03-01 12:00 UTC. It was purged on 2027-03-01 12:00 UTC")
	if out := c.CLI("domain", "why", "never.example").Stdout; out != "never.example is not registered.\n" {
		t.Errorf("a name that never existed: %s", out)
	}

	c.MustCLI("clock", "advance", "6d")
	c.MustCLI("epp", "delete", "domain", "gone.example")
	why("gone", "gone.example was deleted by the registrar registrar-a on 2027-03-07 12:00 UTC.",
		"can restore it until 2027-04-06 12:00 UTC", "until it is purged on 2027-04-11 12:00 UTC")
	c.MustCLI("domain", "delete", "seized.example", "--reason", "order")
	why("seized", "seized.example was deleted by the registry on 2027-03-07 12:00 UTC.")
	if out := c.MustCLI("domain", "restore", "seized.example", "--reason", "appeal"); strings.Contains(out, "renewal") {
		t.Errorf("the restore of a name that has not expired: %s", out)
	}
	c.MustCLI("clock", "advance", "31d")
	why("gone", "could restore it until 2027-04-06 12:00 UTC", "until it is purged on 2027-04-11 12:00 UTC")
	c.MustCLI("clock", "advance", "350d")
	why("gone", "is not registered. It was deleted by the registrar registrar-a on 2027-03-07 12:00 UTC.",
		"could restore it until 2027-04-06 12:00 UTC", "was purged on 2027-04-11 12:00 UTC", "Next: cadastre history gone.example")

	why("lapsed", "expired on 2028-03-01 12:00 UTC, was not renewed, and was deleted on 2028-03-15 12:00 UTC.", "can restore it until 2028-04-14")
	requireLines(t, "restore", c.MustCLI("domain", "restore", "lapsed.example", "--reason", "asked"), "needs a renewal", "cadastre domain renew lapsed.example")
}
