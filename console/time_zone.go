package console

import (
	"cmp"
	"strings"
	"time"

	"cadastre/query/typed"
)

// The layouts of times on pages, and in form fields.
const (
	dayLayout     = typed.DayLayout
	minuteLayout  = "2 Jan 2006, 15:04"
	minuteInField = "2006-01-02 15:04"
)

// timeZone formats and parses times in one time zone. The zero value is UTC. A month or the day of
// a deposit is not an instant, so it is formatted without a timeZone.
type timeZone struct{ location *time.Location }

func (z timeZone) get() *time.Location { return cmp.Or(z.location, time.UTC) }

// name returns "UTC" or, for example, "Asia/Tbilisi time".
func (z timeZone) name() string {
	if z.get() == time.UTC {
		return "UTC"
	}
	return strings.ReplaceAll(z.location.String(), "_", " ") + " time"
}

// format formats a time in the zone. It returns "" for the zero time.
func (z timeZone) format(t time.Time, layout string) string {
	if t.IsZero() {
		return ""
	}
	return t.In(z.get()).Format(layout)
}

func (z timeZone) day(t time.Time) string    { return z.format(t, dayLayout) }
func (z timeZone) minute(t time.Time) string { return z.format(t, minuteLayout) }

func (z timeZone) minuteCell(t time.Time) cell {
	return cell{Text: z.minute(t), Value: formatISO(t), Class: "nw"}
}

// near formats a time as in "today 03:00" if its day is yesterday, today or tomorrow, and with its
// date otherwise.
func (z timeZone) near(at, now time.Time) string {
	year, month, day := now.In(z.get()).Date()
	for i, name := range []string{"yesterday", "today", "tomorrow"} {
		if z.day(at) == time.Date(year, month, day+i-1, 0, 0, 0, 0, time.UTC).Format(dayLayout) {
			return name + z.format(at, " 15:04")
		}
	}
	return z.minute(at)
}

// formatISO writes a time for programs, in UTC.
func formatISO(t time.Time) string { return timeZone{}.format(t, time.RFC3339) }

// inField formats a time for a form field. When the clocks go back, a minute occurs twice. If parse
// would take the other occurrence, inField includes the UTC offset.
func (z timeZone) inField(t time.Time) string {
	text := z.format(t, minuteInField)
	if first, _, isLocal := z.span(text); isLocal && !first.Equal(t.Truncate(time.Minute)) {
		return z.format(t, time.RFC3339)
	}
	return text
}

// instant returns the moment at which the zone's clocks show the date and time that wall has in
// UTC.
func (z timeZone) instant(wall time.Time) time.Time {
	at := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), 0, z.get())
	// the clocks skip this time; in some zones that happens to midnight
	if _, offset := at.Zone(); at.Unix()+int64(offset) < wall.Unix() {
		_, at = at.ZoneBounds()
	}
	return at.UTC()
}

// span parses a day, a minute or a second that is written without a time zone, and returns its
// first and its last millisecond. isLocal is false if the text has any other form.
func (z timeZone) span(text string) (first, last time.Time, isLocal bool) {
	m, err := typed.Time(text)
	if err != nil || m.HasZone {
		return first, last, false
	}
	first = z.instant(m.At)
	if m.IsDay() {
		return first, z.instant(m.At.Add(m.Length)).Add(-time.Millisecond), true
	}
	return first, first.Add(m.Length - time.Millisecond), true
}

// parse reads a day or a time. It is taken to be in the zone unless it has a UTC offset. Empty text
// gives the zero time.
func (z timeZone) parse(fieldName, text string) (time.Time, error) {
	if first, _, isLocal := z.span(text); isLocal || text == "" {
		return first, nil
	}
	m, err := typed.Time(text)
	if err != nil {
		return time.Time{}, invalid(fieldName, err.Error())
	}
	return m.At.UTC(), nil
}

// inUTC converts a day or a time that was typed in the zone for the command line and its parsers,
// which read UTC. It returns the beginning and the end of that day or time. Any other text is
// returned unchanged in both results.
func (z timeZone) inUTC(text string) (first, last string) {
	m, err := typed.Time(text)
	switch {
	case err != nil:
		return text, text
	case m.HasZone || (m.IsDay() && z.get() == time.UTC):
		return m.String(), m.String()
	}
	begin, end, _ := z.span(text)
	return begin.Format(time.RFC3339), end.Format(time.RFC3339Nano)
}
