package e2e

import (
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestStoryMoveInAndOn: a registry comes as tables, and is rebuilt elsewhere from an encrypted
// deposit.
func TestStoryMoveInAndOn(t *testing.T) {
	t.Parallel()
	start := func() *devtest.Cluster {
		return devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-03-01T12:00:00Z")
	}
	says := func(out string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if !strings.Contains(out, part) {
				t.Errorf("%q is missing in:\n%s", part, out)
			}
		}
	}
	const table = "name,roid,sponsor,Reg. Date,expires_at,name_servers\nmoved.example,D7-OLD,acme,1999-04-03,2028-04-03,ns.provider.test\n"
	first, words := start(), clitest.TempFile(t, "map.toml", "created_at = 'Reg. Date'\n")
	tried := first.CLI("import", "csv", "--domains", clitest.TempFile(t, "d.csv", table+"bad.example,,acme,,soon,\n"), "--map", words, "--dry-run")
	says(tried.Stdout, "nothing was changed", `domain bad.example: expires_at is "soon"`)
	says(tried.Stderr, "Not everything fits")
	if tried.Code != cli.ExitError || strings.Contains(first.MustCLI("registrar", "list"), "acme") {
		t.Errorf("the dry run: %+v", tried)
	}
	says(first.MustCLI("import", "csv", "--domains", clitest.TempFile(t, "d.csv", table), "--map", words), "registrar acme: made, disabled")
	dir, key := t.TempDir(), newPGPKey(t)
	first.MustCLI("escrow", "write", "example", "--all-registrars", "--pgp-key", key, "--sign-key", key, "--out", dir)
	withRecipient := first.MustCLI("tld", "show", "example") + "\n[[escrow]]\ntype = 'full'\nto = 'file://" + dir + "/'\npgp_key = '''" + publicHalf(t, key) + "'''\n"
	first.MustCLI("tld", "apply", "--yes", "-f", clitest.TempFile(t, "example.toml", withRecipient))
	says(first.MustCLI("escrow", "status"), "No node that answers sends deposits")
	first.Stop()

	second := start()
	says(second.MustCLI("import", "escrow", dir, "--pgp-key", key, "--dry-run"), "of .example, FULL")
	says(second.MustCLI("import", "escrow", filepath.Join(dir, "example_2027-03-01_full_S1_R0.ryde"), "--pgp-key", key, "--signer", key,
		"--registrars", clitest.TempFile(t, "ids.csv", "acme,registrar-a\n"),
		"--compare-zone", clitest.TempFile(t, "zone", "example. 60 SOA a.test. h.test. 2027030100 1 1 1 1\nmoved.example. 60 NS ns.provider.test.\n")),
		"serial 2027030100: 0", "certificates", "authInfo", "balances", "premium names", "keys", "the DS at the parent")
	says(second.MustCLI("epp", "info", "domain", "moved.example"), "D7-OLD", "1999-04-03", "2028-04-03", "registrar-a")
	says(second.MustCLI("history", "moved.example"), "object_import")
	second.MustCLI("clock", "set", "2027-03-01T12:00:01Z")
	says(second.MustCLI("zone", "export", "example"), "ns.provider.test.", " 20270301")
}
