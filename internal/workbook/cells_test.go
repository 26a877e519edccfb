package workbook_test

import (
	"fmt"
	"html"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/internal/workbook"
)

func TestTemplatesOfDigitsAreApplied(t *testing.T) {
	const (
		zipCode  = `[<=99999]00000;00000\-0000`
		japanese = `[<=999]000;[<=9999]000\-00;000\-0000`
	)
	for _, c := range []struct{ format, number, want string }{
		{`00000;@`, "1067", "01067"},
		{zipCode, "2134", "02134"},
		{zipCode, "21341234", "02134-1234"},
		{japanese, "60", "060"},
		{japanese, "6001", "060-01"},
		{japanese, "600001", "060-0001"},
		{`\+###########`, "31261234567", "+31261234567"},
		{`"0"#`, "261234567", "0261234567"},
		{`0#" "##" "##" "##" "##`, "123456789", "01 23 45 67 89"},
		{`[<=9999999]###\-####;\(###\)\ ###\-####`, "2125550100", "(212) 555-0100"},
		{`"a;"000`, "12345", "a;12345"},
		{`0_);[Red]\(0\)`, "3600", "3600"},
		{`000;\-000;00`, "0", "00"},
		{`000`, "-5", "-5"},
		{`#,##0;\-#,##0`, "3600", "3600"},
		{`0.00E+00`, "3600", "3600"},
		{`@`, "12", "12"},
	} {
		parts := book(oneRow(`<c s="3"><v>` + c.number + `</v></c>`))
		parts["xl/styles.xml"] = strings.Replace(styles, "00000", html.EscapeString(c.format), 1)
		wantText(t, parts, `"`+c.want+"\"\n")
	}
}

func wantDoubts(t *testing.T, parts map[string]string, want map[string]workbook.Doubt) {
	t.Helper()
	sheet, err := workbook.Open(t.Context(), save(t, parts), "", t.TempDir())
	require(t, err)
	defer sheet.Close()
	content, err := io.ReadAll(sheet)
	require(t, err)
	got := map[string]workbook.Doubt{}
	for row := range strings.Count(string(content), "\n") {
		for column, doubt := range sheet.TakeDoubts(row + 1) {
			got[fmt.Sprintf("%c%d", 'A'+column, row+1)] = *doubt
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("the doubts are %v, want %v", got, want)
	}
}

func TestStruckOutTextIsFound(t *testing.T) {
	const changed = `<r><rPr><strike/></rPr><t>old</t></r><r><t> new</t></r>`
	parts := book(`<sheetData><row><c t="s"><v>0</v></c><c t="inlineStr"><is>` + changed + `</is></c><c s="1"><v>7</v></c>` +
		`<c s="1" t="s"><v>1</v></c><c t="s"><v>1</v></c><c s="2"><v>7</v></c><c t="s"><v>2</v></c><c s="1"/><c s="1"><v>7</v></c></row>` +
		`<row>` + text("B2", "own") + `</row></sheetData><mergeCells><mergeCell ref="A1:A2"/><mergeCell ref="H1:I1"/></mergeCells>`)
	parts["xl/sharedStrings.xml"] = `<sst ` + mainSpace + `><si>` + changed + `</si>` +
		`<si><r><t>old</t></r><r><rPr><strike val="false"/></rPr><t>new</t></r></si><si><r><t>a</t></r><r><rPr><strike/></rPr><t> </t></r></si></sst>`
	parts["xl/styles.xml"] = `<styleSheet ` + mainSpace + `><fonts><font/><font><strike/></font><font><strike val="0"/></font></fonts>` +
		`<cellXfs><xf fontId="0"/><xf fontId="1"/><xf fontId="2"/></cellXfs></styleSheet>`
	partly := workbook.Doubt{IsStruck: true, Unstruck: " new"}
	wantDoubts(t, parts, map[string]workbook.Doubt{"A1": partly, "A2": partly, "B1": partly, "C1": {IsStruck: true}, "D1": {IsStruck: true, Unstruck: "new"}})
}

func TestFormulasWithoutResultsAreFound(t *testing.T) {
	parts := book(oneRow(`<c><f>1</f></c><c><f>1</f><v/></c><c t="str"><f>1</f></c><c><f>1</f><v>0</v></c><c><f>1</f><v>1</v></c><c><v>0</v></c>`))
	lacking := workbook.Doubt{LacksResult: true}
	wantDoubts(t, parts, map[string]workbook.Doubt{"A1": lacking, "B1": lacking, "C1": lacking})
	parts["xl/workbook.xml"] = strings.Replace(parts["xl/workbook.xml"], "</sheets>", `</sheets><calcPr fullCalcOnLoad="1"/>`, 1)
	wantDoubts(t, parts, map[string]workbook.Doubt{"A1": lacking, "B1": lacking, "C1": lacking, "D1": lacking})
}

func TestTheMainPartMayHaveAnotherName(t *testing.T) {
	parts := map[string]string{}
	for name, content := range book(oneRow(text("A1", "a"))) {
		parts[strings.Replace(name, "workbook.xml", "book2.xml", 1)] = strings.Replace(content, "workbook.xml", "book2.xml", 1)
	}
	wantText(t, parts, "\"a\"\n")
}

// Large texts go through temporary files, of which one here loses its end, as on a full disk.
func TestLostTextsStopTheReading(t *testing.T) {
	long := strings.Repeat("x", 400_000)
	parts := book(oneRow(`<c t="s"><v>3</v></c>`))
	parts["xl/sharedStrings.xml"] = `<sst ` + mainSpace + `>` + strings.Repeat(`<si><t>`+long+`</t></si>`, 3) + `<si><t>last</t></si></sst>`
	tempDir := t.TempDir()
	sheet, err := workbook.Open(t.Context(), save(t, parts), "", tempDir)
	require(t, err)
	defer sheet.Close()
	files, err := os.ReadDir(tempDir)
	require(t, err)
	for _, file := range files {
		require(t, os.Truncate(filepath.Join(tempDir, file.Name()), int64(strings.Index(parts["xl/sharedStrings.xml"], "last"))))
	}
	_, err = io.ReadAll(sheet)
	if !strings.Contains(fmt.Sprint(err), "the value of cell A1 cannot be read") {
		t.Error(err)
	}
}
