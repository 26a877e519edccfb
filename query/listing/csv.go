package listing

import (
	"encoding/csv"
	"io"
	"regexp"
	"strings"
)

// CSV writes rows as comma-separated values (RFC 4180) that spreadsheets can open without running
// anything.
type CSV struct {
	out *csv.Writer
	row []string
}

// NewCSV returns a writer of rows to w.
func NewCSV(w io.Writer) *CSV {
	return &CSV{out: csv.NewWriter(w)}
}

// Write writes a row. The row may stay in memory until Flush is called.
func (c *CSV) Write(cells []string) error {
	c.row = c.row[:0]
	for _, cell := range cells {
		c.row = append(c.row, Inert(cell))
	}
	return c.out.Write(c.row)
}

// Flush writes out the rows that are still in memory.
func (c *CSV) Flush() error {
	c.out.Flush()
	return c.out.Error()
}

// innerFormula matches the beginning of a formula behind a separator within a cell.
var innerFormula = regexp.MustCompile(`([;\t\r\n])("*[+@-]|[" ]*=)`)

// Inert puts an apostrophe before a cell that a spreadsheet would take for a formula, so that the cell is
// shown as it is. A negative number is left alone, or sums would leave it out. A spreadsheet that splits
// at semicolons or tabs does not see the quotes around a cell, so each part of the cell is guarded too.
func Inert(cell string) string {
	if strings.ContainsAny(cell, ";\t\r\n") {
		cell = innerFormula.ReplaceAllString(cell, "$1'$2")
	}
	beginsLikeFormula := cell != "" && strings.IndexByte("=+-@\t\r\n", cell[0]) >= 0
	if beginsLikeFormula && !isNegativeNumber(cell) {
		return "'" + cell
	}
	return cell
}

func isNegativeNumber(cell string) bool {
	isDigits := func(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }
	number, isNegative := strings.CutPrefix(cell, "-")
	whole, fraction, hasFraction := strings.Cut(number, ".")
	return isNegative && isDigits(whole) && (!hasFraction || isDigits(fraction))
}
