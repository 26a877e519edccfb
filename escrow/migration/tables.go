package migration

import (
	"bufio"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"cadastre/escrow/rdecsv"
	"cadastre/internal/textfile"
	"cadastre/registry"
)

// maxTitleLines is the number of lines searched for the headings.
const maxTitleLines = 20

// Tables are CSV files with a row for each object, under headings. Each may be "".
type Tables struct {
	Domains, Contacts, Hosts, Registrars string
	// Map is the TOML that maps the names in the files.
	Map string
}

// table is one of the files while it is read.
type table struct {
	kind    registry.ObjectKind
	mapping *tableMap
	// fields has those that each column gives.
	fields [][]string
}

func (s *Tables) read(m *importer) error {
	mapping, err := readTableMap(s.Map)
	if err != nil {
		return err
	}
	m.ranks, m.registrarIDs = []int{1}, mapping.registrarIDs
	for i, file := range []string{s.Registrars, s.Contacts, s.Hosts, s.Domains} {
		if file == "" {
			continue
		}
		if err := m.readTable(file, &table{kind: kinds[i], mapping: mapping}); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	for _, c := range mapping.columns {
		if !c.isFound && (c.kind == 0 || []string{s.Registrars, s.Contacts, s.Hosts, s.Domains}[slices.Index(kinds, c.kind)] != "") {
			m.obstruct("%s gives %q for %s, and there is no such column", s.Map, c.heading, c.field)
		}
	}
	return nil
}

func (m *importer) readTable(file string, t *table) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	in, err := rdecsv.Decoded(t.mapping.encoding, f)
	if err != nil {
		return err
	}
	text := bufio.NewReaderSize(textfile.Reader(in), readBytes)
	headings, separator, lines, err := t.findHeadings(text)
	if err != nil {
		return err
	}
	if t.isOfIDs(headings) {
		return m.readRegistrarIDs(file)
	}
	m.checkColumns(file, t, headings)
	at := m.place(file, 0)
	// Empty lines stand for those that were read, so that all are counted as the file has them.
	return rdecsv.EachRow(io.MultiReader(strings.NewReader(strings.Repeat("\n", lines)), text), separator, func(values []string, line int) error {
		at.line = line
		if slices.ContainsFunc(values, isFilled) && !slices.Equal(values, headings) && !strings.HasPrefix(values[0], "# ") {
			m.found(t.row(at.sibling(t.kind, "", roleObject), values))
		}
		return m.failed()
	})
}

func isFilled(value string) bool {
	value = strings.TrimSpace(value)
	return value != "" && value != "NULL" && value != `\N` // as databases write nothing
}

func (t *table) key() string {
	if t.kind == registry.KindContact || t.kind == registry.KindRegistrar {
		return "id"
	}
	return "name"
}

// isOfIDs reports whether the file maps the ids of registrars, as it does for deposits.
func (t *table) isOfIDs(headings []string) bool {
	return t.kind == registry.KindRegistrar && len(headings) == 2 && normalizeWord(headings[0]) == "old" && normalizeWord(headings[1]) == "new"
}

// findHeadings reads up to the line that names the column of the objects' names, which also shows
// what divides columns.
func (t *table) findHeadings(text *bufio.Reader) (headings []string, separator rune, lines int, err error) {
	for lines = 1; lines <= maxTitleLines; lines++ {
		line, err := text.ReadSlice('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, 0, 0, fmt.Errorf("look for the headings: %w", err)
		}
		for _, separator := range ",;\t|" {
			row := csv.NewReader(strings.NewReader(string(line)))
			row.Comma, row.TrimLeadingSpace = separator, separator > ' '
			headings, _ := row.Read() // with another separator it need not be a row
			if t.nameColumns(headings); t.columnsOf(t.key()) > 0 || t.isOfIDs(headings) {
				return headings, separator, lines, nil
			}
		}
	}
	return nil, 0, 0, fmt.Errorf("none of the first lines has the heading %q; the map says what the column is called: %s = 'Theirs' under [%ss]", t.key(), t.key(), t.kind)
}

func (t *table) nameColumns(headings []string) {
	t.fields = t.mapping.columnFields(t.kind, headings)
	if at := slices.IndexFunc(t.fields, func(fields []string) bool { return slices.Equal(fields, []string{"name"}) }); at >= 0 &&
		t.kind == registry.KindContact && t.columnsOf("id") == 0 && t.columnsOf("name_int")+t.columnsOf("name_loc") > 0 {
		t.fields[at] = []string{"id"} // as lists and `show` call it
	}
}

func (t *table) columnsOf(field string) (n int) {
	for _, fields := range t.fields {
		if slices.Contains(fields, field) {
			n++
		}
	}
	return n
}

func (m *importer) checkColumns(file string, t *table, headings []string) {
	for i, fields := range t.fields {
		if len(fields) == 0 && isFilled(headings[i]) {
			m.note(nil, "%s: the column %q is not taken over; the map can say which fact it is", file, headings[i])
		}
		for _, field := range fields {
			if !isList(field) && t.columnsOf(field) > 1 {
				m.obstruct("%s: %q is one of several columns for %s, which has one value", file, headings[i], field)
			}
			if field == "address" || strings.HasPrefix(field, "address_") {
				m.note(nil, "%s: city, province and postal code are guessed from the commas in %q; columns of their own are exact", file, headings[i])
			}
		}
	}
	needed := map[registry.ObjectKind][]string{registry.KindDomain: {"sponsor", "expires_at"}, registry.KindHost: {"sponsor"}, registry.KindContact: {"sponsor", "email"}}
	for _, field := range needed[t.kind] {
		if t.columnsOf(field) == 0 {
			m.obstruct("%s has no column %s; the map says what it is called: %s = 'Theirs' under [%ss]", file, field, field, t.kind)
		}
	}
	if t.kind == registry.KindDomain && t.columnsOf("name_servers")+t.columnsOf("host_attributes") == 0 {
		m.note(nil, "%s has no column name_servers: none of the domains will be in the zone", file)
	}
	if t.kind == registry.KindDomain && t.columnsOf("created_at") == 0 {
		m.note(nil, "%s has no column created_at: the domains count as registered now", file)
	}
}

// isList reports whether several columns can give the fact.
func isList(field string) bool {
	return slices.Contains([]string{"statuses", "name_servers", "host_attributes", "addresses", "ds", "key", "grace"}, field) ||
		strings.HasPrefix(field, "street") || strings.HasPrefix(field, "contact_")
}

func (t *table) row(r *record, values []string) *record {
	for i, value := range values {
		switch {
		case !isFilled(value):
		case i >= len(t.fields):
			r.problem = fmt.Sprintf("the row has %d values under %d headings: one that holds the separator needs quotes", len(values), len(t.fields))
		default:
			for _, field := range t.fields[i] {
				t.cell(r, field, strings.TrimSpace(value))
			}
		}
	}
	return r
}

func (t *table) cell(r *record, field, value string) {
	dividers := ""
	switch {
	case strings.HasSuffix(field, "_at"):
		for _, layout := range [...]string{t.mapping.dateLayout, "2006-1-2", "2006/1/2", "20060102", "2-Jan-2006", "2 Jan 2006", "Jan 2, 2006", "2 January 2006", "January 2, 2006"} {
			if at, ok := parseTime(value, cmp.Or(layout, time.DateOnly), t.mapping.place); ok {
				value = at.UTC().Format(time.RFC3339Nano)
				break
			}
		}
	case field == "statuses":
		value = t.mapping.translate(value)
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
		r.set(field, part)
	}
}
