package bankfile

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cadastre/internal/rowfile"
)

// areNumbers reports whether there are headings, and each is a number.
func areNumbers(headings []string) bool {
	return len(headings) > 0 && !slices.ContainsFunc(headings, func(heading string) bool {
		return strings.Trim(heading, "0123456789") != ""
	})
}

func areNumbered(pairs []string) bool {
	columns, err := parseColumns(pairs)
	return err == nil && areNumbers(columns.named)
}

// numberedCell returns what a row has in a field's column, "" if there is no such column.
func (m *columnMap) numberedCell(cells []string, field string) string {
	if len(m.headings[field]) == 0 {
		return ""
	}
	number, _ := strconv.Atoi(m.headings[field][0]) // 0 for a field that is not named
	if number < 1 || number > len(cells) {
		return ""
	}
	return cells[number-1]
}

// isDay reports whether a cell has a date in either order, and not the next cells too.
func isDay(cell string) bool {
	_, dayFirst := parseDay(cell, "dmy")
	_, monthFirst := parseDay(cell, "mdy")
	return (dayFirst == nil || monthFirst == nil) && !strings.ContainsAny(cell, ";|\t")
}

// openNumbered reads up to the first payment of a file without headings.
func (m *columnMap) openNumbered(text string) (*rowfile.Table, error) {
	if _, missing := m.places(m.named); len(missing) > 0 {
		return nil, fmt.Errorf("the table lacks %s: give it as FIELD=NUMBER", strings.Join(missing, ", "))
	}
	hasDate := func(cells []string) bool { return isDay(m.numberedCell(cells, "date")) && len(cells) > 1 }
	hasAmount := func(cells []string) bool {
		amounts := m.numberedCell(cells, "amount") + m.numberedCell(cells, "credit") + m.numberedCell(cells, "debit")
		return strings.ContainsAny(amounts, "0123456789")
	}
	rows, err := rowfile.NewNumberedTable(strings.NewReader(text), hasDate, hasAmount)
	if errors.Is(err, rowfile.ErrNoHeadings) {
		return nil, fmt.Errorf("none of the first lines has a date in column %.20s: columns count from 1",
			m.headings["date"][0])
	}
	if err != nil {
		return nil, err
	}
	if _, missing := m.places(rows.Headings); len(missing) > 0 {
		return nil, fmt.Errorf("the first row has the columns 1 to %d, and lacks %s",
			len(rows.Headings), strings.Join(missing, ", "))
	}
	return rows, nil
}
