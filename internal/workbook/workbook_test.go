package workbook_test

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/workbook"
)

const (
	mainSpace      = `xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`
	relationsSpace = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	// The styles are: none, the built-in short date, a local date, 00000, General as LibreOffice
	// writes it, an amount in days, and a time of day.
	styles = `<styleSheet ` + mainSpace + `><numFmts><numFmt numFmtId="164" formatCode="[$-809]dd\-mmm\-yy;@"/>` +
		`<numFmt numFmtId="165" formatCode="00000"/><numFmt numFmtId="166" formatCode="General"/>` +
		`<numFmt numFmtId="167" formatCode="[Red]#,##0.0 &quot;days&quot;"/></numFmts><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/>` +
		`<xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="166"/><xf numFmtId="167"/><xf numFmtId="20"/></cellXfs></styleSheet>`
)

// book returns the parts of a workbook whose sheets are called S1, S2 and so on.
func book(sheets ...string) map[string]string {
	parts := map[string]string{
		"xl/styles.xml":        styles,
		"xl/sharedStrings.xml": `<sst ` + mainSpace + `><si><t>first</t></si><si><r><t>sec</t></r><r><t>ond</t></r></si><si><t>20270301</t></si></sst>`,
		"_rels/.rels": `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">` +
			`<Relationship Id="r" Type="` + relationsSpace + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`,
	}
	var list, relations strings.Builder
	for i, sheet := range sheets {
		fmt.Fprintf(&list, `<sheet name="S%d" sheetId="%[1]d" r:id="r%[1]d"/>`, i+1)
		fmt.Fprintf(&relations, `<Relationship Id="r%d" Target="worksheets/sheet%[1]d.xml"/>`, i+1)
		parts[fmt.Sprintf("xl/worksheets/sheet%d.xml", i+1)] = `<worksheet ` + mainSpace + `>` + sheet + `</worksheet>`
	}
	parts["xl/workbook.xml"] = `<workbook ` + mainSpace + ` xmlns:r="` + relationsSpace + `"><workbookPr/><sheets>` + list.String() + `</sheets></workbook>`
	parts["xl/_rels/workbook.xml.rels"] = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">` + relations.String() + `</Relationships>`
	return parts
}

func oneRow(cells string) string { return `<sheetData><row r="1">` + cells + `</row></sheetData>` }

func text(name, value string) string {
	return `<c r="` + name + `" t="inlineStr"><is><t>` + value + `</t></is></c>`
}

func require(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// save writes the parts, and headers of further ones that have no content.
func save(t *testing.T, parts map[string]string, more ...*zip.FileHeader) string {
	path := filepath.Join(t.TempDir(), "book.xlsx")
	f, err := os.Create(path)
	require(t, err)
	archive := zip.NewWriter(f)
	for name, content := range parts {
		part, err := archive.Create(name)
		require(t, err)
		_, err = io.WriteString(part, content)
		require(t, err)
	}
	for _, header := range more {
		_, err := archive.CreateRaw(header)
		require(t, err)
	}
	require(t, errors.Join(archive.Close(), f.Close()))
	return path
}

func read(t *testing.T, path, name string) (string, error) {
	tempDir := t.TempDir()
	sheet, err := workbook.Open(t.Context(), path, name, tempDir)
	if err != nil {
		return "", err
	}
	content, err := io.ReadAll(sheet)
	require(t, sheet.Close())
	left, _ := os.ReadDir(tempDir)
	if len(left) > 0 {
		t.Errorf("temporary files are left: %v", left)
	}
	return string(content), err
}

func wantText(t *testing.T, parts map[string]string, want string) {
	t.Helper()
	got, err := read(t, save(t, parts), "")
	if err != nil || got != want {
		t.Errorf("got %q, %v\nwant %q", got, err, want)
	}
}

// Day 46447 is 1 March 2027: 127 years with 31 leap days and 59 more days after 1 January 1900,
// which is day 1, and one more for the 29 February that spreadsheets give to 1900.
func TestCellsGiveTheirValues(t *testing.T) {
	for cell, want := range map[string]string{
		`<c s="1"><v>46447</v></c>`:                                     "2027-03-01",
		`<c s="2"><v>46447</v></c>`:                                     "2027-03-01",
		`<c s="2"><v>46447.75</v></c>`:                                  "2027-03-01 18:00:00",
		`<c s="2"><v>46447.99999999</v></c>`:                            "2027-03-02",
		`<c s="2"><f>B1+365</f><v>46447</v></c>`:                        "2027-03-01",
		`<c s="2" t="d"><v>2027-03-01</v></c>`:                          "2027-03-01",
		`<c s="2" t="d"><v>2027-03-01T00:00:00</v></c>`:                 "2027-03-01",
		`<c t="d"><v>2027-03-01T18:00:00.000Z</v></c>`:                  "2027-03-01 18:00:00",
		`<c><v>123456789012345</v></c>`:                                 "123456789012345",
		`<c s="3"><v>1234567890123450</v></c>`:                          "1.23456789012345E+15",
		`<c t="str"><f>A2</f><v>a_x000D_b_x005F_x0041_</v></c>`:         "a" + workbook.LineBreak + "b_x0041_",
		`<c t="inlineStr"><is><t>a</t><rPh><t>guide</t></rPh></is></c>`: "a",
		`<c s="2" t="s"><v>2</v></c>`:                                   "20270301",
		`<c><v>46447</v></c>`:                                           "46447",
		`<c s="2"><v>0</v></c>`:                                         "0.0000000",
		`<c s="3"><v>123</v></c>`:                                       "00123",
		`<c s="4"><v>265991234567</v></c>`:                              "265991234567",
		`<c s="5"><v>3600</v></c>`:                                      "3600",
		`<c s="6"><v>0.5</v></c>`:                                       "0.5",
		`<c t="b"><v>1</v></c>`:                                         "TRUE",
		`<c t="s"><v>1</v></c>`:                                         "second",
		`<c t="str"><f>"a"&amp;"b"</f><v>ab</v></c>`:                    "ab",
		text("A1", "a;&quot;b&quot;,&#10;next line"):                    `a;""b"",` + workbook.LineBreak + "next line",
	} {
		wantText(t, book(oneRow(cell)), `"`+want+"\"\n")
	}
}

// The system of 1904 begins 1462 days later.
func TestDatesOfOldMacs(t *testing.T) {
	parts := book(oneRow(`<c s="1"><v>44985</v></c><c s="1" t="d"><v>2027-03-01T00:00:00Z</v></c>`))
	parts["xl/workbook.xml"] = strings.Replace(parts["xl/workbook.xml"], "<workbookPr/>", `<workbookPr date1904="1"/>`, 1)
	wantText(t, parts, `"2027-03-01","2027-03-01"`+"\n")
}

func TestLinesAreRowsAndMergedCellsHoldForEach(t *testing.T) {
	sheet := `<sheetData><row r="2">` + text("A2", "Title") + `</row>` +
		`<row r="4">` + text("A4", "one") + text("B4", "Ada") + `</row>` +
		`<row r="5">` + text("A5", "two") + text("B5", "unseen") + `</row>` +
		`<row r="6">` + text("A6", "three") + `</row>` +
		`<row r="7">` + text("A7", "four") + `<c r="B7" t="str"><f>""</f><v></v></c></row></sheetData>` +
		`<mergeCells><mergeCell ref="B4:B6"/><mergeCell ref="A2:F3"/></mergeCells>`
	wantText(t, book(sheet), `
"Title",""

"one","Ada"
"two","Ada"
"three","Ada"
"four",""
`)
}

func TestHiddenRowsAreReadAndListed(t *testing.T) {
	parts := book(`<sheetData><row hidden="true">` + text("A1", "a") + text("B1", "b") + `</row><row hidden="1"/><row hidden="false">` + text("A3", "c") + `</row></sheetData>`)
	wantText(t, parts, "\"a\",\"b\"\n\n\"c\",\"\"\n")
	sheet, err := workbook.Open(t.Context(), save(t, parts), "", t.TempDir())
	require(t, err)
	defer sheet.Close()
	if !slices.Equal(sheet.HiddenRows(), []int{1}) {
		t.Errorf("the hidden rows are %v, want only the first", sheet.HiddenRows())
	}
}

func TestSeveralFilledSheetsNeedAChoice(t *testing.T) {
	empty := oneRow(`<c r="A1" s="1"/>`)
	wantText(t, book(empty, oneRow(text("A1", "a"))), "\"a\"\n")
	path := save(t, book(oneRow(text("A1", "a")), empty, oneRow(text("A1", "c"))))
	for _, name := range []string{"", "Names"} {
		_, err := read(t, path, name)
		if !errors.Is(err, workbook.ErrChooseSheet) || !strings.Contains(err.Error(), `"S1", "S3"`) {
			t.Errorf("sheet %q: %v", name, err)
		}
	}
	got, err := read(t, path, "s3")
	if got != "\"c\"\n" || err != nil {
		t.Errorf("the third sheet is %q, %v", got, err)
	}
}

func TestBadSheetsAreRefusedWithTheirCause(t *testing.T) {
	for sheet, want := range map[string]string{
		oneRow(`<c r="C1" s=""><v>7</v></c>`):           "the value of cell C1 cannot be read",
		oneRow(`<c r="B1" t="s"><v>3</v></c>`):          "the text of cell B1 is missing",
		oneRow(text("XFD1", "a")):                       "at most 256 columns",
		oneRow(text("B1", "a") + text("A1", "b")):       `cell "A1" is out of place`,
		oneRow(text("A1", "a") + "<c>"):                 "damaged",
		oneRow(""):                                      "no sheet of the workbook has values",
		oneRow(text("A1", "a")) + `<mergeCell ref=""/>`: "no range of cells",
		oneRow(text("B1", "a")) + `<mergeCell ref="A1:B1"/><mergeCell ref="B1:B2"/>`:  "merged cells overlap in row 1",
		`<sheetData><row r="2">` + text("A2", "a") + `</row><row r="1"/></sheetData>`: `row "1" follows row 2`,
	} {
		_, err := read(t, save(t, book(sheet)), "")
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", sheet, err, want)
		}
	}
}

func TestOtherArchivesAreRefused(t *testing.T) {
	_, err := read(t, save(t, map[string]string{"content.xml": ""}), "")
	if !strings.Contains(fmt.Sprint(err), "save the sheet as .xlsx or CSV") {
		t.Error(err)
	}
}

// The parts have no content, so any attempt to unpack them would fail in another way.
func TestTheUnpackedSizeIsLimited(t *testing.T) {
	half := func(name string) *zip.FileHeader { return &zip.FileHeader{Name: name, UncompressedSize64: 512 << 20} }
	_, err := read(t, save(t, book(oneRow(text("A1", "a"))), half("one"), half("two")), "")
	if !strings.Contains(fmt.Sprint(err), "unpacks to more than 1024 MiB") {
		t.Error(err)
	}
}

func TestLargePartsGoThroughTemporaryFiles(t *testing.T) {
	long := strings.Repeat("x", 400_000)
	parts := book(oneRow(`<c t="s"><v>3</v></c>`) + strings.Repeat("<!--"+long+"-->", 3))
	parts["xl/sharedStrings.xml"] = `<sst ` + mainSpace + `>` + strings.Repeat(`<si><t>`+long+`</t></si>`, 3) + `<si><t>last</t></si></sst>`
	wantText(t, parts, "\"last\"\n")
}

func TestCellsRowsAndNestingAreLimited(t *testing.T) {
	long := strings.Repeat("x", 400_000)
	deep := strings.Repeat("<a>", 101) + strings.Repeat("</a>", 101)
	const sheet, texts = "xl/worksheets/sheet1.xml", "xl/sharedStrings.xml"
	for _, c := range []struct{ part, old, replacement, want string }{
		{sheet, "<t>a", "<t>" + long + long, "more than 512 KiB"},
		{sheet, "<t>a", "<t>" + long + "</t><t>" + long, "more than 512 KiB"},
		{sheet, "<row ", `<row a="` + long + long + `" `, "more than 512 KiB"},
		{texts, "first", long + long, "more than 512 KiB"},
		{sheet, "</row>", text("B1", long) + text("C1", long) + text("D1", long) + "</row>", "row 1 has more than 1 MiB"},
		{sheet, "</row>", deep + "</row>", "nested more than 100 deep"},
		{"xl/styles.xml", "<cellXfs>", deep + "<cellXfs>", "nested more than 100 deep"},
		{"_rels/.rels", "</Relationships>", deep + "</Relationships>", "nested more than 100 deep"},
	} {
		parts := book(oneRow(text("A1", "a")))
		parts[c.part] = strings.Replace(parts[c.part], c.old, c.replacement, 1)
		_, err := read(t, save(t, parts), "")
		if !strings.Contains(fmt.Sprint(err), c.want) || strings.Contains(fmt.Sprint(err), "damaged") {
			t.Errorf("%s with %.20s: %.200v, want %q", c.part, c.replacement, err, c.want)
		}
	}
}

// The large parts have no content, so any attempt to unpack them would fail.
func TestPicturesAreNotUnpackedAndStylesAreLimited(t *testing.T) {
	parts := book(oneRow(text("A1", "a")))
	got, err := read(t, save(t, parts, &zip.FileHeader{Name: "xl/media/image1.png", UncompressedSize64: 900 << 20}), "")
	if got != "\"a\"\n" || err != nil {
		t.Errorf("with a picture: %q, %v", got, err)
	}
	delete(parts, "xl/styles.xml")
	_, err = read(t, save(t, parts, &zip.FileHeader{Name: "xl/styles.xml", UncompressedSize64: 33 << 20}), "")
	if !strings.Contains(fmt.Sprint(err), "xl/styles.xml unpacks to more than 32 MiB") {
		t.Error(err)
	}
}

func TestSharedTextsElementsAndPartsAreLimited(t *testing.T) {
	wantLimit := func(path, want string) {
		t.Helper()
		_, err := read(t, path, "")
		if !strings.Contains(fmt.Sprint(err), want) || strings.Contains(fmt.Sprint(err), "damaged") {
			t.Errorf("%v, want %q", err, want)
		}
	}
	parts := book(oneRow(text("A1", "a")))
	var pictures []*zip.FileHeader
	for i := range 140 { // long names fill the list with few parts
		pictures = append(pictures, &zip.FileHeader{Name: fmt.Sprintf("%060000d", i)})
	}
	wantLimit(save(t, parts, pictures...), "list of its parts has more than 8 MiB")

	parts["xl/styles.xml"] = "<styleSheet>" + strings.Repeat("<a/>", 1_000_000) + "</styleSheet>"
	wantLimit(save(t, parts), "xl/styles.xml has more than 1000000 elements")

	delete(parts, "xl/sharedStrings.xml")
	wantLimit(save(t, parts, &zip.FileHeader{Name: "xl/sharedStrings.xml", UncompressedSize64: 257 << 20}), "unpacks to more than 256 MiB")
}

// U+20BB7 is D842 DFB7 in UTF-16.
func TestACharacterMayBeTwoEscapes(t *testing.T) {
	const escaped = "_xD842__xdfb7_田"
	parts := book(oneRow(text("A1", escaped) + `<c t="s"><v>0</v></c><c t="str"><f>A1</f><v>` + escaped + `</v></c>` + text("D1", "_x005F_xD842_")))
	parts["xl/sharedStrings.xml"] = strings.Replace(parts["xl/sharedStrings.xml"], "first", "_xD842__xDFB7_", 1)
	wantText(t, parts, `"𠮷田","𠮷","𠮷田","_xD842_"`+"\n")

	sheet, err := workbook.Open(t.Context(), save(t, book(oneRow(text("A1", "_xD842_田")))), "", t.TempDir())
	require(t, err)
	defer sheet.Close()
	_, err = io.ReadAll(sheet)
	require(t, err)
	if doubt := sheet.TakeDoubts(1)[0]; doubt == nil || !doubt.IsBroken {
		t.Errorf("half a character has the doubt %v", doubt)
	}
}

// FuzzSheet requires every row to stay within its line.
func FuzzSheet(f *testing.F) {
	f.Add(oneRow(`<c s="2"><f>1</f><v>46447</v></c><c t="s"><v>1</v></c>`) + `<mergeCell ref="A1:A2"/>`)
	f.Fuzz(func(t *testing.T, sheet string) {
		content, err := read(t, save(t, book(sheet)), "")
		if err != nil {
			return
		}
		for line := range strings.Lines(content) {
			if strings.Count(line, `"`)%2 != 0 {
				t.Fatalf("a cell does not end in its line: %q", line)
			}
		}
	})
}
