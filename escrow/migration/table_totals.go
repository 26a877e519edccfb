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
)

// isTotal reports whether a row of domains is a total or a caption. Such a row has neither a name
// nor an expiry, and at most one text beside its numbers. A single word may be a name without its
// TLD, so it needs a number. Columns that the import does not use can have any text.
func (t *table) isTotal(values []string) bool {
	if t.kind != registry.KindDomain {
		return false
	}
	for i, value := range values {
		if slices.Contains(t.fields[i], "name") && nameEnding.MatchString(value) {
			return false
		}
	}
	var texts []string
	hasNumber := false
	for i, value := range values {
		switch {
		case !isFilled(value):
		case slices.Contains(t.fields[i], "expires_at") && t.mapping.isDate(value):
			return false
		case totalValue.MatchString(value):
			hasNumber = true
		case len(t.fields[i]) > 0:
			texts = append(texts, value)
		}
	}
	hasOneCaption := len(texts) == 0 || len(texts) == 1 && (hasNumber || strings.Contains(texts[0], " "))
	return hasOneCaption && t.columnsOf("expires_at") > 0
}
