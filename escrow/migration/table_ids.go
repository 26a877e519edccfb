package migration

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"cadastre/internal/rowfile"
	"cadastre/internal/textfile"
)

// idColumns returns the indexes of the columns with the old and the new ids of registrars. An index
// is -1 if there is no such heading.
func idColumns(headings []string) (from, to int) {
	column := func(name string) int {
		return slices.IndexFunc(headings, func(heading string) bool { return strings.TrimSuffix(normalizeWord(heading), "id") == name })
	}
	return column("old"), column("new")
}

// readRegistrarIDs reads a list with rows old,new, which needs no headings.
func (m *importer) readRegistrarIDs(file, encoding string) error {
	if file == "" {
		return nil
	}
	f, err := os.Open(file)
	if err != nil {
		return fmt.Errorf("read the ids of registrars: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	text, err := textfile.NamedReader(f, encoding)
	if err == nil {
		err = m.readIDs(file, text, func(int, []string) error { return nil })
	}
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

// readIDs first passes the two ids of each line to check, which may change them.
func (m *importer) readIDs(file string, text io.Reader, check func(line int, ids []string) error) error {
	rows, err := rowfile.NewReader(text, []rowfile.Column{{Name: "old", Others: []string{"oldid"}}, {Name: "new", Others: []string{"newid"}}})
	if err != nil {
		return err
	}
	for {
		row, line, err := rows.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		hadIDs := row[0] != "" || row[1] != ""
		err = check(line, row)
		if err != nil {
			return err
		}
		switch other, found := m.registrarIDs[row[0]]; {
		case hadIDs && row[0] == "" && row[1] == "": // both are struck out
			continue
		case row[0] == "" || row[1] == "":
			return fmt.Errorf("line %d: a row needs both the old and the new id", line)
		case found && other != row[1]:
			return fmt.Errorf("line %d: %q is mapped to %q already", line, row[0], other)
		case len(m.registrarIDs) == maxRegistrars:
			return fmt.Errorf("more than %d registrars are mapped", maxRegistrars)
		}
		m.registrarIDs[row[0]] = row[1]
	}
	for _, note := range rows.Notes(file) {
		m.note(nil, "%s", note)
	}
	return nil
}
