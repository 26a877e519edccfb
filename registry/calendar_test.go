package registry_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"cadastre/registry"
)

// TestCalendarPutsEachInstantIntoOneMonth changes the zone again and again around the end of a month.
func TestCalendarPutsEachInstantIntoOneMonth(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		var calendar registry.Calendar
		days, last := map[time.Time]time.Time{}, time.Time{}
		for now := time.Date(2027, 1, 31, 0, 0, 0, 0, time.UTC); now.Day() != 3; now = now.Add(time.Duration(random.IntN(4)) * time.Hour) {
			if days[now] = calendar.Day(now); days[now].Before(last) {
				t.Fatalf("seed %d: at %s the date goes back", seed, now)
			}
			last = days[now]
			if random.IntN(3) == 0 {
				calendar = calendar.ChangedAfter(now, registry.Calendar{{Seconds: int64(random.IntN(27)-12) * 3600}})
			}
		}
		for at, day := range days {
			month := calendar.MonthOf(at)
			if !calendar.Day(at).Equal(day) || at.Before(calendar.Begin(month)) || !at.Before(calendar.End(month)) {
				t.Fatalf("seed %d: %s was on %s, and is now on %s, between %s and %s", seed, at, day, calendar.Day(at), calendar.Begin(month), calendar.End(month))
			}
			if end := calendar.End(month); calendar.MonthOf(end) != month.Add(1) || calendar.MonthOf(end.Add(-time.Millisecond)) != month {
				t.Fatalf("seed %d: %s does not end at %s", seed, month, end)
			}
		}
	}
}
