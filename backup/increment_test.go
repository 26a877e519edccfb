package backup

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// backedUp is a state that changes a little each day, with its backups.
type backedUp struct {
	*testing.T
	store    *store.Store
	random   *rand.Rand
	dir      string
	index    uint64
	now      time.Time
	last     string
	unusable []error
	unknown  error
	stateDir string
	// during, if set, runs after the view for a backup was taken.
	during func()
}

const backedUpNames = 2000

func newBackedUp(t *testing.T) *backedUp {
	stateDir := t.TempDir()
	st, err := store.Open(stateDir)
	if err != nil {
		t.Fatal(err)
	}
	b := &backedUp{T: t, store: st, stateDir: stateDir, random: rand.New(rand.NewPCG(1, 1)), dir: t.TempDir(), now: time.Date(2027, 1, 1, 3, 0, 0, 0, time.UTC)}
	t.Cleanup(func() { _ = b.store.Close() })
	b.write(func(tx *store.Tx) {
		tx.SetClusterID("cluster")
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		b.change(tx, 2*backedUpNames)
	})
	return b
}

func (b *backedUp) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (b *backedUp) write(fn func(tx *store.Tx)) {
	b.index++
	_ = b.store.Update(func(tx *store.Tx) error {
		tx.BeginEntry(b.index, 1)
		tx.SetNow(b.now)
		fn(tx)
		tx.EndEntry()
		return nil
	})
}

// change creates, changes and deletes random names.
func (b *backedUp) change(tx *store.Tx, count int) {
	for i := range count {
		tx.BeginCommand(uint32(i))
		name := registry.DomainName(fmt.Sprintf("name-%d.example", b.random.IntN(backedUpNames)))
		if old, found := tx.Domain(name); found && b.random.IntN(3) == 0 {
			tx.DeleteDomain(old)
		} else {
			tx.PutDomain(old, &registry.Domain{
				Provenance: registry.Provenance{ROID: registry.ROID(name), Sponsor: "reg-a"}, Name: name, TLD: "example", Registrant: registry.ContactID(fmt.Sprint(b.random.Uint64())),
			})
		}
		tx.Keep()
	}
}

func rowsOf(t *testing.T, st *store.Store) map[string]string {
	rows := map[string]string{}
	err := st.View(func(tx *store.ReadTx) error {
		tx.EachStoredRow(func(key, value []byte) bool { rows[string(key)] = string(value); return true })
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// nextDay changes one name in two hundred, and saves a backup.
func (b *backedUp) nextDay() (info *Info) {
	b.Helper()
	b.now = b.now.AddDate(0, 0, 1)
	b.write(func(tx *store.Tx) { b.change(tx, backedUpNames/200) })
	cfg := SaveIncrementConfig{
		Path: filepath.Join(b.dir, b.now.Format(time.DateOnly)), Previous: b.last, TakenAt: b.now, Unusable: func(err error) { b.unusable = append(b.unusable, err) },
		MaxQuick: MaxQuickBackups, Changes: b.store.ChangeLog(), Checker: &Checker{}, ChangesUnknown: func(err error) { b.unknown = err },
	}
	b.must(cfg.Changes.Begin())
	err := b.store.View(func(tx *store.ReadTx) (err error) {
		if b.during != nil {
			b.during()
		}
		info, err = SaveIncrement(b.Context(), tx, cfg)
		return err
	})
	if err != nil {
		b.Fatal(err)
	}
	b.must(cfg.Changes.Trim())
	b.last = cfg.Path
	return info
}

func (b *backedUp) expectRestore(path string, want map[string]string) {
	b.Helper()
	dir := filepath.Join(b.TempDir(), "state")
	if _, err := Unpack(path, dir); err != nil {
		b.Fatal(err)
	}
	st, err := store.Open(dir)
	if err != nil {
		b.Fatal(err)
	}
	defer st.Close()
	if got := rowsOf(b.T, st); !maps.Equal(got, want) {
		b.Errorf("%s has other rows than the state had: %d, want %d", path, len(got), len(want))
	}
}

// TestEachDayRestoresByItself deletes the days one by one, the first one first.
func TestEachDayRestoresByItself(t *testing.T) {
	b := newBackedUp(t)
	var paths []string
	states := map[int]map[string]string{}
	for day := range maxParts + 1 {
		info := b.nextDay()
		if paths = append(paths, b.last); day == 0 || day == 5 || day >= maxParts-1 {
			states[day] = rowsOf(t, b.store)
		}
		if info.Increment.QuickBackups != day%7 {
			t.Errorf("day %d has quick backup %d: %v", day, info.Increment.QuickBackups, b.unknown)
		}
		if len(info.Files) != day%maxParts+1 || (day%maxParts > 0 && info.Increment.WrittenBytes > info.Files[0].Bytes/50) {
			t.Errorf("day %d: %d parts, of which the first has %d bytes and the last %d", day, len(info.Files), info.Files[0].Bytes, info.Increment.WrittenBytes)
		}
	}
	first, errFirst := os.Stat(filepath.Join(paths[0], partName(0)))
	later, errLater := os.Stat(filepath.Join(paths[9], partName(0)))
	if errFirst != nil || errLater != nil || !os.SameFile(first, later) || b.unusable != nil {
		t.Errorf("the days do not share their first part: %v, %v, %v", errFirst, errLater, b.unusable)
	}
	for day, path := range paths {
		if states[day] != nil {
			b.expectRestore(path+"/", states[day])
		}
		if err := os.RemoveAll(path); err != nil {
			t.Fatal(err)
		}
	}
}

// TestIncrementsLetGoOfErasedData: no backup from seven days after an erasure on has a part from
// before it, nor has one after a restore.
func TestIncrementsLetGoOfErasedData(t *testing.T) {
	b := newBackedUp(t)
	b.nextDay()
	b.write(func(tx *store.Tx) { tx.NoteErased(b.now) })
	for day, want := range []int{2, 3, 4, 5, 6, 7, 1, 2} {
		if parts := len(b.nextDay().Files); parts != want {
			t.Errorf("%d days after the erasure there are %d parts, want %d", day+1, parts, want)
		}
	}
	b.write(func(tx *store.Tx) { tx.RecordRestore(1) })
	if parts := len(b.nextDay().Files); parts != 1 {
		t.Errorf("after a restore there are %d parts", parts)
	}
}

// TestDamagedIncrement: it does not restore, and the next backup does not build on it.
func TestDamagedIncrement(t *testing.T) {
	b := newBackedUp(t)
	b.nextDay()
	flip := func(content []byte) []byte { content[len(content)/2] ^= 1; return content }
	for _, tt := range []struct {
		file   string
		damage func([]byte) []byte
	}{
		{partName(0), flip}, {partName(1), flip}, {manifestName, flip},
		{partName(1), func([]byte) []byte { return nil }},
		{partName(0), func(content []byte) []byte { return content[:len(content)-1] }},
	} {
		b.nextDay()
		path, state := filepath.Join(b.last, tt.file), filepath.Join(t.TempDir(), "state")
		content, err := os.ReadFile(path)
		if err != nil || os.WriteFile(path, tt.damage(content), 0o600) != nil {
			t.Fatal(path, err)
		}
		if _, err := Unpack(b.last, state); !errors.Is(err, ErrBad) || isDirectory(state) {
			t.Errorf("with %s damaged: %v", tt.file, err)
		}
		b.unusable = nil
		if info := b.nextDay(); len(info.Files) != 1 || len(b.unusable) != 1 || !errors.Is(b.unusable[0], ErrBad) {
			t.Errorf("after %s was damaged the next backup has %d parts: %v", tt.file, len(info.Files), b.unusable)
		}
	}
	b.expectRestore(b.last, rowsOf(t, b.store))
	if _, err := ReadInfo(filepath.Join(b.last, manifestName)); !errors.Is(err, ErrBad) {
		t.Errorf("the manifest alone: %v", err)
	}
}

// TestIncrementWithoutLinks has a link fail after another was made. All rows are written then, and
// the part that was linked is left as it was.
func TestIncrementWithoutLinks(t *testing.T) {
	b := newBackedUp(t)
	b.nextDay()
	first, firstRows := b.last, rowsOf(t, b.store)
	b.nextDay()
	if err := os.Remove(filepath.Join(b.last, partName(1))); err != nil {
		t.Fatal(err)
	}
	var linkErr *os.LinkError
	if info := b.nextDay(); len(info.Files) != 1 || len(b.unusable) != 1 || !errors.As(b.unusable[0], &linkErr) {
		t.Errorf("the backup has %d parts: %v", len(info.Files), b.unusable)
	}
	b.expectRestore(b.last, rowsOf(t, b.store))
	b.expectRestore(first, firstRows)
}

func FuzzPart(f *testing.F) {
	f.Add([]byte("\x01k\x02v\x01l\x00"))
	f.Add([]byte("\x01k\x09v"))
	f.Fuzz(func(t *testing.T, rows []byte) {
		dir := t.TempDir()
		w, err := createPart(filepath.Join(dir, partName(0)))
		if err != nil {
			t.Fatal(err)
		}
		_, _ = w.out.Write(rows) // close returns its error
		part, err := w.close()
		if err != nil {
			t.Fatal(err)
		}
		info := &Info{Increment: &Increment{}}
		info.Files = append(info.Files, part, part)
		if err := eachRowOfIncrement(dir, info, func(_, _ []byte) bool { return true }); !errors.Is(err, ErrBad) {
			t.Errorf("rows without their state hash: %v", err)
		}
	})
}
