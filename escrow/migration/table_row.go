package migration

import (
	"crypto/sha256"
	"encoding/binary"
	"regexp"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// shownSeconds matches a number as a sheet may show it, such as "3 600 s".
var shownSeconds = regexp.MustCompile(`^(\d+|\d{1,3}( \d{3})+)( ?s)?$`)

// unusedColumn blocks the import because of a column that has filledCells values, supplies no
// field, and is not ignored by the map. column is the column's description, ready to be put into a
// message.
func (m *importer) unusedColumn(file, column string, filledCells int) {
	m.lacksMap = true
	m.obstruct("%s: the column %s is not taken over, and has %d values; say in the map which field it is, or list it under ignore", file, column, filledCells)
}

func (m *importer) checkColumns(file string, t *table, headings []string) {
	if _, hasEarlierSheet := m.omitted[t.kind]; !hasEarlierSheet {
		m.omitted[t.kind] = t.omitted()
		m.omittedColumns[t.kind] = t.omittedColumns()
	}
	m.omitted[t.kind] &= t.omitted()
	m.omittedColumns[t.kind] &= t.omittedColumns()
	for i, fields := range t.fields {
		for _, field := range fields {
			if !isList(field) && t.columnsOf(field) > 1 {
				m.obstruct("%s: %q is one of several columns for %s, which has one value", file, headings[i], field)
			}
			if field == "address" || strings.HasPrefix(field, "address_") {
				m.note(nil, "%s: city, province and postal code are guessed from the commas in %q; columns of their own are exact", file, headings[i])
			}
		}
	}
	needed := map[registry.ObjectKind][]string{
		registry.KindDomain: {"sponsor", "expires_at"}, registry.KindHost: {"sponsor"}, registry.KindContact: {"sponsor", "email"},
	}
	for _, field := range needed[t.kind] {
		switch {
		case t.columnsOf(field) > 0 || m.defaults[field] != "":
		case t.kind == registry.KindContact && m.hasHolders:
			if field != "sponsor" { // a holder gets the sponsor of its domain
				m.obstruct("%s has no column %s%s; the map says what it is called, or gives a stand-in: %s = '...' under [defaults]", file, holderPrefix, field, field)
			}
		case field == "sponsor":
			m.obstruct("%s has no column sponsor; the map says what it is called: sponsor = 'Theirs' under [%ss]; or --registrar ID gives one for all rows",
				file, t.kind)
		default:
			m.obstruct("%s has no column %s; the map says what it is called: %s = 'Theirs' under [%ss]", file, field, field, t.kind)
		}
	}
	if t.kind == registry.KindDomain {
		m.hasOnlyAttributes = t.columnsOf("name_servers") == 0 && t.columnsOf("host_attributes") > 0
	}
	if t.kind == registry.KindContact && m.omitted[t.kind]&core.FactPostal != 0 {
		m.note(nil, "%s has no column city: contacts that are here already keep their names and postal addresses", file)
	}
	if t.kind == registry.KindDomain && t.columnsOf("created_at") == 0 {
		m.note(nil, "%s has no column created_at: the domains count as registered now", file)
	}
}

// isList reports whether several columns can give the fact.
func isList(field string) bool {
	field = strings.TrimPrefix(field, holderPrefix)
	return slices.Contains([]string{"statuses", "name_servers", "host_attributes", "addresses", "ds", "key", "grace"}, field) ||
		strings.HasPrefix(field, "street") || strings.HasPrefix(field, "contact_")
}

// digest returns a number that only rows share which are equal in all imported columns. It is never 0.
func (t *table) digest(r *record, values []string) uint64 {
	var cells []byte
	for i, value := range values {
		for _, field := range t.fields[i] { // another sheet may have other columns
			if field == "name" && t.kind == registry.KindDomain {
				value = r.GetKey()
			}
			cells = append(cells, field...)
			cells = binary.AppendUvarint(cells, uint64(len(value)))
			cells = append(cells, value...)
		}
	}
	sum := sha256.Sum256(cells)
	return binary.BigEndian.Uint64(sum[:]) | 1
}

// row fills the record from a row that has a value for each heading.
func (t *table) row(r *record, values []string) *record {
	identity := "" // is set last, since it depends on the kind and the country
	for i, value := range values {
		if !isFilled(value) {
			continue
		}
		for _, field := range t.fields[i] {
			ours := t.cellText(r, field, value)
			if field == "identity" {
				identity = printable(ours)
			} else {
				t.cell(r, field, ours)
			}
		}
	}
	r.set("identity", t.mapping.wholeIdentity(r, identity))
	return r
}

func (t *table) cell(r *record, field, value string) {
	dividers := ""
	switch {
	case strings.HasSuffix(field, "_at"):
		value = t.mapping.timestamp(r, field, value)
	case field == "statuses":
		value = t.mapping.translate(value)
	case (strings.HasPrefix(field, "ttl_") || field == "max_sig_life_seconds") && shownSeconds.MatchString(value):
		value = strings.NewReplacer(" ", "", "s", "").Replace(value)
	case field == "ds" || field == "key":
		dividers = "\n;|,"
	case field == "grace" || field == "host_attributes":
		dividers = "\n;|"
	case strings.HasPrefix(field, "contact_"):
		dividers = "\n;|, "
	case strings.HasPrefix(field, "street"):
		dividers = "\n"
	}
	for part := range strings.FieldsFuncSeq(value, func(c rune) bool { return strings.ContainsRune(dividers, c) }) {
		if field == "grace" {
			part = t.mapping.period(part)
		}
		r.set(field, part)
	}
}
