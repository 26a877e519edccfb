package texts

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"cadastre/registry"
)

// Locale writes texts, dates and numbers for one reader.
type Locale struct {
	Catalogue Catalogue
	Language  string
	// Zone is nil for UTC.
	Zone *time.Location
}

// find returns the text with the key in the reader's language, or "". It falls back to the general
// language, such as "de" for "de-ch", but not to English.
func (l Locale) find(key string) string {
	general, _, _ := strings.Cut(l.Language, "-")
	return cmp.Or(l.Catalogue[l.Language][key], l.Catalogue[general][key])
}

// Has reports whether the reader's language has a text with the key.
func (l Locale) Has(key string) bool { return l.find(key) != "" }

// Text returns a text with its placeholders filled from pairs of name and value. It is in English if
// the language lacks it. In a language that is written from right to left, each value keeps its own direction.
func (l Locale) Text(key string, pairs ...string) string {
	if len(pairs) > 0 && l.IsRightToLeft() {
		pairs = slices.Clone(pairs)
		for i := 1; i < len(pairs); i += 2 {
			pairs[i] = l.Isolate(pairs[i])
		}
	}
	return l.fill(key, pairs...)
}

// Isolate keeps right-to-left text from reordering a name or number that stands in it (Unicode Standard Annex 9, section 2.4).
func (l Locale) Isolate(value string) string {
	if value == "" || !l.IsRightToLeft() {
		return value
	}
	return "\u2068" + value + "\u2069"
}

func (l Locale) fill(key string, pairs ...string) string {
	text := cmp.Or(l.find(key), l.Catalogue[English][key], key)
	if len(pairs) == 0 {
		return text
	}
	pairs = slices.Clone(pairs)
	for i := 0; i < len(pairs); i += 2 {
		pairs[i] = "{" + pairs[i] + "}"
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// Date writes the day of an instant, and "" for the zero time.
func (l Locale) Date(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	at = at.In(cmp.Or(l.Zone, time.UTC))
	return l.fill("site.date", "year", at.Format("2006"), "month", at.Format("01"), "day", at.Format("02"))
}

// LongDate is like Date, but with the name of the month. For a language that lacks the texts for
// this, it returns Date, so that no English word appears.
func (l Locale) LongDate(at time.Time) string {
	at = at.In(cmp.Or(l.Zone, time.UTC))
	month := l.find("month." + strings.ToLower(at.Month().String()))
	if at.IsZero() || month == "" || l.find("site.long_date") == "" {
		return l.Date(at)
	}
	return l.fill("site.long_date", "year", at.Format("2006"), "month", month, "day", at.Format("2"))
}

// Time writes an instant to the minute, with its zone, and "" for the zero time.
func (l Locale) Time(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return l.Text("site.time", "date", l.LongDate(at), "time", Clock(at.In(cmp.Or(l.Zone, time.UTC))))
}

// Clock writes the time of day with its zone, as 09:19 CET. A zone without an abbreviation is written as UTC+04:00.
func Clock(at time.Time) string {
	if name, _ := at.Zone(); strings.ContainsAny(name, "+-") {
		return at.Format("15:04 UTC-07:00")
	}
	return at.Format("15:04 MST")
}

// Number gives a decimal number the language's decimal mark.
func (l Locale) Number(decimal string) string {
	return strings.Replace(decimal, ".", l.Text("site.decimal_mark"), 1)
}

// Country returns the name of a country: the operator's, else that of the Unicode CLDR, else its code.
func (l Locale) Country(code string) string { return l.countryIn(l.countryNames(), code) }

// CountryCode is the reverse of Country, and ignores case. It takes English names too. A text that
// is a code, or is not the name of exactly one country, is returned in capitals.
func (l Locale) CountryCode(text string) string {
	capitals := strings.ToUpper(text)
	if registry.IsContactCountry(capitals) {
		return capitals
	}
	names := l.countryNames()
	english := display.English.Regions()
	var found []string
	for _, code := range registry.ContactCountries() {
		if strings.EqualFold(l.countryIn(names, code), text) || strings.EqualFold(Locale{}.countryIn(english, code), text) {
			found = append(found, code)
		}
	}
	if len(found) != 1 {
		return capitals
	}
	return found[0]
}

// countryNames returns those of the Unicode CLDR, or nil if it has none in the language.
func (l Locale) countryNames() display.Namer {
	base, _ := language.Macro.Make(l.Language).Base()
	if !slices.Contains(display.Supported.BaseLanguages(), base) { // the library would take another language, often English
		return nil
	}
	return display.Regions(language.Make(l.Language))
}

func (l Locale) countryIn(names display.Namer, code string) string {
	if own := l.find(countryTable + "." + code); own != "" {
		return own
	}
	region, err := language.ParseRegion(code)
	if err != nil || names == nil || !registry.IsContactCountry(code) {
		return code
	}
	return cmp.Or(names.Name(region), code)
}

// IsEnglish reports whether the language is English, of any country.
func (l Locale) IsEnglish() bool { return strings.HasPrefix(l.Language+"-", English+"-") }

// IsRightToLeft reports whether the language's script is written from right to left.
func (l Locale) IsRightToLeft() bool {
	script, _ := language.Make(l.Language).Script()
	return slices.Contains([]string{"Adlm", "Arab", "Hebr", "Nkoo", "Rohg", "Syrc", "Thaa"}, script.String())
}
