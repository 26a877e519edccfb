package texts

import (
	"strconv"
	"strings"

	"golang.org/x/text/feature/plural"
	"golang.org/x/text/language"
)

// The endings of the keys of the texts for a number of years. A language has the texts for two and
// for few years only if its grammar needs them.
const (
	oneYear   = ".one_year"
	twoYears  = ".two_years"
	fewYears  = ".few_years"
	manyYears = ".many_years"
)

// Years returns the text of a table for a number of years, in the form that the Unicode CLDR gives the language for it.
func (l Locale) Years(table string, years int, pairs ...string) string {
	key := table + manyYears
	switch form := plural.Cardinal.MatchPlural(language.Make(l.Language), years, 0, 0, 0, 0); {
	case years == 1:
		key = table + oneYear
	case form == plural.Two && l.find(table+twoYears) != "":
		key = table + twoYears
	case form == plural.Few && l.find(table+fewYears) != "":
		key = table + fewYears
	}
	return l.Text(key, append([]string{"years", strconv.Itoa(years)}, pairs...)...)
}

// englishKey returns the key of the English text that a text translates.
func englishKey(key string) string {
	return strings.NewReplacer(twoYears, manyYears, fewYears, manyYears).Replace(key)
}
