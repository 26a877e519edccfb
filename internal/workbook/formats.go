package workbook

import (
	"errors"
	"io"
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
	// errorValue matches what a formula gives when it fails.
	errorValue = regexp.MustCompile(`^#(N/A|NAME\?|[A-Z/0]+!)$`)
)

// IsErrorValue reports whether a cell has the result of a formula that failed, such as #N/A.
func IsErrorValue(cell string) bool { return errorValue.MatchString(cell) }

// style is what the first pass needs of the style of a cell.
type style struct {
	isStruck bool
	digits   digitFormat
}

// readStyles returns them in the order by which cells refer to them.
func (p parts) readStyles() ([]style, error) {
	if p.find(stylesPath) == nil {
		return nil, nil
	}
	var part struct {
		Formats []struct {
			ID   int    `xml:"numFmtId,attr"`
			Code string `xml:"formatCode,attr"`
		} `xml:"numFmts>numFmt"`
		Fonts []struct {
			Strike *struct {
				Value string `xml:"val,attr"`
			} `xml:"strike"`
		} `xml:"fonts>font"`
		Styles []struct {
			Format int `xml:"numFmtId,attr"`
			Font   int `xml:"fontId,attr"`
		} `xml:"cellXfs>xf"`
	}
	err := p.decode(stylesPath, &part)
	if err != nil && !errors.Is(err, io.EOF) { // an empty part has no styles
		return nil, err
	}
	formats := map[int]digitFormat{}
	for _, format := range part.Formats {
		if !isDateFormat(format.Code) {
			formats[format.ID] = parseDigitFormat(format.Code)
		}
	}
	isStruck := map[int]bool{}
	for i, font := range part.Fonts {
		isStruck[i] = font.Strike != nil && isOn(font.Strike.Value)
	}
	var styles []style
	for _, s := range part.Styles {
		styles = append(styles, style{isStruck: isStruck[s.Font], digits: formats[s.Format]})
	}
	return styles, nil
}

func isDateFormat(code string) bool {
	return dateCodes.MatchString(formatLiterals.ReplaceAllString(code, ""))
}

// showValues changes the formats in memory, so that the display of a cell is its value. A date
// gets dateFormat.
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
		styles[i].NumFmtID = new(unusedFormatID)
		if isDateFormat(code) || (!isCustom && isBuiltInDate(*style.NumFmtID)) {
			styles[i].NumFmtID = dateFormatID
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

// withDate writes the date that dateFormat has marked, and leaves any other cell as it is.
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
	return dateText(at)
}

// dateText writes a time at 00:00 as a date, since a cell does not tell the two apart.
func dateText(at time.Time) string {
	return strings.TrimSuffix(at.Format(time.DateTime), " 00:00:00")
}
