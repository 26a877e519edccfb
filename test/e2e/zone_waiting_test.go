package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestStoryZoneStatusCountsWaitingNames imports names while the zone's key is away, so that all of them
// wait for as long as the test likes.
func TestStoryZoneStatusCountsWaitingNames(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-03-01T10:00:00Z")
	c.MustCLI("clock", "advance", "2h")
	keys, away := filepath.Join(c.Node("n1").Data, "keys"), filepath.Join(c.Dir, "keys-away")
	move := func(from, to string) func() {
		return func() {
			if err := os.RemoveAll(to); err != nil {
				t.Fatal(err)
			}
			if err := os.Rename(from, to); err != nil {
				t.Fatal(err)
			}
		}
	}
	restartNode(t, c, "n1", move(keys, away))
	rows := []byte("name,sponsor,expires_at,name_servers\n")
	for i := range 300 {
		rows = fmt.Appendf(rows, "name-%d.example,registrar-a,2028-01-01,ns.hoster.test\n", i)
	}
	imported := c.CLI("import", "csv", "--domains", clitest.TempFile(t, "domains.csv", string(rows)))
	if imported.Code != cli.ExitError || !strings.Contains(imported.Stdout, "does not have all changes") {
		t.Errorf("the import does not report the zone: %+v", imported)
	}

	requireLines(t, "zone status", c.MustCLI("zone", "status"), "publishing; 300 names wait")
	requireLines(t, "zone status --json", c.MustCLI("zone", "status", "--json"), `"waiting": 300`, `"delegations": 0`)
	requireLines(t, "status", c.CLI("status").Stdout, "300 names wait")
	if r := c.CLI("zone", "status", "--wait", "1s"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "names still wait") {
		t.Errorf("the wait ran out: %+v", r)
	}
	restartNode(t, c, "n1", move(away, keys))
	requireLines(t, "zone status --wait", c.MustCLI("zone", "status", "--wait", "1m"), " 300 ", "published")
}
