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

// Write writes a row, which may still be in memory.
func (c *CSV) Write(cells []string) error {
	c.row = c.row[:0]
	for _, cell := range cells {
		c.row = append(c.row, Inert(cell))
	}
	return c.out.Write(c.row)
}

// Flush sends on what is in memory.
func (c *CSV) Flush() error {
	c.out.Flush()
	return c.out.Error()
}

var innerFormula = regexp.MustCompile(`([;\t\r\n])("*[+@-]|[" ]*=)`)

// Inert puts an apostrophe before a cell that a spreadsheet would take for a formula, which has it
// shown as it is. A negative number stays one, or sums would leave it out.
// One that splits at semicolons or tabs does not see the quotes around a cell, so each part is guarded too.
func Inert(cell string) string {
	if strings.ContainsAny(cell, ";\t\r\n") {
		cell = innerFormula.ReplaceAllString(cell, "$1'$2")
	}
	if cell != "" && strings.IndexByte("=+-@\t\r\n", cell[0]) >= 0 && !isNegativeNumber(cell) {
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
