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

// maxTitleLines is how far down the headings are looked for.
const maxTitleLines = 20

// Tables are CSV files with a row for each object, under headings. Each may be "".
type Tables struct {
	Domains, Contacts, Hosts, Registrars string
	// Map says in TOML what the files call things.
	Map string
}

// table is one of the files while it is read.
type table struct {
	kind  registry.ObjectKind
	words *tableMap
	// facts has those that each column gives.
	facts [][]string
}

func (s *Tables) read(m *takeover) error {
	words, err := readTableMap(s.Map)
	if err != nil {
		return err
	}
	m.ranks, m.registrarIDs = []int{1}, words.registrarIDs
	for i, file := range []string{s.Registrars, s.Contacts, s.Hosts, s.Domains} {
		if file == "" {
			continue
		}
		if err := m.readTable(file, &table{kind: kinds[i], words: words}); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	for _, c := range words.columns {
		if !c.isFound && (c.kind == 0 || []string{s.Registrars, s.Contacts, s.Hosts, s.Domains}[slices.Index(kinds, c.kind)] != "") {
			m.obstruct("%s gives %q for %s, and there is no such column", s.Map, c.heading, c.fact)
		}
	}
	return nil
}

func (m *takeover) readTable(file string, t *table) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	in, err := rdecsv.Decoded(t.words.encoding, f)
	if err != nil {
		return err
	}
	text := bufio.NewReaderSize(textfile.Reader(in), readOctets)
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
			m.found(t.row(at.beside(t.kind, "", roleWhole), values))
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

// isOfIDs says whether the file maps the ids of registrars, as it does for deposits.
func (t *table) isOfIDs(headings []string) bool {
	return t.kind == registry.KindRegistrar && len(headings) == 2 && plain(headings[0]) == "old" && plain(headings[1]) == "new"
}

// findHeadings reads up to the line that names the column of the objects' names, which also shows what divides columns.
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
	t.facts = t.words.factsOf(t.kind, headings)
	if at := slices.IndexFunc(t.facts, func(facts []string) bool { return slices.Equal(facts, []string{"name"}) }); at >= 0 &&
		t.kind == registry.KindContact && t.columnsOf("id") == 0 && t.columnsOf("name_int")+t.columnsOf("name_loc") > 0 {
		t.facts[at] = []string{"id"} // as lists and `show` call it
	}
}

func (t *table) columnsOf(fact string) (n int) {
	for _, facts := range t.facts {
		if slices.Contains(facts, fact) {
			n++
		}
	}
	return n
}

func (m *takeover) checkColumns(file string, t *table, headings []string) {
	for i, facts := range t.facts {
		if len(facts) == 0 && isFilled(headings[i]) {
			m.note(nil, "%s: the column %q is not taken over; the map can say which fact it is", file, headings[i])
		}
		for _, fact := range facts {
			if !isList(fact) && t.columnsOf(fact) > 1 {
				m.obstruct("%s: %q is one of several columns for %s, which has one value", file, headings[i], fact)
			}
			if fact == "address" || strings.HasPrefix(fact, "address_") {
				m.note(nil, "%s: city, province and postal code are guessed from the commas in %q; columns of their own are exact", file, headings[i])
			}
		}
	}
	needed := map[registry.ObjectKind][]string{registry.KindDomain: {"sponsor", "expires_at"}, registry.KindHost: {"sponsor"}, registry.KindContact: {"sponsor", "email"}}
	for _, fact := range needed[t.kind] {
		if t.columnsOf(fact) == 0 {
			m.obstruct("%s has no column %s; the map says what it is called: %s = 'Theirs' under [%ss]", file, fact, fact, t.kind)
		}
	}
	if t.kind == registry.KindDomain && t.columnsOf("name_servers")+t.columnsOf("host_attributes") == 0 {
		m.note(nil, "%s has no column name_servers: none of the domains will be in the zone", file)
	}
	if t.kind == registry.KindDomain && t.columnsOf("created_at") == 0 {
		m.note(nil, "%s has no column created_at: the domains count as registered now", file)
	}
}

// isList says whether several columns can give the fact.
func isList(fact string) bool {
	return slices.Contains([]string{"statuses", "name_servers", "host_attributes", "addresses", "ds", "key", "grace"}, fact) ||
		strings.HasPrefix(fact, "street") || strings.HasPrefix(fact, "contact_")
}

func (t *table) row(r *record, values []string) *record {
	for i, value := range values {
		switch {
		case !isFilled(value):
		case i >= len(t.facts):
			r.flaw = fmt.Sprintf("the row has %d values under %d headings: one that holds the separator needs quotes", len(values), len(t.facts))
		default:
			for _, fact := range t.facts[i] {
				t.cell(r, fact, strings.TrimSpace(value))
			}
		}
	}
	return r
}

func (t *table) cell(r *record, fact, value string) {
	dividers := ""
	switch {
	case strings.HasSuffix(fact, "_at"):
		for _, layout := range [...]string{t.words.dateLayout, "2006-1-2", "2006/1/2", "20060102", "2-Jan-2006", "2 Jan 2006", "Jan 2, 2006", "2 January 2006", "January 2, 2006"} {
			if at, ok := parseTime(value, cmp.Or(layout, time.DateOnly), t.words.place); ok {
				value = at.UTC().Format(time.RFC3339Nano)
				break
			}
		}
	case fact == "statuses":
		value = t.words.translate(value)
	case fact == "ds" || fact == "key":
		dividers = "\n;|,"
	case fact == "grace" || fact == "host_attributes":
		dividers = "\n;|"
	case strings.HasPrefix(fact, "contact_"):
		dividers = "\n;|, "
	case strings.HasPrefix(fact, "street"):
		dividers = "\n"
	}
	for part := range strings.FieldsFuncSeq(value, func(c rune) bool { return strings.ContainsRune(dividers, c) }) {
		r.set(fact, part)
	}
}
