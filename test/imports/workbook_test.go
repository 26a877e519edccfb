package imports

import (
	"archive/zip"
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const (
	mainSpace      = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
	relationsSpace = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	packageSpace   = "http://schemas.openxmlformats.org/package/2006/relationships"
	// maxKnownTexts are stored once however often they occur, which keeps the writer small.
	maxKnownTexts = 1000
)

// sheetWriter writes a workbook as LibreOffice does, without the library that reads it. Its texts
// must need no escaping.
type sheetWriter struct {
	dir         string
	files       []*os.File
	rows, texts *bufio.Writer
	known       map[string]int
	row, count  int
	merged      []string
}

// formula is a cell with its stored result.
type formula struct {
	text   string
	result int
}

func newSheetWriter(dir string) (*sheetWriter, error) {
	rows, rowsErr := os.Create(filepath.Join(dir, "rows.xml"))
	texts, textsErr := os.Create(filepath.Join(dir, "texts.xml"))
	w := &sheetWriter{dir: dir, files: []*os.File{rows, texts}, rows: bufio.NewWriter(rows), texts: bufio.NewWriter(texts), known: map[string]int{}}
	return w, errors.Join(rowsErr, textsErr)
}

func writeTo(w *bufio.Writer, format string, args ...any) {
	_, _ = fmt.Fprintf(w, format, args...) // Flush returns the error
}

// add writes a row of texts, times, formulas and nils.
func (w *sheetWriter) add(isHidden bool, cells ...any) {
	w.row++
	writeTo(w.rows, `<row r="%d" customFormat="false" ht="12.8" hidden="%t" customHeight="false" outlineLevel="0" collapsed="false">`, w.row, isHidden)
	for i, cell := range cells {
		name := fmt.Sprintf("%c%d", 'A'+i, w.row)
		switch cell := cell.(type) {
		case string:
			writeTo(w.rows, `<c r="%s" s="0" t="s"><v>%d</v></c>`, name, w.textNumber(cell))
		case time.Time:
			days := cell.Sub(time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)).Hours() / 24
			writeTo(w.rows, `<c r="%s" s="1" t="n"><v>%.15g</v></c>`, name, days)
		case formula:
			writeTo(w.rows, `<c r="%s" s="0" t="n"><f aca="false">%s</f><v>%d</v></c>`, name, cell.text, cell.result)
		}
	}
	writeTo(w.rows, "</row>")
}

func (w *sheetWriter) textNumber(text string) int {
	number, isKnown := w.known[text]
	if isKnown {
		return number
	}
	if len(w.known) < maxKnownTexts {
		w.known[text] = w.count
	}
	writeTo(w.texts, `<si><t xml:space="preserve">%s</t></si>`, text)
	w.count++
	return w.count - 1
}

func (w *sheetWriter) merge(format string, args ...any) {
	w.merged = append(w.merged, `<mergeCell ref="`+fmt.Sprintf(format, args...)+`"/>`)
}

// save ends the workbook, and returns its file.
func (w *sheetWriter) save() (string, error) {
	path := filepath.Join(w.dir, "register.xlsx")
	f, err := os.Create(path)
	if err != nil {
		return "", err
	}
	failures := []error{w.rows.Flush(), w.texts.Flush()}
	archive := zip.NewWriter(f)
	for name, content := range w.parts() {
		part, err := archive.Create(name)
		if err == nil {
			_, err = io.Copy(part, content)
		}
		failures = append(failures, err)
	}
	return path, errors.Join(append(failures, archive.Close(), f.Close(), w.files[0].Close(), w.files[1].Close())...)
}

func (w *sheetWriter) parts() map[string]io.Reader {
	text := func(pieces ...string) io.Reader { return strings.NewReader(strings.Join(pieces, "")) }
	relation := func(kind, target string) io.Reader {
		return text(`<Relationships xmlns="`, packageSpace, `"><Relationship Id="r" Type="`, relationsSpace, "/", kind, `" Target="`, target, `"/></Relationships>`)
	}
	const toTheEnd = 1 << 40
	return map[string]io.Reader{
		"_rels/.rels":                relation("officeDocument", "xl/workbook.xml"),
		"xl/_rels/workbook.xml.rels": relation("worksheet", "worksheets/sheet1.xml"),
		"xl/workbook.xml":            text(`<workbook xmlns="`, mainSpace, `" xmlns:r="`, relationsSpace, `"><sheets><sheet name="Names" sheetId="1" r:id="r"/></sheets></workbook>`),
		"xl/styles.xml": text(`<styleSheet xmlns="`, mainSpace, `"><numFmts><numFmt numFmtId="164" formatCode="General"/>`,
			`<numFmt numFmtId="165" formatCode="dd\-mmm\-yy"/></numFmts><cellXfs><xf numFmtId="164"/><xf numFmtId="165"/></cellXfs></styleSheet>`),
		"xl/sharedStrings.xml": io.MultiReader(text(`<sst xmlns="`, mainSpace, `">`), io.NewSectionReader(w.files[1], 0, toTheEnd), text("</sst>")),
		"xl/worksheets/sheet1.xml": io.MultiReader(text(`<worksheet xmlns="`, mainSpace, `"><sheetData>`), io.NewSectionReader(w.files[0], 0, toTheEnd),
			text("</sheetData><mergeCells>"), text(w.merged...), text("</mergeCells></worksheet>")),
	}
}

// addHeadings writes a title, and the headings of a table of names with their holders.
func (w *sheetWriter) addHeadings(updated time.Time) {
	w.add(false, "Register of names")
	w.merge("A1:G1")
	w.add(false, "Last updated", updated)
	w.add(false)
	var headings []any
	for heading := range strings.SplitSeq(sheetHeadings, ",") {
		headings = append(headings, heading)
	}
	w.add(false, headings...)
}

// writeWorkbook has what writeSheet has, as an office keeps it: with a title, each holder once for
// all her names, dates that show no time, hidden rows and a total.
func (s *story) writeWorkbook() string {
	w, err := newSheetWriter(s.dir)
	s.require(err)
	w.addHeadings(s.old.now)
	namesOf := map[string][]string{}
	for _, name := range keys(s.old.domains) {
		holder := s.old.domains[name].registrant
		namesOf[holder] = append(namesOf[holder], name)
	}
	for _, id := range keys(namesOf) {
		first := w.row + 1
		holder := []any{s.old.contacts[id].name, s.old.contacts[id].email, "Oslo", "NO"}
		for _, name := range namesOf[id] {
			d := s.old.domains[name]
			w.add(s.old.chance(5), slices.Concat([]any{s.typed(name), d.sponsor, d.expires}, holder)...)
			holder = nil
		}
		for _, column := range "DEFG" {
			if w.row > first {
				w.merge("%c%d:%[1]c%[3]d", column, first, w.row)
			}
		}
	}
	w.add(false, "Total", formula{fmt.Sprintf("COUNTA(A5:A%d)", w.row), len(s.old.domains)})
	path, err := w.save()
	s.require(err)
	return path
}
