package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

const (
	upgradeDir = "../../testdata/upgrade"
	// maxUpgradeDataBytes keeps the folders of all releases small beside the sources.
	maxUpgradeDataBytes = 1 << 20
	// makeUpgradeVariable and upgradeProgramVariable are set by `make upgrade-data`.
	makeUpgradeVariable    = "CADASTRE_UPGRADE_DATA"
	upgradeProgramVariable = "CADASTRE_UPGRADE_PROGRAM"
)

// The kept data of a release: the data folder of a node that was stopped and of one that was killed, and a backup.
const (
	keptStopped = "stopped"
	keptKilled  = "killed"
	keptBackup  = "registry.backup"
)

// upgradeManifest says what is kept of a release, in the words of the program that made it.
type upgradeManifest struct {
	Program   string                `json:"program"`
	ClusterID string                `json:"cluster_id"`
	Level     uint32                `json:"feature_level"`
	Held      map[string]heldAnswer `json:"held"` // by folder
	Domains   []string              `json:"domains"`
	Hosts     []string              `json:"hosts"`
	// What was paid by registrar-a, and what is set aside for a transfer to registrar-b, in minor units.
	PaidMinor     int64 `json:"paid_minor"`
	ReservedMinor int64 `json:"reserved_minor"`
	// HasStaff reports whether the data has what fillKeptStaff makes.
	HasStaff bool `json:"has_staff,omitempty"`
}

// Places in upgradeManifest.Domains with a fate of their own.
const (
	keptDeleted  = 1 // in its add grace period, and so gone
	keptMoving   = 2 // a transfer is pending
	keptHeld     = 3 // with a server status
	keptContacts = 4 // with a registrant
)

const (
	keptSecret       = "Kept-secret-0123456789-abcdefgh"
	keptCreditMinor  = 100000000
	keptCreateMinor  = 1000
	keptPremiumClass = "tier 1"
)

// TestMakeUpgradeData keeps data of a release; `make upgrade-data` runs it.
func TestMakeUpgradeData(t *testing.T) {
	out := os.Getenv(makeUpgradeVariable)
	if out == "" {
		t.Skipf("SKIPPED: only for `make upgrade-data` (%s is not set)", makeUpgradeVariable)
	}
	binary := os.Getenv(upgradeProgramVariable)
	if binary == "" {
		binary = program(t)
	}
	if err := os.MkdirAll(out, 0o755); err != nil {
		t.Fatal(err)
	}
	c := devtest.Start(t, binary, "--nodes", "1")
	m := upgradeManifest{Level: registry.MaxFeatureLevel, Held: map[string]heldAnswer{}}
	fillKept(t, c, &m)
	m.Program = strings.TrimSpace(devtest.Run(t, binary, "--version").Stdout)
	var features featuresAnswer
	if err := json.Unmarshal([]byte(c.MustCLI("cluster", "features", "--json")), &features); err != nil {
		t.Fatal(err)
	}
	m.Level = features.Level
	if m.HasStaff = m.Level >= registry.Level5; m.HasStaff {
		fillKeptStaff(t, c, &m)
	}
	backup := filepath.Join(out, keptBackup)
	if err := os.RemoveAll(backup); err != nil {
		t.Fatal(err)
	}
	c.MustCLI("backup", "--out", backup)
	config := c.Node("n1").Config
	c.KillNode("n1")
	m.Held[keptKilled] = packFolder(t, binary, config, filepath.Join(out, keptKilled+".tar.xz"))
	if r := devtest.Run(t, binary, "dev", "--dir", c.Dir, "--start", "n1"); r.Code != cli.ExitOK {
		t.Fatalf("start again: %s", r.Stderr)
	}
	if code := c.Stop(); code != cli.ExitOK {
		t.Fatalf("stopping ended with %d", code)
	}
	m.Held[keptStopped] = packFolder(t, binary, config, filepath.Join(out, keptStopped+".tar.xz"))
	m.ClusterID = m.Held[keptStopped].ClusterID
	text, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(out, "manifest.json"), append(text, '\n'), 0o644); err != nil {
		t.Fatal(err)
	}
}

// fillKept has a little of everything in the registry.
func fillKept(t *testing.T, c *devtest.Cluster, m *upgradeManifest) {
	t.Helper()
	for i := range 3 {
		host := fmt.Sprintf("ns%d.host.invalid", i+1)
		c.MustCLI("epp", "create", "host", host)
		m.Hosts = append(m.Hosts, host)
	}
	c.MustCLI("epp", "create", "contact", "kept-contact", "--name", "Jane Doe", "--city", "Berlin", "--cc", "DE", "--email", "jd@host.invalid")
	c.MustCLI("epp", "create", "org", "kept-org", "--role", "reseller", "--name", "Kept Resale")
	for i := range 8 {
		name := fmt.Sprintf("kept-%d.example", i)
		args := []string{"epp", "create", "domain", name, "--ns", "ns1.host.invalid,ns2.host.invalid", "--auth", keptSecret}
		if i == keptContacts {
			args = append(args, "--registrant", "kept-contact")
		}
		c.MustCLI(args...)
		m.Domains = append(m.Domains, name)
	}
	c.MustCLI("epp", "delete", "domain", m.Domains[keptDeleted])
	c.MustCLI("epp", "-r", "registrar-b", "transfer", "request", "domain", m.Domains[keptMoving], "--auth", keptSecret, "--period", "1y")
	c.MustCLI("domain", "status", m.Domains[keptHeld], "--add", "serverHold", "--reason", "kept")
	m.PaidMinor, m.ReservedMinor = int64(len(m.Domains)-1)*keptCreateMinor, keptCreateMinor
	lists := t.TempDir()
	for name, text := range map[string]string{"premium": "gold," + keptPremiumClass + ",500.00,500.00,80.00\n", "reserved": "kept-back\n"} {
		file := filepath.Join(lists, name)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c.MustCLI(name, "load", "-f", file, "--tld", "example", "--reason", "kept")
	}
	c.MustCLI("token", "create", "--tld", "example", "--discount", "50", "--unlimited", "--reason", "kept")
}

// packFolder packs the data folder of a node that does not run, and returns what the program says of it.
func packFolder(t *testing.T, binary, config, archive string) heldAnswer {
	t.Helper()
	tar := exec.Command("tar", "-cJf", archive, "--owner=0", "--group=0", "-C", filepath.Dir(config), "data")
	if message, err := tar.CombinedOutput(); err != nil {
		t.Fatalf("tar: %s", message)
	}
	return verifyNode(t, binary, config)
}

type heldAnswer struct {
	ClusterID    string `json:"cluster_id"`
	AppliedIndex uint64 `json:"applied_index"`
	StateHash    string `json:"state_hash"`
	LogFirst     uint64 `json:"log_first_index"`
	LogLast      uint64 `json:"log_last_index"`
}

func verifyNode(t *testing.T, binary, config string) (held heldAnswer) {
	t.Helper()
	r := devtest.Run(t, binary, "node", "verify", "--json", "--config", config)
	if r.Code != cli.ExitOK {
		t.Fatalf("node verify: %s", r.Stderr)
	}
	if err := json.Unmarshal([]byte(r.Stdout), &held); err != nil {
		t.Fatal(err)
	}
	return held
}

// readKept looks for everything that fillKept made.
func readKept(t *testing.T, dir string, m *upgradeManifest) {
	t.Helper()
	st, err := store.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	err = st.View(func(tx *store.ReadTx) error {
		for i, name := range m.Domains {
			d, found := tx.Domain(registry.DomainName(name))
			if i == keptDeleted {
				if found {
					t.Errorf("%s is there, though it was deleted", name)
				}
				continue
			}
			if !found || d.Sponsor != "registrar-a" || len(d.NameServers) != 2 || d.CreatedAt.IsZero() || d.ExpiresAt.Before(d.CreatedAt) ||
				d.Transfer.IsPending() != (i == keptMoving) || d.Statuses.Has(registry.StatusServerHold) != (i == keptHeld) || (d.Registrant != "") != (i == keptContacts) {
				t.Errorf("%s: %v %+v", name, found, d)
			}
		}
		for _, name := range m.Hosts {
			if h, found := tx.Host(registry.DomainName(name)); !found || h.Sponsor != "registrar-a" {
				t.Errorf("%s: %v %+v", name, found, h)
			}
		}
		_, hasContact := tx.Contact("kept-contact")
		_, hasOrg := tx.Org("kept-org")
		tld, hasTLD := tx.TLD("example")
		if !hasContact || !hasOrg || !hasTLD || !tld.HasPremiumList || !tld.HasReservedList || tx.ZoneState("example").SignedAs == "" || len(tx.ZoneKeys("example")) == 0 {
			t.Errorf("contact %t, organisation %t, TLD %+v, zone %+v", hasContact, hasOrg, tld, tx.ZoneState("example"))
		}
		if m.HasStaff {
			readKeptStaff(t, tx, m)
		}
		paid, reserved := keptCreditMinor-tx.Balance("registrar-a"), tx.BalanceMinor(store.AccountReserved, "EUR")
		if level := tx.FeatureLevel(); level != m.Level || paid != m.PaidMinor || reserved != m.ReservedMinor {
			t.Errorf("level %d, paid %d, set aside %d, want %d, %d, %d", level, paid, reserved, m.Level, m.PaidMinor, m.ReservedMinor)
		}
		return nil
	})
	if err = errors.Join(err, st.Close()); err != nil {
		t.Fatal(err)
	}
}

// TestUpgradeData opens the data of every release with the present program: the state hash and the objects
// are as they were, the log is readable, and the node starts and works on, also after the feature level was raised.
func TestUpgradeData(t *testing.T) {
	t.Parallel()
	requireTool(t, "xz", "xz-utils")
	releases, err := filepath.Glob(filepath.Join(upgradeDir, "*", "manifest.json"))
	if err != nil || len(releases) == 0 {
		t.Fatalf("no data folders in %s: %v", upgradeDir, err)
	}
	for _, path := range releases {
		release := filepath.Dir(path)
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var m upgradeManifest
		if err := json.Unmarshal(text, &m); err != nil {
			t.Fatal(err)
		}
		for _, kept := range []string{keptStopped, keptKilled} {
			t.Run(filepath.Base(release)+"/"+kept, func(t *testing.T) {
				dir := t.TempDir()
				if out, err := exec.Command("tar", "-xJf", keptFile(t, release, kept+".tar.xz"), "-C", dir).CombinedOutput(); err != nil {
					t.Fatalf("tar: %s", out)
				}
				config, connection := keptNode(t, dir, m.ClusterID, "n1")
				// The only member cannot move to the new ports. That is known before anything is changed.
				if r := devtest.Run(t, program(t), "cluster", "recover", "--yes", "--config", config); !strings.Contains(r.Stderr, "keep these addresses") {
					t.Errorf("recover: %d %s", r.Code, r.Stderr)
				}
				if held := verifyNode(t, program(t), config); held != m.Held[kept] || held.ClusterID != m.ClusterID {
					t.Errorf("the folder holds %+v, the manifest says %+v", held, m.Held[kept])
				}
				readKept(t, filepath.Join(dir, "data", "store"), &m)
				workOn(t, config, connection, &m)
			})
		}
		t.Run(filepath.Base(release)+"/backup", func(t *testing.T) {
			config, connection := keptNode(t, t.TempDir(), m.ClusterID, "n2") // n1 would have to keep its addresses
			if r := devtest.Run(t, program(t), "restore", "--new-cluster", "--from", keptFile(t, release, keptBackup), "--config", config); r.Code != cli.ExitOK {
				t.Fatalf("restore: %s", r.Stderr)
			}
			restored := m
			restored.Level = registry.MaxFeatureLevel // a restore raises it
			readKept(t, filepath.Join(filepath.Dir(config), "data", "store"), &restored)
			workOn(t, config, connection, &m)
		})
	}
}

// keptFile returns the path of a file of a release, which is small.
func keptFile(t *testing.T, release, name string) string {
	t.Helper()
	path := filepath.Join(release, name)
	if info, err := os.Stat(path); err != nil || info.Size() > maxUpgradeDataBytes {
		t.Fatalf("%s: %v, at most %d octets", path, err, maxUpgradeDataBytes)
	}
	return path
}

// workOn runs the node, raises its level and changes something.
func workOn(t *testing.T, config string, connection []string, m *upgradeManifest) {
	t.Helper()
	server := exec.Command(program(t), "server", "--config", config)
	var log strings.Builder
	server.Stderr = &log
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = server.Process.Signal(os.Interrupt) // Wait tells how it ended
		if err := server.Wait(); err != nil {
			t.Errorf("the server: %v\n%s", err, log.String())
		}
	}()
	as := func(name string) operateFunc {
		tls := filepath.Join(filepath.Dir(config), "tls")
		certificate := []string{"--cert", filepath.Join(tls, name+".crt"), "--key", filepath.Join(tls, name+".key")}
		return func(args ...string) devcluster.Result {
			return devtest.Run(t, program(t), slices.Concat(args, connection, certificate)...)
		}
	}
	first, second := as("op"), as("op2")
	await.True(t, 30*time.Second, "the node leads", func() bool { return first("zone", "status").Code == cli.ExitOK })
	const badRecord = "a DS record of case C-1 is left out"
	if strings.Contains(first("cluster", "features", "--json").Stdout, fmt.Sprintf(`"level": %d`, registry.Level5)) { // a restore has raised it
		requireLines(t, "zone status", first("zone", "status").Stdout, badRecord)
		requireLines(t, "status", first("status").Stdout, badRecord)
	}
	commands := [][]string{{"cluster", "raise-level"}, {"history", m.Domains[0]}, {"registrar", "set", "registrar-a", "--name", "Kept and renamed"}, {"registrar", "list"}}
	for _, args := range commands {
		if r := withSecondPerson(t, first, second, args...); r.Code != cli.ExitOK {
			t.Errorf("%q: %s", args, r.Stderr)
		}
	}
	if r := first("cluster", "features", "--json"); !strings.Contains(r.Stdout, fmt.Sprintf(`"level": %d`, registry.MaxFeatureLevel)) {
		t.Errorf("features: %s%s", r.Stdout, r.Stderr)
	}
	await.True(t, 30*time.Second, "the repair drops the record", func() bool {
		r := first("zone", "status")
		return r.Code == cli.ExitOK && !strings.Contains(r.Stdout, badRecord)
	})
	readKeptEvents(t, first, m)
	await.NoError(t, 30*time.Second, "the check passes once the repair has ended", func() error {
		if r := first("check"); r.Code != cli.ExitOK {
			return errors.New(r.Stdout + r.Stderr)
		}
		return nil
	})
}

// readKeptEvents finds in the feed what fillKept did under the earlier release, in that order.
func readKeptEvents(t *testing.T, operate operateFunc, m *upgradeManifest) {
	t.Helper()
	var feed devcluster.Result
	await.NoError(t, 30*time.Second, "the earlier history is indexed", func() error {
		if feed = operate("events", "--json"); feed.Code != cli.ExitOK {
			return errors.New(feed.Stderr)
		}
		return nil
	})
	var want, got []string
	for _, name := range m.Hosts {
		want = append(want, "host.created "+name)
	}
	for _, name := range m.Domains {
		want = append(want, "domain.created "+name)
	}
	want = append(want, "domain.deleted "+m.Domains[keptDeleted], "domain.transfer_requested "+m.Domains[keptMoving], "domain.updated "+m.Domains[keptHeld])
	all := parseEvents(t, feed.Stdout)
	for _, e := range all {
		got = append(got, e.Type+" "+e.Data.Name)
	}
	start := slices.Index(got, want[0])
	named := slices.DeleteFunc(slices.Clone(got[max(start, 0):]), func(line string) bool {
		return !strings.HasPrefix(line, "host.") && !strings.HasPrefix(line, "domain.")
	})
	if len(named) < len(want) || !slices.Equal(named[:len(want)], want) || strings.Contains(feed.Stdout, "Jane") {
		t.Fatalf("want %q and no personal data in:\n%s", want, feed.Stdout)
	}
	if rest := operate("events", "--json", "--after", all[start].Cursor); !strings.HasPrefix(rest.Stdout, strings.SplitAfterN(feed.Stdout, "\n", start+2)[start+1]) {
		t.Errorf("after the cursor of event %d: %s%s", start, rest.Stdout, rest.Stderr)
	}
}

// keptNode writes a configuration for the data folder, with certificates of a new authority
// of the same cluster: no key is kept with the data.
func keptNode(t *testing.T, dir, clusterID, id string) (config string, connection []string) {
	t.Helper()
	ca, err := identity.InitCA(filepath.Join(dir, "ca"), clusterID)
	if err != nil {
		t.Fatal(err)
	}
	for _, holder := range []struct {
		kind  identity.Kind
		name  string
		hosts []string
	}{{identity.KindNode, id, []string{"127.0.0.1"}}, {identity.KindOperator, "op", nil}, {identity.KindOperator, "op2", nil}} {
		bundle, err := ca.Issue(holder.kind, holder.name, holder.hosts, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		if err := bundle.Write(filepath.Join(dir, "tls")); err != nil {
			t.Fatal(err)
		}
	}
	base := devtest.FreeBasePort(t)
	// The data was made on the ports of a first node, which those of a second never equal, whatever block is free.
	address := func(service int) string { return devcluster.Address(base, 2, service) }
	config = filepath.Join(dir, "node.toml")
	text := fmt.Sprintf(`node_id = %q
data_dir = "data"
tls = {ca = "tls/ca.crt", cert = "tls/%[1]s.crt", key = "tls/%[1]s.key"}
raft = {listen = %[2]q}
grpc = {listen = %[3]q}
gossip = {listen = ""}
epp = {listen = ""}
dns = {listen = []}
whois = {listen = ""}
metrics = {listen = ""}
`, id, address(devcluster.PortRaft), address(devcluster.PortAdmin))
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return config, []string{"--addr", address(devcluster.PortAdmin), "--ca", filepath.Join(dir, "tls", "ca.crt")}
}
