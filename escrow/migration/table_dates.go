package migration

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"cadastre/internal/timetext"
)

// wordInDate matches a day, a word and a year.
var wordInDate = regexp.MustCompile(`^\d\d?\D*\pL{2}\D*(\d\d){1,2}$`)

// dateFormat is a form of dates, such as DD.MM.YYYY, with its layout for the package time.
type dateFormat struct{ text, layout string }

// takeDateFormat adds a format of the map. It refuses one that could be confused with an earlier one.
func (w *tableMap) takeDateFormat(text string) error {
	layout, err := dateLayout(text)
	if err != nil {
		return err
	}
	format := dateFormat{text: text, layout: layout}
	if slices.ContainsFunc(w.dateFormats, format.isConfusable) {
		return errors.New("some of the formats read the same dates differently: keep one of those")
	}
	w.dateFormats = append(w.dateFormats, format)
	return nil
}

// isConfusable reports whether two formats read some text as different days.
func (f dateFormat) isConfusable(other dateFormat) bool {
	sample := time.Date(2010, time.November, 12, 0, 0, 0, 0, time.UTC)
	misreads := func(writer, reader dateFormat) bool {
		read, err := time.Parse(reader.layout, sample.Format(writer.layout))
		return err == nil && !read.Equal(sample)
	}
	return misreads(f, other) || misreads(other, f)
}

// dateLayout translates a form such as DD.MM.YYYY.
func dateLayout(format string) (string, error) {
	day := "2"
	month := "1"
	// without separators, day and month have two digits each
	if format = strings.ToUpper(format); strings.Trim(format, "YMD") == "" {
		day = "02"
		month = "01"
	}
	layout := strings.NewReplacer("YYYY", "2006", "YY", "06", "MMM", "Jan", "MM", month, "DD", day).Replace(format)
	sample := time.Date(2027, time.November, 23, 0, 0, 0, 0, time.UTC)
	if read, err := time.Parse(layout, sample.Format(layout)); err != nil || !read.Equal(sample) || strings.Contains(layout, ":") {
		return "", errors.New("want the date alone, of DD, MM or MMM, and YYYY or YY, such as 'DD.MM.YYYY'; a time of day after it is understood")
	}
	return strings.TrimSuffix(layout, "."), nil
}

// parseInLayout reads a date with or without a final dot.
func parseInLayout(value, layout string, place *time.Location) (time.Time, bool) {
	at, isRead := timetext.ParseLayout(value, layout, place)
	if !isRead {
		at, isRead = timetext.ParseLayout(value, layout+".", place)
	}
	return at.UTC(), isRead
}

// parseDate reads a date in one of the map's formats, or in one that needs no map. Its month may be
// a word of another language than English.
func (w *tableMap) parseDate(value string) (time.Time, bool) {
	at, isRead := w.parseEnglishDate(value)
	if isRead {
		return at, true
	}
	english := w.months.InEnglish(value)
	if english == "" {
		return time.Time{}, false
	}
	return w.parseEnglishDate(english)
}

func (w *tableMap) parseEnglishDate(value string) (time.Time, bool) {
	for _, format := range w.dateFormats {
		at, isRead := parseInLayout(value, format.layout, w.place)
		if isRead {
			return at, true
		}
	}
	return timetext.ParseCell(value, w.place)
}

// timestamp returns a date of the tables in the form of RFC 3339. If it cannot be read, the record
// gets a problem, either here or when it takes the value.
func (w *tableMap) timestamp(r *record, field, value string) string {
	if strings.HasPrefix(value, "0000-00-00") { // MySQL's way of writing "no date"
		return ""
	}
	if at, ok := w.parseDate(value); ok {
		return w.days.instant(value, at).Format(time.RFC3339Nano)
	}
	plain := printable(value)
	if wordInDate.MatchString(plain) && !w.isDate(plain) && w.months.InEnglish(plain) == "" {
		const wanted = "a date, and its word is no month or could be several: give the language = 'xx' at the top of the map, or translate it under [values.%s]"
		r.fail(field, plain, fmt.Sprintf(wanted, field))
		return ""
	}
	if len(w.dateFormats) > 0 && plain != "" && !w.isDate(plain) && !dayNumber.MatchString(plain) {
		var formats []string
		for _, format := range w.dateFormats {
			formats = append(formats, format.text)
		}
		const wanted = "a date in the map's date_format, %s; that can be a list, and the map can translate single dates under [values.%s]"
		r.fail(field, plain, fmt.Sprintf(wanted, strings.Join(formats, " or "), field))
		return ""
	}
	return value
}

func (w *tableMap) isDate(value string) bool {
	_, isRead := w.parseDate(value)
	return isRead
}

// period returns a value such as "auto-renew until 2027-03-01" with the time that its date stands for.
func (w *tableMap) period(value string) string {
	name, end, _ := strings.Cut(strings.TrimSpace(value), " until ")
	day, err := time.Parse(time.DateOnly, end)
	if err != nil {
		return value
	}
	return name + " until " + w.days.instant(end, day).Format(time.RFC3339)
}
