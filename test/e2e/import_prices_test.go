package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/test/devtest"
)

// TestStoryImportIsPricedPublishedAndReported follows an import through the commands around it.
func TestStoryImportIsPricedPublishedAndReported(t *testing.T) {
	t.Parallel()
	c, dir := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-03-01T10:00:00Z"), t.TempDir()
	file := func(name, text string) string {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	run := func(status int, text string, args ...string) {
		t.Helper()
		if r := c.CLI(args...); r.Code != status || !strings.Contains(r.Stdout+r.Stderr, text) {
			t.Fatalf("%q: exit status %d, want %d and %q:\n%s%s", args, r.Code, status, text, r.Stdout, r.Stderr)
		}
	}
	const names = 5000
	var rows strings.Builder
	rows.WriteString("name,sponsor,expires_at,name_servers\ngold.example,registrar-a,2027-05-01,\n")
	for i := range names {
		fmt.Fprintf(&rows, "name-%d.example,registrar-a,2028-01-01,ns.hoster.test\n", i)
	}
	domains := file("domains.csv", rows.String())
	c.MustCLI("premium", "load", "-f", file("premium.csv", "gold,A,1000.00,500.00,80.00\n"), "--tld", "example")
	run(1, "Losses by name: premium 1", "import", "csv", "--domains", domains, "--dry-run")
	run(2, `no loss is called "all"`, "import", "csv", "--domains", domains, "--accept", "all")
	run(0, "Accepted losses: premium 1", "import", "csv", "--domains", domains, "--accept", "premium")
	run(0, fmt.Sprintf(`"delegations": %d`, names), "zone", "status", "example", "--wait", "2m", "--json")

	run(1, "with the class A", "domain", "set", "gold.example", "--price-class", "B", "--reason", "contract")
	run(1, "not on the list", "domain", "set", "name-1.example", "--price-class", "A", "--reason", "contract")
	run(0, "", "domain", "set", "gold.example", "--price-class", "A", "--reason", "contract")
	run(0, "500.00", "epp", "renew", "domain", "gold.example", "--period", "1y", "--fee", "500.00")
	run(0, "", "domain", "set", "gold.example", "--price-class", "", "--reason", "end of the contract")
	run(0, "10.00", "epp", "renew", "domain", "gold.example", "--period", "1y", "--fee", "500.00")

	run(1, fmt.Sprintf("would leave out all %d names", names+1), "escrow", "write", "example", "--plain", "--out", t.TempDir())
	run(0, "has no IANA number for", "report", "show", "transactions", "--tld", "example", "--month", "2027-03")
}
