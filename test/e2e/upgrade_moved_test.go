package e2e

import (
	"path/filepath"
	"strings"
	"testing"
)

// TestStoryUpgradeDataOfMovesAndCopies raises the level of a registry in which 0.7.0 has moved two expired names
// from the house registrar, two days before their last day, and has made twenty copies of a privacy contact.
func TestStoryUpgradeDataOfMovesAndCopies(t *testing.T) {
	t.Parallel()
	requireTool(t, "xz", "xz-utils")
	dir := filepath.Join(upgradeDir, "7e21c87e", keptCountry)
	var m upgradeManifest
	readKeptJSON(t, filepath.Join(dir, "manifest.json"), &m)
	n := openKept(t, program(t), dir, keptKilled, &m)
	must := serveKept(t, n)
	must("cluster", "remove", "n9", "--reason", "a silent member keeps the level down")
	must("cluster", "raise-level")
	n.awaitWork()
	fact := func(name, key string) string {
		var shown struct {
			Facts []struct{ Name, Value string }
		}
		decodeJSON(t, must("domain", "show", name, "--json"), &shown)
		for _, f := range shown.Facts {
			if f.Name == key {
				return f.Value
			}
		}
		return ""
	}

	// The house registrar's last day was 21 March, and the new registrar was never told of it.
	must("clock", "advance", "3d")
	n.awaitWork()
	if got := fact("moved.net.xx", "expires_at"); got != "2028-02-19T00:00:00Z" {
		t.Errorf("the name in a zone that renews automatically expires at %q", got)
	}
	if got := fact("moved.xx", "expiry_grace_ends_at"); got != "2027-03-28T00:00:00Z" {
		t.Errorf("the other name can be renewed until %q, and should have a week from 21 March", got)
	}

	// One copy has a customer's own data. Her erasure leaves the service's version of it, and the other copies.
	hers, strangers := fact("portfolio-1.xx", "registrant"), fact("portfolio-20.xx", "registrant")
	must("domain", "set", "portfolio-1.xx", "--registrant", strangers, "--reason", "sold")
	must("contact", "erase", hers, "--reason", "request 1", "--yes")
	n.awaitWork()
	if history := must("history", hers); strings.Contains(history, "Own Holder") || !strings.Contains(history, "Privacy Service") {
		t.Errorf("the history of her contact is\n%s", history)
	}
	requireLines(t, "another copy", must("history", strangers), "Privacy Service")

	// The service's own erasure reaches all its copies, also those that are deleted.
	plan := must("contact", "erase", "proxy", "--reason", "request 2", "--yes")
	n.awaitWork()
	if history := must("history", hers); strings.Contains(history, "Privacy Service") {
		t.Errorf("a deleted copy still has the service:\n%s\n%s", plan, history)
	}
	must("check")
}
