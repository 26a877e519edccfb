package e2e

import (
	"encoding/csv"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// operateLists lists what registrars have registered over EPP, on the command line and as a
// registrar over RDAP.
func operateLists(t *testing.T, c *devtest.Cluster) {
	epp := func(args ...string) { c.MustCLI(append([]string{"epp"}, args...)...) }
	epp("-r", "registrar-a", "create", "contact", "=list1", "--name", "Ann Lister", "--city", "Bern", "--cc", "CH", "--email", "ann@host.invalid")
	epp("-r", "registrar-a", "create", "host", "ns.lists.invalid")
	epp("-r", "registrar-a", "create", "domain", "list-a.example", "--registrant", "=list1", "--ns", "ns.lists.invalid")
	epp("-r", "registrar-a", "create", "domain", "list-b.example", "--ns", "ns.lists.invalid")
	epp("-r", "registrar-b", "create", "domain", "list-c.example", "--ns", "ns.lists.invalid")
	c.MustCLI("domain", "status", "list-b.example", "--add", "serverHold", "--reason", "test")

	names := func(args ...string) (names []string) {
		rows, err := csv.NewReader(strings.NewReader(c.MustCLI(append([]string{"domain", "list", "--csv"}, args...)...))).ReadAll()
		if err != nil || len(rows) == 0 {
			t.Fatalf("the list %q: %v", args, err)
		}
		for _, row := range rows[1:] {
			names = append(names, row[0])
		}
		return names
	}
	for _, test := range []struct{ flags, want string }{
		{"--ns ns.lists.invalid", "list-a.example list-b.example list-c.example"},
		{"--ns ns.lists.invalid --registrar registrar-a --tld example", "list-a.example list-b.example"},
		{"--ns ns.lists.invalid --status serverHold", "list-b.example"},
		{"--contact =list1", "list-a.example"},
		{"--ns ns.lists.invalid --expires-before 2001-01-01", ""},
		{"--ns ns.lists.invalid --created-since 2001-01-01 --changed-since 2001-01-01", "list-a.example list-b.example list-c.example"},
	} {
		if got := strings.Join(names(strings.Fields(test.flags)...), " "); got != test.want {
			t.Errorf("domain list %s has %q, want %q", test.flags, got, test.want)
		}
	}
	if all := names(); !slices.IsSorted(all) || len(all) < 3 {
		t.Errorf("all names are %q", all)
	}
	if list := c.MustCLI("domain", "list", "--csv", "--contact", "=list1"); !strings.Contains(list, ",'=list1,") {
		t.Errorf("a spreadsheet takes a cell for a formula: %s", list)
	}
	var documents []map[string]string
	if err := json.Unmarshal([]byte(c.MustCLI("domain", "list", "--json", "--contact", "=list1")), &documents); err != nil || len(documents) != 1 || documents[0]["registrant"] != "=list1" || documents[0]["sponsor"] != "registrar-a" {
		t.Errorf("as JSON the list is %v, %v", documents, err)
	}
	if counts := c.MustCLI("domain", "count", "--ns", "ns.lists.invalid", "--csv"); !strings.Contains(counts, "example,registrar-a,any,2\n") || !strings.Contains(counts, "example,registrar-a,serverHold,1\n") || !strings.Contains(counts, "example,registrar-b,any,1\n") {
		t.Errorf("the count is %s", counts)
	}
	for kind, want := range map[string]string{"host": "ns.lists.invalid", "contact": "=list1"} {
		if list := c.MustCLI(kind, "list", "--registrar", "registrar-a"); !strings.Contains(list, "\n"+want+" ") || !strings.Contains(list, "linked") {
			t.Errorf("%s list: %s", kind, list)
		}
	}
	if list := c.MustCLI("org", "list", "--json"); !strings.HasPrefix(list, "[") {
		t.Errorf("org list: %s", list)
	}
	for _, wrong := range []struct{ flag, value, want string }{{"--status", "held", "serverHold"}, {"--expires-before", "soon", "2027-01-01"}, {"--tld", "nowhere", "no such TLD"}} {
		if r := c.CLI("domain", "list", wrong.flag, wrong.value); r.Code == cli.ExitOK || !strings.Contains(r.Stderr, wrong.want) {
			t.Errorf("domain list %s %s: %d %s", wrong.flag, wrong.value, r.Code, r.Stderr)
		}
	}
	reportOfRegistrar(t, c)
	operateMany(t, c)
}

func reportOfRegistrar(t *testing.T, c *devtest.Cluster) {
	info := c.Info()
	status, body, err := askRDAP(t.Context(), info, c.Node("n1"), "reports/domains.csv?ns=ns.lists.invalid", info.Registrars[0].Files)
	if err != nil || status != http.StatusOK || body != c.MustCLI("domain", "list", "--csv", "--ns", "ns.lists.invalid", "--registrar", "registrar-a") {
		t.Errorf("the registrar's report is %d, %v: %s", status, err, body)
	}
	if status, body, err := askRDAP(t.Context(), info, c.Node("n1"), "reports/domains.csv", devcluster.Files{}); err != nil || status != http.StatusForbidden || !strings.Contains(body, "pinned") {
		t.Errorf("the public's report is %d, %v: %s", status, err, body)
	}
}

// operateMany has a registrar send commands for its list of names.
func operateMany(t *testing.T, c *devtest.Cluster) {
	list := clitest.TempFile(t, "list.csv", c.MustCLI("domain", "list", "--csv", "--ns", "ns.lists.invalid"))
	results := filepath.Join(t.TempDir(), "results.csv")
	renew := []string{"epp", "-r", "registrar-a", "renew", "domain", "-f", list, "--results", results, "--period", "2y"}
	if r := c.CLI(append(renew, "--dry-run")...); r.Code != cli.ExitOK || !strings.Contains(r.Stderr, "renew 3 domains --period 2y\n  list-a.example\n") {
		t.Errorf("the preview is %d %s", r.Code, r.Stderr)
	}
	expiry := func() string {
		return c.MustCLI("domain", "list", "--csv", "--ns", "ns.lists.invalid", "--expires-before", time.Now().AddDate(2, 0, 0).Format(time.DateOnly))
	}
	for range 2 { // the second start passes over what is done
		r := c.CLI(append(renew, "--yes")...)
		content, err := os.ReadFile(results)
		if err != nil || r.Code != cli.ExitError || !strings.Contains(r.Stdout, "2 of 3 domains are renewed") {
			t.Fatalf("the renewals end with %d, %v: %s%s", r.Code, err, r.Stdout, r.Stderr)
		}
		if want := `^name,code,message\nlist-a.example,1000,renewed: .*\nlist-b.example,1000,renewed: .*\nlist-c.example,2201,.*\n$`; !regexp.MustCompile(want).Match(content) {
			t.Errorf("the results are\n%s", content)
		}
		if left := expiry(); strings.Contains(left, "list-a") || strings.Contains(left, "list-b") || !strings.Contains(left, "list-c") {
			t.Errorf("within two years expire\n%s", left)
		}
	}
	if late := c.MustCLI("domain", "list", "--csv", "--ns", "ns.lists.invalid", "--expires-before", time.Now().AddDate(4, 0, 0).Format(time.DateOnly)); !strings.Contains(late, "list-a") {
		t.Errorf("a domain was renewed twice: %s", late)
	}
	names := clitest.TempFile(t, "names.txt", "list-a.example\nlist-b.example\n")
	c.MustCLI("epp", "-r", "registrar-a", "update", "domain", "-f", names, "--results", filepath.Join(t.TempDir(), "held.csv"), "--add-status", "clientHold", "--yes")
	if held := c.MustCLI("domain", "list", "--csv", "--status", "clientHold"); !strings.Contains(held, "list-a.example") || !strings.Contains(held, "list-b.example") {
		t.Errorf("on hold are\n%s", held)
	}
	c.MustCLI("epp", "-r", "registrar-a", "delete", "domain", "-f", names, "--results", filepath.Join(t.TempDir(), "deleted.csv"), "--yes")
	if left := c.MustCLI("domain", "list", "--csv", "--ns", "ns.lists.invalid", "--status", "ok"); strings.Contains(left, "list-a.example") {
		t.Errorf("after the deletion there are\n%s", left)
	}
	commandsAskForLess(t, c)
}

// commandsAskForLess: names may be in Unicode, the present expiry is looked up, and a missing flag
// is named.
func commandsAskForLess(t *testing.T, c *devtest.Cluster) {
	if out := c.MustCLI("epp", "check", "domain", "bücher.example"); !strings.Contains(out, "xn--bcher-kva.example") {
		t.Errorf("a check in Unicode: %s", out)
	}
	if r := c.CLI("epp", "-r", "registrar-b", "renew", "domain", "list-c.example", "--period", "1y"); r.Code != cli.ExitOK || !strings.Contains(r.Stderr, "--expires 20") {
		t.Errorf("a renewal without --expires: %d %s%s", r.Code, r.Stdout, r.Stderr)
	}
	if r := c.CLI("epp", "create", "domain", "list-c.example"); r.Code != cli.ExitError || strings.Contains(r.Stderr, "authInfo") {
		t.Errorf("a refused create: %d %s", r.Code, r.Stderr)
	}
	for _, test := range []struct{ command, want string }{
		{"create contact c-1 --name x --cc CH", "missing: --city, --email"}, {"transfer request domain list-c.example", "missing: --auth"},
		{"renew domain", "-f FILE"}, {"renew domain -f names.txt", "--results"},
	} {
		if r := c.CLI(append([]string{"epp"}, strings.Fields(test.command)...)...); r.Code != cli.ExitUsage || !strings.Contains(r.Stderr, test.want) {
			t.Errorf("epp %s: %d %s", test.command, r.Code, r.Stderr)
		}
	}
}
