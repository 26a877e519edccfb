// Package rowfile reads lists as people and spreadsheets save them.
package rowfile

import (
	"bufio"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// rowSniffBytes is the number of bytes examined to detect the column separator.
const rowSniffBytes = 64 << 10

// Column is a column of a list.
type Column struct {
	Name     string
	Others   []string // that people and their programs call it, in lower case without spaces
	IsAmount bool
	// IsOptional is set if a file, or a row without headings, may lack the last columns.
	IsOptional bool
}

// Reader reads a list as people and spreadsheets save it: values that commas, semicolons or tabs
// divide, quoted or not, with or without a row of headings, in the order of which they may then be.
// Comments begin with #.
type Reader struct {
	rows    *csv.Reader
	columns []Column
	place   []int // of each column in the file
	started bool
	named   bool // by headings: there may be more columns
}

// NewReader returns a reader of the columns.
func NewReader(in io.Reader, columns []Column) (*Reader, error) {
	buffered := bufio.NewReaderSize(in, rowSniffBytes)
	start, err := buffered.Peek(rowSniffBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	r := &Reader{rows: csv.NewReader(buffered), columns: columns}
	r.rows.Comma, r.rows.Comment, r.rows.TrimLeadingSpace, r.rows.FieldsPerRecord = detectSeparator(string(start), len(columns)), '#', true, -1
	for i := range columns {
		r.place = append(r.place, i)
	}
	return r, nil
}

// detectSeparator finds what divides the columns in the first line that has them. Excel may name it
// in a line of its own: sep=;
func detectSeparator(start string, columns int) rune {
	for line := range strings.Lines(start) {
		line = strings.TrimSpace(line)
		if named, is := strings.CutPrefix(line, "sep="); is && len(named) == 1 {
			return rune(named[0])
		}
		if line == "" || line[0] == '#' {
			continue
		}
		for _, divider := range ";\t" {
			if strings.Count(line, string(divider)) >= max(1, columns-1) {
				return divider
			}
		}
		break
	}
	return ','
}

// Next returns the values of the next row by column, and its line; io.EOF after the last.
func (r *Reader) Next() ([]string, int, error) {
	for {
		fields, err := r.rows.Read()
		if err != nil {
			return nil, 0, err
		}
		line, _ := r.rows.FieldPos(0)
		for i := range fields {
			fields[i] = strings.TrimSpace(fields[i])
		}
		for len(fields) > 0 && fields[len(fields)-1] == "" { // spreadsheets fill rows up
			fields = fields[:len(fields)-1]
		}
		if len(fields) == 0 || strings.HasPrefix(fields[0], "sep=") {
			continue
		}
		isFirst := !r.started
		r.started = true
		if isFirst {
			isHeading, err := r.heading(fields)
			if err != nil {
				return nil, line, fmt.Errorf("line %d: %w", line, err)
			}
			if isHeading {
				continue
			}
		}
		row, err := r.row(fields)
		if err != nil {
			return nil, line, fmt.Errorf("line %d: %w", line, err)
		}
		return row, line, nil
	}
}

func (r *Reader) row(fields []string) ([]string, error) {
	row := make([]string, len(r.columns))
	for i, at := range r.place {
		if r.columns[i].IsOptional && (at < 0 || at >= len(fields)) {
			continue
		}
		if at >= len(fields) {
			return nil, fmt.Errorf("the row has %d values and none for %q", len(fields), r.columns[i].Name)
		}
		row[i] = fields[at]
	}
	if len(fields) > len(r.columns) && !r.named {
		return nil, fmt.Errorf("the row has %d values, not %d", len(fields), len(r.columns))
	}
	return row, nil
}

// heading takes a first row that names all columns for their headings. One without a digit where an
// amount should be is one too, but nobody can tell the order of its columns.
func (r *Reader) heading(fields []string) (bool, error) {
	place := make([]int, 0, len(r.columns))
	unnamed, isText := "", false
	for i := range r.columns {
		c := &r.columns[i]
		at := slices.IndexFunc(fields, func(field string) bool {
			name := strings.NewReplacer(" ", "", "_", "", "-", "").Replace(strings.ToLower(field))
			return name == c.Name || slices.Contains(c.Others, name)
		})
		if at < 0 && unnamed == "" && !c.IsOptional {
			unnamed = c.Name
		}
		place = append(place, at)
		isText = isText || c.IsAmount && i < len(fields) && !strings.ContainsAny(fields[i], "0123456789")
	}
	if unnamed == "" && len(fields) > 1 { // the single word "name" is a label like others
		r.place, r.named = place, true
		return true, nil
	}
	if isText {
		return false, fmt.Errorf("the headings name no column %q", unnamed)
	}
	return false, nil
}
