package migration

import (
	"errors"
	"fmt"
	"io"
	"os"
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

// tablePart is a file, or one of its sheets. Several sheets are one table, in which a column that a
// sheet lacks is empty.
type tablePart struct {
	kind registry.ObjectKind
	// sheet is "" if none is named. name is what findings call the part.
	file, sheet, name string
}

// parts returns those of the table of a kind.
func (s *Tables) parts(kind registry.ObjectKind) (parts []tablePart) {
	file := s.file(kind)
	sheets := s.Sheets[tableName(kind)]
	if len(sheets) <= 1 {
		return []tablePart{{kind: kind, file: file, sheet: strings.Join(sheets, ""), name: file}}
	}
	for _, sheet := range sheets {
		parts = append(parts, tablePart{kind: kind, file: file, sheet: sheet, name: file + "[" + sheet + "]"})
	}
	return parts
}

// open returns the text of a part, which must be closed.
func (p tablePart) open(m *importer, encoding string) (*tableFile, error) {
	if workbook.IsWorkbook(p.file) {
		sheet, err := m.openSheet(p)
		if errors.Is(err, workbook.ErrChooseSheet) {
			return nil, fmt.Errorf("%w with --sheet %s=NAME, and repeat that for each further sheet of %[2]s", err, tableName(p.kind))
		}
		if err != nil {
			return nil, err
		}
		return &tableFile{Reader: sheet, Closer: sheet, sheet: sheet}, nil
	}
	if workbook.IsOldOrLocked(p.file) {
		return nil, errors.New("the file is an .xls workbook, or one with a password: save it as .xlsx without a password")
	}
	f, err := os.Open(p.file)
	if err != nil {
		return nil, err
	}
	text, err := textfile.NamedReader(f, encoding)
	if err == nil && p.sheet != "" {
		err = errors.New("the file is no .xlsx workbook, so it has no sheets: leave out --sheet")
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &tableFile{Reader: text, Closer: f}, nil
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
