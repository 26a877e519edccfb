package migration

import (
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"cadastre/query/texts"
	"cadastre/query/typed"
	"cadastre/registry"
)

// This file reads what people type into tables in several ways, so that a map needs no line for each.

// removeWWW takes www.shop.xx for shop.xx.
func (m *importer) removeWWW(r *record) {
	if r.kind() != registry.KindDomain {
		return
	}
	isTLD := func(name registry.DomainName) bool { return m.TLDs[name] != nil }
	if name := string(typed.WithoutWWW(registry.DomainName(r.GetKey()), isTLD)); name != r.GetKey() {
		r.Key = name
		m.note(r, "its row has www. before the name")
	}
}

// foldRegistrar returns the same text for names that differ only in capitals and spaces.
func foldRegistrar(name string) string { return strings.ReplaceAll(foldSpelling(name), " ", "") }

func (w *tableMap) listRegistrar(id string) {
	if len(w.listedRegistrars) < maxRegistrars {
		w.listedRegistrars[id] = true
	}
}

// foldRegistrars sets foldedRegistrars. The lines of the map come before the ids that are here. A
// spelling that could be several registrars stands for none.
func (w *tableMap) foldRegistrars(here map[registry.RegistrarID]*registry.Registrar) {
	ownIDs := map[string]string{}
	for id := range here {
		ownIDs[string(id)] = string(id)
	}
	w.foldedRegistrars = map[string]string{}
	for _, ids := range []map[string]string{ownIDs, w.registrarIDs} {
		isSeen := map[string]bool{}
		for name, id := range ids {
			folded := foldRegistrar(name)
			if isSeen[folded] && w.foldedRegistrars[folded] != id {
				id = ""
			}
			w.foldedRegistrars[folded] = id
			isSeen[folded] = true
		}
	}
}

// matchSpellings maps the registrars of a row that are known only in other capitals. One that has
// exactly this id, here or in the table of registrars, is a registrar of its own.
func (m *importer) matchSpellings(w *tableMap, r *record) {
	for _, name := range registrarFields(r) {
		isExact := *name == "" || m.registrarIDs[*name] != "" || m.Registrars[registry.RegistrarID(*name)] != nil || w.listedRegistrars[*name]
		if isExact || len(m.registrarIDs) >= maxRegistrars {
			continue
		}
		if id := w.foldedRegistrars[foldRegistrar(*name)]; id != "" {
			m.registrarIDs[*name] = id
			m.note(nil, "the registrar %.*q is taken to be %q, since capitals and spaces do not count", maxQuotedChars, *name, id)
		}
	}
}

// languageOf returns the language that most people of a country speak, or "" without a country.
func languageOf(country string) string {
	if country == "" {
		return ""
	}
	base, _ := language.Make("und-" + country).Base()
	return base.String()
}

// cellReader reads the values of addresses that only tables have.
type cellReader struct {
	language string
	// countries has the result of countryCode for up to maxCountryNames names.
	countries map[string]string
}

// maxCountryNames allows each country four spellings. A column with more has something else.
const maxCountryNames = 1000

// countryCode returns that of a country's name, or "" unless the name means exactly one. The name
// may be in the language of the tables or of that country, or in one that many countries share.
func (c *cellReader) countryCode(name string) string {
	if code, found := c.countries[name]; found || len(c.countries) == maxCountryNames {
		return code
	}
	var codes []string
	for _, tag := range []string{c.language, "ar", "de", "es", "fr", "it", "nl", "pt", "ru"} {
		if code := (texts.Locale{Language: tag}).CountryCode(name); registry.IsContactCountry(code) {
			codes = append(codes, code)
		}
	}
	if code, err := typed.Country(name, texts.Locale{Language: texts.English}); err == nil {
		codes = append(codes, code)
	}
	c.countries[name] = ""
	if len(slices.Compact(codes)) == 1 {
		c.countries[name] = codes[0]
	}
	return c.countries[name]
}

// savedAsFraction matches a whole number that a program has written with decimals.
var savedAsFraction = regexp.MustCompile(`^(\d+)[.,]00?$`)

// readAddressCells reads the country and the postal code of a table's row. Either may be nil.
func (m *importer) readAddressCells(r *record, country, postalCode *string) {
	if m.cells == nil {
		return
	}
	if country != nil && len(*country) > 2 {
		if code := m.cells.countryCode(*country); code != "" {
			m.note(r, "its country %q becomes %q", *country, code)
			*country = code
		}
	}
	if postalCode == nil {
		return
	}
	if match := savedAsFraction.FindStringSubmatch(*postalCode); match != nil {
		m.loseNamed(lossPostal, r, "the postal code %.*q becomes %.*s; it was saved as a number, so check that it had no zero in front",
			maxQuotedChars, *postalCode, maxQuotedChars, match[1])
		*postalCode = match[1]
	}
}
