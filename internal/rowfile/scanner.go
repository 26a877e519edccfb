package rowfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
)

// MaxRowBytes bounds a row: a hundred times the largest object that EPP can make.
const MaxRowBytes = 1 << 20

// RowError reports a row that cannot be used. Reading can continue after it.
type RowError struct {
	Line   int
	Reason string
}

func (e *RowError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Reason) }

// scanner splits a text into rows of cells. Unlike encoding/csv it can look ahead, and can read a
// line a second time with another separator or without quoting.
type scanner struct {
	in *bufio.Reader
	// ahead holds the lines that were read but not yet consumed. used is the number of lines before
	// them.
	ahead []string
	used  int
	// err is what follows the lines in ahead: io.EOF or a failure.
	err error
	// isStrict allows quotation marks only as RFC 4180 does.
	isStrict bool
	// isUnquoted makes quotation marks ordinary text.
	isUnquoted bool
}

// peek returns the line at offset at from the current line, without consuming it. It reports false
// if there is no such line.
func (s *scanner) peek(at int) (string, bool) {
	for at >= len(s.ahead) && s.err == nil {
		var line []byte
		for s.err = bufio.ErrBufferFull; errors.Is(s.err, bufio.ErrBufferFull) && len(line) <= MaxRowBytes; {
			var part []byte
			part, s.err = s.in.ReadSlice('\n')
			line = append(line, part...)
		}
		switch {
		case len(line) > MaxRowBytes:
			s.err = fmt.Errorf("line %d has more than %d bytes", s.used+len(s.ahead)+1, MaxRowBytes)
		case s.err == nil, errors.Is(s.err, io.EOF) && len(line) > 0:
			s.ahead = append(s.ahead, strings.TrimRight(string(line), "\r\n"))
		}
	}
	if at >= len(s.ahead) {
		return "", false
	}
	return s.ahead[at], true
}

func (s *scanner) skip(lines int) { s.ahead, s.used = s.ahead[lines:], s.used+lines }

// row is the cells that one or more lines hold.
type row struct {
	cells []string
	lines int
	// problem says what is wrong with its quotation marks. The cells before that place are set.
	problem string
}

// split returns the row that begins at offset at from the current line. That line must exist.
//
// Databases write tab-separated tables without any quoting. So in such a table, a cell that begins
// with a quotation mark and is not properly quoted is taken literally.
func (s *scanner) split(at int, separator string) row {
	rest, _ := s.peek(at)
	r := row{lines: 1, cells: make([]string, 0, strings.Count(rest, separator)+1)}
	blanks := strings.ReplaceAll(" \t", separator, "")
	for size, more := len(rest), true; more; {
		var cell string
		rest = strings.TrimLeft(rest, blanks)
		if strings.HasPrefix(rest, `"`) && !s.isUnquoted {
			text, after, lines, isClosed := s.quoted(rest[1:], at+r.lines, MaxRowBytes-size)
			if !s.isStrict {
				after = strings.TrimLeft(after, blanks)
			}
			if next, hasNext := strings.CutPrefix(after, separator); isClosed && (hasNext || after == "") {
				if lines > 0 {
					size += len(text) + len(after)
				}
				r.cells = append(r.cells, text)
				r.lines = r.lines + lines
				rest = next
				more = hasNext
				continue
			}
			if separator != "\t" || s.isStrict {
				r.problem = fmt.Sprintf(`cell %d begins with a quotation mark and does not end with one; a mark within it is written ""`, len(r.cells)+1)
				return r
			}
		}
		if cell, rest, more = strings.Cut(rest, separator); s.isStrict && strings.Contains(cell, `"`) {
			r.problem = fmt.Sprintf("cell %d has a quotation mark and is not quoted (RFC 4180)", len(r.cells)+1)
			return r
		}
		r.cells = append(r.cells, cell)
	}
	return r
}

// quoted reads a quoted cell. rest is the text after the opening quotation mark. If the cell does
// not end in rest, quoted continues with the line at offset next, for at most room bytes. It
// returns the cell's text, what follows the closing mark, and the number of further lines that it
// read.
func (s *scanner) quoted(rest string, next, room int) (text, after string, lines int, isClosed bool) {
	var b strings.Builder
	for {
		part, after, found := strings.Cut(rest, `"`)
		b.WriteString(part)
		switch {
		case found && strings.HasPrefix(after, `"`):
			b.WriteByte('"')
			rest = after[1:]
		case found:
			return b.String(), after, lines, true
		default:
			line, exists := s.peek(next + lines)
			if room -= len(line) + 1; !exists || room < 0 {
				return "", "", 0, false
			}
			b.WriteByte('\n')
			rest = line
			lines = lines + 1
		}
	}
}

// EachRow calls fn for each row of a text that a program wrote to a specification. The text must
// follow RFC 4180, have no headings and no comments, and have width cells in every row.
func EachRow(text io.Reader, separator rune, width int, fn func(cells []string, line int) error) error {
	if strings.ContainsRune("\"\r\n", separator) {
		return fmt.Errorf("%q cannot separate cells", separator)
	}
	s := &scanner{in: bufio.NewReader(text), isStrict: true}
	for line, exists := s.peek(0); exists; line, exists = s.peek(0) {
		r := s.split(0, string(separator))
		number := s.used + 1
		s.skip(r.lines)
		switch {
		case line == "":
		case r.problem != "":
			return &RowError{number, r.problem}
		case len(r.cells) != width:
			return &RowError{number, fmt.Sprintf("the row has %d values, and %d are defined", len(r.cells), width)}
		default:
			if err := fn(r.cells, number); err != nil {
				return err
			}
		}
	}
	if errors.Is(s.err, io.EOF) {
		return nil
	}
	return s.err
}
