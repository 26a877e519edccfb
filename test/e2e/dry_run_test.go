package e2e

import (
	"slices"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/test/devtest"
)

// dryRunFirst checks that the dry run of a script's line foretells its outcome, and commits nothing.
func (s *session) dryRunFirst(args []string, outcome string) {
	s.t.Helper()
	verb, _, err := rootcmd.New(&cli.App{}).Find(args)
	if err != nil || verb.Flag("dry-run") == nil || verb.Flag("dev") == nil || slices.Contains(args, "--dry-run") || s.binary != program(s.t) {
		return
	}
	if verbOf(args) == "ca rotate" && !slices.Contains(args, "--finish") {
		return
	}
	r := devtest.Run(s.t, s.binary, append(withCluster(args, s.c.Dir), "--dry-run", "--yes", "--json")...)
	isTrial := strings.Contains(r.Stdout, `"needs_approval"`)
	if (r.Code != cli.ExitOK) != (outcome == "fails") || (isTrial && outcome == "waits" && !strings.Contains(r.Stdout, `"needs_approval": true`)) {
		s.t.Errorf("the dry run of %q does not foretell %q: exit status %d\n%s%s", args, outcome, r.Code, r.Stdout, r.Stderr)
	}
	if strings.Contains(r.Stdout, `"raft_index"`) && verbOf(args) != "domain status" { // which also shows a name
		s.t.Errorf("the dry run of %q was committed:\n%s", args, r.Stdout)
	}
}

func TestStoryDryRuns(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--clock", "2027-03-01T12:00:00Z")
	c.MustCLI("epp", "create", "domain", "one.example")
	c.MustCLI("epp", "create", "contact", "c-one", "--name", "One", "--city", "Bern", "--cc", "CH", "--email", "one@mail.test")
	c.MustCLI("note", "add", "one.example", "called")
	state := func() string {
		return c.MustCLI("audit", "--json") + c.MustCLI("history", "one.example") + c.MustCLI("registrar", "list") + c.MustCLI("clock", "get") +
			c.MustCLI("operator", "revoked") + c.MustCLI("contact", "erasures") + c.MustCLI("approval", "list")
	}
	try := func(line string, code int, want string) {
		t.Helper()
		r := c.CLI(append(strings.Fields(line), "--dry-run", "--yes", "--node", "n2")...)
		if r.Code != code || !strings.Contains(r.Stdout+r.Stderr, want) {
			t.Errorf("%s: exit status %d, want %d and %q\n%s%s", line, r.Code, code, want, r.Stdout, r.Stderr)
		}
	}
	before := state()
	for line, want := range map[string]string{
		"domain delete one.example --now --reason test":            "would accept this for one.example",
		"domain delete one.example --reason test":                  "would be purged",
		"domain renew one.example --reason test":                   "would accept",
		"domain status one.example --add serverHold --reason test": "would accept",
		"contact erase c-one --reason test":                        "ERASURE",
		"note erase one.example 1 --reason test":                   "called",
		"billing fee registrar-a --amount 5.00 --reason test":      "The balance would be",
		"registrar move registrar-a --to registrar-b":              "nothing was changed",
		"case open C-1 --type court --name one.example --reason x": "1 names can go",
		"clock advance 400d":                                       "would accept",
		"clock confirm":                                            "Registry time is 2027-03-01",
		"cluster remove n3":                                        "would accept",
		"cluster raise-level":                                      "would then be",
		"operator revoke other":                                    "would accept",
		"epp delete domain one.example":                            "was not sent",
		"epp renew domain one.example":                             "was not sent",
		"epp update domain one.example --add-status clientHold":    "was not sent",
	} {
		try(line, cli.ExitOK, want)
	}
	for _, line := range []string{
		"domain delete none.example --reason test", "tld remove example", "cluster remove n9", "cluster raise-level --to 4",
		"periods resume --reason test", "import finish --tld example", "launch reject NONE-EXAMPLE", "clock set 2020-01-01T00:00:00Z",
	} {
		refusal := c.CLI(append(strings.Fields(line), "--yes")...).Stderr
		try(line, cli.ExitError, refusal[strings.LastIndex(refusal, ": ")+1:])
	}
	try("launch reject NONE-EXAMPLE OTHER-EXAMPLE", cli.ExitError, "after 0 of 2")
	if after := state(); after != before {
		t.Errorf("dry runs changed\n%s\ninto\n%s", before, after)
	}
	c.MustCLI("case", "open", "C-2", "--type", "court", "--name", "free.example", "--reason", "test")
	c.MustCLI("case", "act", "C-2", "hold", "--reason", "test", "--yes")
	try("case open C-2 --name free.example,one.example", cli.ExitOK, "free.example is in the case already.\nThe actions of the case would apply to the new names: hold.")
	requireLines(t, "the renewal", c.MustCLI("case", "act", "C-2", "renew", "--reason", "test"), "0 names renewed")
	requireLines(t, "the members", c.MustCLI("cluster", "members"), "n3")
}
