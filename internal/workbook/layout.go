package workbook

import (
	"cmp"
	"context"
	"encoding/xml"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

const (
	// maxColumns is several times the number of fields that a table can have. Every row is filled
	// up to the last column with a value, so a stray one far out would multiply the work.
	maxColumns = 256
	// maxMergedRanges allows four for each pair of rows in a full sheet.
	maxMergedRanges = 2_000_000
)

// layout is what has to be known of a sheet before its first row is read.
type layout struct {
	// width is the last column that has a value.
	width int
	// merged is sorted by the first row.
	merged []cellRange
	// hiddenRows are those of the hidden rows that have values.
	hiddenRows []int
	// noted and lengths are in the order of the cells.
	noted   []notedCell
	lengths cellLengths
}

// cellRange includes its last row and column. All count from 1.
type cellRange struct{ top, left, bottom, right int }

// layoutReader takes the tokens of a sheet.
type layoutReader struct {
	layout
	texts  *sharedTexts
	styles []style
	// isUncalculated is set if the workbook asks to be calculated when it is opened.
	isUncalculated bool
	row, column    int
	rowBytes       int
	isHidden       bool
	cell           cell
	// element is the name of the innermost one that is open, or "" once that has ended.
	element string
}

func (p parts) readLayout(ctx context.Context, sheetPath string) (*layout, error) {
	texts, err := p.readTexts(ctx)
	if err != nil {
		return nil, err
	}
	styles, err := p.readStyles()
	if err != nil {
		return nil, err
	}
	book, err := p.readBook()
	if err != nil {
		return nil, err
	}
	r := &layoutReader{texts: texts, styles: styles, isUncalculated: isTrue(book.Calculation.IsDue)}
	err = p.eachToken(ctx, sheetPath, sheetLimit(), r.take)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(r.merged, func(a, b cellRange) int { return a.top - b.top })
	return new(r.layout), nil // a copy, so that the texts are freed
}

func (r *layoutReader) take(token xml.Token) error {
	r.cell.inline.take(token)
	switch token := token.(type) {
	case xml.StartElement:
		r.element = token.Name.Local
		return r.begin(token)
	case xml.CharData:
		r.cell.isFilled = r.cell.isFilled || r.element == "v" || r.element == "t"
		if r.element == "v" {
			r.cell.value += string(token)
		}
	case xml.EndElement:
		r.element = ""
		if token.Name.Local == "c" {
			return r.endCell()
		}
	}
	return nil
}

func (r *layoutReader) begin(element xml.StartElement) error {
	switch element.Name.Local {
	case "row":
		return r.beginRow(element)
	case "c":
		return r.beginCell(element)
	case "f":
		r.cell.hasFormula = true
	case "v":
		r.cell.hasResult = r.cell.kind == "str" // only a text can be an empty result
	case "mergeCell":
		return r.addMerged(attribute(element, "ref"))
	}
	return nil
}

// beginRow and beginCell insist on the order in which programs write them. Excelize would put the
// values of any other into the wrong places.
func (r *layoutReader) beginRow(element xml.StartElement) error {
	number := cmp.Or(attribute(element, "r"), strconv.Itoa(r.row+1))
	row, err := strconv.Atoi(number)
	if err != nil || row <= r.row || row > excelize.TotalRows {
		return damaged(fmt.Errorf("row %.20q follows row %d", number, r.row))
	}
	r.row = row
	r.column = 0
	r.rowBytes = 0
	r.isHidden = isTrue(attribute(element, "hidden"))
	return nil
}

func (r *layoutReader) beginCell(element xml.StartElement) error {
	r.cell = cell{kind: attribute(element, "t")}
	index, _ := strconv.Atoi(cmp.Or(attribute(element, "s"), "0")) // any other text counts as 0 too
	if 0 <= index && index < len(r.styles) {
		r.cell.style = r.styles[index]
	}
	name := attribute(element, "r")
	if name == "" {
		if r.column++; r.column > excelize.MaxColumns {
			return damaged(fmt.Errorf("row %d has more than %d cells", r.row, excelize.MaxColumns))
		}
		return nil
	}
	column, _, err := excelize.CellNameToCoordinates(name)
	if err != nil || column <= r.column {
		return damaged(fmt.Errorf("cell %.20q is out of place in row %d", name, r.row))
	}
	r.column = column
	return nil
}

func (r *layoutReader) endCell() error {
	c := &r.cell
	if !c.isFilled && !r.lacksResult() {
		return nil
	}
	if r.column > maxColumns {
		return fmt.Errorf("cell %s has a value, and a table has at most %d columns: clear the cell", cellName(r.column, r.row), maxColumns)
	}
	r.width = max(r.width, r.column)
	if r.isHidden {
		r.hiddenRows = append(r.hiddenRows, r.row)
		r.isHidden = false // so that the row counts once
	}
	switch {
	case c.kind == "s" && c.isFilled:
		index, err := strconv.Atoi(strings.TrimSpace(c.value))
		if err != nil || index < 0 || index >= len(r.texts.lengths) {
			return damaged(fmt.Errorf("the text of cell %s is missing", cellName(r.column, r.row)))
		}
		length := int(r.texts.lengths[index])
		return cmp.Or(r.countBytes(length), r.noteCell(r.texts.special[index], length))
	case c.inline.text != nil:
		length := c.inline.text.shortestLength()
		return cmp.Or(r.countBytes(length), r.noteCell(c.inline.text, min(1, length)))
	default:
		return cmp.Or(r.countBytes(len(c.value)), r.noteCell(nil, min(1, len(strings.TrimSpace(c.value)))))
	}
}

// countBytes adds a value to its row.
func (r *layoutReader) countBytes(length int) error {
	if r.rowBytes += length; r.rowBytes > maxRowBytes {
		return fmt.Errorf("row %d has more than %d MiB, which is the limit: shorten its cells", r.row, maxRowBytes>>20)
	}
	return nil
}

func cellName(column, row int) string {
	name, err := excelize.CoordinatesToCellName(column, row)
	if err != nil {
		return fmt.Sprintf("%d of row %d", column, row)
	}
	return name
}

func (r *layoutReader) addMerged(reference string) error {
	if len(r.merged) == maxMergedRanges {
		return fmt.Errorf("more than %d ranges are merged, which is the limit: fill their cells, and save the sheet as CSV", maxMergedRanges)
	}
	first, last, _ := strings.Cut(reference, ":")
	left, top, firstErr := excelize.CellNameToCoordinates(first)
	right, bottom, lastErr := excelize.CellNameToCoordinates(cmp.Or(last, first))
	if firstErr != nil || lastErr != nil || right < left || bottom < top {
		return damaged(fmt.Errorf("%.40q is merged, and is no range of cells", reference))
	}
	r.merged = append(r.merged, cellRange{top, left, bottom, right})
	return nil
}
