package store_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/store/filesearch"
)

func requireInFiles(t *testing.T, dir, text string, want bool) {
	t.Helper()
	found, err := filesearch.Find(dir, text)
	if err != nil || len(found) > 0 != want {
		t.Fatalf("%q is to be in the files: %t, but it is in %q (%v)", text, want, found, err)
	}
}

// TestScrubLeavesNothingInFiles deletes a name that is in a table file, in a write-ahead log that
// waits to be used again, in the change log, and as the last key of a file in the manifest.
func TestScrubLeavesNothingInFiles(t *testing.T) {
	dir := t.TempDir()
	st := open(t, dir)
	const marker = "zzmarker"
	contact := func(i int, name string) *registry.Contact {
		return &registry.Contact{Provenance: provenance(registry.ROID(fmt.Sprint("C", i, "-EX"))), ID: registry.ContactID(fmt.Sprint("c-", i)),
			Postal: []registry.PostalInfo{{Type: "int", Name: name}}}
	}
	beginLog := func() {
		if err := st.ChangeLog().Begin(); err != nil {
			t.Fatal(err)
		}
	}
	beginLog()
	write(t, st, 1, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		tx.SetNow(now())
		for i := range 2000 {
			tx.PutContact(nil, contact(i, fmt.Sprint("someone ", i)))
		}
		tx.PutContact(nil, contact(-1, marker))
	})
	if err := st.Checkpoint(t.TempDir() + "/flushed"); err != nil {
		t.Fatal(err)
	}
	beginLog() // which writes its keys to a file
	write(t, st, 2, func(tx *store.Tx) {
		tx.DeleteContact(contact(-1, marker))
		tx.BeginErasure(&registry.Erasure{ROID: "C-1-EX", Fields: []registry.ErasedField{{Field: registry.AllFields, Before: tx.Place()}}}, "ann")
	})
	write(t, st, 3, func(tx *store.Tx) { tx.ContinueErasures(1000, nil) })
	scrubAfter := func(index uint64, days int, want bool) {
		t.Helper()
		write(t, st, index, func(tx *store.Tx) { tx.SetNow(now().AddDate(0, 0, days)) })
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if isDone, err := st.Scrub(ctx, func() (uint64, error) { return 1 << 30, nil }); err != nil || isDone != want {
			t.Fatalf("a scrub after %d days: %t, %v", days, isDone, err)
		}
	}
	scrubAfter(4, 4, false)
	requireInFiles(t, dir, marker, true)
	write(t, st, 5, func(tx *store.Tx) { tx.SetNow(now().AddDate(0, 0, 5)) })
	isDone, err := st.Scrub(t.Context(), func() (uint64, error) { return 1000, nil })
	if isDone || err == nil || !strings.Contains(err.Error(), "free some space") {
		t.Fatalf("a scrub of 2000 contacts with 1000 bytes to spare: %t, %v", isDone, err)
	}
	scrubAfter(6, 5, true)
	requireInFiles(t, dir, marker, false)
	requireInFiles(t, dir, "someone 1999", true)
	scrubAfter(7, 30, false)
	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
	checkHash(t, open(t, dir))
}
