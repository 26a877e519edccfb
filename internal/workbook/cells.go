package workbook

import (
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// This file notes in the first pass what Excelize does not tell of a cell, or tells wrongly.

const (
	// maxNotedCells allows ten in each row of a full sheet.
	maxNotedCells = 10_000_000
	// firstRoundedNumber has one digit more than the 15 that spreadsheets keep.
	firstRoundedNumber = 1e15
)

// Doubt says why the text of a cell may not be what a person means by it.
type Doubt struct {
	// IsStruck is set if some of the text is struck out, and Unstruck is the rest.
	IsStruck bool
	Unstruck string
	// LacksResult is set for a formula that was never calculated. Its text is "0".
	LacksResult bool
	// IsBroken is set if the text has half of a character that is written as two escapes.
	IsBroken bool
}

// notedCell has a value that replaces that of Excelize, a doubt, or both.
type notedCell struct {
	row, column int32
	value       string
	doubt       *Doubt
}

// cell is what has been read of the current one.
type cell struct {
	// kind is "s" for the number of a text, "str" for a text that a formula gave, and "d" for a
	// date in the form of ISO 8601.
	kind                            string
	style                           style
	hasFormula, hasResult, isFilled bool
	value                           string
	inline                          textReader
}

func (c *cell) isNumber() bool { return c.kind == "" || c.kind == "n" }

// ownValue returns "" if the value that Excelize gives is right. A number that has been rounded
// gets an exponent, as the spreadsheet shows it.
func (c *cell) ownValue() string {
	switch {
	case c.kind == "d":
		return isoDate(strings.TrimSpace(c.value))
	case c.kind == "str" && strings.Contains(c.value, "_x"):
		return unescape(c.value)
	case !c.isNumber():
		return ""
	}
	number, err := strconv.ParseFloat(c.value, 64)
	if err != nil || math.IsNaN(number) {
		return ""
	}
	if math.Abs(number) >= firstRoundedNumber {
		return strconv.FormatFloat(number, 'E', 14, 64)
	}
	shown, _ := c.style.digits.show(number)
	return shown
}

// isoDate writes a date as one that is stored as a number. Cells have no time zones, so Z means nothing.
func isoDate(text string) string {
	for _, layout := range []string{"2006-01-02T15:04:05", time.DateTime, "2006-01-02T15:04", "20060102T150405"} {
		at, err := time.Parse(layout, strings.TrimSuffix(text, "Z"))
		if err == nil {
			return dateText(at.Round(time.Second))
		}
	}
	return ""
}

// lacksResult also knows the 0 that libraries store when they leave calculating to the next program.
func (r *layoutReader) lacksResult() bool {
	c := &r.cell
	isMissing := !c.isFilled && !c.hasResult
	isPlaceholder := r.isUncalculated && c.isNumber() && c.value == "0"
	return c.hasFormula && (isMissing || isPlaceholder)
}

// noteCell keeps what the second pass must know of a cell with a value. text has its runs, if it
// has any, and length is the least that Excelize must give for it.
func (r *layoutReader) noteCell(text richText, length int) error {
	noted := notedCell{row: int32(r.row), column: int32(r.column), value: r.cell.ownValue()}
	if text.hasHalves() {
		noted.value = text.whole()
	}
	switch {
	case strings.ContainsRune(noted.value, utf8.RuneError):
		noted.doubt = &Doubt{IsBroken: true}
	case r.lacksResult():
		noted.value = "0"
		noted.doubt = &Doubt{LacksResult: true}
	case text.hasFonts():
		rest, hasStruck := text.unstruck(r.cell.style.isStruck)
		if hasStruck {
			noted.doubt = &Doubt{IsStruck: true, Unstruck: rest}
		}
	case r.cell.style.isStruck && (length > 0 || text.hasHalves()):
		noted.doubt = &Doubt{IsStruck: true}
	}
	if noted.value == "" && length > 0 {
		r.lengths.add(r.row, r.column, length)
	}
	if noted.value == "" && noted.doubt == nil {
		return nil
	}
	if len(r.noted) == maxNotedCells {
		return fmt.Errorf("more than %d cells have special formats, which is the limit: save the sheet as CSV", maxNotedCells)
	}
	r.noted = append(r.noted, noted)
	return nil
}

// cellLengths lists the cells that have values, each with the least length of its text. Excelize
// drops the errors of a cell and of its temporary files, and then gives less or nothing.
type cellLengths struct {
	// packed has three varints for each cell: the rows since the last one, its column and its length.
	packed              []byte
	addedRow, checkedTo int
}

func (l *cellLengths) add(row, column, length int) {
	for _, number := range [...]int{row - l.addedRow, column, length} {
		l.packed = binary.AppendUvarint(l.packed, uint64(number))
	}
	l.addedRow = row
}

// check fails if a cell up to the row has less than its value. It takes those cells off the list.
func (l *cellLengths) check(row int, cells []string) error {
	for len(l.packed) > 0 {
		rows, size := binary.Uvarint(l.packed)
		if l.checkedTo+int(rows) > row {
			return nil
		}
		l.checkedTo += int(rows)
		l.packed = l.packed[size:]
		column := l.take()
		length := l.take()
		if column > len(cells) || len(cells[column-1]) < length {
			return fmt.Errorf("the value of cell %s cannot be read: see that the disk of the report has room for the unpacked workbook, "+
				"or else open the workbook in a spreadsheet program, and save it again", cellName(column, l.checkedTo))
		}
	}
	return nil
}

func (l *cellLengths) take() int {
	number, size := binary.Uvarint(l.packed)
	l.packed = l.packed[size:]
	return int(number)
}
