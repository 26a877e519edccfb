package registry

import (
	"slices"
	"sort"
	"time"
)

// MaxOffset is more than any time zone differs from UTC.
const MaxOffset = 15 * time.Hour

// Offset says by how many seconds local time is ahead of UTC from an instant on.
type Offset struct {
	From    time.Time
	Seconds int64
}

// Calendar says where the days and months of the books end. It lists the changes of local time, the
// oldest first; before the first change local time is UTC. The date never goes back, even where the
// clock does, so each instant is in exactly one day and one month.
//
// A day is given as midnight in UTC of its date, which is how time.Parse reads a date.
type Calendar []Offset

// begun returns how many of the offsets have begun at an instant.
func (c Calendar) begun(at time.Time) int {
	return sort.Search(len(c), func(i int) bool { return c[i].From.After(at) })
}

// shift returns the difference of local time from UTC after the first begun offsets have taken
// effect.
func (c Calendar) shift(begun int) time.Duration {
	if begun == 0 {
		return 0
	}
	return time.Duration(c[begun-1].Seconds) * time.Second
}

func dateOf(at time.Time) time.Time { return at.UTC().Truncate(24 * time.Hour) }

// In returns the instant in local time.
func (c Calendar) In(at time.Time) time.Time {
	return at.In(time.FixedZone("", int(c.shift(c.begun(at))/time.Second)))
}

// Day returns the day of an instant.
func (c Calendar) Day(at time.Time) time.Time {
	n := c.begun(at)
	latest := at.Add(c.shift(n))
	// If the clock was put back recently, keep the latest date that it had shown before.
	for ; n > 0 && at.Sub(c[n-1].From) < 2*MaxOffset; n-- {
		if shown := c[n-1].From.Add(c.shift(n-1) - time.Millisecond); shown.After(latest) {
			latest = shown
		}
	}
	return dateOf(latest)
}

// DayAsOf returns the day of the instant at as it was foreseen at the earlier instant asOf, by the
// offset in force at asOf. No later change of the time zone alters the result.
func (c Calendar) DayAsOf(at, asOf time.Time) time.Time {
	if !at.After(asOf) {
		return c.Day(at)
	}
	return dateOf(at.Add(c.shift(c.begun(asOf))))
}

// DayBegin returns the first instant of a day.
func (c Calendar) DayBegin(day time.Time) time.Time {
	for n := c.begun(day.Add(-MaxOffset)); ; n++ {
		at := day.Add(-c.shift(n))
		if n > 0 && at.Before(c[n-1].From) { // the clock has skipped midnight
			at = c[n-1].From
		}
		if n == len(c) || at.Before(c[n].From) {
			return at
		}
	}
}

// MonthOf returns the month of an instant.
func (c Calendar) MonthOf(at time.Time) Month { return MonthOf(c.Day(at)) }

// Begin returns the first instant of a month.
func (c Calendar) Begin(m Month) time.Time { return c.DayBegin(m.Begin()) }

// End returns the first instant after a month.
func (c Calendar) End(m Month) time.Time { return c.DayBegin(m.End()) }

// ChangedAfter returns a calendar that equals c up to and including now, and follows zone
// afterwards. The first offset of zone is taken to hold even before its From.
func (c Calendar) ChangedAfter(now time.Time, zone Calendar) Calendar {
	next := slices.Clone(c[:c.begun(now)])
	from := now.Add(time.Millisecond)
	begun := min(len(zone), max(1, zone.begun(from)))
	if shift := zone.shift(begun); shift != next.shift(len(next)) {
		next = append(next, Offset{From: from, Seconds: int64(shift / time.Second)})
	}
	return append(next, zone[begun:]...)
}
