package rootcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
)

// TestSetupJoinRefusals checks that wrong input is explained before anything is written.
func TestSetupJoinRefusals(t *testing.T) {
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	for _, line := range []string{"init", "node n2 --host 192.0.2.2 --out " + in("n2"), "registrar acme --out " + in("acme")} {
		if status, out := runQuietly(t, strings.Fields("ca "+line+" --dir "+in("ca"))...); status != cli.ExitOK {
			t.Fatal(out)
		}
	}
	for options, want := range map[string]string{
		"--join 127.0.0.1": "must be used together",
		"--join 127.0.0.1 --tld example --from " + in("n2"):   "give either",
		"--join 127.0.0.1 --from " + in("ca"):                 "holds no node certificate",
		"--join 127.0.0.1 --from " + in("acme"):               "a certificate of the registrar acme",
		"--join 127.0.0.1 --from " + in("n2"):                 "create it with: cadastre cluster token",
		"--tld example --console-url https://nic.example/":    "a port that no other service",
		"--tld example --console-url https://nic.example:442": "whose next port is free",
		"--tld example --console-url https://n_c.example:844": "use an https URL",
		"--tld example --console-url http://nic.example:8443": "use an https URL",
	} {
		status, out := runQuietly(t, strings.Fields("setup "+options+" --dir "+in("machine"))...)
		if _, err := os.Stat(in("machine")); status == cli.ExitOK || !strings.Contains(out, want) || err == nil {
			t.Errorf("setup %s: status %d, %s; want %q and no files", options, status, out, want)
		}
	}
}
