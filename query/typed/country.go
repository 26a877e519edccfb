package typed

import (
	"strings"

	"golang.org/x/text/language"

	"cadastre/query/texts"
	"cadastre/registry"
)

// everydayCountries are names in common use that the Unicode CLDR does not give.
var everydayCountries = map[string]string{
	"UK": "GB", "GREAT BRITAIN": "GB", "ENGLAND": "GB", "SCOTLAND": "GB", "WALES": "GB", "NORTHERN IRELAND": "GB",
	"HOLLAND": "NL", "UNITED STATES OF AMERICA": "US", "CZECH REPUBLIC": "CZ",
}

// Country returns the code of a country. It reads codes of two and three letters, and the country's
// name in the reader's language, in English and in the country's own language.
func Country(text string, reader texts.Locale) (string, error) {
	name := strings.Join(strings.Fields(Text(text)), " ")
	if article, rest, _ := strings.Cut(name, " "); strings.EqualFold(article, "the") {
		name = rest
	}
	code := reader.CountryCode(name)
	if registry.IsContactCountry(code) {
		return code, nil
	}
	if everyday := everydayCountries[code]; everyday != "" {
		return everyday, nil
	}
	var found []string
	for _, country := range registry.ContactCountries() {
		region, _ := language.ParseRegion(country) // all these codes are regions
		own, _ := language.Make("und-" + country).Base()
		if (region.ISO3() == code && code != "ZZZ") || strings.EqualFold(texts.Locale{Language: own.String()}.Country(country), name) {
			found = append(found, country)
		}
	}
	if len(found) != 1 {
		return "", unreadable(text, "is no country. Write its name or its two letters, such as Germany or DE")
	}
	return found[0], nil
}
