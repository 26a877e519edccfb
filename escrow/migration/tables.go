package migration

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"cadastre/internal/rowfile"
	"cadastre/registry"
)

// Tables is an import source made of CSV files or workbooks, which have column headings and one row
// for each object. The path of a file that is not given is "".
type Tables struct {
	Domains, Contacts, Hosts, Registrars string
	// Sheets maps the name of a table, such as "domains", to the sheets of its workbook that are to
	// be read.
	Sheets map[string][]string
	// Zones are the zone files that have the name servers, glue and DS records of the domains, each
	// as FILE or TLD=FILE.
	Zones []string
	// Registrar is the sponsor of the objects for which the tables name no registrar.
	Registrar string
	// Map is the path of the TOML file that translates the names used in the tables, such as their
	// column headings.
	Map string
	// Encoding is the character encoding of the tables. If it is "", the map file decides.
	Encoding string
	// AsOf is the time at which the tables were exported. The zero value means now.
	AsOf time.Time
	// TimeZone and Country are the time zone and the country of the registry, if it has set them.
	TimeZone *time.Location
	Country  string
}

// tableKinds are the kinds of objects that tables have, in the order in which they are read.
var tableKinds = []registry.ObjectKind{registry.KindRegistrar, registry.KindContact, registry.KindHost, registry.KindDomain}

// table holds the state for one table file while the file is read.
type table struct {
	kind    registry.ObjectKind
	mapping *tableMap
	// fields lists, for each column, the fields that the column provides.
	fields  [][]string
	hasTabs bool
	isSheet bool
	// doubts returns those about the cells of a line.
	doubts func(line int) rowDoubts
	// fieldPrefix is the prefix that the names of this table's fields have in the map file.
	fieldPrefix string
	// holder describes the columns of a domain table that hold the registrant's data. It is nil if
	// there are no such columns.
	holder *table
}

func (s *Tables) read(m *importer) error {
	mapping, err := readTableMap(s.Map)
	if err != nil {
		return err
	}
	for _, text := range mapping.idleKeys {
		m.askToDecide(nil, "%s: %s", s.Map, text)
	}
	mapping.encoding = cmp.Or(s.Encoding, mapping.encoding)
	if mapping.place == nil {
		mapping.place = time.UTC
		mapping.days = days{s.TimeZone}
	}
	mapping.months.Language = cmp.Or(mapping.months.Language, languageOf(s.Country))
	m.cells = &cellReader{language: mapping.months.Language, countries: map[string]string{}}
	m.days = mapping.days
	m.asOf = cmp.Or(s.AsOf, m.asOf)
	m.ranks = []int{1}
	m.registrarIDs = mapping.registrarIDs
	m.accepted = slices.Concat(m.accepted, mapping.accepted)
	m.defaults = mapping.defaults
	m.defaults["sponsor"] = s.Registrar
	if s.Registrar != "" {
		m.requireRegistrar(s.Registrar)
	}
	err = s.readFiles(m, mapping)
	if m.lacksMap && s.Map == "" {
		err = s.proposeMap(m, mapping, err)
	}
	if err != nil {
		return err
	}
	if m.hasHolders && s.Contacts != "" {
		m.obstruct("%s has columns for the holders, and %s has contacts too: leave one out", s.Domains, s.Contacts)
	}
	if err := m.joinHolders(); err != nil {
		return err
	}
	return s.readZones(m)
}

// file returns the path of the table for a kind of object, or "" if none was given.
func (s *Tables) file(kind registry.ObjectKind) string {
	return []string{s.Registrars, s.Contacts, s.Hosts, s.Domains}[slices.Index(tableKinds, kind)]
}

// kinds returns the kinds of objects for which a file was given.
func (s *Tables) kinds() []registry.ObjectKind {
	return slices.DeleteFunc(slices.Clone(tableKinds), func(kind registry.ObjectKind) bool { return s.file(kind) == "" })
}

func (s *Tables) readFiles(m *importer, mapping *tableMap) error {
	for _, kind := range s.kinds() {
		if kind != registry.KindRegistrar {
			m.complete[kind] = true
			mapping.foldRegistrars(m.Registrars)
		}
		for _, part := range s.parts(kind) {
			err := readTable(m, part, &table{kind: kind, mapping: mapping})
			if err != nil {
				return fmt.Errorf("%s: %w", part.name, err)
			}
		}
	}
	for _, c := range mapping.columns {
		if !c.isFound && c.field != ignoreKey && (c.kind == 0 || s.file(c.kind) != "") {
			m.obstruct("%s gives %q for %s, and there is no such column", s.Map, c.heading, c.field)
		}
	}
	return nil
}

func readTable(m *importer, part tablePart, t *table) error {
	f, err := part.open(m, t.mapping.encoding)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	rows, err := f.rows(t.keyColumn)
	if errors.Is(err, rowfile.ErrNoHeadings) {
		return m.missingHeadings(part.file, t)
	}
	if err != nil {
		return err
	}
	m.reportHiddenRows(part.name, f)
	t.nameColumns(rows.Headings)
	if t.columnsOf(t.key()) == 0 {
		return readTableOfIDs(m, part, t.mapping, rows.Headings)
	}
	t.isSheet = f.sheet != nil
	t.doubts = f.doubts
	t.hasTabs = rows.HasTabs()
	if t.hasTabs && t.mapping.backslashes == backslashEscapes {
		rows.DisableQuoting() // a program that writes backslash escapes does not quote values
	}
	return m.readObjects(part.name, t, rows)
}

// missingHeadings returns the error for a file in which the heading of the key column was not
// found.
func (m *importer) missingHeadings(file string, t *table) error {
	info, err := os.Stat(file)
	if err == nil && info.Mode().IsRegular() && info.Size() == 0 {
		return errors.New("the file is empty: export it again, or leave it out if there are no such objects")
	}
	m.lacksMap = true
	return fmt.Errorf("none of the first lines has the heading %q; the map says what the column is called: %s = 'Theirs' under [%ss]", t.key(), t.key(), t.kind)
}

// readTableOfIDs reads the table of registrars again, as a list of their old and new ids.
func readTableOfIDs(m *importer, part tablePart, mapping *tableMap, headings []string) error {
	info, err := os.Stat(part.file)
	if err == nil && !info.Mode().IsRegular() {
		return errors.New("a list of old and new ids is read twice, so it cannot come from a pipe: save it as a file")
	}
	f, err := part.open(m, mapping.encoding)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	from, to := idColumns(headings)
	return m.readIDs(part.name, f, func(line int, ids []string) error {
		all := f.doubts(line)
		doubts := rowDoubts{0: all[from], 1: all[to]}
		mapping.dropStruck(ids, doubts)
		problem := cmp.Or(mapping.doubtAbout("an id", ids[0], doubts[0]), mapping.doubtAbout("an id", ids[1], doubts[1]))
		if problem != "" {
			return fmt.Errorf("line %d: %s", line, problem)
		}
		return nil
	})
}

func (m *importer) readObjects(file string, t *table, rows *rowfile.Table) error {
	m.checkColumns(file, t, rows.Headings)
	if t.holder = t.holderColumns(); t.holder != nil {
		m.hasHolders = true
		m.complete[registry.KindContact] = true
		m.checkColumns(file, t.holder, rows.Headings)
	}
	filledCells, err := m.readRows(file, t, rows)
	if err == nil && slices.Max(filledCells) == 0 {
		m.note(nil, "%s has no whole row", file)
	}
	for i, heading := range rows.Headings {
		if len(t.fields[i]) == 0 && !t.mapping.ignores(t.kind, heading) && filledCells[i] > 0 {
			m.unusedColumn(file, rows.ColumnName(i), filledCells[i])
		}
	}
	return err
}

// readRows passes each row of the table to the importer. It returns the number of filled cells in
// each column.
func (m *importer) readRows(file string, t *table, rows *rowfile.Table) ([]int, error) {
	at, filledCells, key := m.place(file, 0), make([]int, len(rows.Headings)), t.keyColumn(rows.Headings)
	for m.failed() == nil {
		values, line, err := rows.Next()
		at.line = line
		doubts := t.doubts(line)
		t.mapping.dropStruck(values, doubts)
		broken, isBroken := errors.AsType[*rowfile.RowError](err)
		switch {
		case isBroken:
			m.brokenRow(t, at.sibling(t.kind, "", roleObject), values[min(key, len(values)):], broken.Reason)
		case errors.Is(err, io.EOF):
			return filledCells, nil
		case err != nil:
			return filledCells, err
		case doubts.isStruck(key) && values[key] == "":
			m.note(nil, "%s:%d: the row is left out, since its %s is struck out", file, line, t.key())
		case !slices.ContainsFunc(values, isFilled):
		case m.isTotal(t, values) && !t.isUncalculated(values, doubts):
			m.reportTotal(file, line, values)
		default:
			for i, value := range values {
				if isFilled(value) {
					filledCells[i]++
				}
			}
			m.foundRow(t, at.sibling(t.kind, "", roleObject), values, doubts)
		}
	}
	return filledCells, m.failed()
}

// foundRow fills a record from its row, and passes it on with the holder that the row describes.
func (m *importer) foundRow(t *table, r *record, values []string, doubts rowDoubts) {
	isSure := t.checkCells(r, values, doubts)
	t.row(r, values)
	m.removeWWW(r)
	r.digest = t.digest(r, values)
	if t.kind == registry.KindRegistrar {
		t.mapping.listRegistrar(r.GetKey())
	} else {
		r.Sponsor = cmp.Or(r.GetSponsor(), m.defaults["sponsor"])
		m.matchSpellings(t.mapping, r)
	}
	if !isSure { // the row may be that of any object, so a following TLD must not miss one
		m.damaged[t.kind] = true
	}
	if isSure && t.holder != nil {
		m.foundHolder(t.holder, r, values)
	}
	m.found(r)
}

// brokenRow refuses a row whose cells do not match the headings. fromKey holds the row's cells from
// the key column on. If the row has a key, its object still counts as present in the source, so
// that no empty host is created in its place.
func (m *importer) brokenRow(t *table, r *record, fromKey []string, reason string) {
	m.damaged[t.kind] = true
	if len(fromKey) > 0 {
		r.set(t.key(), fromKey[0])
		m.removeWWW(r)
	}
	r.problem = reason
	if r.GetKey() == "" {
		m.refuse(r, reason)
		return
	}
	m.found(r)
}

// unescaped resolves the backslash escapes that PostgreSQL's COPY and mysql write. A spreadsheet
// saves the same characters as literal text, so only the map file can say whether they are escapes.
func (t *table) unescaped(r *record, field, value string) string {
	if !strings.Contains(value, `\`) || t.mapping.backslashes == backslashText {
		return value
	}
	plain := strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\r`, "\r", `\t`, "\t").Replace(value)
	if t.mapping.backslashes == backslashEscapes {
		return plain
	}
	if plain != value && t.hasTabs {
		r.fail(field, value, "to know what the backslash means: write backslashes = 'escapes' or 'text' in the map")
	}
	return value
}

func isFilled(value string) bool {
	value = strings.TrimSpace(value)
	return value != "" && value != "NULL" && value != `\N` // databases export a missing value as NULL or \N
}

func (t *table) key() string {
	if t.kind == registry.KindContact || t.kind == registry.KindRegistrar {
		return "id"
	}
	return "name"
}

// keyColumn returns the index of the column with the objects' names or ids, or -1 if headings is
// not the row of headings. A table of registrars may instead be a list of old and new ids. The
// result is then the column of the old ids.
func (t *table) keyColumn(headings []string) int {
	t.nameColumns(headings)
	at := slices.IndexFunc(t.fields, func(fields []string) bool { return slices.Contains(fields, t.key()) })
	if from, to := idColumns(headings); at < 0 && t.kind == registry.KindRegistrar && to >= 0 {
		return from
	}
	return at
}

func (t *table) nameColumns(headings []string) {
	t.fields = t.mapping.columnFields(t.kind, headings)
	if at := slices.IndexFunc(t.fields, func(fields []string) bool { return slices.Equal(fields, []string{"name"}) }); at >= 0 &&
		t.kind == registry.KindContact && t.columnsOf("id") == 0 && t.columnsOf("name_int")+t.columnsOf("name_loc") > 0 {
		t.fields[at] = []string{"id"} // lists and `show` call a contact's id its "name"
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
