package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"cadastre/admin/jsondoc"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/export"
	"cadastre/query/ledger"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

// awkwardName must come out of both databases as it went in.
const awkwardName = `=Secret "Name", \N`

// startPostgreSQL runs a server that listens only on a socket in its own directory, and returns the
// command line of its client.
func startPostgreSQL(t *testing.T) []string {
	t.Helper()
	found, err := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if noError(t, err); len(found) == 0 {
		t.Skip("SKIPPED: PostgreSQL is not installed (Debian: apt-get install postgresql)")
	}
	dir, err := os.MkdirTemp("/tmp", "postgres") // another user must reach it, by a path that is short enough for a socket
	noError(t, err)
	t.Cleanup(func() { noError(t, os.RemoveAll(dir)) })
	bin, attributes := filepath.Dir(found[0]), &syscall.SysProcAttr{}
	if os.Getuid() == 0 { // it does not run as root
		nobody, err := user.Lookup("nobody")
		noError(t, err)
		id, err := strconv.Atoi(nobody.Uid)
		noError(t, err)
		noError(t, os.Chown(dir, id, id))
		attributes.Credential = &syscall.Credential{Uid: uint32(id), Gid: uint32(id)}
	}
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), filepath.Join(bin, name), append(args, "-D", dir)...)
		cmd.Dir, cmd.SysProcAttr, cmd.Cancel = dir, attributes, func() error { return cmd.Process.Signal(syscall.SIGINT) }
		return cmd
	}
	if out, err := command("initdb", "--no-sync", "--no-locale", "-E", "UTF8", "-U", "postgres").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	server := command("postgres", "-F", "-h", "", "-k", dir, "-c", "timezone=UTC")
	noError(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // the end of the test has stopped it
	client := []string{filepath.Join(bin, "psql"), "-XqAt", "-v", "ON_ERROR_STOP=1", "-h", dir, "-U", "postgres"}
	await.NoError(t, catchUpTime, "PostgreSQL", func() error { return exec.CommandContext(t.Context(), client[0], client[1:]...).Run() })
	return client
}

// runSQL runs a client in the directory, and returns its rows in a comparable form.
func runSQL(t *testing.T, client []string, dir, sql string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), client[0], client[1:]...)
	cmd.Dir, cmd.Stdin = dir, strings.NewReader(sql)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", sql, err, out)
	}
	return comparableRows(string(out))
}

// comparableRows sorts lines, and takes the zeros off a fraction at their end.
func comparableRows(text string) string {
	lines := strings.Split(strings.TrimSpace(regexp.MustCompile(`(?m)\.0+$|(\.\d*[1-9])0+$`).ReplaceAllString(text, "$1")), "\n")
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

func fillForExport(c *devtest.Cluster) {
	const code = "Qw7!xVb2#Lk9$Zp4-Tn6"
	c.MustCLI("epp", "create", "contact", "Holder1", "--name", awkwardName, "--city", "Dresden", "--cc", "DE", "--email", "secret@host.invalid")
	c.MustCLI("epp", "create", "host", "ns1.hoster.invalid")
	registerSigned(c, "signed.example")
	for _, line := range []string{
		"epp create domain plain.example --ns ns1.hoster.invalid --registrant holder1 --contact admin:HOLDER1",
		"epp create domain moved.example", "epp create domain ended.example", "epp create domain refunded.example", "epp delete domain refunded.example",
		"clock advance 70d", "epp delete domain ended.example", "epp update domain moved.example --auth " + code,
		"epp -r registrar-b transfer request domain moved.example --auth " + code, "epp transfer approve domain moved.example",
		"billing fee registrar-b --amount 12.34 --reason secret --reference secret-1",
	} {
		c.MustCLI(strings.Fields(line)...)
	}
}

// answersOfCommands returns what the manual's first three queries must give.
func answersOfCommands(t *testing.T, c *devtest.Cluster) (names, statuses, revenue string) {
	t.Helper()
	var counts []jsondoc.DomainCount
	noError(t, json.Unmarshal([]byte(c.MustCLI("domain", "count", "--json")), &counts))
	for _, n := range counts {
		if n.Status == "any" {
			names += fmt.Sprintf("%s|%s|%d\n", n.TLD, n.Sponsor, n.Domains)
		} else {
			statuses += fmt.Sprintf("%s|%s|%s|%d\n", n.TLD, n.Sponsor, n.Status, n.Domains)
		}
	}
	var report ledger.RevenueReport
	noError(t, json.Unmarshal([]byte(c.MustCLI("billing", "revenue", "--json")), &report))
	for _, l := range report.Revenue {
		revenue += strings.Join([]string{l.Month, l.Currency, l.TLD, l.Operation, l.Amount}, "|") + "\n"
	}
	return names, statuses, revenue
}

func exportTables(t *testing.T, flags ...string) (dir string, manifest export.Manifest) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "tables")
	r := devtest.Run(t, program(t), append([]string{"export", "--json", "--out", dir}, flags...)...)
	if r.Code != cli.ExitOK {
		t.Fatal(r.Stderr)
	}
	noError(t, json.Unmarshal([]byte(r.Stdout), &manifest))
	return dir, manifest
}

func TestStoryExport(t *testing.T) {
	t.Parallel()
	requireTool(t, "sqlite3", "sqlite3")
	clients := map[string][]string{"postgresql": startPostgreSQL(t), "sqlite": {"sqlite3", filepath.Join(t.TempDir(), "registry.db")}}
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2030-01-10T12:00:00Z")
	fillForExport(c)
	dir, manifest := exportTables(t, "--dev", c.Dir, "--personal", "--reason", "yearly audit")
	requireOutcome(t, cli.ExitOK, "yearly audit", "disclosure", "log", "--dev", c.Dir)

	queries := strings.Split(regexp.MustCompile("(?s)```sql\n(.*?)```").FindStringSubmatch(readManual(t)["reference/export.md"])[1], "\n\n")
	names, statuses, revenue := answersOfCommands(t, c)
	answers := []string{
		names, statuses, revenue, "EUR|registrar-a|Registrar registrar-a|40\nEUR|registrar-b|Registrar registrar-b|22.34", "2031-01|3\n2032-01|1",
		"registrar-a|50", "13|2|1", "ns1.hoster.invalid|2", "DE|1|0", "registrar-a|registrar-b|1", awkwardName,
	}
	queries = append(queries, "SELECT coalesce(name_loc, name_int) FROM contacts JOIN domain_contacts ON contact = id WHERE fax IS NULL;")
	for table, rows := range manifest.Rows {
		queries, answers = append(queries, "SELECT count(*) FROM "+table+";"), append(answers, fmt.Sprint(rows))
	}
	for name, client := range clients {
		script, err := os.ReadFile(filepath.Join(dir, "load-"+name+".sql"))
		noError(t, err)
		if out := runSQL(t, client, dir, string(script)); out != "" {
			t.Errorf("loading into %s says: %s", name, out)
		}
		for i, query := range queries {
			if got, want := runSQL(t, client, dir, query), comparableRows(answers[i]); got != want || got == "" {
				t.Errorf("%s: %s\ngives\n%s\nwant\n%s", name, query, got, want)
			}
		}
	}

	c.MustCLI("epp", "create", "domain", "later.example")
	all, since := c.MustCLI("events", "--json"), c.MustCLI("events", "--json", "--after", manifest.EventsCursor)
	if strings.Count(since, `"type"`) != 1 || uint64(strings.Count(all, `"type"`)) != manifest.Rows["events"]+1 {
		t.Errorf("after %d events the cursor continues with\n%s\nof\n%s", manifest.Rows["events"], since, all)
	}
	requireOutcome(t, cli.ExitOK, "without a purpose", "export", "--personal", "--out", dir+"-again", "--dev", c.Dir)
	requireOutcome(t, cli.ExitError, "exists already", "export", "--out", dir, "--dev", c.Dir)
	requirePlainExports(t, c)
}

// requirePlainExports checks that a viewer and a backup give the same tables, and no personal data.
func requirePlainExports(t *testing.T, c *devtest.Cluster) {
	t.Helper()
	viewer := operatorOf(t, c, "analyst", filepath.Join(t.TempDir(), "analyst"), "n1")
	c.MustCLI("person", "set", "analyst", "--role", "viewer")
	backup, empty := filepath.Join(t.TempDir(), "now.backup"), t.TempDir()
	c.MustCLI("backup", "--out", backup)
	ofNode, manifest := exportTables(t, viewer...)
	ofBackup, _ := exportTables(t, "--backup", backup)
	for table := range manifest.Rows {
		a, err := os.ReadFile(filepath.Join(ofNode, table+".csv"))
		noError(t, err)
		b, err := os.ReadFile(filepath.Join(ofBackup, table+".csv"))
		if noError(t, err); !slices.Equal(a, b) || regexp.MustCompile("(?i)secret|dresden").Match(a) {
			t.Errorf("%s has personal data, or differs between the node and the backup:\n%s\n%s", table, a, b)
		}
	}
	refused := []string{"export", "--out", filepath.Join(empty, "tables")}
	requireOutcome(t, cli.ExitError, "role keeper", slices.Concat(refused, viewer, []string{"--personal"})...)
	if r := devtest.Run(t, program(t), append([]string{"backup", "--out", backup + ".viewer"}, viewer...)...); !strings.Contains(r.Stderr, "role keeper") || strings.Contains(r.Stderr, "checkpoint") {
		t.Errorf("the backup of a viewer gives %+v, want only the missing role", r)
	}
	requireOutcome(t, cli.ExitUsage, "needs a node", append(refused, "--personal", "--backup", backup)...)
	c.MustCLI("person", "set", "analyst", "--role", "viewer", "--tld", "example")
	requireOutcome(t, cli.ExitError, "TLD", append(refused, viewer...)...)
	if left, err := os.ReadDir(empty); err != nil || len(left) > 0 {
		t.Errorf("refused exports leave %v: %v", left, err)
	}
}
