package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/escrowcmd"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// zoneFile writes a zone of many delegations: a third to hosts elsewhere, a third with hosts of its own, a third to hosts
// of the one before; every tenth with a DS record.
func zoneFile(t testing.TB, delegations int) string {
	t.Helper()
	var b strings.Builder
	b.WriteString("example.\t900\tin\tsoa\ta.nic.example. hostmaster.nic.example. 7 1800 900 604800 300\nexample.\t900\tin\tns\ta.nic.example.\na.nic.example.\t900\tin\ta\t192.0.2.1\n")
	for i := range delegations {
		name := fmt.Sprintf("import-%06d.example.", i)
		servers := []string{fmt.Sprintf("ns1.hoster-%d.net.", i%50), fmt.Sprintf("ns2.hoster-%d.net.", i%50)}
		switch i % 3 {
		case 1:
			servers = []string{"ns1." + name, "ns2." + name}
			fmt.Fprintf(&b, "ns1.%s\t600\tin\ta\t198.41.0.%d\nns2.%s\t600\tin\taaaa\t%s\n", name, i%250+1, name, netip.AddrFrom16([16]byte{0: 0x2a, 2: 0x14, 3: 0x50, 13: byte(i >> 16), 14: byte(i >> 8), 15: byte(i)}))
		case 2:
			servers = []string{fmt.Sprintf("ns1.import-%06d.example.", i-1), fmt.Sprintf("ns2.import-%06d.example.", i-1)}
		}
		for _, s := range servers {
			fmt.Fprintf(&b, "%s\t3600\tin\tns\t%s\n", name, s)
		}
		if i%10 == 0 {
			fmt.Fprintf(&b, "%s\t3600\tin\tds\t%d 13 2 %064x\n", name, i%65535+1, i)
		}
	}
	b.WriteString("example.\t900\tin\tsoa\ta.nic.example. hostmaster.nic.example. 7 1800 900 604800 300\n")
	path := filepath.Join(t.TempDir(), "import.zone")
	if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// importable are the lines of a zone file that an import brings: those of delegations.
func importable(t testing.TB, path string) map[string]bool {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		fields := strings.Split(strings.TrimSpace(line), "\t")
		if len(fields) == 5 && strings.Contains(fields[0], "import-") && strings.Contains("ns ds a aaaa", fields[3]) {
			out[fields[0]+" "+fields[3]+" "+fields[4]] = true
		}
	}
	return out
}

// Five hundred of these delegations take 1.6 MB, and a node takes no request above 1 MiB.
func TestStoryImportZoneWithLongNames(t *testing.T) {
	t.Parallel()
	const delegations, servers = 500, 13
	var zone strings.Builder
	zone.WriteString("example. 900 IN SOA a.nic.example. hostmaster.nic.example. 7 1800 900 604800 300\n")
	long := strings.Repeat(strings.Repeat("x", 59)+".", 4)
	for i := range delegations * servers {
		fmt.Fprintf(&zone, "long-%d.example. 3600 IN NS ns%d.%snet.\n", i/servers, i%servers, long)
	}
	c := devtest.Start(t, program(t), "--nodes", "1")
	c.MustCLI("import", "zone", clitest.TempFile(t, "long.zone", zone.String()), "--tld", "example", "--registrar", "registrar-a", "--reason", "a test")
	if got := strings.Count(c.MustCLI("domain", "list"), "long-"); got != delegations {
		t.Errorf("%d names were imported, want %d", got, delegations)
	}
}

// The hosts of one domain take 1.2 MB, so no request can bring it.
func TestStoryImportZoneSkipsAnOversizedDomain(t *testing.T) {
	t.Parallel()
	var zone strings.Builder
	zone.WriteString("example. 900 IN SOA a.nic.example. hostmaster.nic.example. 7 1800 900 604800 300\n")
	for _, name := range []string{"before", "later"} {
		fmt.Fprintf(&zone, "%[1]s.example. 3600 IN NS ns1.provider.test.\n%[1]s.example. 3600 IN NS ns2.provider.test.\n", name)
	}
	long := strings.Repeat(strings.Repeat("x", 59)+".", 3)
	for i := range 6000 {
		fmt.Fprintf(&zone, "huge.example. 3600 IN NS ns%[1]d.%[2]shuge.example.\nns%[1]d.%[2]shuge.example. 3600 IN A 192.0.2.1\n", i, long)
	}
	c, file := devtest.Start(t, program(t), "--nodes", "1"), clitest.TempFile(t, "huge.zone", zone.String())
	if r := c.CLI("import", "zone", file, "--registrar", "registrar-a"); r.Code != 1 || !strings.Contains(r.Stdout, "1 were refused") {
		t.Errorf("exit status %d: %s%s", r.Code, r.Stdout, r.Stderr)
	}
	report, err := os.ReadFile(file + ".skipped")
	noError(t, err)
	if text := string(report); !regexp.MustCompile(`refused\t.*huge.zone:6\tdomain huge.example\t.*(at most.*6000|6000.*at most)`).MatchString(text) {
		t.Errorf("the report lacks the line, the name or the rule: %.2000s", text)
	}
	if names := c.MustCLI("domain", "list"); !strings.Contains(names, "before.example") || !strings.Contains(names, "later.example") || strings.Contains(names, "huge") {
		t.Errorf("the domains:\n%s", names)
	}
}

// TestStoryImportZone imports a zone, is killed on the way, goes on, and finds in the exported zone what was in the file.
func TestStoryImportZone(t *testing.T) {
	t.Parallel()
	binary := program(t)
	c := devtest.Start(t, binary, "--nodes", "1")
	delegations := 10_000
	if n, err := strconv.Atoi(os.Getenv("CADASTRE_BENCH_IMPORT")); err == nil { // make bench-import
		delegations = n
	}
	patience := time.Minute + time.Duration(delegations)*20*time.Millisecond // some fifty a second, on a machine that does other things
	file := zoneFile(t, delegations)
	c.MustCLI("epp", "-r", "registrar-a", "create", "contact", "imp-1", "--name", "Import", "--city", "Bern", "--cc", "CH", "--email", "i@example.net")
	args := []string{"import", "zone", file, "--registrar", "registrar-a", "--registrant", "imp-1", "--dev", c.Dir}

	cut := exec.Command(binary, args...)
	var said bytes.Buffer
	cut.Stdout, cut.Stderr = &said, &said
	if err := cut.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cut.Wait() }()
	c.Eventually(60*time.Second, "a beginning", func() error {
		select {
		case err := <-ended:
			t.Fatalf("the import ended by itself: %v\n%s", err, &said)
		default:
		}
		if r := c.CLI("history", "ns1.hoster-0.net"); r.Code != 0 {
			return errors.New(r.Stderr)
		}
		return nil
	})
	_ = cut.Process.Kill()
	_ = <-ended // it was killed

	began := time.Now()
	var s escrowcmd.ImportSummary
	if err := json.Unmarshal([]byte(c.MustCLIWithin(patience, "import", "zone", file, "--registrar", "registrar-a", "--registrant", "imp-1", "--json")), &s); err != nil {
		t.Fatal(err)
	}
	took := time.Since(began)
	t.Logf("%+v in %s, %.0f delegations a second", s, took.Round(time.Millisecond), float64(delegations)/took.Seconds())
	if s.Refused != 0 || s.Delegations != delegations || s.NotImported+s.Incomplete != 0 {
		t.Errorf("%+v", s)
	}
	if report, err := os.ReadFile(file + ".skipped"); err != nil || strings.Contains(string(report), "import-") {
		t.Errorf("report %.2000q, %v", report, err)
	}
	// Once more, for another registrar: the names are here, so nothing changes.
	if err := json.Unmarshal([]byte(c.MustCLIWithin(patience, "import", "zone", file, "--registrar", "registrar-b", "--state", "unused", "--json")), &s); err != nil {
		t.Fatal(err)
	}
	if s.Created != 0 || s.Refused != 0 {
		t.Errorf("the second time: %+v", s)
	}
	if counts := c.MustCLI("domain", "count"); strings.Contains(counts, "registrar-b") {
		t.Errorf("names went to the other registrar:\n%s", counts)
	}
	want := importable(t, file)
	exported := filepath.Join(t.TempDir(), "exported.zone")
	c.Eventually(time.Minute+time.Duration(delegations)*time.Millisecond, "the zone as it was in the file", func() error {
		c.MustCLIWithin(patience, "zone", "export", "example", "-o", exported)
		got := importable(t, exported)
		for line := range want {
			if !got[line] {
				return fmt.Errorf("%s is not there; %d lines of %d", line, len(got), len(want))
			}
		}
		if len(got) != len(want) {
			return fmt.Errorf("%d lines, want %d", len(got), len(want))
		}
		return nil
	})
	for _, command := range [][]string{
		{"named-checkzone", "-i", "local", "example", exported}, {"dnssec-verify", "-q", "-z", "-o", "example", exported}, {"ldns-verify-zone", "-V1", exported},
	} {
		if _, err := exec.LookPath(command[0]); err != nil {
			t.Logf("SKIPPED: %s is not installed (apt-get install bind9-utils ldnsutils)", command[0])
			continue
		}
		if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Errorf("%v: %v\n%s", command, err, out)
		}
	}
	if digest, err := os.ReadFile(exported + ".zonemd"); err != nil || !strings.HasPrefix(string(digest), "example.\t") || !strings.Contains(string(digest), " 1 1 ") {
		t.Errorf("the digest of the zone: %q, %v", digest, err)
	}
	if out := c.MustCLI("history", "import-000001.example"); !strings.Contains(out, "object_import by operator") || !strings.Contains(out, "because: import") {
		t.Errorf("history:\n%s", out)
	}
}
