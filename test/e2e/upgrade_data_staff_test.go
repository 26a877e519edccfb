package e2e

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/admin/jsondoc"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// What the kept data has from feature level 5 on.
const (
	keptInCase  = 5 // place in upgradeManifest.Domains of a name that a case locks and redirects
	keptLocked  = 6 // under registry lock
	keptWaiting = 7 // its deletion waits for a second person

	keptPendingCreate = "waits.review"
	keptPendingUpdate = "changes.review"
)

// everyApprovalRule asks for a second person wherever that is possible.
const everyApprovalRule = `second_person = ['unlock', 'hold', 'names', 'tld', 'lists', 'money', 'people', 'keys', 'nodes']
list_rows = 1
money = '0.01'
`

// guardWithRoles gives the people every role and all others none but viewer, also somebody who is
// really named offline. Then it switches on every approval rule.
func guardWithRoles(t *testing.T, c *devtest.Cluster, people ...string) {
	t.Helper()
	for _, name := range append([]string{"operator"}, people...) {
		c.MustCLI("person", "set", name, "--role", "keeper", "--role", "policy", "--role", "support", "--role", "finance")
	}
	c.MustCLI("person", "set", "offline", "--role", "viewer")
	c.MustCLI("person", "set", "--others", "--role", "viewer")
	c.MustCLI("approval", "rules", "-f", clitest.TempFile(t, "rules.toml", everyApprovalRule))
}

// fillKeptStaff adds a case, a registry lock, changes that wait for review, a freeze, roles,
// approval rules and proposals that wait.
func fillKeptStaff(t *testing.T, c *devtest.Cluster, m *upgradeManifest) {
	t.Helper()
	policy := strings.NewReplacer("name = 'example'", "name = 'review'", "sacrificial.example", "sacrificial.review", "'EXAMPLE'", "'REVIEW'").Replace(c.MustCLI("tld", "show", "example"))
	c.MustCLI("tld", "apply", "--yes", "-f", clitest.TempFile(t, "review.toml", policy))
	c.MustCLI("registrar", "set", "registrar-b", "--add-tld", "review")
	c.MustCLI("epp", "-r", "registrar-b", "create", "domain", keptPendingUpdate)
	policy = strings.Replace(c.MustCLI("tld", "show", "review"), "needed_for = []", "needed_for = ['create', 'delegation']", 1)
	c.MustCLI("tld", "apply", "--yes", "-f", clitest.TempFile(t, "review.toml", policy))
	c.MustCLI("epp", "-r", "registrar-b", "create", "domain", keptPendingCreate)
	m.ReservedMinor += keptCreateMinor
	c.MustCLI("epp", "-r", "registrar-b", "update", "domain", keptPendingUpdate, "--add-ns", "ns1.host.invalid,ns2.host.invalid")
	c.MustCLI("freeze", "on", "--tld", "review", "--reason", "kept")

	c.MustCLI("domain", "lock", m.Domains[keptLocked], "--reason", "kept")
	c.MustCLI("case", "open", "C-1", "--type", "court", "--name", m.Domains[keptInCase], "--name", "unregistered.example", "--reason", "kept")
	c.MustCLI("case", "act", "C-1", "lock", "--yes", "--reason", "kept")
	digest := strings.Repeat("cd", 32)
	c.MustCLI("case", "act", "C-1", "redirect", "--ns", "ns1.sinkhole.invalid", "--ds", "12345 13 2 "+digest, "--yes", "--reason", "kept")
	c.Eventually(30*time.Second, "the redirect is published", func() error {
		if zone := c.MustCLI("zone", "export", "example"); !strings.Contains(zone, digest) {
			return fmt.Errorf("the zone: %s", zone)
		}
		return nil
	})

	guardWithRoles(t, c, "op", "op2")
	for _, args := range [][]string{{"domain", "delete", m.Domains[keptWaiting], "--reason", "kept"}, {"key", "roll", "example"}} {
		if r := c.CLI(args...); r.Code != cli.ExitPending {
			t.Fatalf("%q does not wait: %d %s", args, r.Code, r.Stderr)
		}
	}
}

// readKeptStaff looks for everything that fillKeptStaff made.
func readKeptStaff(t *testing.T, tx *store.ReadTx, m *upgradeManifest) {
	t.Helper()
	for name, isAsMade := range map[string]func(*registry.Domain) bool{
		keptPendingCreate:     func(d *registry.Domain) bool { return d.Pending != nil && d.Statuses.Has(registry.StatusPendingCreate) },
		keptPendingUpdate:     func(d *registry.Domain) bool { return d.Pending != nil && len(d.NameServers) == 0 },
		m.Domains[keptLocked]: (*registry.Domain).IsLocked,
		m.Domains[keptInCase]: func(d *registry.Domain) bool { return d.Redirect != nil && len(d.CaseStatuses) > 0 },
	} {
		if d, found := tx.Domain(registry.DomainName(name)); !found || !isAsMade(d) {
			t.Errorf("%s: %+v", name, d)
		}
	}
	person, _ := tx.StaffPerson("offline")
	rules := tx.ApprovalRules()
	if person == nil || person.Has(registry.KeeperRole) || len(rules.Groups) != 9 || !tx.IsInCase("unregistered.example") || !slices.Contains(tx.Frozen(), "review") {
		t.Errorf("person %+v, rules %+v, open cases %d, frozen %v", person, rules, tx.OpenCases(), tx.Frozen())
	}
}

// operateFunc runs a command as one operator.
type operateFunc func(args ...string) devcluster.Result

// withSecondPerson runs a command as first, and has second approve it if it waits.
func withSecondPerson(t *testing.T, first, second operateFunc, args ...string) devcluster.Result {
	t.Helper()
	r := first(args...)
	if r.Code != cli.ExitPending {
		return r
	}
	return second("approval", "approve", fmt.Sprint(slices.Max(waitingProposals(t, second))))
}

// waitingProposals returns the numbers of those that wait.
func waitingProposals(t *testing.T, operate operateFunc) (numbers []uint64) {
	t.Helper()
	var proposals []jsondoc.Proposal
	r := operate("approval", "list", "--json")
	if err := json.Unmarshal([]byte(r.Stdout), &proposals); err != nil {
		t.Fatalf("approval list: %v: %s%s", err, r.Stdout, r.Stderr)
	}
	for _, p := range proposals {
		numbers = append(numbers, p.Number)
	}
	return numbers
}
