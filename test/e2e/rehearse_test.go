package e2e

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/admin/calendar"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

func parseRehearsal(t *testing.T, stdout, stderr string) *calendar.Report {
	t.Helper()
	var report calendar.Report
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		t.Fatalf("%v\n%s%s", err, stdout, stderr)
	}
	return &report
}

// changedPolicy writes the policy of a TLD to a file, with pairs of a key and its new value.
func changedPolicy(t *testing.T, c *devtest.Cluster, tld string, pairs ...string) string {
	t.Helper()
	lines := strings.Split(c.MustCLI("tld", "show", tld), "\n")
	for pair := range slices.Chunk(pairs, 2) {
		at := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(strings.TrimLeft(line, "# "), pair[0]+" = ") })
		if at < 0 {
			t.Fatalf("the policy has no key %s:\n%s", pair[0], strings.Join(lines, "\n"))
		}
		lines[at] = pair[0] + " = " + pair[1]
	}
	file := filepath.Join(t.TempDir(), tld+".toml")
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// TestStoryRehearsalComesTrue has a cluster live through the days that were rehearsed, a week at a
// time, with idle registrars.
func TestStoryRehearsalComesTrue(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--tld", "example", "--tld", "test", "--clock", "2027-01-10T09:00:00Z")
	c.MustCLI("tld", "apply", "--yes", "-f", changedPolicy(t, c, "test", "auto_renew", "false", "expiry_grace_days", "10", "renew_price", `"7.50"`))
	c.MustCLI("epp", "create", "host", "ns1.host.invalid")
	var names []string
	for i := range 12 {
		names = append(names, fmt.Sprintf("name-%d.%s", i, []string{"example", "test"}[i%2]))
		c.MustCLI("epp", "--registrar", []string{"registrar-a", "registrar-b"}[i/2%2], "create", "domain", names[i], "--ns", "ns1.host.invalid", "--period", []string{"1y", "1y", "2y"}[i%3])
		c.MustCLI("clock", "advance", "9d5h")
	}
	c.MustCLI("epp", "delete", "domain", names[0])
	dir := t.TempDir()
	result := c.CLI("rehearse", "--json", "--temp-dir", dir, "--names", filepath.Join(dir, "names.csv"), "--html", filepath.Join(dir, "page.html"))
	report := parseRehearsal(t, result.Stdout, result.Stderr)
	if result.Code != cli.ExitOK {
		t.Errorf("a healthy registry: exit status %d, %+v", result.Code, report.Findings)
	}
	if left, _ := os.ReadDir(dir); len(left) != 2 {
		t.Errorf("the copy is left: %v", left)
	}
	for range 57 {
		c.MustCLI("clock", "advance", "7d")
	}
	c.MustCLI("clock", "set", report.Until.Format(time.RFC3339))

	events, err := os.ReadFile(filepath.Join(dir, "names.csv"))
	if err != nil {
		t.Fatal(err)
	}
	left, listed := map[string]int64{}, c.MustCLI("domain", "list")
	for _, name := range names {
		exists := strings.Contains(listed, name)
		if isPurged := strings.Contains(string(events), ",purged,"+name+","); exists == isPurged {
			t.Errorf("%s exists: %t, but the rehearsal had\n%s", name, exists, events)
		}
		if exists {
			left[string(registry.DomainName(name).Parent())]++
		}
	}
	// Of .example one was deleted. Of .test four were for one year.
	predicted := map[string]int64{"example": report.Zone("example").NamesAtEnd(), "test": report.Zone("test").NamesAtEnd()}
	if !maps.Equal(left, predicted) || left["example"] != 5 || left["test"] != 2 {
		t.Errorf("%v names are left, and the rehearsal had %v", left, predicted)
	}
	for _, id := range []string{"registrar-a", "registrar-b"} {
		account := report.Account(id, "EUR")
		_, line, _ := strings.Cut(c.MustCLI("registrar", "list"), id)
		line, _, _ = strings.Cut(line, "\n")
		if !slices.Contains(strings.Fields(line), registry.FormatAmount(account.End().Minor(), account.Currency)) || account.End().Minor() >= account.StartMinor {
			t.Errorf("%s has %s, and the rehearsal had %d after %d", id, line, account.End().Minor(), account.StartMinor)
		}
	}
}

// TestStoryRehearsalSendsNothing counts the packets of a network namespace whose default route
// leads to its loopback interface.
func TestStoryRehearsalSendsNothing(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("SKIPPED: a network namespace needs root")
	}
	requireTool(t, "unshare", "util-linux")
	requireTool(t, "ip", "iproute2")
	c := devtest.Start(t, program(t), "--nodes", "1")
	c.MustCLI("epp", "create", "host", "ns1.host.invalid")
	c.MustCLI("epp", "create", "domain", "name.example", "--ns", "ns1.host.invalid")
	waitReferral(t, c, "n1", "name.example")
	keyFiles := func() map[string]string {
		contents := map[string]string{}
		files, _ := filepath.Glob(filepath.Join(c.Node("n1").Data, "keys", "*", "*"))
		for _, file := range files {
			content, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			contents[file] = string(content)
		}
		return contents
	}
	before, dir := keyFiles(), t.TempDir()
	backup, script := filepath.Join(dir, "b.backup"), filepath.Join(dir, "script")
	c.MustCLI("backup", "--out", backup)
	policy := changedPolicy(t, c, "example", "parent_server", `"192.0.2.53:53"`)
	if err := os.WriteFile(script, []byte("+0d tld apply -f "+policy+"\n+30d key roll example --algorithm 15\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	packets := func(args ...string) (output, sent string) {
		const inside = `ip link set lo up && ip route add default dev lo && { "$@"; grep lo: /proc/net/dev; }`
		out, err := exec.CommandContext(t.Context(), "unshare", append([]string{"--net", "sh", "-c", inside, "sh", program(t), "rehearse"}, args...)...).CombinedOutput()
		_, counters, _ := strings.Cut(string(out), " lo:")
		if err != nil || len(strings.Fields(counters)) < 10 {
			t.Fatalf("%v\n%s", err, out)
		}
		return string(out), strings.Fields(counters)[9]
	}
	if out, sent := packets("--backup", backup, "--script", script); sent != "0" || !strings.Contains(out, "the parent points to CSK new 1") || !strings.Contains(out, "Nothing needs attention") {
		t.Errorf("%s packets were sent\n%s", sent, out)
	}
	if out, sent := packets("--dev", c.Dir); sent == "0" { // its node is not in the namespace
		t.Errorf("the counter does not see an attempt to connect\n%s", out)
	}
	c.MustCLI("rehearse", "--days", "40", "--script", script)
	if after := keyFiles(); len(before) == 0 || !maps.Equal(before, after) {
		t.Errorf("the key files were %q, and are %q", slices.Sorted(maps.Keys(before)), slices.Sorted(maps.Keys(after)))
	}
}

// TestStoryRehearsalOfAnUpgrade replays a running node's log with this program, and with one that
// applies one command differently.
func TestStoryRehearsalOfAnUpgrade(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	backup := filepath.Join(t.TempDir(), "b.backup")
	c.MustCLI("backup", "--out", backup)
	from := calendar.Date(time.Now())
	for _, name := range []string{"first.example", "second.example", "third.example"} {
		c.MustCLI("epp", "create", "domain", name)
	}
	rehearse := func(before func(*fsmpb.Command), args ...string) (int, *calendar.Report) {
		var stdout, stderr bytes.Buffer
		a := &cli.App{Stdout: &stdout, Stderr: &stderr, BeforeCommand: before}
		status := rootcmd.Execute(t.Context(), a, append([]string{"rehearse", "--upgrade", "--json", "--dev", c.Dir}, args...))
		return status, parseRehearsal(t, stdout.String(), stderr.String())
	}
	if status, r := rehearse(nil, "--backup", backup, "--days", "5"); status != cli.ExitOK || !r.Upgrade.IsSame || r.Upgrade.Commands < 3 || len(r.Dates) != 6 {
		t.Errorf("exit status %d, %+v, %+v", status, r.Upgrade, r.Findings)
	}
	if status, r := rehearse(nil, "--follow", "0s"); status != cli.ExitOK || !r.Upgrade.IsSame || r.Upgrade.Way != calendar.WayRolling {
		t.Errorf("without a backup: exit status %d, %+v, %+v", status, r.Upgrade, r.Findings)
	}
	status, r := rehearse(func(c *fsmpb.Command) {
		if create := c.GetDomainCreate(); create.GetName() == "second.example" {
			create.PeriodYears = 2
		}
	}, "--backup", backup)
	if status != cli.ExitAttention || r.Upgrade.IsSame || len(r.Findings) != 1 {
		t.Fatalf("exit status %d, %+v, %+v", status, r.Upgrade, r.Findings)
	}
	if f := r.Findings[0]; !strings.HasPrefix(f.Object, "entry ") || !strings.Contains(f.Text, "domain_create") || f.Date < from || f.Date > calendar.Date(time.Now()) {
		t.Errorf("got %+v", f)
	}

	key := clitest.TempFile(t, "id_dsa", string(pem.EncodeToMemory(&pem.Block{Type: "DSA PRIVATE KEY"})))
	config, err := os.ReadFile(c.Node("n1").Config)
	noError(t, err)
	config = regexp.MustCompile(`(?m)^\[escrow\]\n(([^\[\n].*)?\n)*`).ReplaceAll(config, nil)
	noError(t, os.WriteFile(c.Node("n1").Config, fmt.Appendf(config, "\n[escrow]\nssh_key_file = %q\npgp_key_file = 'escrow.asc'\n", key), 0o600))
	status, r = rehearse(nil, "--backup", backup)
	if status != cli.ExitAttention || len(r.Findings) != 1 || r.Findings[0].Object != "escrow.ssh_key_file" {
		t.Errorf("with a DSA key: exit status %d, %+v", status, r.Findings)
	}
}

// TestStoryRehearsalOnDailyBackups has a restored node save an incremental backup, beside one from
// the time that the restore has given up.
func TestStoryRehearsalOnDailyBackups(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	dir := t.TempDir()
	kept, lost := filepath.Join(t.TempDir(), "kept.backup"), filepath.Join(dir, "a-lost.backup")
	c.MustCLI("backup", "--out", kept)
	c.MustCLI("epp", "create", "domain", "lost.example")
	c.MustCLI("backup", "--out", lost)
	o := killAll(t, c)
	n := o.node("n1")
	o.loseData("n1")
	o.restore("--config", n.Config, "--from", kept)
	config, err := os.ReadFile(n.Config)
	if err == nil {
		err = os.WriteFile(n.Config, fmt.Appendf(withoutBackupTable(config), "\n[backup]\nfolder = %q\nincremental = true\n", dir), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	files := filepath.Join(filepath.Dir(n.Config), "tls")
	o.must("ca", "node", "n1", "--dir", filepath.Join(c.Dir, "ca"), "--out", files, "--lifetime", "8760h")
	o.start("n1")
	var daily []string
	await.True(t, 2*time.Minute, "the daily backup", func() bool {
		daily, _ = filepath.Glob(filepath.Join(dir, "cadastre-n1-*.backup"))
		return len(daily) > 0
	})
	await.True(t, time.Minute, "a leader", func() bool {
		return o.try("n1", "registrar", "set", "registrar-a", "--deposit", "1.00").Code == cli.ExitOK
	})
	for range 10 {
		o.operate("n1", "registrar", "set", "registrar-a", "--deposit", "1.00")
	}

	result := o.try("n1", "rehearse", "--upgrade", "--json", "--config", n.Config, "--days", "400")
	r := parseRehearsal(t, result.Stdout, result.Stderr)
	if r.Source != "the backup "+daily[0] || !r.Upgrade.IsSame || r.Upgrade.Commands < 11 {
		t.Errorf("on %s: %+v, %+v", r.Source, r.Upgrade, r.Findings)
	}
	if !slices.ContainsFunc(r.Events, func(e calendar.Event) bool { return e.Kind == calendar.KindCertificate && e.Object == "node n1" }) {
		t.Errorf("the end of the node's certificate is not in %+v", r.Events)
	}
	if result := o.try("n1", "rehearse", "--upgrade", "--config", n.Config, "--backup", lost); result.Code != cli.ExitError || !strings.Contains(result.Stderr, "give a newer backup") {
		t.Errorf("on the lost backup: %+v", result)
	}
	before, err := os.Stat(daily[0])
	if err != nil {
		t.Fatal(err)
	}
	result = devtest.Run(t, program(t), "rehearse", "--days", "2", "--json", "--backup", daily[0]+"/")
	if r := parseRehearsal(t, result.Stdout, result.Stderr); len(r.Dates) != 3 {
		t.Errorf("on the incremental backup: %+v", r)
	}
	if after, err := os.Stat(daily[0]); err != nil || !after.ModTime().Equal(before.ModTime()) {
		t.Errorf("the copy was made inside the backup (%v)", err)
	}
}

// TestStoryWeeklyRehearsal has a registrar's renewal come within the 30 days that the status shows.
func TestStoryWeeklyRehearsal(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-01-10T09:00:00Z")
	c.MustCLI("epp", "create", "domain", "name.example")
	c.MustCLI("tld", "apply", "--yes", "-f", changedPolicy(t, c, "example", "renew_price", `"9000000.00"`))
	c.MustCLI("clock", "set", "2027-12-20T00:00:00Z")
	o := killAll(t, c)
	config, err := os.ReadFile(o.node("n1").Config)
	if err == nil {
		err = os.WriteFile(o.node("n1").Config, append(config, "\n[rehearsal]\nweekly = true\n"...), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	o.start("n1")
	awaitStatus := func(isShown bool) {
		c.Eventually(devtest.RehearsalTimeout, "the status", func() error {
			out := o.try("n1", "status").Stdout
			if out == "" || strings.Contains(out, "weekly rehearsal failed") || strings.Contains(out, "on 2028-01-10, by the rehearsal of 2027-12-20: the registrar is out of credit") != isShown ||
				(!isShown && strings.Contains(out, "out of credit")) {
				return fmt.Errorf("got\n%s", out)
			}
			return nil
		})
	}
	awaitStatus(true)
	if _, body := get(t, o.node("n1").Metrics); !strings.Contains(body, "\ncadastre_rehearsal_findings 1\n") {
		t.Error("the metrics do not have the finding")
	}
	o.operate("n1", "registrar", "set", "registrar-a", "--deposit", "9000000.00")
	o.operate("n1", "clock", "advance", "1d")
	awaitStatus(false)
	if left, _ := filepath.Glob(filepath.Join(o.node("n1").Data, "rehearsal-*")); len(left) > 0 {
		t.Errorf("the copy is left: %v", left)
	}
}

func TestStoryRehearsalNeedsAKeeper(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	certs, dir := t.TempDir(), t.TempDir()
	devtest.Run(t, program(t), "ca", "operator", "pat", "--dir", filepath.Join(c.Dir, "ca"), "--out", certs)
	c.MustCLI("person", "set", "pat", "--role", "policy")
	result := devtest.Run(t, program(t), "rehearse", "--temp-dir", dir, "--addr", c.Node("n1").Admin, "--ca", c.Info().CA,
		"--cert", filepath.Join(certs, "pat.crt"), "--key", filepath.Join(certs, "pat.key"))
	if left, _ := os.ReadDir(dir); result.Code != cli.ExitError || !strings.Contains(result.Stderr, "keeper") || len(left) > 0 {
		t.Errorf("got %+v, and left %v", result, left)
	}
}

func TestStoryRehearsalOfReleasedBackups(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(filepath.Join(upgradeDir, "*", keptBackup))
	if err != nil || len(files) == 0 {
		t.Fatalf("no backups are kept: %v", err)
	}
	for _, file := range files {
		var stdout, stderr bytes.Buffer
		rootcmd.Run(t.Context(), []string{"rehearse", "--days", "40", "--backup", file, "--temp-dir", t.TempDir(), "--json"}, nil, &stdout, &stderr)
		for _, f := range parseRehearsal(t, stdout.String(), stderr.String()).Findings {
			if slices.Contains([]calendar.Kind{calendar.KindValidation, calendar.KindPublication, calendar.KindSignatures}, f.Kind) {
				t.Errorf("%s: %+v", file, f)
			}
		}
	}
}
