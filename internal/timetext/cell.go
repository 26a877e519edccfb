package timetext

import (
	"strings"
	"time"
)

// ParseCell parses a time as spreadsheets and databases write it. The date may have any common
// layout in which day and month cannot be confused.
func ParseCell(value string, place *time.Location) (time.Time, bool) {
	for _, date := range [...]string{"2006-1-2", "2006/1/2", "20060102", "2-Jan-2006", "2 Jan 2006", "Jan 2, 2006", "2 January 2006", "January 2, 2006"} {
		if at, ok := ParseLayout(value, date, place); ok {
			return at.UTC(), true
		}
	}
	return time.Time{}, false
}

// ParseLayout parses a date in the layout date, with or without a time of day. A time without a
// zone is taken to be in place.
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
