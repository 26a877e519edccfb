package e2e

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"

	"cadastre/test/devtest"
)

// TestStoryCourtOrder takes five thousand names out of the zone for a court, points them to a
// sinkhole, and gives them back, while all nodes are killed again and again. Each step ends for all
// names, and at the end all is as it was.
func TestStoryCourtOrder(t *testing.T) {
	t.Parallel()
	const names = 5000
	c := devtest.Start(t, program(t))
	c.MustCLI("epp", "-r", "registrar-a", "create", "contact", "court-1", "--name", "Ann", "--city", "Bern", "--cc", "CH", "--email", "ann@host.invalid")
	c.MustCLIWithin(5*time.Minute, "import", "zone", zoneFile(t, names), "--registrar", "registrar-a", "--registrant", "court-1")
	before := listedWithout(t, c, "updated_at")
	var order strings.Builder
	for i := range names {
		fmt.Fprintf(&order, "import-%06d.example\n", i)
	}
	order.WriteString("import-free.example\n")
	path := filepath.Join(t.TempDir(), "order.txt")
	if err := os.WriteFile(path, []byte(order.String()), 0o600); err != nil {
		t.Fatal(err)
	}

	because := []string{"--reason", "order of 3 March"}
	c.MustCLI(append([]string{"case", "open", "4-O-17", "--type", "court", "-f", path}, because...)...)
	c.MustCLI(append([]string{"case", "act", "4-O-17", "hold", "--yes", "--node", "n1"}, because...)...)
	c.KillAll()
	c.Run()
	requireServers(t, c, "n2", names, "")
	c.MustCLI(append([]string{"case", "act", "4-O-17", "redirect", "--ns", "ns1.sinkhole.test,ns2.sinkhole.test", "--node", "n2"}, because...)...)
	c.KillAll()
	c.Run()
	requireServers(t, c, "n3", names, "ns1.sinkhole.test.")
	c.MustCLI(append([]string{"case", "close", "4-O-17", "--node", "n3"}, because...)...)
	c.KillAll()
	c.Run()
	requireServers(t, c, "n1", names, "ns1.")
	if diff := cmp.Diff(before, listedWithout(t, c, "updated_at")); diff != "" {
		t.Errorf("after the case:\n%s", diff)
	}
}

// requireServers waits until all names of the case point to a server that begins so, "" for names
// that are not in the zone: on each third name by a question to the node, on all by what staff see.
func requireServers(t *testing.T, c *devtest.Cluster, node string, names int, server string) {
	t.Helper()
	client := &dns.Client{Timeout: clientTimeout}
	c.Eventually(3*time.Minute, "the names of the case", func() error {
		shown := c.CLI("case", "show", "4-O-17", "--json", "--node", node)
		var rows []struct {
			Name      string `json:"name"`
			Sponsor   string `json:"sponsor"`
			Delegated bool   `json:"delegated"`
		}
		if err := json.Unmarshal([]byte(shown.Stdout), &rows); err != nil {
			return fmt.Errorf("%w: %s", err, shown.Stderr)
		}
		if len(rows) != names+1 && server != "ns1." {
			return fmt.Errorf("the case has %d names", len(rows))
		}
		for _, row := range rows {
			if row.Sponsor != "" && row.Delegated == (server == "") {
				return fmt.Errorf("%s is in the zone: %v", row.Name, row.Delegated)
			}
		}
		for i := 0; i < names; i += 3 {
			if err := askedServer(t.Context(), client, c.Node(node).DNS, fmt.Sprintf("import-%06d.example.", i), server); err != nil {
				return err
			}
		}
		return nil
	})
}

func askedServer(ctx context.Context, client *dns.Client, node, name, server string) error {
	reply, _, err := client.ExchangeContext(ctx, new(dns.Msg).SetQuestion(name, dns.TypeNS), node)
	if err != nil {
		return err
	}
	found := ""
	for _, rr := range reply.Ns {
		if ns, isServer := rr.(*dns.NS); isServer && (found == "" || ns.Ns < found) {
			found = ns.Ns
		}
	}
	isSinkhole := strings.HasSuffix(found, ".sinkhole.test.")
	if (server == "" && found != "") || !strings.HasPrefix(found, server) || isSinkhole != strings.Contains(server, "sinkhole") {
		return fmt.Errorf("%s points to %q, want %q", name, found, server)
	}
	return nil
}

// listedWithout returns the list of all domains but for a column.
func listedWithout(t *testing.T, c *devtest.Cluster, column string) [][]string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(c.MustCLIWithin(time.Minute, "domain", "list", "--csv"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for at, title := range rows[0] {
		if title == column {
			for i := range rows {
				rows[i][at] = ""
			}
		}
	}
	return rows
}
