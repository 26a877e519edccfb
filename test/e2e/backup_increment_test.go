package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"cadastre/test/await"
	"cadastre/test/devtest"
)

// TestStoryIncrementalBackup has a node save the backups of two days. The second is copied elsewhere
// without the first, and restores what came in between.
func TestStoryIncrementalBackup(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c := devtest.Start(t, program(t), "--nodes", "1")
	o := killAll(t, c)
	n, folder := o.node("n1"), t.TempDir()
	plain, err := os.ReadFile(n.Config)
	must(err)
	withoutBackups := string(withoutBackupTable(plain))
	must(os.WriteFile(n.Config, []byte(withoutBackups+"\n[backup]\nfolder = '"+folder+"'\nincremental = true\n"), 0o600))
	startAndSave := func(count int) (newest string) {
		o.start("n1")
		o.waitVoters("n1", 1)
		await.True(t, time.Minute, "the daily backup is there", func() bool {
			saved, _ := filepath.Glob(filepath.Join(folder, "*.backup")) // the pattern is valid
			if len(saved) >= count {
				newest = saved[count-1]
			}
			return newest != ""
		})
		return newest
	}
	first := startAndSave(1)
	o.operate("n1", "note", "add", "registrar-b", "written between the backups")
	o.operate("n1", "backup", "--out", filepath.Join(t.TempDir(), "whole.backup")) // the node's next start need not replay the note
	o.stop("n1")
	must(os.Rename(first, filepath.Join(folder, "cadastre-n1-20200101T000000Z.backup"))) // so that another is due
	elsewhere := filepath.Join(t.TempDir(), "copy.backup")
	must(os.CopyFS(elsewhere, os.DirFS(startAndSave(2))))
	o.stop("n1")
	must(os.RemoveAll(folder))

	requireLines(t, "verify", o.must("backup", "verify", elsewhere+"/"), "in 2 files", "new in it", "It can be restored")
	copied, err := os.Stat(elsewhere)
	must(err)
	o.must("check", "--backup", elsewhere+"/")
	rehearsed := devtest.Run(t, program(t), "rehearse", "--days", "1", "--backup", elsewhere+"/")
	requireLines(t, "rehearse", rehearsed.Stdout, "the backup "+elsewhere)
	if now, err := os.Stat(elsewhere); err != nil || !now.ModTime().Equal(copied.ModTime()) {
		t.Errorf("a temporary copy was made inside the backup, not beside it (%v)", err)
	}
	o.loseData("n1")
	must(os.WriteFile(n.Config, plain, 0o600))
	o.restore("--from", elsewhere+"/", "--config", n.Config)
	o.start("n1")
	o.waitVoters("n1", 1)
	requireLines(t, "history", o.operate("n1", "history", "registrar-b"), "written between the backups")
}

// withoutBackupTable returns a node's settings without [backup], so that a test can append its own.
func withoutBackupTable(config []byte) []byte {
	return regexp.MustCompile(`(?m)^\[backup\]\n(([^\[\n].*)?\n)*`).ReplaceAll(config, nil)
}
