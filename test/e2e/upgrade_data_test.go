package e2e

import (
	"bytes"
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
	"cadastre/test/clitest"
	"cadastre/test/devtest"
	"cadastre/test/size"
)

const (
	upgradeDir = "../../testdata/upgrade"
	// maxUpgradeDataBytes keeps the folders of all releases small beside the sources.
	maxUpgradeDataBytes = 1 << 20
	// makeUpgradeVariable is set by `make upgrade-data`.
	makeUpgradeVariable = "CADASTRE_UPGRADE_DATA"
)

// The kept data of a release: the data folder of a node that was stopped and of one that was killed, and a
// backup. From feature level 6 on there are also an incremental backup, and the list of an erasure that
// both backups lack.
const (
	keptStopped     = "stopped"
	keptKilled      = "killed"
	keptBackup      = "registry.backup"
	keptIncremental = "incremental"
	keptErasures    = "*.erasures"
	archiveSuffix   = ".tar.xz"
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
	// HasFeatures reports whether it has what featuresScript makes, and whether answers are kept.
	HasFeatures bool `json:"has_features,omitempty"`
	// HasInterrupted reports whether the release has the directory keptInterrupted, and IsInterrupted
	// marks the manifest in that.
	HasInterrupted bool `json:"has_interrupted,omitempty"`
	IsInterrupted  bool `json:"is_interrupted,omitempty"`
	// HasCountry and IsCountry are the same for keptCountry.
	HasCountry bool `json:"has_country,omitempty"`
	IsCountry  bool `json:"is_country,omitempty"`
	// APIToken is one that the script has made.
	APIToken string `json:"api_token,omitempty"`
	// EmptyTables has the tables of the store without a row, each with the reason.
	EmptyTables map[string]string `json:"empty_tables,omitempty"`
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

// newReleaseDir returns the directory that `make upgrade-data` is filling.
func newReleaseDir(t *testing.T) string {
	t.Helper()
	out := os.Getenv(makeUpgradeVariable)
	if out == "" {
		t.Skipf("SKIPPED: only for `make upgrade-data` (%s is not set)", makeUpgradeVariable)
	}
	noError(t, os.MkdirAll(out, 0o755))
	return out
}

// TestMakeUpgradeData keeps data of a release; `make upgrade-data` runs it.
func TestMakeUpgradeData(t *testing.T) {
	out := newReleaseDir(t)
	binary := program(t)
	s := useEveryFeature(t, binary)
	c, folder := s.c, t.TempDir()
	m := upgradeManifest{Held: map[string]heldAnswer{}, HasStaff: true, HasFeatures: true, HasInterrupted: true, HasCountry: true, APIToken: s.values["api_token"]}
	m.Program = strings.TrimSpace(devtest.Run(t, binary, "--version").Stdout)
	var features featuresAnswer
	decodeJSON(t, c.MustCLI("cluster", "features", "--json"), &features)
	m.Level = features.Level
	config := c.Node("n1").Config
	text, err := os.ReadFile(config)
	noError(t, err)
	noError(t, os.WriteFile(config, fmt.Appendf(withoutBackupTable(text), "\n[backup]\nfolder = %q\nincremental = true\n", folder), 0o600))
	saveIncrement(t, c, folder, "base")

	fillKept(t, c, &m)
	fillKeptStaff(t, c, &m)
	backup := filepath.Join(out, keptBackup)
	noError(t, os.RemoveAll(backup))
	c.MustCLI("backup", "--out", backup)
	increment := saveIncrement(t, c, folder, keptIncremental)
	requireLines(t, "verify", devtest.Run(t, binary, "backup", "verify", increment).Stdout, "in 2 files")
	pack(t, filepath.Join(out, keptIncremental+archiveSuffix), filepath.Dir(increment), keptIncremental)
	eraseAfterBackups(t, c, binary, out)
	requireLines(t, "a refusal, whose text the node keeps", c.CLI("epp", "create", "domain", m.Domains[0]).Stdout, "2302")

	c.KillNode("n1")
	m.Held[keptKilled] = packFolder(t, binary, config, filepath.Join(out, keptKilled+archiveSuffix))
	noError(t, c.Running().StartNode(t.Context(), "n1"))
	if code := c.Stop(); code != cli.ExitOK {
		t.Fatalf("stopping ended with %d", code)
	}
	m.Held[keptStopped] = packFolder(t, binary, config, filepath.Join(out, keptStopped+archiveSuffix))
	m.ClusterID = m.Held[keptStopped].ClusterID
	keepInterrupted(t, binary, filepath.Join(out, keptInterrupted), m.Level)
	keepCountry(t, binary, filepath.Join(out, keptCountry), m.Level)
	m.EmptyTables = emptyTables(t, out)
	writeKeptJSON(t, filepath.Join(out, "manifest.json"), m)
	keepAnswers(t, binary, out, &m)
	keepSavedZone(t, binary, out)
}

// saveIncrement restarts the node, which then saves the backup of the day. It returns a copy under the
// name, and dates the original back, so that the next start saves another.
func saveIncrement(t *testing.T, c *devtest.Cluster, folder, name string) string {
	t.Helper()
	c.KillNode("n1")
	noError(t, c.Running().StartNode(t.Context(), "n1"))
	var today []string
	await.True(t, time.Minute, "the daily backup", func() bool {
		today, _ = filepath.Glob(filepath.Join(folder, "cadastre-n1-2[0-9][2-9]*.backup")) // the pattern is valid
		return len(today) == 1 && c.CLI("zone", "status").Code == cli.ExitOK
	})
	copied := filepath.Join(t.TempDir(), name)
	noError(t, os.CopyFS(copied, os.DirFS(today[0])))
	if earlier := filepath.Join(folder, "cadastre-n1-20100101T000000Z.backup"); name != keptIncremental {
		noError(t, os.Rename(today[0], earlier))
	}
	return copied
}

// eraseAfterBackups erases a contact that the backups have, and keeps the list that says so.
func eraseAfterBackups(t *testing.T, c *devtest.Cluster, binary, out string) {
	t.Helper()
	dir := t.TempDir()
	devtest.Run(t, binary, "ca", "operator", "op", "--dir", filepath.Join(c.Dir, "ca"), "--out", dir)
	files := identity.PathsIn(dir, "op")
	second := func(args ...string) devcluster.Result {
		return devtest.Run(t, binary, append(args, "--addr", c.Node("n1").Admin, "--ca", files.CA, "--cert", files.Certificate, "--key", files.Key)...)
	}
	if r := withSecondPerson(t, c.CLI, second, "contact", "erase", "late", "--reason", "kept", "--yes"); r.Code != cli.ExitOK {
		t.Fatalf("erase: %s", r.Stderr)
	}
	earlier, _ := filepath.Glob(filepath.Join(out, keptErasures)) // the pattern is valid
	for _, list := range earlier {
		noError(t, os.Remove(list))
	}
	c.MustCLI("contact", "erasures", "--save", out)
}

func writeKeptJSON(t *testing.T, path string, value any) {
	t.Helper()
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	noError(t, errors.Join(encoder.Encode(value), os.WriteFile(path, text.Bytes(), 0o644)))
}

func readKeptJSON(t *testing.T, path string, into any) {
	t.Helper()
	text, err := os.ReadFile(path)
	noError(t, err)
	noError(t, json.Unmarshal(text, into))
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
	pack(t, archive, filepath.Dir(config), "data")
	return verifyNode(t, binary, config)
}

// pack puts files and directories of the parent into an archive.
func pack(t *testing.T, archive, parent string, names ...string) {
	t.Helper()
	args := append([]string{"-cf", archive, "-I", "xz -9", "--owner=0", "--group=0", "-C", parent}, names...)
	if message, err := exec.Command("tar", args...).CombinedOutput(); err != nil {
		t.Fatalf("tar: %s", message)
	}
	keptFile(t, filepath.Dir(archive), filepath.Base(archive))
}

// unpack unpacks an archive of a release into a new directory.
func unpack(t *testing.T, release, name string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if out, err := exec.Command("tar", "-xJf", keptFile(t, release, name+archiveSuffix), "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("tar: %s", out)
	}
	return dir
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
		if m.HasFeatures {
			requireCompressed(t, tx)
		}
		paid, reserved := keptCreditMinor-tx.Balance("registrar-a").Minor(), tx.AccountBalance(store.AccountReserved, "EUR").Minor()
		if level := tx.FeatureLevel(); level != m.Level || paid != m.PaidMinor || reserved != m.ReservedMinor {
			t.Errorf("level %d, paid %d, set aside %d, want %d, %d, %d", level, paid, reserved, m.Level, m.PaidMinor, m.ReservedMinor)
		}
		return nil
	})
	if err = errors.Join(err, st.Close()); err != nil {
		t.Fatal(err)
	}
}

// TestStoryUpgradeData opens the data of every release with the present program: the state hash and the
// objects are as they were, the log is readable, and the node starts, answers as the release did, passes
// the check and works on, also after the feature level was raised. Under -short it opens only the last release.
func TestStoryUpgradeData(t *testing.T) {
	t.Parallel()
	requireTool(t, "xz", "xz-utils")
	commits := releasedCommits(t)
	for _, commit := range size.Of(commits[len(commits)-1:], commits) {
		release := filepath.Join(upgradeDir, commit)
		var m upgradeManifest
		readKeptJSON(t, filepath.Join(release, "manifest.json"), &m)
		for _, kept := range size.Of([]string{keptKilled, keptBackup}, m.forms()) {
			t.Run(filepath.Base(release)+"/"+kept, func(t *testing.T) {
				t.Parallel()
				n, state := openKept(t, program(t), release, kept, &m), m
				if n.backup == "" {
					// The only member cannot move to the new ports. That is known before anything is changed.
					if r := devtest.Run(t, program(t), "cluster", "recover", "--yes", "--config", n.config); !strings.Contains(r.Stderr, "keep these addresses") {
						t.Errorf("recover: %d %s", r.Code, r.Stderr)
					}
					if held := verifyNode(t, program(t), n.config); held != m.Held[kept] || held.ClusterID != m.ClusterID {
						t.Errorf("the folder holds %+v, the manifest says %+v", held, m.Held[kept])
					}
				} else {
					requireSound(t, devtest.Run(t, program(t), "check", "--json", "--backup", n.backup), m.Level)
					state.Level = registry.MaxFeatureLevel // a restore raises it
				}
				readKept(t, filepath.Join(n.dir, "data", "store"), &state)
				workOn(t, n, &state, readAnswers(t, release, kept, &m))
			})
		}
		if m.HasFeatures {
			t.Run(filepath.Base(release)+"/"+keptZone, func(t *testing.T) { openSavedZone(t, release) })
		}
		if m.HasInterrupted {
			openFurther(t, release, keptInterrupted, openInterrupted)
		}
		if m.HasCountry {
			openFurther(t, release, keptCountry, openCountry)
		}
	}
}

// openFurther calls open for each form of the registry in a directory of the release.
func openFurther(t *testing.T, release, name string, open func(t *testing.T, dir, form string, m *upgradeManifest)) {
	dir := filepath.Join(release, name)
	var m upgradeManifest
	readKeptJSON(t, filepath.Join(dir, "manifest.json"), &m)
	for _, form := range m.forms() {
		t.Run(filepath.Base(release)+"/"+name+"-"+form, func(t *testing.T) { open(t, dir, form, &m) })
	}
}

// isFurther reports whether the manifest is of a further registry beside the release's main one.
func (m *upgradeManifest) isFurther() bool { return m.IsInterrupted || m.IsCountry }

// forms returns the folders and backups that are kept of the release.
func (m *upgradeManifest) forms() []string {
	if m.isFurther() {
		return []string{keptKilled, keptBackup}
	}
	if m.HasFeatures {
		return []string{keptStopped, keptKilled, keptBackup, keptIncremental}
	}
	return []string{keptStopped, keptKilled, keptBackup}
}

// openKept returns a node that does not run yet, with a kept folder or restored from a kept backup.
func openKept(t *testing.T, binary, release, kept string, m *upgradeManifest) *keptNode {
	t.Helper()
	if kept == keptStopped || kept == keptKilled {
		n := newKeptNode(t, binary, unpack(t, release, kept), m.ClusterID, "n1")
		if m.isFurther() {
			n.useSealKey(filepath.Join(release, keptSealKey))
		}
		return n
	}
	n := newKeptNode(t, binary, t.TempDir(), m.ClusterID, "n2")     // n1 would have to keep its addresses
	files, _ := filepath.Glob(filepath.Join(release, keptErasures)) // the pattern is valid
	dir := t.TempDir()
	if kept == keptIncremental {
		dir = unpack(t, release, kept)
	} else {
		files = append(files, keptFile(t, release, kept))
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		noError(t, errors.Join(err, os.WriteFile(filepath.Join(dir, filepath.Base(file)), content, 0o600)))
	}
	n.backup = filepath.Join(dir, kept)
	if r := devtest.Run(t, binary, "restore", "--new-cluster", "--from", n.backup, "--config", n.config); r.Code != cli.ExitOK {
		t.Fatalf("restore: %s", r.Stderr)
	}
	n.renewLogins()
	return n
}

// renewLogins replaces the staff certificates, which a restore holds.
func (n *keptNode) renewLogins() {
	n.t.Helper()
	ca, err := identity.LoadCA(filepath.Join(n.dir, "ca"))
	noError(n.t, err)
	for _, name := range []string{"op", "op2"} {
		bundle, err := ca.Issue(identity.KindOperator, name, nil, time.Hour)
		noError(n.t, err)
		noError(n.t, bundle.Write(filepath.Join(n.dir, "tls")))
	}
}

// requireSound wants a check at the level to find nothing. The exception is what the data of level 5 was
// given on purpose: a DS record that only that level takes, and that raising the level removes.
func requireSound(t *testing.T, r devcluster.Result, level uint32) {
	t.Helper()
	var got, want []string
	found := clitest.ParseCheck(t, r.Stdout)
	for _, p := range found.Problems {
		got = append(got, fmt.Sprintf("%s, %s, repairable: %t", p.Kind, p.Object, p.IsRepairable))
	}
	if level == 5 {
		want = []string{
			"invalid-ds, domain kept-5.example, repairable: true",
			"invalid-ds, case C-1, repairable: true",
			"wrong-zone, kept-5.example in the zone .example, repairable: true",
		}
	}
	if !found.Complete || !slices.Equal(got, want) || (r.Code == cli.ExitOK) != (len(want) == 0) {
		t.Errorf("the check at level %d finds %q, want %q:\n%s%s", level, got, want, r.Stdout, r.Stderr)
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
func workOn(t *testing.T, n *keptNode, m *upgradeManifest, answers keptAnswers) {
	t.Helper()
	answers.compare(t, n, m, beforeStart)
	defer n.start()()
	first, second := n.as("op"), n.as("op2")
	const badRecord = "a DS record of case C-1 is left out"
	if m.Level == 5 {
		requireLines(t, "zone status", first("zone", "status").Stdout, badRecord)
		requireLines(t, "status", first("status").Stdout, badRecord)
	}
	if n.backup == "" { // a restore has raised the level, and its repairs may be under way
		requireSound(t, first("check", "--json"), m.Level)
	}
	answers.compare(t, n, m, beforeRaise)
	if r := withSecondPerson(t, first, second, "cluster", "raise-level"); r.Code != cli.ExitOK {
		t.Errorf("raise-level: %s", r.Stderr)
	}
	answers.compare(t, n, m, afterRaise)
	commands := [][]string{{"history", m.Domains[0]}, {"registrar", "set", "registrar-a", "--name", "Kept and renamed"}, {"registrar", "list"}}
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

// keptNode is a node on kept data. It sends nothing: it has no mail, no prober and no keys of others.
type keptNode struct {
	t                   *testing.T
	binary, dir, config string
	// backup is what it was restored from, if anything.
	backup string
	// address returns that of one of its services.
	address func(service int) string
}

// newKeptNode writes a configuration for the data folder, with certificates of a new authority
// of the same cluster: no key is kept with the data.
func newKeptNode(t *testing.T, binary, dir, clusterID, id string) *keptNode {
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
	config := filepath.Join(dir, "node.toml")
	text := fmt.Sprintf(`node_id = %q
data_dir = "data"
tls = {ca = "tls/ca.crt", cert = "tls/%[1]s.crt", key = "tls/%[1]s.key"}
raft = {listen = %[2]q}
grpc = {listen = %[3]q}
gossip = {listen = ""}
epp = {listen = ""}
dns = {listen = [%[4]q]}
api = {listen = %[5]q}
webhooks = {off = true}
whois = {listen = ""}
metrics = {listen = ""}
`, id, address(devcluster.PortRaft), address(devcluster.PortAdmin), address(devcluster.PortDNS), address(devcluster.PortAPI))
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return &keptNode{t: t, binary: binary, dir: dir, config: config, address: address}
}

// start runs the node until it leads.
func (n *keptNode) start() (stop func()) {
	n.t.Helper()
	log, err := os.Create(filepath.Join(n.dir, "log"))
	noError(n.t, err)
	defer log.Close()
	server := exec.Command(n.binary, "server", "--config", n.config)
	server.Stderr = log
	noError(n.t, server.Start())
	n.t.Cleanup(func() { _ = server.Process.Kill() }) // it has ended, unless the test has failed before its stop
	await.NoError(n.t, time.Minute, "the node leads", func() error {
		if r := n.as("op")("zone", "status"); r.Code != cli.ExitOK {
			return errors.New(r.Stderr + n.log())
		}
		return nil
	})
	return func() {
		_ = server.Process.Signal(os.Interrupt) // Wait tells how it ended
		if err := server.Wait(); err != nil {
			n.t.Errorf("the server: %v\n%s", err, n.log())
		}
	}
}

// awaitWork waits until the ticks have done what a restore, a plan or a raise of the level has left them.
func (n *keptNode) awaitWork() {
	n.t.Helper()
	await.NoError(n.t, time.Minute, "no work is left", func() error {
		var work struct {
			WorkingOn []any `json:"working_on"`
		}
		if decodeJSON(n.t, n.get("/v1/work", ""), &work); len(work.WorkingOn) > 0 {
			return fmt.Errorf("the node is working on %v", work.WorkingOn)
		}
		return nil
	})
}

// log returns what the node has logged since its latest start.
func (n *keptNode) log() string {
	text, _ := os.ReadFile(filepath.Join(n.dir, "log")) // whoever asks misses a line then
	return string(text)
}

func (n *keptNode) files(name string) identity.Paths {
	return identity.PathsIn(filepath.Join(n.dir, "tls"), name)
}

// as runs commands as an operator.
func (n *keptNode) as(name string) operateFunc {
	files := n.files(name)
	return func(args ...string) devcluster.Result {
		return devtest.Run(n.t, n.binary, slices.Concat(args, []string{"--addr", n.address(devcluster.PortAdmin), "--ca", files.CA, "--cert", files.Certificate, "--key", files.Key})...)
	}
}
