package backup

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"cadastre/cluster/seed"
	"cadastre/test/await"
)

// releasedBackup was made by the first release, from a node that had just been written to.
const releasedBackup = "../testdata/upgrade/afb50ce/registry.backup"

func releasedArchive(t *testing.T) *bytes.Reader {
	t.Helper()
	info, infoErr := ReadInfo(releasedBackup)
	content, err := os.ReadFile(releasedBackup)
	if err = errors.Join(infoErr, err); err != nil {
		t.Fatal(err)
	}
	return bytes.NewReader(content[:info.ArchiveBytes])
}

func namesIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

func TestBackupHasTheTimeOfItsState(t *testing.T) {
	old, err := Unpack(releasedBackup, filepath.Join(t.TempDir(), "state"))
	if err != nil || old.StateAt.After(old.TakenAt) || old.TakenAt.Sub(old.StateAt) > time.Minute {
		t.Fatalf("the released backup is %+v: %v", old, err)
	}
	cfg := SaveConfig{Archive: releasedArchive(t), Path: filepath.Join(t.TempDir(), "late"), TakenAt: old.TakenAt.AddDate(0, 0, 7)}
	if _, err := Save(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	if late, err := ReadInfo(cfg.Path); err != nil || !late.StateAt.Equal(old.StateAt) {
		t.Errorf("saved a week later it is %+v, want the state of %s: %v", late, old.StateAt, err)
	}
}

// TestVerifyingWritesNothing guards against opening the copy for writing, which never ends on a full disk.
func TestVerifyingWritesNothing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "state")
	info, err := Unpack(releasedBackup, dir)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"LOCK"}
	for _, f := range info.Files {
		want = append(want, f.Name)
	}
	slices.Sort(want)
	if got := namesIn(t, filepath.Join(dir, seed.StateFolder)); !slices.Equal(got, want) {
		t.Errorf("the verified state has the files %v, want %v", got, want)
	}
}

func TestBackupKeepsAFileThatAppearsMeanwhile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "monday.backup")
	_, err := Save(t.Context(), SaveConfig{Archive: releasedArchive(t), Path: path, Verifying: func() {
		_ = os.WriteFile(path, []byte("precious"), 0o600) // checked below
	}})
	if content, _ := os.ReadFile(path); !errors.Is(err, os.ErrExist) || string(content) != "precious" {
		t.Errorf("the file has %d bytes: %v", len(content), err)
	}
}

func TestReadingBackEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	dir := t.TempDir()
	_, err := Save(ctx, SaveConfig{Archive: releasedArchive(t), Path: filepath.Join(dir, "monday.backup"), Verifying: cancel})
	if left := namesIn(t, dir); !errors.Is(err, context.Canceled) || left != nil {
		t.Errorf("left are %v: %v", left, err)
	}
}

func TestKilledBackupLeavesNothing(t *testing.T) {
	const variable = "CADASTRE_TEST_KILLED_BACKUP"
	if path := os.Getenv(variable); path != "" {
		die := func() { _ = syscall.Kill(os.Getpid(), syscall.SIGKILL) }
		t.Fatal(Save(t.Context(), SaveConfig{Archive: releasedArchive(t), Path: path, Verifying: die}))
	}
	dir := t.TempDir()
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"="+filepath.Join(dir, "monday.backup"))
	if out, err := child.CombinedOutput(); err == nil || err.Error() != "signal: killed" {
		t.Fatalf("%v: %s", err, out)
	}
	await.True(t, time.Minute, "the directory is empty", func() bool { return namesIn(t, dir) == nil })
}
