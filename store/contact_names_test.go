package store_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/registry"
	"cadastre/store"
)

// TestNamesOfContactsAreWrittenAnew: after the level was raised each contact has the rows that it
// is to have at every moment, whatever changes meanwhile, and in the end all are found by their
// names in every form.
func TestNamesOfContactsAreWrittenAnew(t *testing.T) {
	st := open(t, t.TempDir())
	const contacts = 1200 // more than two ticks write
	contact := func(i int, name string) *registry.Contact {
		return &registry.Contact{Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprintf("C%d-EX", i)), Sponsor: "reg-a"}, ID: registry.ContactID(fmt.Sprintf("C-%04d", i)),
			Postal: []registry.PostalInfo{{Type: "int", Name: "Ivan " + name}, {Type: "loc", Name: "Иван\u0306 " + name}}}
	}
	index := uint64(0)
	update := func(fn func(tx *store.Tx)) {
		t.Helper()
		index++
		write(t, st, index, fn)
		view(t, st, func(tx *store.ReadTx) {
			if kept, wanted := tx.SearchRows(); !cmp.Equal(wanted, kept) {
				t.Fatalf("after entry %d the rows are not those of the contacts (-want +got):\n%s", index, cmp.Diff(wanted, kept))
			}
		})
	}
	found := func(name string) int {
		ids := map[registry.ContactID]bool{}
		view(t, st, func(tx *store.ReadTx) {
			for _, fold := range tx.ContactNameFolds() {
				tx.EachContactNamed(store.NamesSponsoredBy("reg-a"), fold(name), "", func(_ string, id registry.ContactID) bool { ids[id] = true; return true })
			}
		})
		return len(ids)
	}
	update(func(tx *store.Tx) {
		tx.SetFeatureLevel(4)
		for i := range contacts {
			tx.PutContact(nil, contact(i, "Old"))
		}
	})
	if n := found("иван\u0306"); n != 0 {
		t.Errorf("below level 5 %d are found by the other form", n)
	}
	update(func(tx *store.Tx) { tx.SetFeatureLevel(5); tx.BeginContactNames() })
	for ticks := 0; ; ticks++ {
		isDone := false
		view(t, st, func(tx *store.ReadTx) { isDone = len(tx.Tasks(store.TaskContactNames, 1)) == 0 })
		if isDone {
			if want := contacts/500 + 1; ticks != want {
				t.Errorf("it took %d ticks, want %d", ticks, want)
			}
			break
		}
		if n := found("ivan"); n != contacts+ticks {
			t.Errorf("after %d ticks %d are found, want %d", ticks, n, contacts+ticks)
		}
		update(func(tx *store.Tx) { tx.BackfillContactNames() })
		update(func(tx *store.Tx) { // on both sides of where the ticks are
			tx.PutContact(contact(2, "Old"), contact(2, "Old"))
			tx.PutContact(contact(contacts-2-ticks, "Old"), contact(contacts-2-ticks, "New"))
			tx.PutContact(nil, contact(contacts+ticks, "New"))
		})
	}
	if n := found("ИВАН\u0306"); n < contacts {
		t.Errorf("at level 5 %d are found by the other form, want %d", n, contacts)
	}
	checkHash(t, st)
}
