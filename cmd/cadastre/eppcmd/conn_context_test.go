package eppcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/cmd/cadastre/cli"
)

const testContexts = `default = "prod"
[context.prod]
addr = ["n1.nic.example:7004", "n2.nic.example:7004"]
ca = "ca.crt"
cert = "/keys/alice.crt"
key = "alice.key"
[context.prod.epp]
addr = "epp.nic.example:700"
cert = "registrar.crt"
key = "registrar.key"
id = "registrar-a"
password_file = "password"
[context.test]
addr = ["[::1]:7004"]
`

// TestConnectionSettings: a flag beats a variable, a variable the context.
func TestConnectionSettings(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "contexts.toml")
	if err := os.WriteFile(file, []byte(testContexts), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name      string
		flags     cli.ConnFlags
		variables map[string]string
		want      []string // the addresses, the CA, the certificate and the key
		wantError string
	}{
		{name: "the default context", want: []string{"n1.nic.example:7004", "n2.nic.example:7004", dir + "/ca.crt", "/keys/alice.crt", dir + "/alice.key"}},
		{name: "a variable beats it", variables: map[string]string{"CADASTRE_ADDR": "n3:7004, n4:7004", "CADASTRE_KEY": "b.key"},
			want: []string{"n3:7004", "n4:7004", dir + "/ca.crt", "/keys/alice.crt", "b.key"}},
		{name: "a flag beats both", flags: cli.ConnFlags{Addr: "n5:7004"}, variables: map[string]string{"CADASTRE_ADDR": "n3:7004"},
			want: []string{"n5:7004", dir + "/ca.crt", "/keys/alice.crt", dir + "/alice.key"}},
		{name: "a context by its name", flags: cli.ConnFlags{Context: "test", CA: "a", Cert: "b", Key: "c"}, want: []string{"[::1]:7004", "a", "b", "c"}},
		{name: "a variable names the context", variables: map[string]string{"CADASTRE_CONTEXT": "test"}, wantError: "or all of --addr, --ca, --cert and --key, or --context NAME"},
		{name: "an unknown context", flags: cli.ConnFlags{Context: "prd"}, wantError: `has no context "prd": it has prod, test`},
		{name: "no file is needed", flags: cli.ConnFlags{Addr: "n1:1", CA: "a", Cert: "b", Key: "c"}, variables: map[string]string{"CADASTRE_CONTEXTS": dir + "/none"}, want: []string{"n1:1", "a", "b", "c"}},
		{name: "a file that is named must be there", variables: map[string]string{"CADASTRE_CONTEXTS": dir + "/none"}, wantError: "no such file"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(cli.ContextsVariable, file)
			for name, value := range c.variables {
				t.Setenv(name, value)
			}
			addresses, paths, err := c.flags.Resolve()
			if c.wantError != "" {
				if err == nil || !strings.Contains(err.Error(), c.wantError) {
					t.Fatalf("got %v, want %s", err, c.wantError)
				}
				return
			}
			if diff := cmp.Diff(c.want, append(addresses, paths.CA, paths.Certificate, paths.Key)); err != nil || diff != "" {
				t.Errorf("%v (-want +got):\n%s", err, diff)
			}
		})
	}
}

// TestPasswordStaysWithItsContext: it is sent neither as another registrar's nor to a server that
// another authority vouches for.
func TestPasswordStaysWithItsContext(t *testing.T) {
	dir := t.TempDir()
	t.Setenv(cli.ContextsVariable, filepath.Join(dir, "contexts.toml"))
	if err := os.WriteFile(filepath.Join(dir, "contexts.toml"), []byte(testContexts), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		flags eppFlags
		want  string
	}{
		{flags: eppFlags{}, want: dir + "/password"},
		{flags: eppFlags{addr: "epp2.nic.example:700"}, want: dir + "/password"},
		{flags: eppFlags{id: "registrar-b"}},
		{flags: eppFlags{ca: "other.crt"}},
	} {
		if err := c.flags.complete(); err != nil || c.flags.passwordFile != c.want {
			t.Errorf("%+v: %v, want the password file %q", c.flags, err, c.want)
		}
	}
}
