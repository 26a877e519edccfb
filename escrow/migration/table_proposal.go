package migration

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// This file proposes a map for tables with unknown headings. A proposed map is never used for an
// import unless a person passes it with --map.

// MapProposedError says that a proposed map has been written. It is returned for tables that cannot
// be read without a map. A dry run returns it for all tables that need a map.
type MapProposedError struct {
	// Map is the path of the proposed map.
	Map   string
	cause error
}

func (e *MapProposedError) Error() string { return fmt.Sprintf("%v\n%s", e.cause, e.Advice()) }

// Advice says what to do next.
func (e *MapProposedError) Advice() string { return mapAdvice(e.Map) }

func (e *MapProposedError) Unwrap() error { return e.cause }

func mapAdvice(path string) string {
	return fmt.Sprintf("a map is proposed in %s: read it, correct it, and pass it with --map", path)
}

// proposeMap writes a map for tables with unknown headings, and says so. cause is the error with
// which their reading ended, if any.
func (s *Tables) proposeMap(m *importer, mapping *tableMap, cause error) error {
	path := filepath.Join(m.Dir, filepath.Base(cmp.Or(s.Domains, s.Contacts, s.Hosts, s.Registrars))+".map.toml")
	err := s.writeProposal(m, mapping, path)
	switch {
	case err != nil && cause != nil:
		return fmt.Errorf("%w\nno map could be proposed: %w", cause, err)
	case err != nil:
		m.obstruct("no map could be proposed: %v", err)
	case cause != nil || m.DryRun:
		return &MapProposedError{Map: path, cause: cmp.Or(cause, errors.New("some headings are not known"))}
	default:
		m.obstruct("%s", mapAdvice(path))
	}
	return nil
}

// writeProposal writes a proposed map to path. If the file exists, it is kept, since a person may
// have corrected it.
func (s *Tables) writeProposal(m *importer, mapping *tableMap, path string) error {
	_, err := os.Stat(path)
	if err == nil {
		return nil
	}
	p := &proposal{country: s.Country, now: m.Now, registrars: m.Registrars, cells: m.cells}
	for _, kind := range s.kinds() {
		t := &sample{kind: kind}
		for _, part := range s.parts(kind) {
			sheet, err := m.readSample(part, mapping.encoding)
			if err != nil {
				return fmt.Errorf("%s: %w", part.name, err)
			}
			s.guessColumns(sheet, mapping)
			t.join(sheet)
		}
		p.tables = append(p.tables, t)
	}
	p.line("# These are guesses. The fields are listed by: cadastre import csv --help")
	p.writeDateFormat()
	p.writeStruck()
	for _, t := range p.tables {
		p.writeColumns(t)
	}
	p.writeDefaults()
	p.writeStatuses()
	p.writeCountries()
	p.writeRegistrars()
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(p.text.String())
	return errors.Join(err, f.Close())
}

// proposal is a map while it is written.
type proposal struct {
	tables []*sample
	// country, now and registrars are the registry's.
	country    string
	registrars map[registry.RegistrarID]*registry.Registrar
	now        time.Time
	cells      *cellReader
	// hasOpenColumns is set once a column is left for a person to decide on.
	hasOpenColumns bool
	text           strings.Builder
}

func (p *proposal) line(format string, args ...any) { fmt.Fprintf(&p.text, format+"\n", args...) }

// valuesFor returns the different values in all columns that give such a field, or may give it.
func (p *proposal) valuesFor(isWanted func(field string) bool) (values []string) {
	for _, t := range p.tables {
		for _, c := range t.columnsFor(isWanted) {
			values = append(values, c.values...)
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

func (p *proposal) writeStruck() {
	rows := 0
	for _, t := range p.tables {
		rows += t.struckRows
	}
	if rows == 0 {
		return
	}
	p.line("# Rows with struck-out text: %d. With %q it is not read, and a row whose name is struck out is left out.", rows, struckDrop)
	p.line("# Remove the # before the right one:")
	p.line("# %s = %q", struckKey, struckDrop)
	p.line("# %s = %q", struckKey, struckKeep)
}

// writeColumns writes the section of the map for a table, which mentions every column.
func (p *proposal) writeColumns(t *sample) {
	p.line("\n[%s]", tableName(t.kind))
	var written, open, empty []string
	for _, c := range t.columns {
		field := cmp.Or(strings.Join(c.fields, ""), c.guess)
		switch {
		case field == "" && c.filled == 0 && c.heading != "":
			empty = append(empty, c.heading)
		case field == "" && c.filled > 0, c.isDoubtful:
			open = append(open, c.heading)
		}
		if field != "" && !slices.Contains(written, field) {
			written = append(written, field)
			p.writeField(field, t.columnsFor(func(other string) bool { return other == field }))
		}
	}
	if len(empty) > 0 {
		p.line("# These columns have no values: %s", quotedList(empty))
	}
	if len(open) > 0 {
		p.hasOpenColumns = true
		p.line("# Give each of these columns a field, or remove the # to leave out those that have none:")
		p.line("# %s = %s", ignoreKey, quotedList(open))
	}
}

func (p *proposal) writeField(field string, columns []*column) {
	var certain, doubtful []string
	for _, c := range columns {
		if c.isDoubtful {
			doubtful = append(doubtful, c.heading)
		} else {
			certain = append(certain, c.heading)
		}
	}
	switch {
	case len(certain) == 1:
		p.line("%s = %s", field, quoted(certain[0]))
	case len(certain) > 1:
		p.line("%s = %s", field, quotedList(certain))
	}
	if len(doubtful) > 0 {
		p.line("# It is not clear which column, if any, is %s. Remove the # before the right one:", field)
	}
	for _, heading := range doubtful {
		p.line("# %s = %s", field, quoted(heading))
	}
}

// quoted returns a string of TOML for a text without control characters.
func quoted(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `"`
}

func quotedList(texts []string) string {
	var list []string
	for _, text := range texts {
		list = append(list, quoted(text))
	}
	return "[" + strings.Join(list, ", ") + "]"
}
