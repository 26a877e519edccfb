// Package rowfile reads all tables and lists that users bring, as people, spreadsheets and databases
// save them. Reader is for lists with known columns, Table for tables with any columns, and EachRow
// for files whose form a specification gives.
//
// Start with table.go.
package rowfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// Column is a column of a list.
type Column struct {
	Name     string
	Others   []string // other headings for the column, in lower case without spaces
	IsAmount bool
	// IsOptional is set if a file, or a row without headings, may lack the last columns.
	IsOptional bool
	// IsWord is set if a value can be a word such as "domain", which could also be a heading.
	IsWord bool
}

// isCalled reports whether the heading names the column. A unit in brackets does not count.
func (c *Column) isCalled(heading string) bool {
	heading, _, _ = strings.Cut(strings.ToLower(heading), "(")
	name := strings.Map(func(c rune) rune {
		if (isBlank(c) && c != '\t') || c == '_' || c == '-' {
			return -1
		}
		return c
	}, heading)
	return name == c.Name || slices.Contains(c.Others, name)
}

// isScaled reports whether a heading says in brackets that its amounts are fractions or multiples of
// a currency.
func isScaled(heading string) bool {
	_, unit, _ := strings.Cut(strings.ToLower(heading), "(")
	return slices.ContainsFunc(strings.FieldsFunc(unit, func(c rune) bool { return strings.ContainsRune(" ),'/", c) }), func(word string) bool {
		return slices.Contains([]string{"cent", "cents", "ct", "pence", "minor", "thousand", "thousands", "k", "000", "000s", "1000", "1000s"}, word)
	})
}

// Reader reads a list. With headings its columns may be in any order, and there may be others;
// without, they are in the order given. The first column identifies a row. Comments begin with #.
type Reader struct {
	table   Table
	columns []Column
	place   []int // the index of each column in the file, or -1 if the file lacks it
	// hasValues tells for each heading whether a row had a value under it.
	hasValues []bool
	// firstWord is a note for the user, set if the first word could be either the heading or a
	// value. It says how the word was read.
	firstWord string
}

// NewReader reads up to the first row. The text must be in UTF-8, as textfile.Reader returns it.
func NewReader(text io.Reader, columns []Column) (*Reader, error) {
	r := &Reader{table: Table{text: scanner{in: bufio.NewReader(text)}}, columns: columns}
	t := &r.table
	h, err := t.findHeadings(func(cells []string) int {
		if place, missing := r.places(cells); missing == "" {
			return place[0]
		}
		return -1
	})
	if err != nil && !errors.Is(err, ErrNoHeadings) {
		return nil, err
	}
	if err != nil || (t.checkTitle(h) != nil && filled(h.cells) == 1) || r.isValue(h) {
		return r, r.beginWithoutHeadings()
	}
	if err := t.checkTitle(h); err != nil {
		return nil, err
	}
	line := t.text.used + h.at + 1
	t.begin(h)
	r.place, _ = r.places(t.Headings)
	r.hasValues = make([]bool, len(t.Headings))
	t.hashIsComment = r.place[0] == 0 // another column may hold a value such as #17
	for i, at := range r.place {
		if at >= 0 && columns[i].IsAmount && isScaled(t.Headings[at]) {
			return nil, fmt.Errorf("line %d: the heading %s names another unit than the currency itself: write the amounts as in 1500.00, and remove the unit",
				line, t.ColumnName(at))
		}
		if at >= 0 && slices.ContainsFunc(t.Headings[at+1:], func(other string) bool { return strings.EqualFold(other, t.Headings[at]) }) {
			return nil, fmt.Errorf("line %d: two columns have the heading %q: rename one", line, t.Headings[at])
		}
	}
	return r, nil
}

// places returns the index of each column among the headings, or -1, and the name of the first
// required column that the headings lack.
func (r *Reader) places(headings []string) (place []int, missing string) {
	for i := range r.columns {
		c := &r.columns[i]
		at := slices.IndexFunc(headings, c.isCalled)
		if at < 0 && missing == "" && !c.IsOptional {
			missing = c.Name
		}
		place = append(place, at)
	}
	return place, missing
}

// isValue reports whether a single word that could be the heading is really the first value, and
// records the decision in r.firstWord. The word counts as a value if it is written like one: in
// lower case, above other plain words.
func (r *Reader) isValue(h headings) bool {
	c := &r.columns[0]
	word := h.cells[h.key]
	if !c.IsWord || filled(h.cells) > 1 || strings.ContainsAny(word, " _(") {
		return false
	}
	line, next := r.table.text.used+h.at+1, r.table.sample(h.at+h.lines, h.separator)
	if h.at == 0 && word != c.Name && word == strings.ToLower(word) && (len(next) == 0 || !strings.Contains(next[0][0], ".")) {
		r.firstWord = fmt.Sprintf("%q in line %d is taken as a %s; if it is the heading, write %q there", word, line, c.Name, c.Name)
		return true
	}
	r.firstWord = fmt.Sprintf("%q in line %d is taken as the heading; if it is a %s too, repeat it below", word, line, c.Name)
	return false
}

// beginWithoutHeadings prepares to read a list without headings. It takes the first separator that
// occurs in the text, since no value of the first column contains a separator. Excel may instead
// name the separator in a line of its own, as in "sep=;".
func (r *Reader) beginWithoutHeadings() error {
	t := &r.table
	t.hashIsComment = true
	for i := range r.columns {
		r.place = append(r.place, i)
	}
	first, _ := t.text.peek(0)
	if named, is := strings.CutPrefix(strings.Trim(first, `" `), "sep="); is && len(named) == 1 && named != `"` {
		t.separator = named
		t.text.skip(1)
	} else {
		t.separator = t.firstSeparator()
	}
	rows := t.sample(0, t.separator)
	if len(rows) == 0 {
		return nil
	}
	isText := func(at int) bool { // whether the first row has text where an amount should be
		return r.columns[at].IsAmount && at < len(rows[0]) && rows[0][at] != "" && !strings.ContainsAny(rows[0][at], "0123456789")
	}
	if _, missing := r.places(rows[0]); missing != "" && slices.ContainsFunc(r.place, isText) {
		return fmt.Errorf("line %d: the headings name no column %q", t.text.used+1, missing)
	}
	return nil
}

// Next returns the values of the next row by column, and its line; io.EOF after the last.
func (r *Reader) Next() ([]string, int, error) {
	cells, line, err := r.table.Next()
	if err != nil {
		return nil, line, err
	}
	if r.table.Headings == nil && len(cells) > len(r.columns) {
		return nil, line, &RowError{line, fmt.Sprintf("the row has %d values, not %d; further columns need a row of headings", len(cells), len(r.columns))}
	}
	for i := range r.hasValues {
		r.hasValues[i] = r.hasValues[i] || cells[i] != ""
	}
	values := make([]string, len(r.columns))
	for i, at := range r.place {
		if at >= 0 && at < len(cells) {
			values[i] = cells[at]
		} else if !r.columns[i].IsOptional {
			return nil, line, &RowError{line, fmt.Sprintf("the row has %d values and none for %q", len(cells), r.columns[i].Name)}
		}
	}
	return values, line, nil
}

// Notes says what the user should know about the rows that were read, such as the columns whose
// values were not used. Each note begins with file.
func (r *Reader) Notes(file string) (notes []string) {
	if r.firstWord != "" {
		notes = append(notes, file+": "+r.firstWord+".")
	}
	for i, at := range r.place {
		if r.columns[i].IsAmount && at >= 0 && r.table.Headings != nil && strings.Contains(r.table.Headings[at], "(") {
			notes = append(notes,
				fmt.Sprintf("%s: the amounts under %s are not converted: they count as the registry's currency for these names.", file, r.table.ColumnName(at)))
		}
	}
	var unused []string
	for i, hasValues := range r.hasValues {
		if hasValues && !slices.Contains(r.place, i) {
			unused = append(unused, r.table.ColumnName(i))
		}
	}
	if len(unused) > 0 {
		notes = append(notes, file+": these columns are not used: "+strings.Join(unused, ", ")+".")
	}
	return notes
}
