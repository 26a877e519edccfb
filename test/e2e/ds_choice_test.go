package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/devtest"
)

func TestStoryDomainSetAsksAboutDSRecords(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	digest := " 13 2 " + strings.Repeat("ab", 32)
	c.MustCLI("epp", "create", "host", "ns.a.invalid")
	c.MustCLI("epp", "create", "domain", "signed.example", "--ns", "ns.a.invalid", "--ds", "4711"+digest)
	list := filepath.Join(t.TempDir(), "names")
	noError(t, os.WriteFile(list, []byte("signed.example\n"), 0o600))
	for _, step := range []struct {
		flags        []string
		exit         int
		server, keys string
	}{
		{[]string{"signed.example", "--ns", "ns.b.invalid"}, cli.ExitError, "ns.a.invalid", "4711"},
		{[]string{"--names", list, "--yes", "--ns", "ns.b.invalid"}, cli.ExitError, "ns.a.invalid", "4711"},
		{[]string{"signed.example", "--ns", "ns.b.invalid", "--keep-ds", "--ds", ""}, cli.ExitUsage, "ns.a.invalid", "4711"},
		{[]string{"signed.example", "--ns", "ns.a.invalid,ns.b.invalid"}, cli.ExitError, "ns.a.invalid", "4711"},
		{[]string{"signed.example", "--ns", "ns.a.invalid,ns.b.invalid", "--keep-ds"}, cli.ExitOK, "ns.b.invalid", "4711"},
		{[]string{"signed.example", "--ns", "ns.b.invalid"}, cli.ExitOK, "ns.b.invalid", "4711"},
		{[]string{"signed.example", "--ns", "ns.c.invalid", "--keep-ds"}, cli.ExitOK, "ns.c.invalid", "4711"},
		{[]string{"--names", list, "--yes", "--ns", "ns.d.invalid", "--keep-ds"}, cli.ExitOK, "ns.d.invalid", "4711"},
		{[]string{"signed.example", "--ns", "ns.e.invalid", "--ds", "4712" + digest}, cli.ExitOK, "ns.e.invalid", "4712"},
	} {
		r := c.CLI(append([]string{"domain", "set", "--reason", "a new provider"}, step.flags...)...)
		if r.Code != step.exit || (r.Code != cli.ExitOK && !strings.Contains(r.Stderr, "--keep-ds")) {
			t.Errorf("%q: %d %s", step.flags, r.Code, r.Stderr)
		}
		requireLines(t, "info", c.MustCLI("epp", "info", "domain", "signed.example"), step.server, step.keys)
	}
}
