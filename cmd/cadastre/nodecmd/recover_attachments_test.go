package nodecmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/backup/offsite"
)

// addFile makes a file part of what was applied to a voter, and of what it has sent.
func addFile(sent *offsite.SenderSettings, name, content string) {
	sent.Files[name] = []byte(content)
	sent.Applied.Files[name] = contentHash([]byte(content))
}

func mustWrite(t *testing.T, r *recoveredFile) {
	t.Helper()
	if err := r.write(); err != nil {
		t.Fatal(err)
	}
}

func TestFilesBelowADotComeBackUnderNodeFiles(t *testing.T) {
	const text = firstDay + `dns.tsig = [{ name = 'k', secret_file = '.secrets/tsig' }]
mail.template_dir = '.mail'
webhooks.key_file = '.hook'
`
	first := sentBy(t, "n1", text, 1, "")
	second := sentBy(t, "n2", text, 1, "")
	for _, name := range []string{".secrets/tsig", ".mail/en/old.txt", ".mail/en/new.txt", ".hook"} {
		addFile(&first, name, "shared")
		addFile(&second, name, "shared")
	}
	second.Files[".secrets/tsig"] = []byte("own")
	file, found := copiesOf(first, second)
	file.Attachments = map[string][]byte{".hook": []byte("shared"), ".mail/en/old.txt": []byte("shared")}
	dir := t.TempDir()
	r := planned(t, dir, file, found, recoveryTarget{})
	want := []string{
		"node.dns.tsig = [{name = 'k', secret_file = 'node-files/.secrets/tsig'}]", "node.mail.template_dir = 'node-files/.mail'",
		".hook", "node-files/.mail/en/new.txt", "node-files/.mail/en/old.txt", "node-files/.secrets/tsig",
	}
	if diff := cmp.Diff(want, slices.Concat(r.warnings(), r.changes(), r.missingAttachments())); diff != "" {
		t.Error(diff)
	}
	const ofN2 = "Node n2 comes back with its own edits:\n  the file node-files/.secrets/tsig\n"
	requireVoters(t, r, ofN2)
	mustWrite(t, r)

	r = planned(t, dir, file, found, recoveryTarget{})
	if said := slices.Concat(r.notes, r.warnings(), r.changes(), r.missingAttachments()); len(said) > 0 {
		t.Errorf("a second run says %q", said)
	}
	requireVoters(t, r, ofN2)
}

func TestCopiesPlantNothingOnTheWorkstation(t *testing.T) {
	for _, setting := range []string{
		"backup.login_file = '.ssh/id_ed25519'", "backup.login_file = './.ssh/id_ed25519'", "backup.login_file = '../login'",
		"mail.template_dir = '.git'", "keys.pkcs11.pin_file = '.ssh/config'", "site = 'Vaduz'",
	} {
		sent := sentBy(t, "n1", firstDay+setting, 1, "")
		addFile(&sent, ".ssh/config", "planted")
		addFile(&sent, "node-files/../.profile", "planted")
		addFile(&sent, "/etc/../../.profile", "planted")
		file, found := copiesOf(sent)
		file.Storage.Login = "the:login"
		found.Storage = file.Storage
		home := t.TempDir()
		dir := filepath.Join(home, "work")
		mustWrite(t, planned(t, dir, file, found, recoveryTarget{}))
		outside, _ := filepath.Glob(filepath.Join(home, "*")) // the patterns are valid
		hidden, _ := filepath.Glob(filepath.Join(dir, ".*"))
		if len(outside) != 1 || len(hidden) > 0 {
			t.Errorf("%s: there are %q and %q", setting, outside, hidden)
		}
	}
}

func TestAFileThatIsOlderThanTheAppliedOneIsNamed(t *testing.T) {
	sent := sentBy(t, "n1", firstDay+"keys.pkcs11.pin_file = 'token.pin'\n", 1, "")
	sent.Applied.Files["token.pin"] = contentHash([]byte("2222")) // a PIN is never sent
	file, found := copiesOf(sent)
	file.Attachments = map[string][]byte{"token.pin": []byte("1111")}
	dir := t.TempDir()
	for range 2 { // the second run finds what the first has written
		r := planned(t, dir, file, found, recoveryTarget{})
		if got := r.warnings(); len(got) != 1 || !strings.HasPrefix(got[0], "token.pin is not the version that was last applied") {
			t.Errorf("the warnings are %q", got)
		}
		mustWrite(t, r)
	}
	if err := os.WriteFile(filepath.Join(dir, "token.pin"), []byte("2222"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := planned(t, dir, file, found, recoveryTarget{}).warnings(); len(got) > 0 {
		t.Errorf("with the right file, the warnings are %q", got)
	}
}

func TestARestoreAcceptsItsOwnFile(t *testing.T) {
	const withMail = firstDay + "mail.relay = 'smtp.registry.test:587'\nmail.from = 'notices@registry.test'\n"
	for _, text := range []string{
		withMail + "mail.template_dir = 'empty'",
		withMail + "mail.template_dir = '.empty'",
		strings.Replace(firstDay, "backup.destination = '/mnt/backups'", "backup.destination_removed = true", 1),
	} {
		if mistakes := drilled(t, sentBy(t, "n1", text, 1, "")); mistakes != "" {
			t.Errorf("%s\n%s", text, mistakes)
		}
	}
}
