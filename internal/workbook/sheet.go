package workbook

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// LineBreak stands for a line break within a cell, so that each row is one line.
const LineBreak = "\r"

// Sheet is CSV text in UTF-8 whose line numbers are those of the rows. It must be closed.
type Sheet struct {
	file   *excelize.File
	rows   *excelize.Rows
	layout *layout
	// countsFrom1904 is set for the dates of old Macs.
	countsFrom1904 bool
	// row is the number of the last one that was read, and text what is left of it.
	row  int
	text bytes.Buffer
	// open has the merged ranges that reach into that row.
	open []mergedValue
	// doubts has those of the rows that were read, by row and index of the column.
	doubts map[int]map[int]*Doubt
}

type mergedValue struct {
	cellRange
	value string
	doubt *Doubt
}

// Width returns the number of cells in each row that has values.
func (s *Sheet) Width() int { return s.layout.width }

// HiddenRows returns the numbers of the hidden rows that have values. They are read like all others.
func (s *Sheet) HiddenRows() []int { return s.layout.hiddenRows }

// TakeDoubts returns those about a row that has been read, by the index of the column, and forgets them.
func (s *Sheet) TakeDoubts(row int) map[int]*Doubt {
	doubts := s.doubts[row]
	delete(s.doubts, row)
	return doubts
}

// Close removes the temporary files.
func (s *Sheet) Close() error { return errors.Join(s.rows.Close(), s.file.Close()) }

// Read implements io.Reader.
func (s *Sheet) Read(p []byte) (int, error) {
	if s.text.Len() == 0 {
		cells, err := s.nextRow()
		if err != nil {
			return 0, err
		}
		s.write(cells)
	}
	return s.text.Read(p)
}

// nextRow returns no cells for a row without a value of its own, even if merged cells reach into it.
func (s *Sheet) nextRow() ([]string, error) {
	if !s.rows.Next() {
		return nil, cmp.Or(s.layout.lengths.check(excelize.TotalRows, nil), io.EOF)
	}
	s.row++
	values, err := s.rows.Columns()
	if err != nil {
		return nil, damaged(fmt.Errorf("row %d: %w", s.row, err))
	}
	cells := make([]string, s.layout.width)
	copy(cells, values)
	err = s.layout.lengths.check(s.row, cells)
	if err != nil {
		return nil, err
	}
	doubts := s.applyNoted(cells)
	err = s.openMerged(cells, doubts)
	if err != nil {
		return nil, err
	}
	s.clearCovered(cells)
	if !slices.ContainsFunc(cells, func(cell string) bool { return cell != "" }) {
		return nil, nil
	}
	for _, merged := range s.open {
		cells[merged.left-1] = merged.value
		doubts[merged.left-1] = merged.doubt
	}
	maps.DeleteFunc(doubts, func(column int, doubt *Doubt) bool { return doubt == nil || cells[column] == "" })
	if len(doubts) > 0 {
		s.doubts[s.row] = doubts
	}
	return cells, nil
}

// applyNoted gives the cells of the row the values that the first pass has noted, and returns its doubts.
func (s *Sheet) applyNoted(cells []string) map[int]*Doubt {
	doubts := map[int]*Doubt{}
	for len(s.layout.noted) > 0 && int(s.layout.noted[0].row) <= s.row {
		noted := s.layout.noted[0]
		s.layout.noted = s.layout.noted[1:]
		column := int(noted.column) - 1
		cells[column] = cmp.Or(noted.value, cells[column])
		doubts[column] = noted.doubt
	}
	return doubts
}

// openMerged ends the ranges above the row, and takes the values of those that begin in it.
func (s *Sheet) openMerged(cells []string, doubts map[int]*Doubt) error {
	s.open = slices.DeleteFunc(s.open, func(merged mergedValue) bool { return merged.bottom < s.row })
	for len(s.layout.merged) > 0 && s.layout.merged[0].top == s.row {
		next := s.layout.merged[0]
		s.layout.merged = s.layout.merged[1:]
		if next.left > len(cells) {
			continue
		}
		overlaps := func(other mergedValue) bool { return other.left <= next.right && next.left <= other.right }
		if slices.ContainsFunc(s.open, overlaps) {
			return damaged(fmt.Errorf("merged cells overlap in row %d", s.row))
		}
		s.open = append(s.open, mergedValue{next, cells[next.left-1], doubts[next.left-1]})
	}
	return nil
}

// clearCovered drops the values that a program has kept, unseen, under merged cells.
func (s *Sheet) clearCovered(cells []string) {
	for _, merged := range s.open {
		clear(cells[merged.left-1 : min(merged.right, len(cells))])
		if merged.top == s.row {
			cells[merged.left-1] = merged.value
		}
	}
}

// escapeCell keeps a cell within its quotation marks and its line.
var escapeCell = strings.NewReplacer(`"`, `""`, "\r\n", LineBreak, "\n", LineBreak)

// write quotes every cell, so that no other character can be taken for the separator.
func (s *Sheet) write(cells []string) {
	for i, cell := range cells {
		if i > 0 {
			s.text.WriteByte(',')
		}
		s.text.WriteByte('"')
		s.text.WriteString(escapeCell.Replace(withDate(cell, s.countsFrom1904)))
		s.text.WriteByte('"')
	}
	s.text.WriteByte('\n')
}
