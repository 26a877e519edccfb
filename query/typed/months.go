package typed

import (
	_ "embed" // for the names of the months
	"regexp"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

//go:embed months.txt
var monthNames string

// minMonthLetters is the shortest beginning of a name that counts as an abbreviation.
const minMonthLetters = 3

// The parts of a date whose month is a word. What follows may be a time of day.
const (
	dayPart   = `(?P<day>\d\d?)(?:\.?[º°]|er|ᵉʳ|st|nd|rd|th|ro|e)?`
	monthPart = `(?P<month>\pL[\pL\pM]*(?: \pL[\pL\pM]*)??)`
	yearPart  = `(?P<year>\d{4}|\d\d)(?: ?[rгр]\.?| года| року)?`
	restPart  = `\.?(?P<rest>(?: .*)?)$`
)

var datesWithWords = []*regexp.Regexp{
	regexp.MustCompile(`(?i)^` + dayPart + `(?:\.? ?(?:de |d')?|(?P<mark>[/-]))` + monthPart + `\.?(?:,? ?(?:del? )?|[/-])` + yearPart + restPart),
	regexp.MustCompile(`(?i)^` + monthPart + `\.? ` + dayPart + `,? (?:del? )?(?P<year>\d{4})` + restPart),
	regexp.MustCompile(`(?i)^(?P<year>\d{4})(?:\.? |[./-])` + monthPart + `\.?[ /-]?` + dayPart + restPart),
}

// Months reads the names of months in many languages. Its zero value is ready for use.
type Months struct {
	// Language is a code such as "hr". It decides on a word that is another month elsewhere, as
	// "listopad" is.
	Language string
	// meanings has, in this order, the words of that language, their beginnings, and the same for
	// all languages. A word for several months has the value 0.
	meanings []map[string]time.Month
}

// InEnglish rewrites a date such as "1er févr. 2027" as "1 Feb 2027". One with a year of two digits
// keeps its slashes or hyphens, and the order of its numbers. The result is "" if the text is no
// such date, or if its word could be several months.
func (m *Months) InEnglish(date string) string {
	date = plain(date)
	for _, pattern := range datesWithWords {
		match := pattern.FindStringSubmatch(date)
		if match == nil {
			continue
		}
		part := func(name string) string { return match[pattern.SubexpIndex(name)] }
		month := m.named(part("month"))
		if month == 0 {
			return ""
		}
		mark := " "
		if len(part("year")) == 2 && part("mark") != "" {
			mark = part("mark")
		}
		return part("day") + mark + month.String()[:3] + mark + part("year") + part("rest")
	}
	return ""
}

func (m *Months) named(word string) time.Month {
	if m.meanings == nil {
		m.meanings = append(monthMeanings(m.Language+":"), monthMeanings("")...)
	}
	word = WithoutAccents(strings.ToLower(word))
	for _, meanings := range m.meanings {
		if month, found := meanings[word]; found {
			return month
		}
	}
	return 0
}

// monthMeanings returns the months by the words, and by the beginnings of the words, in the lines
// of monthNames that have the prefix.
func monthMeanings(prefix string) []map[string]time.Month {
	words := map[string]time.Month{}
	beginnings := map[string]time.Month{}
	add := func(meanings map[string]time.Month, word string, month time.Month) {
		if other, found := meanings[word]; found && other != month {
			month = 0
		}
		meanings[word] = month
	}
	for line := range strings.Lines(monthNames) {
		if !strings.HasPrefix(line, prefix) || strings.HasPrefix(line, "#") {
			continue
		}
		_, year, _ := strings.Cut(WithoutAccents(strings.TrimSpace(line)), ": ")
		for i, names := range strings.Split(year, "; ") {
			for name := range strings.SplitSeq(names, ",") {
				add(words, name, time.Month(i+1))
				letters := []rune(name)
				for length := minMonthLetters; length < len(letters); length++ {
					add(beginnings, string(letters[:length]), time.Month(i+1))
				}
			}
		}
	}
	return []map[string]time.Month{words, beginnings}
}

// WithoutAccents removes the marks on letters, which people often leave out, and Turkish ı gets a dot.
func WithoutAccents(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		if r == 'ı' {
			return 'i'
		}
		return r
	}, norm.NFD.String(text))
}
