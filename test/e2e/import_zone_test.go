package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/escrowcmd"
	"cadastre/test/devtest"
)

// movedZone is a master file as people write it, of names that each have something that the
// registry cannot take over.
const movedZone = `$ORIGIN example.
$TTL 1h
@	IN	SOA	a.nic hostmaster.nic ( 2026122001 ; dated
		1800 900 604800 300 )
	NS	a.nic
	0	TYPE65534 \# 5 0D5C0C0001
a.nic	A	192.0.2.1
half	NS	ns1.half
	NS	ns.hoster.test.
dark	NS	ns1.dark
two	NS	ns.hoster.test.
	DS	12345 13 1 0123456789abcdef0123456789abcdef01234567
	DS	12345 13 2 0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
weak	NS	ns.hoster.test.
	DS	12345 13 1 0123456789abcdef0123456789abcdef01234567
; on hold, but others use its host
ns1.held	A	198.41.0.4
guest	NS	ns1.held
ours	NS	a.nic
	NS	ns.hoster.test.
`

// TestStoryImportLosesNoName imports a file in which names lack something, then a corrected one.
func TestStoryImportLosesNoName(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	file := filepath.Join(t.TempDir(), "moved.zone")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	load := func(wantCode int) (s escrowcmd.ImportSummary, report string) {
		r := c.CLI("import", "zone", file, "--registrar", "registrar-a", "--json")
		text, err := os.ReadFile(file + ".skipped")
		if r.Code != wantCode || err != nil || json.Unmarshal([]byte(r.Stdout), &s) != nil {
			t.Fatalf("exit status %d, want %d: %s%s, %v", r.Code, wantCode, r.Stdout, r.Stderr, err)
		}
		return s, string(text)
	}
	servers := func(name string) string {
		var hosts []string
		for line := range strings.Lines(c.MustCLI("epp", "-r", "registrar-a", "info", "domain", name)) {
			if host, is := strings.CutPrefix(strings.TrimSpace(line), "hostObj: "); is {
				hosts = append(hosts, host)
			}
		}
		return strings.Join(hosts, " ")
	}
	write(movedZone)
	dry := c.CLI("import", "zone", file, "--registrar", "registrar-a", "--dry-run", "--yes")
	if dry.Code != cli.ExitOK || !strings.Contains(dry.Stdout, "ns1.dark.example") || strings.Contains(c.MustCLI("domain", "list"), "half.example") {
		t.Errorf("the dry run must report and import nothing; exit status %d: %s%s", dry.Code, dry.Stdout, dry.Stderr)
	}
	s, report := load(cli.ExitOK)
	if s.Delegations != 6 || s.Refused != 0 || s.Incomplete != 0 || s.NotImported != 0 {
		t.Errorf("%+v", s)
	}
	for _, want := range []string{
		"host ns1.half.example\tnames use it, and the files have no addresses", "host ns1.dark.example\tnames use it, and the files have no addresses", "weak.example\ttaken over although",
		"held.example\tthe zone file does not delegate it",
	} {
		if !strings.Contains(report, want) {
			t.Errorf("the report does not say %q:\n%s", want, report)
		}
	}
	for name, want := range map[string]string{
		"half": "ns.hoster.test ns1.half.example", "dark": "ns1.dark.example", "two": "ns.hoster.test", "weak": "ns.hoster.test", "held": "", "guest": "ns1.held.example",
		"ours": "a.nic.example ns.hoster.test",
	} {
		if got := servers(name + ".example"); got != want {
			t.Errorf("%s has the name servers %q, want %q", name, got, want)
		}
	}

	corrected := strings.NewReplacer("weak	NS	ns.hoster.test.\n	DS	12345 13 1 0123456789abcdef0123456789abcdef01234567\n", "weak	NS	ns.hoster.test.\n",
		"ours	NS	a.nic\n	NS", "ours	NS").Replace(movedZone) + "ns1.half	A	198.41.0.5\nns1.dark	AAAA	2001:503:ba3e::2:30\n"
	write(corrected)
	if s, report := load(0); s.Refused+s.Incomplete != 0 {
		t.Errorf("%+v\n%s", s, report)
	}
	if got := servers("ours.example"); got != "ns.hoster.test" {
		t.Errorf("corrected, ours.example has the name servers %q", got)
	}
}
