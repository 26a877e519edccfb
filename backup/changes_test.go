package backup

import (
	"os"
	"path/filepath"
	"testing"

	"cadastre/store"
)

// TestQuickBackups: whatever happens to the change log, the backup has the state, and the next is quick.
func TestQuickBackups(t *testing.T) {
	b := newBackedUp(t)
	b.write(func(tx *store.Tx) { b.change(tx, 2*backedUpNames) }) // so that the first part stays the largest
	b.nextDay()
	log := filepath.Join(b.stateDir, "changed-keys")
	change := func() { b.write(func(tx *store.Tx) { b.change(tx, 100) }) }
	restart := func(edit func([]byte) []byte) func() {
		return func() {
			b.must(b.store.Close())
			content, err := os.ReadFile(log)
			b.must(err)
			b.must(os.WriteFile(log, edit(content), 0o600))
			b.store, err = store.Open(b.stateDir)
			b.must(err)
		}
	}
	for _, tt := range []struct {
		name    string
		event   func()
		isQuick bool
	}{
		{"a restart", restart(func(c []byte) []byte { return c }), true},
		{"a lost end", restart(func([]byte) []byte { return nil }), false},
		{"entries applied twice", restart(func(c []byte) []byte { return append(c, c...) }), true},
		{"a torn write", restart(func(c []byte) []byte { return c[:len(c)/2] }), false},
		{"failed backups", func() { b.must(b.store.ChangeLog().Begin()); change(); b.must(b.store.ChangeLog().Begin()) }, true},
		{"a wrong bit", restart(func(c []byte) []byte { c[len(c)/2] ^= 1; return c }), false},
		{"changes during the backup", func() { b.during = change }, true},
		{"the day after those", func() { b.during = nil }, true},
		{"a scrub", func() { b.must(b.store.ChangeLog().Discard()) }, false},
		{"more changes than a run has", func() {
			for range 50 {
				change()
			}
		}, true},
	} {
		change()
		tt.event()
		b.unknown = nil
		info := b.nextDay()
		if isQuick := info.Increment.QuickBackups > 0; isQuick != tt.isQuick || (b.unknown == nil) != isQuick || len(info.Files) == 1 {
			t.Errorf("after %s: %d parts, %+v, %v", tt.name, len(info.Files), info.Increment, b.unknown)
		}
		if err := eachRowOfIncrement(b.last, info, func(_, _ []byte) bool { return true }); err != nil {
			t.Errorf("after %s: %v", tt.name, err)
		}
	}
	b.expectRestore(b.last, rowsOf(t, b.store))
}
