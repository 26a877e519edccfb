package typed

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"cadastre/registry"
)

// DayLayout is how a day is shown to people.
const DayLayout = "2 Jan 2006"

// yearLast matches a day in numbers that does not say whether the day or the month comes first.
var yearLast = regexp.MustCompile(`^(\d\d?) ?[./-] ?(\d\d?) ?[./-] ?(\d{4})$`)

// sept matches the one common abbreviation of a month that has four letters.
var sept = regexp.MustCompile(`(?i)\bsept\b\.?`)

func plainDate(text string) string { return sept.ReplaceAllString(plain(text), "Sep") }

// Day reads a day, and returns its first instant in UTC. A day in numbers with the year last is read
// only if it can be but one day, since countries differ in whether the month comes first.
func Day(text string) (time.Time, error) {
	written := plainDate(text)
	for _, layout := range []string{
		"2006-1-2", "2006/1/2", "2006.1.2", "20060102", DayLayout, "2 January 2006", "2. Jan 2006", "2. January 2006", "2-Jan-2006",
		"Jan 2, 2006", "January 2, 2006", "Jan 2 2006", "January 2 2006",
	} {
		if day, err := time.Parse(layout, written); err == nil {
			return day, nil
		}
	}
	if parts := yearLast.FindStringSubmatch(written); parts != nil {
		dayFirst, noDayFirst := time.Parse("2-1-2006", strings.Join(parts[1:], "-"))
		monthFirst, noMonthFirst := time.Parse("1-2-2006", strings.Join(parts[1:], "-"))
		switch {
		case noDayFirst == nil && noMonthFirst == nil && !dayFirst.Equal(monthFirst):
			return time.Time{}, ambiguous(text, dayFirst.Format(DayLayout), monthFirst.Format(DayLayout))
		case noDayFirst == nil:
			return dayFirst, nil
		case noMonthFirst == nil:
			return monthFirst, nil
		}
	}
	return time.Time{}, unreadable(text, "is no day of the calendar. Write one such as 31 Mar 2027 or 2027-03-31")
}

// Moment is a day, a minute or a second.
type Moment struct {
	// At is when it begins. Without HasZone, it has in UTC what the clocks show where it was typed.
	At      time.Time
	Length  time.Duration
	HasZone bool
}

// IsDay reports whether no time of day was given.
func (m Moment) IsDay() bool { return m.Length > time.Minute }

// String returns the moment in the forms of ISO 8601.
func (m Moment) String() string {
	switch {
	case m.HasZone:
		return m.At.Format(time.RFC3339Nano)
	case m.IsDay():
		return m.At.Format(time.DateOnly)
	case m.Length == time.Minute:
		return m.At.Format("2006-01-02 15:04")
	default:
		return m.At.Format(time.DateTime)
	}
}

// dayWithClock matches a text that ends with a time of day.
var dayWithClock = regexp.MustCompile(`^(.*\d)(?:, ?| |T)(\d\d?):(\d\d)(?::(\d\d))?( ?UTC|Z)?$`)

// Time reads a time of RFC 3339, or a Day that may be followed by a time of day and "UTC".
func Time(text string) (Moment, error) {
	written := plain(text)
	if at, err := time.Parse(time.RFC3339, written); err == nil {
		return Moment{At: at, Length: time.Second, HasZone: true}, nil
	}
	parts := dayWithClock.FindStringSubmatch(written)
	if parts == nil {
		day, err := Day(text)
		return Moment{At: day, Length: 24 * time.Hour}, err
	}
	day, err := Day(parts[1])
	if err != nil {
		return Moment{}, err
	}
	m := Moment{At: day, HasZone: parts[5] != ""}
	for i, unit := range []time.Duration{time.Hour, time.Minute, time.Second} {
		if parts[2+i] == "" {
			break
		}
		n, _ := strconv.Atoi(parts[2+i]) // dayWithClock has matched one or two digits
		if n >= 60 || (unit == time.Hour && n >= 24) {
			return Moment{}, unreadable(text, "has no time of day. Write one such as 31 Mar 2027 14:30")
		}
		m.At = m.At.Add(time.Duration(n) * unit)
		m.Length = unit
	}
	return m, nil
}

// Instant is Time for the command line, which has no time zone. A day begins in UTC, and a time of
// day must name its zone.
func Instant(text string) (time.Time, error) {
	m, err := Time(text)
	if err == nil && !m.HasZone && !m.IsDay() {
		return time.Time{}, unreadable(text, "names no time zone. Write a time such as 2027-03-31T14:30:00Z, or a day such as 2027-03-31")
	}
	return m.At.UTC(), err
}

// Month reads a month with its year.
func Month(text string) (registry.Month, error) {
	for _, layout := range []string{"2006-1", "2006/1", "1/2006", "1.2006", "1-2006", "Jan 2006", "January 2006"} {
		if at, err := time.Parse(layout, plainDate(text)); err == nil && at.Unix() >= 0 {
			return registry.MonthOf(at), nil
		}
	}
	return 0, unreadable(text, "is no month. Write one such as March 2027 or 2027-03")
}

// LastMonth reads the last month of a period. A year by itself, such as 2027, ends with its December.
func LastMonth(text string) (registry.Month, error) {
	if december, err := Month(Trim(text) + "-12"); err == nil {
		return december, nil
	}
	return Month(text)
}
