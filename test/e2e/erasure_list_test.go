package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/test/await"
	"cadastre/test/devtest"
)

// TestStoryErasureListOfANode has a node keep the list beside its backups. An older copy of its data
// is then recovered, and an older backup is restored with a list that is no newer than it.
func TestStoryErasureListOfANode(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	c.MustCLI("epp", "create", "contact", "jane", "--name", "Jane Markedname", "--city", "Markedcity", "--cc", "NO", "--email", "markedmail@host.test")
	c.MustCLI("note", "add", "registrar-b", "a complaint by Jane Markedname")
	backup := filepath.Join(t.TempDir(), "before.backup")
	c.MustCLI("backup", "--out", backup)
	o := killAll(t, c)
	n, folder, older := o.node("n1"), t.TempDir(), t.TempDir()
	plain, err := os.ReadFile(n.Config)
	if err != nil {
		t.Fatal(err)
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	withoutBackups := string(withoutBackupTable(plain))
	must(os.WriteFile(n.Config, []byte(withoutBackups+"\n[backup]\nfolder = '"+folder+"'\n"), 0o600))
	must(os.CopyFS(older, os.DirFS(n.Data)))
	o.start("n1")
	o.waitVoters("n1", 1)
	requireLines(t, "erase", o.operate("n1", "contact", "erase", "jane", "--reason", "asked", "--yes"), "address or number: 1.")
	await.True(t, 30*time.Second, "the list has the erasure", func() bool {
		lists, _ := filepath.Glob(filepath.Join(folder, "*.erasures")) // the pattern is valid
		list, err := os.ReadFile(strings.Join(lists, ""))
		return err == nil && strings.Contains(string(list), `"roid"`)
	})
	o.stop("n1")

	for _, dir := range []string{"raft", "store"} {
		must(os.RemoveAll(filepath.Join(n.Data, dir)))
		must(os.Rename(filepath.Join(older, dir), filepath.Join(n.Data, dir)))
	}
	requireLines(t, "recover", o.must("cluster", "recover", "--config", n.Config, "--yes"), "were repeated: 1,")
	o.start("n1")
	o.waitVoters("n1", 1)
	requireNoMarker(t, "the recovered history", o.operate("n1", "history", "jane"))
	o.operate("n1", "check")
	o.stop("n1")

	o.loseData("n1")
	must(os.WriteFile(n.Config, plain, 0o600))
	requireLines(t, "restore", o.restore("--from", backup, "--config", n.Config), "If there is a newer list")
}
