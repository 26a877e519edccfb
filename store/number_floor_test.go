package store

import (
	"slices"
	"testing"
)

// TestNumberBefore compares counting back over gaps with a list of the numbers given out.
func TestNumberBefore(t *testing.T) {
	st, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	err = st.Update(func(tx *Tx) error {
		tx.BeginEntry(1, 1)
		var given []uint64
		for _, step := range []struct{ floor, count uint64 }{{0, 4}, {100, 2}, {200, 0}, {300, 1}, {50, 6}} {
			tx.RaiseNumbers(step.floor, tx.Now())
			for range step.count {
				given = append(given, tx.nextNumber(counterDisclosures))
				for places := 1; places <= len(given)+1; places++ {
					want := uint64(0)
					if places < len(given) {
						want = given[len(given)-1-places]
					}
					if got := tx.numberBefore(counterDisclosures, given[len(given)-1], uint64(places)); got != want {
						t.Errorf("%d places before the last of %v: %d, want %d", places, given, got, want)
					}
				}
			}
		}
		if want := []uint64{1, 2, 3, 4, 101, 102, 301, 302, 303, 304, 305, 306, 307}; !slices.Equal(given, want) {
			t.Errorf("numbers %v, want %v", given, want)
		}
		tx.EndEntry()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
