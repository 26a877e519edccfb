package node

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/backup"
	"cadastre/registry"
	"cadastre/store"
)

// backupSite is a node that keeps three incremental backups, with a clock that the test sets.
type backupSite struct {
	*backups
	t     *testing.T
	store *store.Store
	clock time.Time
}

func januaryAtThree(day int) time.Time { return time.Date(2027, 1, day, 3, 0, 0, 0, time.UTC) }

func newBackupSite(t *testing.T, cluster, node, dir string) *backupSite {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	s := &backupSite{t: t, store: st}
	s.backups = &backups{
		cfg: BackupConfig{Folder: dir, Hour: 3, Keep: 3, Incremental: true}, nodeID: node, clusterID: cluster, stateDir: t.TempDir(),
		damageFile: filepath.Join(t.TempDir(), backupDamageFile), view: st.View, inspect: st.View, log: slog.New(slog.DiscardHandler),
		now: func() time.Time { return s.clock }, lowWater: func() uint64 { return 0 }, inTurn: withoutWaiting, changes: st.ChangeLog(),
	}
	for i := range 200 { // each leaves a row, so that a day's changes are small beside the whole
		s.hearLeader(januaryAtThree(0).Add(time.Duration(i) * time.Second))
	}
	return s
}

func (s *backupSite) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *backupSite) hearLeader(at time.Time) {
	s.must(s.store.Update(func(tx *store.Tx) error {
		index, _ := tx.Applied()
		tx.BeginEntry(index+1, 1)
		tx.SetClusterID(s.clusterID)
		tx.SetLeaderNow(at)
		tx.EndEntry()
		return nil
	}))
}

func (s *backupSite) look(at time.Time) {
	s.clock = at
	_, err := s.runOnce(s.t.Context())
	s.recordResult(err)
}

// days runs a healthy node on these days of January.
func (s *backupSite) days(days ...int) {
	for _, day := range days {
		s.hearLeader(januaryAtThree(day))
		s.look(januaryAtThree(day))
	}
}

func (s *backupSite) pathOf(day int, inside ...string) string {
	return filepath.Join(s.pathAt(januaryAtThree(day)), filepath.Join(inside...))
}

// expect compares the days of the node's own backups, followed by what it tells operators.
func (s *backupSite) expect(want string) {
	s.t.Helper()
	found, err := s.list()
	s.must(err)
	var got []string
	for _, f := range found.own {
		got = append(got, fmt.Sprint(f.TakenAt.Day()))
	}
	for _, files := range s.state().GetUnusable() {
		got = append(got, fmt.Sprint(files.GetReason(), "=", files.GetCount()))
	}
	if s.state().GetProblem() != "" {
		got = append(got, "failed")
	}
	if strings.Join(got, " ") != want {
		s.t.Fatalf("got %v, want %s; the status is %v", got, want, s.state())
	}
}

func (s *backupSite) expectFiles(paths ...string) {
	s.t.Helper()
	for _, path := range paths {
		_, err := os.Lstat(path)
		s.must(err)
	}
}

func (s *backupSite) flipBit(path string) {
	content, err := os.ReadFile(path)
	s.must(err)
	content[len(content)/2] ^= 1
	s.must(os.WriteFile(path, content, 0o600))
}

func TestBackupsLeaveTheOperatorsFiles(t *testing.T) {
	s := newBackupSite(t, "ours", "n1", t.TempDir())
	s.days(2)
	files := []string{s.pathOf(2) + ".gpg", s.pathOf(2) + ".sha256", s.pathOf(2, "part-00.zst.gpg")}
	for _, path := range files {
		s.must(os.WriteFile(path, nil, 0o600))
	}
	for _, path := range []string{s.pathOf(2) + ".keep", s.pathOf(1), s.pathOf(365)} {
		s.must(os.CopyFS(path, os.DirFS(s.pathOf(2))))
		files = append(files, filepath.Join(path, "part-00.zst"))
	}
	s.days(3)
	archived := filepath.Join(t.TempDir(), "archived")
	s.must(os.Rename(s.pathOf(3), archived))
	s.must(os.Symlink(archived, s.pathOf(3)))
	s.days(4, 5, 6, 7)
	s.expect("5 6 7")
	s.expectFiles(append(files, s.pathOf(3, "part-00.zst"))...)
}

func TestBackupsShareADirectory(t *testing.T) {
	dir := t.TempDir()
	n1, n2, stranger := newBackupSite(t, "ours", "n1", dir), newBackupSite(t, "ours", "n2", dir), newBackupSite(t, "theirs", "n1", dir)
	stranger.days(1, 2)
	n2.days(1, 2)
	n1.days(2) // in the same second, so the name is taken
	n1.expect("foreign=2 failed")
	n1.look(januaryAtThree(2).Add(backupRetry))
	n1.expect("2 foreign=2")
	n1.days(3, 4, 5)
	n1.expect("3 4 5 foreign=2")
	n2.expect("1 2 foreign=2")
	stranger.expect("1 2")
}

func TestBackupsGoOnAfterAWrongClock(t *testing.T) {
	s := newBackupSite(t, "ours", "n1", t.TempDir())
	s.days(1, 365, 2)
	s.expect("1 2 future=1")
	if got := s.state().GetLastAtMs(); got != januaryAtThree(2).UnixMilli() {
		t.Errorf("the last backup is of %s", time.UnixMilli(got))
	}
	s.days(-364) // a clock that is behind must not cost the true backups
	s.expectFiles(s.pathOf(1), s.pathOf(2), s.pathOf(365))
}

func TestBackupsOfANodeThatIsCutOff(t *testing.T) {
	s := newBackupSite(t, "ours", "n1", t.TempDir())
	s.days(1, 2)
	cutOff := januaryAtThree(2).Add(time.Hour)
	s.hearLeader(cutOff)
	s.look(januaryAtThree(3))
	s.expect("1 2") // it may yet catch up
	s.look(januaryAtThree(3).Add(backupCatchUp))
	s.expect("1 2 3")
	if got := s.state().GetStateAtMs(); got != cutOff.UnixMilli() {
		t.Errorf("the state in the last backup is of %s, want %s", time.UnixMilli(got), cutOff)
	}
	s.look(januaryAtThree(4))
	s.look(januaryAtThree(5))
	s.expect("1 2 3 failed")

	s.hearLeader(januaryAtThree(4)) // it begins to catch up
	s.look(januaryAtThree(5).Add(time.Hour))
	s.expect("2 3 5")
	s.hearLeader(januaryAtThree(5).Add(2 * time.Hour))
	s.look(januaryAtThree(5).Add(2 * time.Hour))
	s.expect("3 5 5")
}

func TestBackupsAreRemovedOnAFullDisk(t *testing.T) {
	s := newBackupSite(t, "ours", "n1", t.TempDir())
	s.days(1, 2, 3)
	s.lowWater = func() uint64 { return 1 << 62 }
	s.days(4)
	s.expect("1 2 3 failed")
	s.must(os.Remove(s.pathOf(3, "part-02.zst")))
	s.cfg.Keep = 1
	s.days(4)
	s.expect("2 3 damaged=1 failed") // the newest whole one stays
}

func TestBackupsWithADamagedSharedPart(t *testing.T) {
	s := newBackupSite(t, "ours", "n1", t.TempDir())
	s.cfg.Keep = 14
	s.days(1, 2, 3)
	s.flipBit(s.pathOf(2, "part-01.zst"))
	s.days(4)
	s.expect("1 2 3 4 damaged=2")
	_, err := backup.Unpack(s.pathOf(4), filepath.Join(t.TempDir(), "state"))
	s.must(err)

	s.damage = nil // a restart
	s.loadDamage()
	s.days(4)
	s.expect("1 2 3 4 damaged=2")
	s.flipBit(s.pathOf(2, "part-01.zst")) // repaired
	s.days(5)
	s.expect("1 2 3 4 5")
	s.must(os.WriteFile(backup.ErasureListPath(s.cfg.Folder, "ours"), []byte("{"), 0o600))
	s.days(5)
	s.expect("1 2 3 4 5 damaged=1")
}

// TestBackupsOfEarlierReleases rotates and checks their daily backups, but not those made by hand.
func TestBackupsOfEarlierReleases(t *testing.T) {
	archive, info := testArchive(t)
	s := newBackupSite(t, info.ClusterID, "n1", t.TempDir())
	_, err := backup.Save(t.Context(), backup.SaveConfig{
		Archive: bytes.NewReader(archive), Path: s.pathOf(1), TakenAt: januaryAtThree(1),
	})
	s.must(err)
	for _, info.TakenAt = range []time.Time{januaryAtThree(2).Add(time.Microsecond), januaryAtThree(3), januaryAtThree(4)} {
		manifest, err := json.Marshal(info)
		s.must(err)
		sum, length := sha256.Sum256(manifest), binary.BigEndian.AppendUint32(nil, uint32(len(manifest)))
		s.must(os.WriteFile(s.pathAt(info.TakenAt), bytes.Join([][]byte{archive, manifest, sum[:], length, []byte("CADBKUP1")}, nil), 0o600))
	}
	s.days(4)
	s.expect("3 4")
	s.flipBit(s.pathOf(4))
	s.days(5)
	s.expect("3 4 5 damaged=1")
	s.days(6, 7)
	s.expect("5 6 7")
	s.expectFiles(s.pathOf(1), s.pathOf(2))
}

func TestOneBackupFollowsARestore(t *testing.T) {
	t.Run("system clock", func(t *testing.T) { testBackupAfterRestore(t, registry.ClockSystem, 0) })
	t.Run("manual clock", func(t *testing.T) { testBackupAfterRestore(t, registry.ClockManual, 1000*time.Hour) })
}

func testBackupAfterRestore(t *testing.T, mode registry.ClockMode, registryAhead time.Duration) {
	s := newBackupSite(t, "ours", "n1", t.TempDir())
	s.days(2)
	restored := januaryAtThree(2).Add(time.Hour)
	s.must(s.store.Update(func(tx *store.Tx) error {
		index, _ := tx.Applied()
		tx.BeginEntry(index+1, 1)
		tx.SetClockMode(mode)
		tx.RaiseNumbers(numberFloor(restored), restored.Add(registryAhead))
		tx.EndEntry()
		return nil
	}))
	s.hearLeader(restored)
	s.look(restored.Add(time.Minute))
	s.look(restored.Add(2 * time.Minute))
	s.expect("2 2")
}
