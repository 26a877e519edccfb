package console

import (
	"cmp"
	"strings"
	"time"

	"cadastre/internal/timetext"
)

// The layouts of times on pages, and in form fields.
const (
	dayLayout     = "2 Jan 2006"
	minuteLayout  = "2 Jan 2006, 15:04"
	minuteInField = "2006-01-02 15:04"
)

// timeZone writes and reads times. The zero value is UTC. A month, or the day of a deposit, is no
// instant, and is written without it.
type timeZone struct{ location *time.Location }

func (z timeZone) get() *time.Location { return cmp.Or(z.location, time.UTC) }

// name returns "UTC" or, for example, "Asia/Tbilisi time".
func (z timeZone) name() string {
	if z.get() == time.UTC {
		return "UTC"
	}
	return strings.ReplaceAll(z.location.String(), "_", " ") + " time"
}

// format writes a time, "" for never.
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

// near writes "today 03:00" where the day has such a name.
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

// inField writes a time for a form. It has its offset if the clocks show that minute twice, and parse would take the other.
func (z timeZone) inField(t time.Time) string {
	text := z.format(t, minuteInField)
	if first, _, isLocal := z.span(text); isLocal && !first.Equal(t.Truncate(time.Minute)) {
		return z.format(t, time.RFC3339)
	}
	return text
}

// instant returns when the zone's clocks show what wall shows in UTC.
func (z timeZone) instant(wall time.Time) time.Time {
	at := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), 0, z.get())
	if _, offset := at.Zone(); at.Unix()+int64(offset) < wall.Unix() { // the clocks skip it, which some do to midnight
		_, at = at.ZoneBounds()
	}
	return at.UTC()
}

// span returns the first and the last millisecond of a day, a minute or a second that is written without a zone.
func (z timeZone) span(text string) (first, last time.Time, isLocal bool) {
	for layout, length := range map[string]time.Duration{
		time.DateOnly: 24 * time.Hour, minuteInField: time.Minute, minuteLayout: time.Minute, time.DateTime: time.Second,
	} {
		if wall, err := time.Parse(layout, strings.Replace(text, "T", " ", 1)); err == nil {
			first = z.instant(wall)
			if length < time.Hour {
				return first, first.Add(length - time.Millisecond), true
			}
			return first, z.instant(wall.Add(length)).Add(-time.Millisecond), true
		}
	}
	return first, last, false
}

// parse reads a day or a time, in the zone unless it has an offset; zero for nothing.
func (z timeZone) parse(fieldName, text string) (time.Time, error) {
	if first, _, isLocal := z.span(text); isLocal || text == "" {
		return first, nil
	}
	at, err := timetext.Parse(text)
	if err != nil {
		return at, invalid(fieldName, "Write a time in "+z.name()+" as 2027-03-16 02:00, or a day as 2027-03-16")
	}
	return at, nil
}

// inUTC rewrites the beginning and the end of a day or a time for the command line and its parsers,
// which read UTC. Any other text stays as it is.
func (z timeZone) inUTC(text string) (first, last string) {
	begin, end, isLocal := z.span(text)
	if !isLocal || z.get() == time.UTC {
		return text, text
	}
	return begin.Format(time.RFC3339), end.Format(time.RFC3339Nano)
}
