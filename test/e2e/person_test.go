package e2e

import (
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/devtest"
)

// operatePeople has operators with certificates of their own work under roles: each may do what
// these say, by commands and by the calls beside them, and whoever is limited to a TLD sees no
// other.
func operatePeople(t *testing.T, c *devtest.Cluster) {
	c.MustCLI("epp", "-r", "registrar-a", "create", "domain", "people.example")
	dir := t.TempDir()
	as := func(name string) func(args ...string) (int, string) {
		flags := operatorOf(t, c, name, filepath.Join(dir, name), "n1")
		return func(args ...string) (int, string) {
			r := devtest.Run(t, program(t), append(args, flags...)...)
			return r.Code, r.Stdout + r.Stderr
		}
	}
	kim, sue, tess, vera := as("kim"), as("sue"), as("tess"), as("vera")
	for _, command := range []string{
		"person set kim --role keeper", "person set sue --role support", "person set tess --role support,policy --tld example",
	} {
		c.MustCLI(strings.Fields(command)...)
	}
	const warning = "Staff who are not on this list may do everything."
	_, before := kim("person", "list")
	c.MustCLI("person", "set", "--others", "--role", "viewer")
	if _, after := kim("person", "list"); !strings.Contains(before, warning) || strings.Contains(after, warning) {
		t.Errorf("person list is to warn until others have roles; before:\n%s\nafter:\n%s", before, after)
	}
	defer func() { // for what others do with this cluster
		if code, out := kim("person", "set", "--others", "--role", "keeper,policy,support,finance"); code != cli.ExitOK {
			t.Errorf("take it back: %s", out)
		}
	}()
	for _, test := range []struct {
		who     func(args ...string) (int, string)
		command string
		refusal string // "": it is done
	}{
		{vera, "cluster members", ""},
		{vera, "registrar list", ""},
		{vera, "registrar set registrar-a --deposit 1", "this needs the role finance, which vera does not have"},
		{vera, "cluster token", "this needs the role keeper"},
		{sue, "domain status people.example --add serverHold --reason test", ""},
		{sue, "clock set 2030-01-01T00:00:00Z", "this needs the role keeper"},
		{sue, "person set sue --role keeper", "this needs the role keeper"},
		{tess, "domain status people.example --remove serverHold --reason test", ""},
		{tess, "tld list", ""},
		{tess, "domain list --tld example", ""},
		{tess, "domain list", "tess sees some TLDs only"},
		{tess, "registrar list", "tess sees some TLDs only"},
		{kim, "cluster token", ""},
		{kim, "domain status people.example --add serverHold --reason test", "this needs the role support"},
		{kim, "person remove kim", "nobody would be an administrator"},
	} {
		code, out := test.who(strings.Fields(test.command)...)
		if (test.refusal == "" && code != cli.ExitOK) || (test.refusal != "" && (code == cli.ExitOK || !strings.Contains(out, test.refusal))) {
			t.Errorf("%s: %d %s, want %q", test.command, code, out, test.refusal)
		}
	}
	if code, out := kim("person", "remove", "sue"); code != cli.ExitOK {
		t.Errorf("person remove: %s", out)
	}
	_, refusal := sue("registrar", "list")
	requireLines(t, "a removed person reads", refusal, "sue has no roles")
	requireLines(t, "person list", c.MustCLI("person", "list"), "(others)", "tess")
}
