package bankfile

import (
	"errors"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/internal/rowfile"
)

// minColumns is what a table needs for a date, an amount and a text.
const minColumns = 3

// Sample is the beginning of a table, from which a person chooses what its columns mean.
type Sample struct {
	// Headings are 1, 2 and so on if the table has none. Cells has those of the first row, if there is one.
	Headings, Cells []string
}

// IsXML reports whether a file is to be read as camt.053.
func IsXML(content []byte) bool {
	// Before the first character may stand a byte-order mark, space, and the zeros of UTF-16.
	start := slices.IndexFunc(content, func(c byte) bool { return c > ' ' && c < utf8.RuneSelf })
	return start >= 0 && content[start] == '<'
}

// SampleOf reads the beginning of a file in the encoding of the options. It returns nil if the file
// is no table, and an error if it is no text in that encoding.
func SampleOf(content []byte, o Options) (*Sample, error) {
	text, err := decode(content, o)
	if err != nil || IsXML(content) {
		return nil, err
	}
	for _, open := range []func(string) (*rowfile.Table, error){openUnderHeadings, openWithoutHeadings} {
		rows, err := open(text)
		if err != nil {
			continue
		}
		if cells, _, err := rows.Next(); err == nil || errors.Is(err, io.EOF) {
			return &Sample{Headings: rows.Headings, Cells: cells}, nil
		}
	}
	return nil, nil
}

// figure matches a part of a date, an amount or an account number.
var figure = regexp.MustCompile(`\d[.,/-] ?\d|\d{4}`)

// openUnderHeadings takes for the headings the widest of the first lines that has no figures.
func openUnderHeadings(text string) (*rowfile.Table, error) {
	var widest []string
	_, _ = rowfile.NewTable(strings.NewReader(text), func(cells []string) int { // fails, since no line is taken
		if len(cells) >= max(minColumns, len(widest)+1) && !slices.ContainsFunc(cells, figure.MatchString) {
			widest = slices.Clone(cells)
		}
		return -1
	})
	return rowfile.NewTable(strings.NewReader(text), func(cells []string) int {
		if widest == nil || !slices.Equal(cells, widest) {
			return -1
		}
		return math.MaxInt // which column has the date is not known yet
	})
}

func openWithoutHeadings(text string) (*rowfile.Table, error) {
	isRow := func(cells []string) bool { return len(cells) >= minColumns && slices.ContainsFunc(cells, isDay) }
	return rowfile.NewNumberedTable(strings.NewReader(text), isRow, func([]string) bool { return false })
}

// Places returns the indexes of the columns that each field has under the given Options.Columns,
// and reports whether these fit the table.
func (s *Sample) Places(columns []string) (places map[string][]int, fit bool) {
	m, err := parseColumns(columns)
	if err != nil {
		return nil, false
	}
	places, missing := m.places(s.Headings)
	return places, len(missing) == 0
}

// Columns is the inverse of Places.
func (s *Sample) Columns(places map[string][]int) (columns []string) {
	for _, field := range Fields() {
		for _, at := range places[field] {
			columns = append(columns, field+"="+s.Headings[at])
		}
		if len(places[field]) == 0 && indexOf(s.Headings, field) >= 0 {
			columns = append(columns, field+"=")
		}
	}
	return columns
}
