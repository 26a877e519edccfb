package migration

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"cadastre/internal/rowfile"
	"cadastre/internal/textfile"
	"cadastre/internal/workbook"
	"cadastre/registry"
)

// maxHiddenListed bounds the numbers of hidden rows in a note.
const maxHiddenListed = 20

// tableFile is the text of a CSV file, or of a sheet of a workbook.
type tableFile struct {
	io.Reader
	io.Closer
	// sheet is nil for CSV.
	sheet *workbook.Sheet
}

// tableName is what flags and maps call the table of a kind.
func tableName(kind registry.ObjectKind) string { return kind.String() + "s" }

// open returns the table of a kind, which must be closed.
func (s *Tables) open(m *importer, kind registry.ObjectKind, encoding string) (*tableFile, error) {
	file := s.file(kind)
	sheetName := s.Sheets[tableName(kind)]
	if workbook.IsWorkbook(file) {
		sheet, err := m.openSheet(kind, file, sheetName)
		if errors.Is(err, workbook.ErrChooseSheet) {
			return nil, fmt.Errorf("%w with --sheet %s=NAME", err, tableName(kind))
		}
		if err != nil {
			return nil, err
		}
		return &tableFile{Reader: sheet, Closer: sheet, sheet: sheet}, nil
	}
	if workbook.IsOldOrLocked(file) {
		return nil, errors.New("the file is an .xls workbook, or one with a password: save it as .xlsx without a password")
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	text, err := textfile.NamedReader(f, encoding)
	if err == nil && sheetName != "" {
		err = errors.New("the file is no .xlsx workbook, so it has no sheets: leave out --sheet")
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &tableFile{Reader: text, Closer: f}, nil
}

// openSheet takes for the domains the only sheet that has names of this registry, if none is named.
func (m *importer) openSheet(kind registry.ObjectKind, file, name string) (*workbook.Sheet, error) {
	if kind != registry.KindDomain || name != "" {
		return workbook.Open(m.ctx, file, name, m.Dir)
	}
	sheet, err := workbook.Open(m.ctx, file, m.domainSheet, m.Dir)
	several, isSeveral := errors.AsType[*workbook.SeveralSheetsError](err)
	if !isSeveral {
		return sheet, err
	}
	var withNames, others []string
	for _, candidate := range several.Names {
		if m.mayHaveNames(file, candidate) {
			withNames = append(withNames, candidate)
		} else {
			others = append(others, candidate)
		}
	}
	if len(withNames) != 1 {
		return nil, err
	}
	m.domainSheet = withNames[0]
	m.note(nil, "%s: only the sheet %q has domain names, so these are left out: %s", file, m.domainSheet, quotedList(others))
	return workbook.Open(m.ctx, file, m.domainSheet, m.Dir)
}

// mayHaveNames reports whether a sheet has a cell with a name below a level of this registry, or
// cannot be read to its end.
func (m *importer) mayHaveNames(file, name string) bool {
	sheet, err := workbook.Open(m.ctx, file, name, m.Dir)
	if err != nil {
		return true
	}
	defer func() { _ = sheet.Close() }() // only read
	isName := func(cell string) bool {
		cell = strings.TrimSpace(cell)
		return !strings.ContainsAny(cell, "@/ ") && m.isUnderOurTLD(cell) && !m.isLevel(cell)
	}
	rows := csv.NewReader(sheet)
	for m.failed() == nil {
		cells, err := rows.Read()
		if errors.Is(err, io.EOF) {
			return false
		}
		if err != nil || slices.ContainsFunc(cells, isName) {
			break
		}
	}
	return true
}

// rows reads up to the headings, as rowfile.NewTable does. The cells of a sheet cannot slip into
// other columns, so its values right of the last heading are columns without a heading.
func (f *tableFile) rows(key func(headings []string) int) (*rowfile.Table, error) {
	rows, err := rowfile.NewTable(f.Reader, key)
	if err != nil || f.sheet == nil {
		return rows, err
	}
	rows.Headings = append(rows.Headings, make([]string, max(0, f.sheet.Width()-len(rows.Headings)))...)
	return rows, nil
}

// reportHiddenRows tells of rows that whoever looks at the sheet does not see.
func (m *importer) reportHiddenRows(file string, f *tableFile) {
	if f.sheet == nil || len(f.sheet.HiddenRows()) == 0 {
		return
	}
	hidden := f.sheet.HiddenRows()
	var numbers []string
	for _, row := range hidden[:min(len(hidden), maxHiddenListed)] {
		numbers = append(numbers, strconv.Itoa(row))
	}
	if len(hidden) > maxHiddenListed {
		numbers = append(numbers, fmt.Sprintf("and %d more", len(hidden)-maxHiddenListed))
	}
	m.askToDecide(nil, "%s: hidden rows are read like all others, so delete those that are not to be imported: %s", file, strings.Join(numbers, ", "))
}

// cellText returns what a cell says, in the words that the map has for it.
func (t *table) cellText(r *record, field, value string) string {
	if !t.isSheet {
		return t.mapping.translateValue(t.fieldPrefix, field, t.unescaped(r, field, value))
	}
	value = t.mapping.translateValue(t.fieldPrefix, field, strings.ReplaceAll(value, workbook.LineBreak, "\n"))
	if workbook.IsErrorValue(value) {
		r.fail(field, value, "a value, and this is the error of a formula: correct the formula")
	}
	return value
}
