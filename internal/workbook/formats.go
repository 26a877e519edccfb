package workbook

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

const (
	// dateFormat replaces every format of dates. It gives the number of the day behind dateMark, a
	// character for private use. Excelize takes longer to write a date than to read a whole row.
	dateFormat = `"` + dateMark + `"0.0000000`
	dateMark   = "\ue000"
	// unusedFormatID is an id that no workbook defines: Excelize shows the plain value for it.
	unusedFormatID = -1
)

var (
	// formatLiterals matches what a number format shows as it is, and its colours and locales.
	formatLiterals = regexp.MustCompile(`"[^"]*"|\[[^\]]*\]|[\\_*].`)
	// dateCodes matches the days, years and names of months in what is left.
	dateCodes = regexp.MustCompile(`(?i)[dy]|mmm`)
	// digitTemplate matches a format that adds zeros or signs to whole numbers, as 00000 does.
	digitTemplate = regexp.MustCompile(`^[#0 ()+/-]*0[#0 ()+/-]*$`)
	// errorValue matches what a formula gives when it fails.
	errorValue = regexp.MustCompile(`^#(N/A|NAME\?|[A-Z/0]+!)$`)
)

// IsErrorValue reports whether a cell has the result of a formula that failed, such as #N/A.
func IsErrorValue(cell string) bool { return errorValue.MatchString(cell) }

// showValues changes the formats in memory, so that the display of a cell is its value. A date
// gets dateFormat. Only templates of digits stay, since they hold the leading zeros of postal codes
// and telephone numbers.
func showValues(file *excelize.File) error {
	if file.Styles.CellXfs == nil {
		return nil
	}
	dateStyle, err := file.NewStyle(&excelize.Style{CustomNumFmt: new(dateFormat)})
	if err != nil {
		return err
	}
	codes := customFormats(file)
	styles := file.Styles.CellXfs.Xf
	dateFormatID := styles[dateStyle].NumFmtID
	for i, style := range styles {
		if style.NumFmtID == nil {
			continue
		}
		code, isCustom := codes[*style.NumFmtID]
		code = formatLiterals.ReplaceAllString(code, "")
		switch {
		case dateCodes.MatchString(code), !isCustom && isBuiltInDate(*style.NumFmtID):
			styles[i].NumFmtID = dateFormatID
		case !digitTemplate.MatchString(code):
			styles[i].NumFmtID = new(unusedFormatID)
		}
	}
	return nil
}

// customFormats returns the codes of those that the workbook defines, by their ids.
func customFormats(file *excelize.File) map[int]string {
	codes := map[int]string{}
	if file.Styles.NumFmts != nil {
		for _, format := range file.Styles.NumFmts.NumFmt {
			codes[format.NumFmtID] = format.FormatCode
		}
	}
	return codes
}

// isBuiltInDate knows the ids of ECMA-376 part 1, section 18.8.30, with those of East Asia and Thailand.
func isBuiltInDate(id int) bool {
	for _, ids := range [][2]int{{14, 17}, {22, 22}, {27, 31}, {34, 36}, {50, 58}, {71, 74}, {77, 77}, {81, 81}} {
		if ids[0] <= id && id <= ids[1] {
			return true
		}
	}
	return false
}

// withDate writes the date that dateFormat has marked, and leaves any other cell as it is. A time
// at 00:00 becomes a date, since a cell does not tell the two apart.
func withDate(cell string, countsFrom1904 bool) string {
	number, isDate := strings.CutPrefix(cell, dateMark)
	if !isDate {
		return cell
	}
	days, err := strconv.ParseFloat(number, 64)
	if err != nil || days < 1 { // it is no day, so its number shows best what is wrong
		return number
	}
	at, err := excelize.ExcelDateToTime(days, countsFrom1904)
	if err != nil {
		return number
	}
	return strings.TrimSuffix(at.Format(time.DateTime), " 00:00:00")
}
