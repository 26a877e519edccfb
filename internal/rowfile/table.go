package rowfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
)

const (
	// separators are the characters that may stand between cells.
	separators = ",;\t|"
	// sampleLines is the number of lines that are searched for the headings, and the number of
	// lines after them from which the habits of the file are learnt.
	sampleLines = 20
	// maxHeadingChars bounds what a message repeats of a heading.
	maxHeadingChars = 80
)

// ErrNoHeadings reports a file in whose first lines the wanted headings are not found.
var ErrNoHeadings = errors.New("none of the first lines has the headings")

// Table reads rows that stand under headings. It detects the separator, skips a title, empty rows,
// comments and repeated headings, and checks each row against the headings.
type Table struct {
	// Headings are the column headings, without empty ones at the end.
	Headings []string

	text      scanner
	separator string
	// padded is the number of cells that rows may have if those after the last heading are empty.
	padded int
	// hashIsComment makes every line that begins with # a comment. Otherwise one that fits the
	// headings, or has values for most of them, is a row.
	hashIsComment bool
}

// NewTable reads up to the headings. key is called with the cells of each line that could be the
// headings, and returns the column that identifies a row, or -1 if they are not the headings. The
// text must be in UTF-8, as textfile.Reader returns it.
func NewTable(text io.Reader, key func(headings []string) int) (*Table, error) {
	t := &Table{text: scanner{in: bufio.NewReader(text)}}
	h, err := t.findHeadings(key)
	if err != nil {
		return nil, err
	}
	if err := t.checkTitle(h); err != nil {
		return nil, err
	}
	t.begin(h)
	return t, nil
}

// HasTabs reports whether tabs separate the cells.
func (t *Table) HasTabs() bool { return t.separator == "\t" }

// DisableQuoting makes quotation marks text in the rows that follow.
func (t *Table) DisableQuoting() { t.text.isUnquoted = true }

// ColumnName names a column in a message.
func (t *Table) ColumnName(at int) string {
	if t.Headings[at] == "" {
		return fmt.Sprintf("number %d (without a heading)", at+1)
	}
	return fmt.Sprintf("%.*q", maxHeadingChars, t.Headings[at])
}

// headings is a row that was recognised as the headings. at is its offset from the current line,
// and key is the index of the column that identifies a row.
type headings struct {
	row
	at, key   int
	separator string
}

// findHeadings searches the first lines for the headings, trying each separator. It consumes only
// the comments and empty lines at the start of the text.
func (t *Table) findHeadings(key func([]string) int) (headings, error) {
	for at := 0; at < sampleLines; {
		line, exists := t.text.peek(at)
		if !exists && !errors.Is(t.text.err, io.EOF) {
			return headings{}, t.text.err
		}
		if !exists {
			break
		}
		var best headings
		for _, separator := range strings.Split(separators, "") {
			h := headings{row: t.cells(at, separator), at: at, separator: separator}
			if h.problem != "" || len(h.cells) <= len(best.cells) {
				continue
			}
			if h.key = key(withoutPadding(h.cells)); h.key >= 0 && (!isComment(line) || t.fitsNextRow(h)) {
				best = h
			}
		}
		switch {
		case best.cells != nil:
			return best, nil
		case at == 0 && (isComment(line) || strings.Trim(line, separators+` "`) == ""):
			t.text.skip(1)
		default:
			at++
		}
	}
	return headings{}, ErrNoHeadings
}

// fitsNextRow reports whether the next row has as many cells as h. This tells headings that begin
// with "#" or "# of years" from a comment.
func (t *Table) fitsNextRow(h headings) bool {
	next := t.sample(h.at+h.lines, h.separator)
	return len(h.cells) > 1 && len(next) > 0 && len(next[0]) == len(h.cells)
}

// sample returns the rows in the sampleLines lines that begin at offset from, without comments and
// empty rows. It consumes nothing.
func (t *Table) sample(from int, separator string) (rows [][]string) {
	for at := from; at < from+sampleLines; {
		line, exists := t.text.peek(at)
		if !exists {
			break
		}
		r := t.cells(at, separator)
		at += r.lines
		if !isComment(line) && r.problem == "" && filled(r.cells) > 0 {
			rows = append(rows, r.cells)
		}
	}
	return rows
}

// firstSeparator returns the first separator that occurs outside comments, or a comma if there is
// none.
func (t *Table) firstSeparator() string {
	for at := range sampleLines {
		line, _ := t.text.peek(at)
		if i := strings.IndexAny(line, separators); i >= 0 && !isComment(line) {
			return line[i : i+1]
		}
	}
	return ","
}

// checkTitle fails if a line above the headings looks like a row: it has a single word in the key
// column, and that word is a domain name or most of the other cells are filled too.
func (t *Table) checkTitle(h headings) error {
	for at := range h.at {
		line, _ := t.text.peek(at)
		cells := t.cells(at, h.separator).cells
		if isComment(line) || h.key >= len(cells) || cells[h.key] == "" || strings.ContainsAny(cells[h.key], " :=") {
			continue
		}
		if width := len(withoutPadding(h.cells)); strings.Contains(cells[h.key], ".") || (len(cells) >= width && 2*filled(cells) > width) {
			return fmt.Errorf("line %d looks like a row, and stands above the headings of line %d: move it below them, or begin it with #",
				t.text.used+at+1, t.text.used+h.at+1)
		}
	}
	return nil
}

// begin adopts h as the headings, and consumes the lines before the first row.
func (t *Table) begin(h headings) {
	t.text.skip(h.at + h.lines)
	t.Headings = withoutPadding(h.cells)
	t.separator = h.separator
	t.padded = len(h.cells)
	// Some programs end every row with a separator, but not the headings. A single row that is too
	// long has a separator within a value, and its later cells are in the wrong columns.
	if rows := t.sample(0, t.separator); len(rows) > 0 {
		t.padded = max(t.padded, len(slices.MinFunc(rows, func(a, b []string) int { return len(a) - len(b) })))
	}
}

// cells returns the row that begins at offset at from the current line, with the space around its
// cells trimmed.
func (t *Table) cells(at int, separator string) row {
	r := t.text.split(at, separator)
	if r.lines > 1 && separator == "\t" && t.areWholeRows(at, r.lines) {
		line, _ := t.text.peek(at)
		r = row{cells: strings.Split(line, separator), lines: 1}
	}
	for i := range r.cells {
		r.cells[i] = strings.TrimFunc(r.cells[i], isBlank)
	}
	return r
}

// areWholeRows reports whether each of the lines has a cell for every heading. Quotation marks that
// seem to join such lines are text.
func (t *Table) areWholeRows(from, lines int) bool {
	return len(t.Headings) > 1 && !slices.ContainsFunc(t.text.ahead[from:from+lines], func(line string) bool {
		return line != "" && strings.Count(line, "\t")+1 < len(t.Headings)
	})
}

// Next returns the next row, with a cell for each heading, and its line number. After the last row
// it returns io.EOF. With a *RowError it also returns the cells that could be read, which may be in
// the wrong columns.
func (t *Table) Next() (cells []string, line int, err error) {
	for {
		text, exists := t.text.peek(0)
		if !exists {
			return nil, 0, t.text.err
		}
		r := t.cells(0, t.separator)
		line := t.text.used + 1
		problem := t.mismatch(r)
		if isComment(text) && (t.hashIsComment || filled(r.cells) == 1 || (problem != "" && 2*filled(r.cells) <= len(t.Headings))) {
			t.text.skip(1)
			continue
		}
		t.text.skip(r.lines)
		values := withoutPadding(r.cells)
		isRepeat := len(t.Headings) > 1 && slices.EqualFunc(values, withoutPadding(t.Headings), strings.EqualFold) // files were joined
		switch {
		case r.problem == "" && (len(values) == 0 || isRepeat):
		case problem != "":
			return r.cells, line, &RowError{line, problem}
		case t.Headings == nil:
			return values, line, nil
		default:
			return r.cells[:len(t.Headings)], line, nil
		}
	}
}

// mismatch says why a row does not fit the headings.
func (t *Table) mismatch(r row) string {
	switch width := len(t.Headings); {
	case r.problem != "" || t.Headings == nil:
		return r.problem
	case len(r.cells) < width:
		return fmt.Sprintf("the row has %d values under %d headings: it is cut off, or lacks the separators of its empty cells", len(r.cells), width)
	case len(withoutPadding(r.cells)) > width, len(r.cells) > t.padded && width > 1:
		return fmt.Sprintf("the row has %d values under %d headings: one that holds the separator needs quotes, and every column needs a heading",
			len(r.cells), width)
	default:
		return ""
	}
}

func isComment(line string) bool { return strings.HasPrefix(strings.TrimLeft(line, " "), "#") }

// isBlank reports whether c is white space or one of two invisible characters: a zero-width space,
// or the byte-order mark of a file that was appended to another.
func isBlank(c rune) bool { return unicode.IsSpace(c) || c == '\u200b' || c == '\ufeff' }

// withoutPadding drops the empty cells with which spreadsheets fill rows up.
func withoutPadding(cells []string) []string {
	for len(cells) > 0 && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

func filled(cells []string) (n int) {
	for _, cell := range cells {
		if cell != "" {
			n++
		}
	}
	return n
}
