package migration

import (
	"maps"
	"slices"
	"strings"
	"time"

	"cadastre/query/typed"
)

// dateFormats returns the date formats that a proposal tries.
func dateFormats() []string {
	formats := []string{"YYYY.MM.DD", "MMM DD, YY"}
	for _, divider := range []string{".", "/", "-", " "} {
		for _, order := range []string{"DD MM YYYY", "MM DD YYYY", "DD MM YY", "MM DD YY", "YY MM DD", "DD MMM YYYY", "DD MMM YY"} {
			if divider != "." || strings.HasPrefix(order, "DD") { // those who write dots begin with the day
				formats = append(formats, strings.ReplaceAll(order, " ", divider))
			}
		}
	}
	return formats
}

// writeDateFormat proposes a date_format for the dates that cannot be read without one. A format is
// dropped if another one reads all its dates and more. If the others cannot be confused, they are
// chosen. Otherwise a person must choose.
func (p *proposal) writeDateFormat() {
	dates := p.valuesFor(func(field string) bool { return strings.HasSuffix(field, "_at") })
	plain := &tableMap{place: time.UTC, months: typed.Months{Language: p.cells.language}}
	dates = slices.DeleteFunc(dates, plain.isDate)
	readBy := datesByFormat(dates, &plain.months)
	needed := slices.DeleteFunc(dateFormats(), func(format string) bool { return !isNeeded(format, readBy) })
	switch {
	case len(dates) == 0:
		return
	case len(needed) == 0:
		p.line("# No format was found for dates such as %s. Give one, or translate them under [values.FIELD]:", quoted(dates[0]))
		p.line(`# date_format = "DD.MM.YYYY"`)
		return
	case len(needed) == 1:
		p.line("date_format = %q", needed[0])
	case canBeListed(needed):
		p.line("date_format = %s", quotedList(needed))
	default:
		p.line("# The dates can be read in several ways. Remove the # before the right format, or give a list of several:")
		for _, format := range needed {
			p.line("# date_format = %q", format)
		}
	}
	readable := map[string]bool{}
	for _, read := range readBy {
		maps.Copy(readable, read)
	}
	unread := slices.DeleteFunc(dates, func(date string) bool { return readable[date] })
	if len(unread) > 0 {
		p.line("# No format reads dates such as %s. Translate them under [values.FIELD].", quoted(unread[0]))
	}
}

// datesByFormat returns the dates that each format reads.
func datesByFormat(dates []string, months *typed.Months) map[string]map[string]bool {
	english := map[string]string{}
	for _, date := range dates {
		english[date] = months.InEnglish(date)
	}
	readBy := map[string]map[string]bool{}
	for _, format := range dateFormats() {
		readBy[format] = map[string]bool{}
		layout, _ := dateLayout(format) // all of these are valid
		for _, date := range dates {
			_, isRead := parseInLayout(date, layout, time.UTC)
			_, isReadInEnglish := parseInLayout(english[date], layout, time.UTC)
			if isRead || isReadInEnglish {
				readBy[format][date] = true
			}
		}
	}
	return readBy
}

// isNeeded reports whether a format reads some dates, and no other reads all of those and more.
func isNeeded(format string, readBy map[string]map[string]bool) bool {
	own := slices.Collect(maps.Keys(readBy[format]))
	for _, other := range readBy {
		lacksOne := slices.ContainsFunc(own, func(date string) bool { return !other[date] })
		if len(other) > len(own) && !lacksOne {
			return false
		}
	}
	return len(own) > 0
}

// canBeListed reports whether a map can have all the formats.
func canBeListed(formats []string) bool {
	mapping := &tableMap{}
	return !slices.ContainsFunc(formats, func(format string) bool { return mapping.takeDateFormat(format) != nil })
}
