package migration

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"cadastre/internal/workbook"
)

// A cell gives the value that a person means by it, or its row is refused as a whole.

// The map's key for text that is struck out in a workbook, and its values.
const (
	struckKey              = "struck_out"
	struckKeep, struckDrop = "keep", "drop"
)

// roundedNumber matches a long number as a spreadsheet shows it, and saves it as CSV.
var roundedNumber = regexp.MustCompile(`^-?\d([.,]\d+)?E\+\d\d+$`)

// rowDoubts has the doubts about the cells of a row, by the index of the column.
type rowDoubts map[int]*workbook.Doubt

func (f *tableFile) doubts(line int) rowDoubts {
	if f.sheet == nil {
		return nil
	}
	return f.sheet.TakeDoubts(line)
}

func (d rowDoubts) isStruck(column int) bool { return d[column] != nil && d[column].IsStruck }

func (d rowDoubts) lacksResult(column int) bool { return d[column] != nil && d[column].LacksResult }

// dropStruck removes the struck-out text from a row, if the map says so.
func (w *tableMap) dropStruck(values []string, doubts rowDoubts) {
	for i := range values {
		if w.struck == struckDrop && doubts.isStruck(i) {
			values[i] = strings.TrimSpace(strings.ReplaceAll(doubts[i].Unstruck, "\r\n", "\n"))
		}
	}
}

// doubtAbout says why a cell cannot be taken, or returns "". It quotes no value, which may be an
// identity number.
func (w *tableMap) doubtAbout(field, value string, doubt *workbook.Doubt) string {
	if doubt != nil && doubt.IsStruck && w.struck == "" {
		return fmt.Sprintf("the row has struck-out text: write %s = '%s' or '%s' at the top of the map", struckKey, struckDrop, struckKeep)
	}
	if doubt != nil && doubt.IsBroken {
		return field + " has half of a character: type the cell again"
	}
	lacksResult := doubt != nil && doubt.LacksResult
	isRounded := strings.Contains(value, "E+") && roundedNumber.MatchString(value)
	if !lacksResult && !isRounded {
		return ""
	}
	own := strings.TrimPrefix(field, holderPrefix)
	isTranslated := w.translateValue(strings.TrimSuffix(field, own), own, value) != value
	switch {
	case lacksResult:
		return field + " is a formula without a stored result: open the workbook, recalculate all of it " +
			"(Ctrl+Alt+F9 in Excel, Ctrl+Shift+F9 in LibreOffice), and save it again"
	case isTranslated, slices.Contains([]string{"voice", "fax", "phone", "abuse_phone", "roid"}, own): // such a value is a loss
		return ""
	default:
		return field + " is a long number that the spreadsheet has rounded: format the cell as text, and enter the number again"
	}
}

// checkCells adds a problem to a row's record for each imported cell that cannot be taken, and
// reports whether there was none.
func (t *table) checkCells(r *record, values []string, doubts rowDoubts) (isSure bool) {
	isSure = true
	for i, value := range values {
		for _, field := range t.fields[i] {
			problem := t.mapping.doubtAbout(field, value, doubts[i])
			if problem != "" {
				r.addProblem(problem)
				isSure = false
			}
		}
	}
	return isSure
}

// isUncalculated reports whether a formula without a result stands for the name of a row that has
// other imported cells too. Such a row only looks like a total.
func (t *table) isUncalculated(values []string, doubts rowDoubts) bool {
	lacksName, hasOthers := false, false
	for i, fields := range t.fields {
		if slices.Contains(fields, "name") {
			lacksName = doubts.lacksResult(i)
		} else if len(fields) > 0 && isFilled(values[i]) && !totalWord.MatchString(values[i]) {
			hasOthers = true
		}
	}
	return lacksName && hasOthers
}
