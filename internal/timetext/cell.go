package timetext

import (
	"strings"
	"time"
)

// ParseCell reads a time as spreadsheets and databases write it. Its date has the layout, which may
// be "", or one in which day and month cannot be confused.
func ParseCell(value, layout string, place *time.Location) (time.Time, bool) {
	for _, date := range [...]string{layout, "2006-1-2", "2006/1/2", "20060102", "2-Jan-2006", "2 Jan 2006", "Jan 2, 2006", "2 January 2006", "January 2, 2006"} {
		if date == "" {
			continue
		}
		if at, ok := ParseLayout(value, date, place); ok {
			return at.UTC(), true
		}
	}
	return time.Time{}, false
}

// ParseLayout reads a date of the layout, with or without a time of day, which is one of the place
// unless it says otherwise.
func ParseLayout(value, date string, place *time.Location) (time.Time, bool) {
	if at, err := time.Parse(time.RFC3339, value); err == nil {
		return at, true
	}
	if rest, isUTC := strings.CutSuffix(value, " UTC"); isUTC {
		value = rest
		place = time.UTC
	}
	for _, zone := range [...]string{"", "Z07", "Z07:00", "Z0700", " Z07:00", " Z0700"} {
		for _, clock := range [...]string{"", " 15:04:05", "T15:04:05", " 15:04", "T15:04", " 3:04:05 PM", " 3:04 PM"} {
			if at, err := time.ParseInLocation(date+clock+zone, value, place); err == nil {
				return at, true
			}
		}
	}
	return time.Time{}, false
}
