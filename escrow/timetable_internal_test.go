package escrow

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestFullTimetableGivesUpItsLastDays(t *testing.T) {
	today := time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	on := func(day int) time.Time { return today.AddDate(0, 0, day) }
	times := newTimetable(today)
	times.add(dayOf(on(1)), domainKey, "at-midnight")
	times.add(dayOf(on(1).Add(time.Millisecond)), domainKey, "after-midnight")
	times.add(dayOf(on(4)), domainKey, "late")
	times.add(dayOf(on(3)), domainKey, strings.Repeat("x", maxTimetableBytes))
	times = times.without(nil, on(1))
	if !times.reaches(on(2)) || times.reaches(on(3)) || times.size > 100 {
		t.Errorf("with %d bytes, it ends %d days from today, want 3", times.size, times.end-dayOf(today))
	}
	for day, want := range []string{"at-midnight", "after-midnight"} {
		if got := slices.Collect(times.between(on(day), on(day+1))); !slices.Equal(got, []string{domainKey + want}) {
			t.Errorf("day %d has %q, want %s", day, got, want)
		}
	}
}
