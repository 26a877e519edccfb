package nodecmd

import (
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"cadastre/backup/offsite"
	"cadastre/backup/storage"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/internal/tomlfile"
)

const (
	firstDay = `epp_host = 'old.test'
nodes.n1 = ['192.0.2.1']
nodes.n2 = ['192.0.2.2']
tld.name = 'example'
[node]
backup.destination = '/mnt/backups'
`
	// lastAppliedText has another host, a longer retention and a file.
	lastAppliedText = `epp_host = 'new.test' # a comment
nodes.n1 = ['192.0.2.1']
nodes.n2 = ['192.0.2.2']
tld.name = 'example'
[node]
backup.destination = '/mnt/backups'
backup.retain = '2160h'
webhooks.key_file = 'hook.key'
`
)

func parsed(t *testing.T, text string) tomlfile.Settings {
	t.Helper()
	settings, err := tomlfile.ParseSettings(text)
	if err != nil {
		t.Fatal(err)
	}
	return settings
}

// sentBy returns what a node sends after the file was applied to it on a day, and it was edited.
func sentBy(t *testing.T, id, file string, day int, edits string) offsite.SenderSettings {
	t.Helper()
	n, _ := registryfile.NodeIn(parsed(t, file), id)
	wanted, err := settingsOfSetup(parsed(t, file), n, "/srv/data")
	if err != nil {
		t.Fatal(err)
	}
	sent := offsite.SenderSettings{Node: id}
	sent.TOML, err = wanted.With(parsed(t, edits)).TOML()
	if err != nil {
		t.Fatal(err)
	}
	sent.Files = map[string][]byte{}
	sent.Applied = &offsite.Applied{
		Written: time.Date(2030, 1, day, 0, 0, 0, 0, time.UTC), Registry: file, Settings: formatSettings(wanted), Files: map[string]string{},
	}
	if strings.Contains(file, "hook.key") {
		sent.Files["hook.key"] = []byte("shared")
		sent.Applied.Files["hook.key"] = contentHash([]byte("shared"))
	}
	return sent
}

func copiesOf(senders ...offsite.SenderSettings) (*offsite.RecoveryFile, *offsite.Found) {
	file := &offsite.RecoveryFile{Registry: firstDay, Storage: storage.Config{Destination: "/mnt/backups"}}
	found := &offsite.Found{Senders: senders}
	found.Storage = file.Storage
	found.Newest = &offsite.Manifest{Members: []offsite.Member{
		{ID: "n1", Address: "192.0.2.1:7947", IsVoter: true},
		{ID: "n2", Address: "192.0.2.2:7947", IsVoter: true},
	}}
	return file, found
}

// requireVoters compares what is printed about the voters' edits.
func requireVoters(t *testing.T, r *recoveredFile, want string) {
	t.Helper()
	var printed strings.Builder
	r.printVoters(&cli.App{Stderr: &printed})
	if diff := cmp.Diff(want, printed.String()); diff != "" {
		t.Error(diff)
	}
}

func TestARestoreTakesTheLastAppliedFileAndEachVotersEdits(t *testing.T) {
	behind := sentBy(t, "n1", firstDay, 1, "site = 'Vaduz'\nbackup.destination = '/elsewhere'")
	feeding := sentBy(t, "n2", lastAppliedText, 2, `
epp.listen = '192.0.2.2:700'
dns.tsig = [{ name = 'k', secret_file = '/etc/tsig' }]
dns.secondary = [{ name = 'public', address = '198.51.100.1:53', source = '192.0.2.2' }]`)
	maps.Copy(feeding.Files, map[string][]byte{"/etc/tsig": []byte("secret"), ".ssh/config": nil, "../up": nil})
	feeding.Applied.Files[".ssh/config"] = contentHash(nil)
	file, found := copiesOf(behind, feeding)
	dir := t.TempDir()
	r, err := recoverRegistryFile(dir, file, found, recoveryTarget{})
	if err != nil {
		t.Fatal(err)
	}
	const ofN1 = `Node n1 comes back with its own edits:
  site = 'Vaduz'
Warning: these settings of node n1 do not come back:
  backup.destination = '/elsewhere', since a restore decides this
  epp_host = 'old.test', since a newer registry.toml was applied to another node
  no backup.retain, since a newer registry.toml was applied to another node
  no webhooks.key_file, since a newer registry.toml was applied to another node
`
	const inPlace = ofN1 + `Node n2 comes back with its own edits:
  dns.secondary = [{address = '198.51.100.1:53', name = 'public', source = '192.0.2.2'}]
  dns.tsig = [{name = 'k', secret_file = 'node-files/etc/tsig'}]
  epp.listen = '192.0.2.2:700'
  the file node-files/etc/tsig
`
	requireVoters(t, r, inPlace)
	if diff := cmp.Diff([]string{"hook.key", "node-files/.ssh/config"}, r.missingAttachments()); diff != "" {
		t.Error(diff)
	}
	if err := r.write(); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(filepath.Join(dir, registryFileName)); string(text) != lastAppliedText {
		t.Errorf("the file is %q: %v", text, err)
	}

	// A second run finds that file, as when the machines took more than an hour.
	r, err = recoverRegistryFile(dir, file, found, recoveryTarget{})
	if err != nil {
		t.Fatal(err)
	}
	requireVoters(t, r, inPlace)

	if err := os.WriteFile(filepath.Join(dir, registryFileName), []byte(lastAppliedText+"dns.tsig = []\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err = recoverRegistryFile(dir, file, found, recoveryTarget{nodes: "192.0.2.1 192.0.2.8"})
	if err != nil {
		t.Fatal(err)
	}
	requireVoters(t, r, ofN1+`Node n2 comes back with its own edits:
  dns.secondary = [{address = '198.51.100.1:53', name = 'public'}]
Warning: these settings of node n2 do not come back:
  source = '192.0.2.2' of the secondary public, since it has an address of the old machine
  dns.tsig = [{name = 'k', secret_file = '/etc/tsig'}], since registry.toml here changes this
  epp.listen = '192.0.2.2:700', since it has an address of the old machine
`)
}

func TestAnEditedFileStaysWithItsVoter(t *testing.T) {
	edited := sentBy(t, "n1", lastAppliedText, 2, "")
	edited.Files["hook.key"] = []byte("own")
	file, found := copiesOf(edited, sentBy(t, "n2", lastAppliedText, 2, "site = 'Vaduz'"))
	r, err := recoverRegistryFile(t.TempDir(), file, found, recoveryTarget{nodes: "192.0.2.1"})
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprintf("%s %s", r.attachments["hook.key"], r.voters[0].ownFiles["hook.key"]); got != "shared own" {
		t.Errorf("the shared file and that of n1 are %q", got)
	}
	requireVoters(t, r, `Node n1 comes back with its own edits:
  the file hook.key
Warning: these settings of node n2 do not come back:
  site = 'Vaduz', since the node is not restored
`)
}

func TestSharedSettingsLoseWhatTheOldMachinesHad(t *testing.T) {
	const shared = firstDay + `epp.listen = '192.0.2.1:700'
backup.folder = '/srv'
webhooks.ca_file = '/srv/.certs/ca.pem'
mail.template_dir = 'templates'
`
	sent := sentBy(t, "n1", shared, 1, "")
	sent.Files = map[string][]byte{"/srv/.certs/ca.pem": []byte("ca"), "templates/en/added.txt": []byte("own")}
	file, found := copiesOf(sent)
	for _, isKept := range []bool{false, true} {
		dir := t.TempDir()
		if isKept {
			if err := os.WriteFile(filepath.Join(dir, registryFileName), []byte(shared), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		r, err := recoverRegistryFile(dir, file, found, recoveryTarget{nodes: "192.0.2.7 192.0.2.2"})
		if err != nil {
			t.Fatal(err)
		}
		want := []string{"node.epp.listen is left out", "node.webhooks.ca_file = 'node-files/srv/.certs/ca.pem'", "nodes.n1 = ['192.0.2.7']"}
		if diff := cmp.Diff(want, slices.Concat(r.notes, r.changes())); diff != "" {
			t.Error(diff)
		}
		if diff := cmp.Diff([]string{"node-files/srv/.certs/ca.pem"}, r.missingAttachments()); diff != "" {
			t.Error(diff)
		}
		requireVoters(t, r, "Node n1 comes back with its own edits:\n  the file templates/en/added.txt\n")
	}
	r, err := recoverRegistryFile(t.TempDir(), file, found, recoveryTarget{workstationOnly: true})
	if err != nil || len(r.changes()) > 0 {
		t.Errorf("beside running nodes, the file is changed: %v", err)
	}
}

func TestMembersWithoutAVoteStayInTheFileOfALostWorkstation(t *testing.T) {
	file, found := copiesOf(sentBy(t, "n1", firstDay, 1, ""))
	found.Newest.Members[1].IsVoter = false
	found.Newest.Members = append(found.Newest.Members, offsite.Member{ID: "n3", Address: "192.0.2.3:7947"})
	for target, want := range map[recoveryTarget][]string{{workstationOnly: true}: {"n1", "n2", "n3"}, {}: {"n1"}} {
		r, err := recoverRegistryFile(t.TempDir(), file, found, target)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, r.settings.Table("nodes").Keys()); diff != "" {
			t.Errorf("%+v: %s", target, diff)
		}
	}
}

func TestANewFileKeepsTheEditsOfANodeThatHasNotJoined(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier := &nodeFile{
		ClusterID: "c", Node: "n3", Address: netip.MustParseAddr("192.0.2.3"), Edits: &ownEdits{Settings: "site = 'Vaduz'", Hosts: []string{"own.test"}},
	}
	if err := earlier.write(); err != nil {
		t.Fatal(err)
	}
	w := &workstation{app: &cli.App{Stderr: io.Discard}}
	for _, f := range []*nodeFile{{ClusterID: "c", Token: "t"}, {ClusterID: "other", Token: "t"}, {ClusterID: "c"}} {
		f.Node = "n3"
		if err := w.addEdits(f); err != nil {
			t.Fatal(err)
		}
		if isKept := f.Edits != nil && slices.Contains(f.Hosts, "own.test"); isKept != (f.ClusterID == "c" && f.Token != "") {
			t.Errorf("%+v", f)
		}
	}
}

func TestCopiesOfLevel9GiveTheFileWhatTheVotersAgreeOn(t *testing.T) {
	const later = firstDay + "backup.retain = '2160h'\nwebhooks.key_file = 'hook.key'\n"
	first := sentBy(t, "n1", later, 1, "memory_mb = 4096")
	second := sentBy(t, "n2", later, 1, "memory_mb = 4096\ndns.transfer = [{ from = ['198.51.100.0/24'] }]")
	first.Applied = nil
	second.Applied = nil
	file, found := copiesOf(first, second)
	file.Registry += "log.level = 'debug'\n"
	file.Attachments = map[string][]byte{"hook.key": []byte("old")}
	r, err := recoverRegistryFile(t.TempDir(), file, found, recoveryTarget{})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"node.backup.retain = '2160h'", "node.log.level is left out", "node.webhooks.key_file = 'hook.key'"}
	if diff := cmp.Diff(want, r.changes()); diff != "" {
		t.Error(diff)
	}
	if !slices.Contains(r.notes, "the voters differ in dns.transfer") || string(r.attachments["hook.key"]) != "shared" {
		t.Errorf("the notes are %q, and the key is %q", r.notes, r.attachments["hook.key"])
	}
	requireVoters(t, r, `Node n1 comes back with its own edits:
  memory_mb = 4096
Node n2 comes back with its own edits:
  dns.transfer = [{from = ['198.51.100.0/24']}]
  memory_mb = 4096
`)
}

func TestTheVotersOfTheNewestCopyAreTheNodes(t *testing.T) {
	file, found := copiesOf()
	file.Registry = "nodes.n1 = ['192.0.2.1', '2001:db8::1']\nnodes.n2 = ['192.0.2.2']\nbilling.logo = 'logo.png'\nnode.backup.destination = '/mnt/backups'"
	found.Newest.Members[1] = offsite.Member{ID: "n4", Address: "192.0.2.4:7947", IsVoter: true}
	found.Newest.Members = append(found.Newest.Members, offsite.Member{ID: "edge", Address: "192.0.2.5:7947"})
	r, err := recoverRegistryFile(t.TempDir(), file, found, recoveryTarget{})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"billing.logo is left out", "nodes.n2 is left out", "nodes.n4 = ['192.0.2.4']"}, r.changes()); diff != "" {
		t.Error(diff)
	}
}

func TestADrillFailsForWhatStopsARestore(t *testing.T) {
	if mistakes := drilled(t, sentBy(t, "n1", lastAppliedText, 1, "site = 'Vaduz'")); mistakes != "" {
		t.Errorf("good settings: %s", mistakes)
	}
	file, found := copiesOf(sentBy(t, "n1", lastAppliedText+"dns.outdated = 1\n", 1, ""))
	_, _, err := drillSettings(&cli.App{Stderr: io.Discard}, t.TempDir(), file, found)
	if err == nil || !strings.Contains(err.Error(), "dns.outdated") {
		t.Errorf("an outdated setting of the nodes: %v", err)
	}
	mistakes := drilled(t, sentBy(t, "n1", "tld.outdated = 1\n"+lastAppliedText, 1, ""))
	if !strings.Contains(mistakes, "setup -f") || !strings.Contains(mistakes, "outdated") {
		t.Errorf("an outdated key of the TLD, which a restore does not use: %s", mistakes)
	}
	mistakes = drilled(t, sentBy(t, "n1", lastAppliedText, 1, "dns.outdated = 1"))
	if !strings.Contains(mistakes, "edits of node n1") || !strings.Contains(mistakes, "dns.outdated") {
		t.Errorf("an outdated edit: %s", mistakes)
	}
}

// drilled returns the mistakes that a drill finds in what a voter has sent.
func drilled(t *testing.T, sent offsite.SenderSettings) string {
	t.Helper()
	file, found := copiesOf(sent)
	mistakes, _, err := drillSettings(&cli.App{Stderr: io.Discard}, t.TempDir(), file, found)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(mistakes, "\n")
}

func TestAMachineLeavesOutAnAddressThatItLacks(t *testing.T) {
	s := &setup{app: &cli.App{Stderr: io.Discard}, file: &nodeFile{Edits: &ownEdits{
		Settings: "epp.listen = '192.0.2.200:700'\nwhois.listen = '127.0.0.1:43'\ndns.advertise = ['192.0.2.200']",
		Removed:  []string{"log.level"},
	}}}
	got, err := s.withEdits(t.Context(), parsed(t, "epp.listen = ':700'\nlog.level = 'debug'"))
	if err != nil {
		t.Fatal(err)
	}
	want := parsed(t, "epp.listen = ':700'\nwhois.listen = '127.0.0.1:43'\ndns.advertise = ['192.0.2.200']")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestARecoveryKeepsTheStorageOfItsFile(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, registryFileName), []byte("nodes.n1 = ['192.0.2.1']"), 0o600); err != nil {
		t.Fatal(err)
	}
	sent := sentBy(t, "n1", firstDay+"backup.login_file = 'backup-login'\n", 1, "")
	sent.Files["backup-login"] = []byte("edited:login")
	sent.Applied.Files["backup-login"] = contentHash([]byte("old:login"))
	file, found := copiesOf(sent)
	file.Attachments = map[string][]byte{"backup-login": []byte("new:login")}
	file.Storage = storage.Config{Destination: "https://s3.test/nic", Login: "new:login"}
	found.Storage = file.Storage
	recovered, err := recoverRegistryFile(dir, file, found, recoveryTarget{})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"node.backup.destination = 'https://s3.test/nic'", "node.backup.login_file = 'backup-login'"}
	if diff := cmp.Diff(want, recovered.changes()); diff != "" {
		t.Error(diff)
	}
	if login := string(recovered.attachments["backup-login"]); login != "new:login" || len(recovered.voters[0].ownFiles) > 0 {
		t.Errorf("the nodes get the login %q, and n1 the files %q", login, recovered.voters[0].ownFiles)
	}
}
