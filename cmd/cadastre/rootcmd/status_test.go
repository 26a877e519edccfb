package rootcmd

import (
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
)

func TestStatusFlags(t *testing.T) {
	for name, test := range map[string]struct {
		args []string
		want string
	}{
		"nothing":           {[]string{"domain", "status", "a.example", "--reason", "x"}, "give --add or --remove"},
		"no reason":         {[]string{"domain", "status", "a.example", "--add", "serverHold"}, "--reason is missing"},
		"client status":     {[]string{"domain", "status", "a.example", "--add", "clientHold", "--reason", "x"}, "clientHold: want one of serverHold"},
		"hold of a host":    {[]string{"host", "status", "ns.a.example", "--add", "serverHold", "--reason", "x"}, "serverHold: want one of serverUpdateProhibited"},
		"renewal":           {[]string{"contact", "status", "c-1", "--remove", "serverRenewProhibited", "--reason", "x"}, "want one of serverUpdateProhibited"},
		"client of an org":  {[]string{"org", "status", "res1523", "--add", "clientLinkProhibited", "--reason", "x"}, "want one of serverUpdateProhibited, serverDeleteProhibited, serverLinkProhibited, hold, terminated"},
		"type without case": {[]string{"domain", "status", "a.example", "--add", "serverHold", "--reason", "x", "--case-type", "urs"}, "--case-id is missing"},
		"unknown case":      {[]string{"domain", "status", "a.example", "--add", "serverHold", "--reason", "x", "--case-id", "1", "--case-type", "court"}, "want urs, udrp or custom"},
		"named URS":         {[]string{"domain", "status", "a.example", "--add", "serverHold", "--reason", "x", "--case-id", "1", "--case-type", "urs", "--case-name", "y"}, "--case-name is for"},
	} {
		t.Run(name, func(t *testing.T) {
			var out, errs strings.Builder
			if code := Run(t.Context(), test.args, strings.NewReader(""), &out, &errs); code != cli.ExitUsage || !strings.Contains(errs.String(), test.want) {
				t.Errorf("%d %s, want %q", code, errs.String(), test.want)
			}
		})
	}
}
