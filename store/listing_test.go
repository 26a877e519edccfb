package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// A flipped bit in the list of the state's files would bring back an older list, and names that
// were registered would be free. No octet of it may differ; what a crash left behind its end does
// no harm.
func TestStoryFlippedBitOfTheListOfFilesIsDetected(t *testing.T) {
	const rows = 80 // of a megabyte, so that tables are written and listed while it runs
	base := t.TempDir()
	st := open(t, base)
	name := func(i int) registry.DomainName { return registry.DomainName(fmt.Sprintf("d%04d.example", i)) }
	for i := range rows {
		write(t, st, uint64(i+1), func(tx *store.Tx) {
			d := fullDomain()
			d.Name, d.ROID = name(i), registry.ROID(fmt.Sprintf("D%04d-EX", i))
			d.AuthInfo.Hash = bytes.Repeat([]byte{byte(i)}, 1<<20)
			tx.PutDomain(nil, d)
		})
	}
	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
	path := notedManifest(t, base)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	put := func(path string, content []byte) {
		t.Helper()
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for at := range whole {
		damaged := bytes.Clone(whole)
		damaged[at] ^= 1 << (at % 8)
		put(path, damaged)
		if st, err := store.Open(base); err == nil || !store.IsDamage(err) || !strings.Contains(err.Error(), path) {
			t.Fatalf("octet %d of %d: %v", at, len(whole), errors.Join(err, closeOpened(st)))
		}
	}
	for end := len(whole) - 1; end > 0; end -= len(whole)/20 + 1 {
		put(path, whole[:end])
		if st, err := store.Open(base); !store.IsDamage(err) {
			t.Fatalf("cut off at %d of %d: %v", end, len(whole), errors.Join(err, closeOpened(st)))
		}
	}
	t.Logf("proved: %d flips, one in each octet, all refused", len(whole))
	put(path, append(bytes.Clone(whole), whole[:100]...)) // a change that was being written, and never relied on
	st = open(t, base)
	view(t, st, func(tx *store.ReadTx) {
		for i := range rows {
			if !tx.HasDomain(name(i)) {
				t.Errorf("%s is gone", name(i))
			}
		}
		if !bytes.Equal(tx.StateHash(), tx.VerifyStateHash()) {
			t.Error("the state hash is not that of the rows")
		}
	})
	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
	// What an older program wrote has no note, and gets one.
	if err := os.Remove(notedManifest(t, base) + ".sum"); err != nil {
		t.Fatal(err)
	}
	if err := open(t, base).Close(); err != nil {
		t.Fatal(err)
	}
	if now := notedManifest(t, base); now == path {
		t.Errorf("after an older program there is no note beside the list in use, only %s", now)
	}
}

// notedManifest returns the newest list of files that has a note.
func notedManifest(t *testing.T, base string) string {
	t.Helper()
	notes, err := filepath.Glob(filepath.Join(base, "state", "MANIFEST-*.sum"))
	if err != nil || len(notes) == 0 {
		t.Fatalf("the notes are %v, %v", notes, err)
	}
	return strings.TrimSuffix(notes[len(notes)-1], ".sum")
}

func closeOpened(st *store.Store) error {
	if st == nil {
		return nil
	}
	return st.Close()
}
