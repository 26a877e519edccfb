package store

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"cadastre/registry"
)

// applyAt applies an entry at a day of 2027.
func applyAt(t *testing.T, st *Store, index uint64, month time.Month, change func(*Tx)) {
	t.Helper()
	err := st.Update(func(tx *Tx) error {
		at := time.Date(2027, month, 9, 0, 0, 0, 0, time.UTC)
		tx.BeginEntry(index, 1)
		tx.SetNow(at)
		tx.SetCause(Cause{At: at})
		change(tx)
		tx.EndEntry()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestRemovedNamesAreCountedAgain(t *testing.T) {
	st, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	var domains []*registry.Domain
	for i := range 3 {
		d := &registry.Domain{Name: registry.DomainName(fmt.Sprint("n", i, ".example")), TLD: "example"}
		d.ROID, d.Sponsor = registry.ROID(fmt.Sprint("OLD", i, "-X")), "reg-a"
		domains = append(domains, d)
	}
	domains[2].Statuses = domains[2].Statuses.With(registry.StatusPendingCreate)
	applyAt(t, st, 1, time.March, func(tx *Tx) {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		for _, d := range domains {
			tx.PutDomain(nil, d)
		}
		tx.BeginRemovedNames()
	})
	wantMismatches := func(want ...string) {
		t.Helper()
		var got []string
		err := st.View(func(tx *ReadTx) error {
			tx.VerifyCounters(func() bool { return true }, func(m CounterMismatch) {
				got = append(got, fmt.Sprintf("%s: %d, not %d", m.Counter, m.Stored, m.Actual))
			})
			return nil
		})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
	applyAt(t, st, 2, time.March, func(tx *Tx) { tx.DeleteDomain(domains[0]) })
	applyAt(t, st, 3, time.April, func(tx *Tx) { tx.DeleteDomain(domains[1]); tx.DeleteDomain(domains[2]) })
	wantMismatches()
	applyAt(t, st, 4, time.May, func(tx *Tx) {
		tx.del(removedNamesKey(registry.MonthOf(tx.Now()).Add(-1)).tail("example"))
		tx.count(removedNamesKey(registry.MonthOf(tx.Now())).tail("test"), 2)
	})
	wantMismatches("names deleted under .example in 2027-04: 0, not 1", "names deleted under .test in 2027-05: 2, not 0")
}

// A manual clock passes many days in one entry, here from before the twelve checked months into them.
func TestRemovedNamesOfOneEntryInTwoMonths(t *testing.T) {
	st, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	early, late := &registry.Domain{Name: "z.example", TLD: "example"}, &registry.Domain{Name: "a.example", TLD: "example"}
	early.ROID, late.ROID = "OLD1-X", "OLD2-X"
	applyAt(t, st, 1, time.January, func(tx *Tx) {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		tx.PutDomain(nil, early)
		tx.PutDomain(nil, late)
	})
	applyAt(t, st, 2, time.January, func(tx *Tx) {
		tx.DeleteDomain(early)
		tx.SetNow(tx.Now().AddDate(1, 0, 0))
		tx.SetCauseTime(tx.Now())
		tx.DeleteDomain(late)
	})
	err = st.View(func(tx *ReadTx) error {
		tx.VerifyCounters(func() bool { return true }, func(m CounterMismatch) { t.Errorf("a right counter is reported: %+v", m) })
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestOpenCasesAmongClosedOnes(t *testing.T) {
	st, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	applyAt(t, st, 1, time.March, func(tx *Tx) {
		for i, id := range []string{"a", "b", "c", "d", "e"} {
			file := &CaseFile{CaseFile: registry.CaseFile{ID: id, Type: registry.CaseAbuse, OpenedAt: tx.Now(), ReviewAt: tx.Now()}}
			if i%2 == 0 {
				file.ClosedAt = tx.Now()
			}
			tx.PutCaseFile(file)
		}
	})
	open := ""
	err = st.View(func(tx *ReadTx) error { tx.EachOpenCaseFile(func(file *CaseFile) { open += file.ID }); return nil })
	if err != nil || open != "bd" {
		t.Errorf("the open cases are %q, want bd: %v", open, err)
	}
}
