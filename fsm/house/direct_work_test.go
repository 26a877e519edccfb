package house_test

import (
	"fmt"
	"testing"

	"cadastre/test/size"
)

// rowsOfDays lets a customer with 0.80 of credit give up names, and returns the rows that each of the days reads and writes.
func rowsOfDays(t *testing.T, count int, days []string) (rows []uint64) {
	var names []string
	for n := range count {
		names = append(names, fmt.Sprint("name", n))
	}
	s := newShop(t, names...)
	s.registers("keep", 2)
	s.pays(1290, s.asks("keep"))
	for _, day := range days {
		before := s.Store.Work()
		s.goTo(day)
		after := s.Store.Work()
		rows = append(rows, after.Read+after.Written-before.Read-before.Written)
	}
	s.wantName(names[count-1], "free")
	return rows
}

func TestWorkOfADayGrowsNoFasterThanTheNames(t *testing.T) {
	// The first notice, the expiry, the deletion, two days in redemption, its end, the day after, and the purge.
	days := []string{"2026-12-11", "2027-01-10", "2027-01-30", "2027-01-31", "2027-02-01", "2027-03-01", "2027-03-02", "2027-03-10"}
	few, many := 100, size.Of(300, 1000)
	ofFew := rowsOfDays(t, few, days)
	ofMany := rowsOfDays(t, many, days)
	for n, day := range days {
		t.Logf("%s: %d rows for %d names, and %d for %d", day, ofFew[n], few, ofMany[n], many)
		// Work that grows with the square would be at least three times as much for each name.
		if 3*ofMany[n]*uint64(few) > 4*ofFew[n]*uint64(many) {
			t.Errorf("%s: the work grows faster than the names", day)
		}
	}
}
