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
