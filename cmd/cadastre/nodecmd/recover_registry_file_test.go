package nodecmd

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/backup/offsite"
	"cadastre/backup/storage"
)

func TestAnOldRecoveryFileGetsTheNewestSettings(t *testing.T) {
	t.Chdir(t.TempDir())
	file := &offsite.RecoveryFile{Attachments: map[string][]byte{"password": []byte("old")}, Registry: `
nodes.n1 = ['192.0.2.1', '2001:db8::1']
nodes.n2 = ['192.0.2.2']
billing.logo = 'logo.png'
[node]
console.base_url = 'https://console.test/'
mail = { relay = 'old.test:587', user = 'me', password_file = 'password' }
`}
	found := &offsite.Found{}
	found.Newest = &offsite.Manifest{Members: []offsite.Member{
		{ID: "n1", Address: "192.0.2.1:7947", IsVoter: true},
		{ID: "n4", Address: "192.0.2.4:7947", IsVoter: true},
		{ID: "edge", Address: "192.0.2.5:7947"},
	}}
	found.Settings.Files = map[string][]byte{"password": []byte("new"), "/etc/tsig": nil, ".ssh/config": nil, "../up": nil}
	found.Settings.TOML = `
node_id = 'n4'
site = 'Vaduz'
backup.retain = '1h'
epp.listen = '192.0.2.4:700'
whois.listen = ':43'
console = { base_url = 'https://console.test/', listen = ':443' }
mail = { relay = 'new.test:587', password_file = 'password' }
dns.tsig = [{ secret_file = '/etc/tsig' }]
`
	recovered, err := recoverRegistryFile(file, found)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"billing.logo is left out", "node.dns.tsig = [{secret_file = 'node-files/etc/tsig'}]", "node.mail.relay = 'new.test:587'",
		"node.mail.user is left out", "nodes.n2 is left out", "nodes.n4 = ['192.0.2.4']",
	}
	if diff := cmp.Diff(want, recovered.changes()); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]string{"node-files/etc/tsig", "password"}, recovered.missingAttachments()); diff != "" {
		t.Fatal(diff)
	}
	if err := recovered.write(); err != nil {
		t.Fatal(err)
	}
	if password, err := os.ReadFile("password"); string(password) != "new" {
		t.Errorf("the password is %q: %v", password, err)
	}

	found.Settings.TOML = "mail.relay = 'other.test:587'"
	if again, err := recoverRegistryFile(file, found); err != nil || len(again.changes()) > 0 {
		t.Errorf("the file in the working directory is not taken as it is: %v", err)
	}
}

func TestARecoveryKeepsTheStorageOfItsFile(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile(registryFileName, []byte("model = 'open'"), 0o600); err != nil {
		t.Fatal(err)
	}
	file := &offsite.RecoveryFile{Storage: storage.Config{Destination: "https://s3.test/nic", Login: "new:login"}}
	found := &offsite.Found{Settings: offsite.Settings{Files: map[string][]byte{"backup-login": []byte("old:login")}}}
	found.Storage = file.Storage
	recovered, err := new(recoverOptions).registryFile(file, found)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"node.backup.destination = 'https://s3.test/nic'", "node.backup.login_file = 'backup-login'"}
	if diff := cmp.Diff(want, recovered.changes()); diff != "" {
		t.Error(diff)
	}
	if login := string(recovered.attachments["backup-login"]); login != "new:login" {
		t.Errorf("the nodes get the login %q", login)
	}
}
