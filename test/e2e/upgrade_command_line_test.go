package e2e

import (
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// lastAtLevel8 is the release whose nodes ignore the fields of level 9.
const lastAtLevel8 = "d0114b55"

// lastAtLevel9 is the commit of release 0.6.0.
const lastAtLevel9 = "50136766"

// TestStoryNewFieldsDoNotReachOldNodes uses the present command line on a node that would take a correction
// for another person, and log a division that only upgraded nodes carry out.
func TestStoryNewFieldsDoNotReachOldNodes(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, earlierProgram(t, lastAtLevel8), "--nodes", "1", "--clock", "2027-01-11T09:00:00Z")
	c.MustCLI("registrar", "create", "house", "--house", "--name", "Front desk", "--tld", "example")
	c.MustCLI("house", "create", "contact", "holder", "--name", "Holder", "--city", "Bern", "--cc", "CH", "--email", "old@mail.test")
	statement := clitest.TempFile(t, "bank.csv", "date,payer,text,amount\n2027-01-08,Agency,Domains,20.00\n")
	c.MustCLI("billing", "import", statement, "--currency", "EUR", "--unchecked")
	for _, line := range []string{
		"house update contact holder --email new@mail.test --correction",
		"billing divide 1 registrar-a=5.00 registrar-b=15.00 --yes",
	} {
		r := devtest.Run(t, program(t), append(strings.Fields(line), "--dev", c.Dir)...)
		if r.Code != cli.ExitError || !strings.Contains(r.Stderr, "needs feature level 9") {
			t.Errorf("%s: %+v", line, r)
		}
	}
}

// TestStoryModelMakesATLDBeforeTheLevelIsRaised applies a policy whose transfer_codes the node does not know.
func TestStoryModelMakesATLDBeforeTheLevelIsRaised(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, earlierProgram(t, lastAtLevel9), "--nodes", "1", "--clock", "2027-01-11T09:00:00Z")
	model := devtest.Run(t, program(t), "tld", "model", "open", "town", "--server", "ns.provider.test")
	file := clitest.TempFile(t, "town.toml", model.Stdout)
	r := devtest.Run(t, program(t), "tld", "apply", "-f", file, "--yes", "--dev", c.Dir)
	if r.Code != 0 || !strings.Contains(r.Stdout+r.Stderr, "transfer_codes = 'own' is left out") {
		t.Errorf("a new TLD: %+v", r)
	}
	r = devtest.Run(t, program(t), "tld", "set", "town", "transfer_codes=own", "--yes", "--dev", c.Dir)
	if r.Code != cli.ExitError || !strings.Contains(r.Stderr, "needs feature level 10") {
		t.Errorf("a change of the key: %+v", r)
	}
}
