package node

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/backup"
	"cadastre/cluster/seed"
	"cadastre/store"
)

// TestDailyBackups: one a day at the hour, what was missed is caught up, and only as many are kept
// as were asked for.
func TestDailyBackups(t *testing.T) {
	archive, info := testArchive(t)
	now := time.Date(2025, 12, 20, 14, 30, 0, 0, time.UTC) // before the state in the archive, which is thus never stale
	var fault error
	b := &backups{
		cfg: BackupConfig{Folder: t.TempDir(), Hour: 3, Keep: 2}, nodeID: "n1", stateDir: t.TempDir(), log: slog.New(slog.DiscardHandler),
		now: func() time.Time { return now }, lowWater: func() uint64 { return 0 }, inTurn: withoutWaiting,
		writeTo: func(_ context.Context, w io.Writer) error {
			_, err := w.Write(archive)
			return errors.Join(err, fault)
		},
	}
	site := newBackupSite(t, info.ClusterID, "n1", "")
	b.clusterID, b.view = info.ClusterID, site.view
	// What only has the name of a backup stays. A temporary directory that the node has marked does not.
	site.must(os.Mkdir(filepath.Join(b.cfg.Folder, "cadastre-saving.n1.7.partial"), 0o700))
	for _, name := range []string{
		"cadastre-n10-20200101T000000Z.backup", "notes.txt", "cadastre-saving.n1.7.partial/~cadastre-temporary",
		"cadastre-n1-20251219T030000Z.backup", "cadastre-n1-20251219T030000Z.backup.partial",
	} {
		site.must(os.WriteFile(filepath.Join(b.cfg.Folder, name), nil, 0o600))
	}
	step := func(at time.Time, want ...string) {
		t.Helper()
		now = at
		site.hearLeader(at)
		_, err := b.runOnce(t.Context())
		b.recordResult(err)
		files, listErr := b.list()
		var got []string
		for _, f := range files.own {
			got = append(got, f.TakenAt.Format("02T15:04"))
		}
		if strings.Join(got, " ") != strings.Join(want, " ") || listErr != nil {
			t.Fatalf("at %s: backups %v, want %v (%v, %v)", at, got, want, err, listErr)
		}
	}
	at := func(day, hour int) time.Time { return time.Date(2025, 12, day, hour, 30, 0, 0, time.UTC) }
	step(at(20, 14), "20T14:30") // none is there: the one of three o'clock is made up for
	step(at(21, 2), "20T14:30")
	step(at(21, 3), "20T14:30", "21T03:30")
	fault = errors.New("the disk is slow today")
	step(at(22, 3), "20T14:30", "21T03:30")
	if state := b.state(); !strings.Contains(state.GetProblem(), "slow today") || time.UnixMilli(state.GetLastAtMs()).UTC().Hour() != 3 {
		t.Errorf("operators are told %v", state)
	}
	fault = nil
	step(at(22, 3), "21T03:30", "22T03:30")
	if state := b.state(); state.GetProblem() != "" || len(state.GetUnusable()) != 1 || state.GetUnusable()[0].GetCount() != 2 {
		t.Errorf("operators are told %v", state)
	}
	path := filepath.Join(b.cfg.Folder, "cadastre-n1-20251222T033000Z.backup")
	if _, err := backup.Unpack(path, filepath.Join(t.TempDir(), "state")); err != nil {
		t.Error(err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v, %v: others may read it", info, err)
	}
	left, err := os.ReadDir(b.cfg.Folder)
	if err != nil || len(left) != 6 {
		t.Errorf("the folder has %v, want two backups and four files of others (%v)", left, err)
	}
}

// TestIncrementalDailyBackups begins with a backup of one file, in the format of the first release.
func TestIncrementalDailyBackups(t *testing.T) {
	released, stateDir := filepath.Join("..", "testdata", "upgrade", "afb50ce", "registry.backup"), filepath.Join(t.TempDir(), "state")
	want, err := backup.Unpack(released, stateDir)
	if err != nil {
		t.Fatal(err)
	}
	now := time.Date(2025, 12, 20, 3, 0, 0, 0, time.UTC)
	b := &backups{
		cfg: BackupConfig{Folder: t.TempDir(), Hour: 3, Keep: 2}, nodeID: "n1", stateDir: stateDir, log: slog.New(slog.DiscardHandler),
		now: func() time.Time { return now }, lowWater: func() uint64 { return 0 }, inTurn: withoutWaiting,
		writeTo: func(_ context.Context, w io.Writer) error {
			archive, _ := testArchive(t)
			_, err := w.Write(archive)
			return err
		},
		inspect: func(fn func(*store.ReadTx) error) error {
			return store.InspectCheckpoint(filepath.Join(stateDir, seed.StateFolder), fn)
		},
	}
	empty, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer empty.Close()
	b.clusterID, b.view, b.changes = want.ClusterID, b.inspect, empty.ChangeLog()
	for range 4 {
		if _, err := b.runOnce(t.Context()); err != nil {
			t.Fatal(err)
		}
		now, b.cfg.Incremental = now.AddDate(0, 0, 1), true
	}
	if left, err := os.ReadDir(b.cfg.Folder); err != nil || len(left) != 2 {
		t.Errorf("the directory has %v, want two backups (%v)", left, err)
	}
	found, err := VerifyBackup(t.Context(), b.state().GetFile(), t.TempDir())
	if err != nil || !found.RestoreTried || found.StateHash != want.StateHash || len(found.Files) != 3 || b.state().GetBytes() != uint64(found.ArchiveBytes) {
		t.Errorf("the last backup is %+v, want three parts with state hash %s: %v", found, want.StateHash, err)
	}
}

// testArchive is a state as nodes send it: that of a backup which a release made.
func testArchive(t *testing.T) ([]byte, *backup.Info) {
	t.Helper()
	path := filepath.Join("..", "testdata", "upgrade", "afb50ce", "registry.backup")
	info, err := backup.ReadInfo(path)
	if err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content[:info.ArchiveBytes], info
}

func withoutWaiting(ctx context.Context, _ string, fn func(context.Context) error) error {
	return fn(ctx)
}
