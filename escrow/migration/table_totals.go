package migration

import (
	"regexp"
	"slices"
	"strings"

	"cadastre/registry"
)

var (
	// nameEnding matches the TLD of anything that may be meant as a domain name.
	nameEnding = regexp.MustCompile(`\.\pL[\pL\pM]`)
	// totalValue matches a count or an amount, perhaps with its currency.
	totalValue = regexp.MustCompile(`^([A-Z]{3}|[^\pL\d]*) ?\d[\d.,'\pZ]*([A-Z]{3}|[^\pL\d]*)$`)
	// totalWord matches the words that label a total by themselves.
	totalWord = regexp.MustCompile(`(?i)^((sub-?)?totals?|sum):?$`)
	// keyRecord matches the numbers with which a DS record or a key begins.
	keyRecord = regexp.MustCompile(`\d+ +\d+ +\d+ +\S`)
)

// isRegistrable reports whether a word is a name directly below a level of this registry, and no
// level itself.
func (m *importer) isRegistrable(word string) bool {
	name := registry.DomainName(canonicalName(word))
	return !strings.ContainsAny(word, "@ ") && m.TLDs[name.Parent()] != nil && !m.isLevel(word)
}

// isLevel reports whether a word of a caption, such as ".co.xx:", names a TLD of this registry.
func (m *importer) isLevel(word string) bool {
	return m.TLDs[registry.DomainName(canonicalName(strings.Trim(word, ".:()")))] != nil
}

// mayBeName reports whether a cell has a word that may be meant as a domain name, and is no level.
func (m *importer) mayBeName(cell string) bool {
	return slices.ContainsFunc(strings.Fields(cell), func(word string) bool { return nameEnding.MatchString(word) && !m.isLevel(word) })
}

// isTotal reports whether a row of domains is a total or a caption. Such a row has neither a name
// nor an expiry, and at most one text beside its numbers. A single word may be a name without its
// TLD, so it needs a number unless it is a level or "Total". Columns that the import does not use
// can have any text.
func (m *importer) isTotal(t *table, values []string) bool {
	if t.kind != registry.KindDomain {
		return false
	}
	for i, value := range values {
		if slices.Contains(t.fields[i], "name") && m.mayBeName(value) {
			return false
		}
	}
	var texts []string
	hasNumber := false
	for i, value := range values {
		switch {
		case !isFilled(value):
		case isDelegationCell(t.fields[i], value): // the row continues the one above
			return false
		case slices.Contains(t.fields[i], "expires_at") && t.mapping.isDate(value):
			return false
		case len(t.fields[i]) > 0 && m.isRegistrable(value):
			return false
		case totalValue.MatchString(value):
			hasNumber = true
		case len(t.fields[i]) > 0:
			texts = append(texts, value)
		}
	}
	isCaption := func(text string) bool {
		return hasNumber || strings.Contains(text, " ") || m.isLevel(text) || totalWord.MatchString(text)
	}
	hasOneCaption := len(texts) == 0 || (len(texts) == 1 && isCaption(texts[0]))
	return hasOneCaption && t.columnsOf("expires_at") > 0
}

// isDelegationCell reports whether a cell has name servers, a DS record or a key in their column.
func isDelegationCell(fields []string, value string) bool {
	isOfServers := slices.Contains(fields, "name_servers") || slices.Contains(fields, "host_attributes")
	isOfKeys := slices.Contains(fields, "ds") || slices.Contains(fields, "key")
	return (isOfServers && nameEnding.MatchString(value)) || (isOfKeys && keyRecord.MatchString(value))
}

// reportTotal tells of a row that is left out. A name in one of its unused columns may be the
// registry's own in a footer, or may have slipped there, which only a person can tell.
func (m *importer) reportTotal(file string, line int, values []string) {
	const text = "%s:%d: the row has neither a name nor an expiry, and is left out as a total or a caption"
	if slices.ContainsFunc(values, m.isRegistrable) {
		m.askToDecide(nil, text+"; check it, since it has a domain name in a column that is not imported", file, line)
		return
	}
	m.note(nil, text, file, line)
}
