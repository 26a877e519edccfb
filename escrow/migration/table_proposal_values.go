package migration

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/escrow"
	"cadastre/registry"
)

// maxProposedWords bounds the statuses and countries that a proposal lists. A column with more
// different values has something else.
const maxProposedWords = 300

// contactField returns the field of a contact that a column gives in a table of the kind, or "".
func contactField(kind registry.ObjectKind, field string) string {
	own, isOfHolder := strings.CutPrefix(field, holderPrefix)
	if kind != registry.KindContact && !isOfHolder {
		return ""
	}
	return withoutPostalForm(own)
}

// gap says how many rows of a table lack a value that each needs.
type gap struct {
	missing, rows int
}

// gapIn returns the rows that even the fullest of the columns leaves without a value.
func (s *sample) gapIn(columns []*column) gap {
	certain := 0
	for _, c := range columns {
		if !c.isDoubtful {
			certain = max(certain, c.filled)
		}
	}
	return gap{missing: s.rows - certain, rows: s.rows}
}

// contactGap returns the gap among contacts or holders that any of the fields would fill.
func (p *proposal) contactGap(fields ...string) gap {
	for _, t := range p.tables {
		hasContacts := len(t.columnsFor(func(field string) bool { return contactField(t.kind, field) != "" })) > 0
		if hasContacts {
			return t.gapIn(t.columnsFor(func(field string) bool { return slices.Contains(fields, contactField(t.kind, field)) }))
		}
	}
	return gap{}
}

func (p *proposal) expiryGap() gap {
	for _, t := range p.tables {
		if t.kind == registry.KindDomain {
			return t.gapIn(t.columnsFor(func(field string) bool { return field == "expires_at" }))
		}
	}
	return gap{}
}

// writeDefaults proposes stand-ins for what rows lack. Those that only a person can choose are
// commented out, and so are all while a column is undecided, since that may have the values.
func (p *proposal) writeDefaults() {
	var lines []string
	add := func(field, value string, isSettled bool, lack gap) {
		if lack.missing == 0 {
			return
		}
		line := fmt.Sprintf("%s = %q    # %d of %d rows have none", field, value, lack.missing, lack.rows)
		if p.hasOpenColumns {
			line += ", unless a column above has it"
		}
		if !isSettled || p.hasOpenColumns {
			line = "# " + line
		}
		lines = append(lines, line)
	}
	add("expires_at", p.now.AddDate(1, 0, 0).Format(time.DateOnly), false, p.expiryGap())
	add("name", "unknown", true, p.contactGap("name", "organization"))
	add("city", "unknown", true, p.contactGap("city", "address"))
	add("email", "", false, p.contactGap("email"))
	add("country_code", p.country, p.country != "", p.contactGap("country_code", "address"))
	if len(lines) > 0 {
		p.line("\n[defaults]\n# A row that lacks one of these values is refused, unless it gets a stand-in here.")
		p.line("%s", strings.Join(lines, "\n"))
	}
}

// writeStatuses lists those that EPP does not have.
func (p *proposal) writeStatuses() {
	var unknown []string
	isListed := map[string]bool{}
	for _, cell := range p.valuesFor(func(field string) bool { return field == "statuses" }) {
		for phrase := range statusPhrases(cell) {
			probe := (&record{}).sibling(registry.KindDomain, "", roleObject)
			probe.set("statuses", (&tableMap{}).translate(phrase))
			if probe.problem != "" && !isListed[normalizeWord(phrase)] {
				isListed[normalizeWord(phrase)] = true
				unknown = append(unknown, strings.TrimSpace(phrase))
			}
		}
	}
	if len(unknown) == 0 {
		return
	}
	p.line("\n[status_names]")
	p.line(`# Give each a status of EPP, and remove its #. "serverHold" keeps a name out of the zone, and "ok" is`)
	p.line(`# no status. A name that has only expired is "ok" too, since its date says so.`)
	for _, status := range unknown[:min(len(unknown), maxProposedWords)] {
		p.line(`# %s = "ok"`, quoted(status))
	}
}

// writeCountries lists the words in the columns of countries that the import does not read by itself.
func (p *proposal) writeCountries() {
	names := p.valuesFor(func(field string) bool {
		return strings.HasPrefix(strings.TrimPrefix(field, holderPrefix), "country_code")
	})
	var lines []string
	for _, name := range names {
		capitals := strings.ToUpper(name)
		switch code := p.cells.countryCode(capitals); {
		case escrow.IsCountry(capitals), code != "" && len(capitals) > 2:
		case code != "":
			lines = append(lines, fmt.Sprintf("%s = %q", quoted(name), code))
		default:
			lines = append(lines, fmt.Sprintf(`# %s = ""    # give it its code of two letters, and remove the #`, quoted(name)))
		}
	}
	if len(lines) > 0 {
		p.line("\n[values.country_code]\n%s", strings.Join(lines[:min(len(lines), maxProposedWords)], "\n"))
	}
}
