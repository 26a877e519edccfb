package rootcmd

import (
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
)

func TestOtherNamesLeadToCommands(t *testing.T) {
	for _, name := range otherNames {
		status, help := runQuietly(t, append(strings.Fields(name.guessed), "--help")...)
		if status != cli.ExitOK || !strings.Contains(help, "Usage:\n  cadastre "+name.command) {
			t.Errorf("%q gives:\n%s", name.guessed, help)
		}
	}
}

func TestMistakesGetAHint(t *testing.T) {
	for line, want := range map[string]string{
		"stauts":                            `did you mean "cadastre status"?`,
		"serach x --dev somewhere":          `"cadastre search"`,
		"domain lcok":                       `"cadastre domain lock"`,
		"domain create":                     `"cadastre house create domain"`,
		"invoices":                          `"cadastre billing invoices"`,
		"tld set example applications=true": "did you mean portal.applications?",
		"tld set example renew_price":       "write KEY=VALUE",
		"tld set example apex_servers=a":    "does not fit on a line",
	} {
		if status, out := runQuietly(t, strings.Fields(line)...); status != cli.ExitUsage || !strings.Contains(out, want) {
			t.Errorf("%q gives %d and %q, want %q", line, status, out, want)
		}
	}
}
