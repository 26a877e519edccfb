package rowfile

import (
	"bufio"
	"io"
	"strconv"
)

// NewNumberedTable reads up to the first row of a table without headings, and names its columns 1,
// 2 and so on. The first line for which isRow is true determines the separator and the number of
// columns. The lines above it are skipped as a title, but only up to the first one for which
// mayBeRow is true, because a damaged row must be refused and not skipped. The error is
// ErrNoHeadings if no row is found.
func NewNumberedTable(text io.Reader, isRow, mayBeRow func(cells []string) bool) (*Table, error) {
	t := &Table{text: scanner{in: bufio.NewReader(text)}}
	first, err := t.findHeadings(func(cells []string) int {
		if isRow(cells) {
			return 0
		}
		return -1
	})
	if err != nil {
		return nil, err
	}
	title := 0
	for title < first.at && !mayBeRow(t.cells(title, first.separator).cells) {
		title++
	}
	t.text.skip(title)
	t.separator = first.separator
	t.padded = len(first.cells)
	for at := range first.cells {
		t.Headings = append(t.Headings, strconv.Itoa(at+1))
	}
	return t, nil
}
