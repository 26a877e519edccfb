package migration_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/xuri/excelize/v2"

	"cadastre/escrow/migration"
)

func holderHeadings(more ...any) []any {
	return append([]any{"name", "expires_at", "registrant_name", "registrant_email", "registrant_city", "registrant_country_code"}, more...)
}

func holderRow(name string, more ...any) []any {
	return append([]any{name, "2029-06-01", "Ada", "ada@mail.test", "Oslo", "NO"}, more...)
}

func strikeOut(t testing.TB, book *excelize.File, from, to string) {
	require(t, book.SetCellStyle(firstSheet, from, to, must(book.NewStyle(&excelize.Style{Font: &excelize.Font{Strike: true}}))))
}

// struckBook has a changed address, a name that is struck out, and a struck-out remark.
func struckBook(t testing.TB) *migration.Tables {
	book := workbookOf(t, holderHeadings("Remark"), holderRow("sold.example"), holderRow("gone.example"), holderRow("plain.example", "call"))
	changed := []excelize.RichTextRun{{Text: "old@mail.test", Font: &excelize.Font{Strike: true}}, {Text: "\nnew@mail.test"}}
	require(t, book.SetCellRichText(firstSheet, "D2", changed))
	strikeOut(t, book, "A3", "F3")
	strikeOut(t, book, "G4", "G4")
	return saved(t, book)
}

func TestStruckOutTextWaitsForTheMap(t *testing.T) {
	const ignore = "ignore = ['Remark']\n"
	w := worldOfAcme(t, false)
	s := w.takeAsForecast(withMap(t, struckBook(t), ignore), migration.Options{},
		"sold.example\tthe row has struck-out text", "gone.example\tthe row has struck-out text")
	want(t, "1 2 1", s.Domains.Created, s.Domains.Refused, s.Contacts.Created)

	w.take(withMap(t, struckBook(t), ignore+"struck_out = 'drop'"), migration.Options{}, "names.xlsx:3: the row is left out")
	want(t, "new@mail.test false", w.contact(w.domain("sold.example").Registrant).Email, w.hasDomain("gone.example"))

	w = worldOfAcme(t, false)
	w.take(withMap(t, struckBook(t), ignore+"struck_out = 'keep'"), migration.Options{})
	want(t, "old@mail.test true", w.contact(w.domain("sold.example").Registrant).Email, w.hasDomain("gone.example"))

	_, _, err := w.try(withMap(t, struckBook(t), "struck_out = 'yes'"), migration.Options{})
	wantAll(t, fmt.Sprint(err), `want "drop" or "keep"`)
}

func TestAProposalAsksAboutStruckOutText(t *testing.T) {
	_, _, err := worldOfAcme(t, false).try(struckBook(t), migration.Options{DryRun: true})
	proposed, isProposed := errors.AsType[*migration.MapProposedError](err)
	if !isProposed {
		t.Fatalf("no map is proposed: %v", err)
	}
	wantAll(t, contentOf(proposed.Map), "\n# struck_out = \"drop\"", "\n# struck_out = \"keep\"")
}

func TestAStruckOutIDOfARegistrarWaitsToo(t *testing.T) {
	book := workbookOf(t, []any{"old", "new"}, []any{"17", "bravo"}, []any{"17", "acme"})
	strikeOut(t, book, "A2", "B2")
	source := domainRows(t, "name,expires_at,sponsor\none.example,2029-06-01,17\n")
	source.Registrars = saved(t, book).Domains
	w := worldOfAcme(t, false)
	_, _, err := w.try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), "line 2: the row has struck-out text")
	w.take(withMap(t, source, "struck_out = 'drop'"), migration.Options{})
	want(t, "acme", w.domain("one.example").Sponsor)
}

func TestAFormulaWithoutAResultRefusesOnlyARowThatNeedsIt(t *testing.T) {
	book := workbookOf(t, holderHeadings("Fee"), holderRow("one.example"), holderRow("two.example"), nil, []any{"Total"})
	require(t, book.SetCellValue(firstSheet, "C3", nil))
	for _, cell := range []string{"G2", "C3", "A4", "B4", "B5"} {
		require(t, book.SetCellFormula(firstSheet, cell, "Z1"))
	}
	s := worldOfAcme(t, false).takeAsForecast(withMap(t, saved(t, book), "ignore = ['Fee']"), migration.Options{},
		"two.example\tregistrant_name is a formula without a stored result", "names.xlsx:4\tdomain 0", "names.xlsx:5: the row has neither")
	want(t, "1 2 1", s.Domains.Created, s.Domains.Refused, s.Contacts.Created)
}

func TestAnUncalculatedNameWithAHolderIsNoTotal(t *testing.T) {
	book := workbookOf(t, []any{"name", "expires_at", "registrant"}, []any{"one.example", "2029-06-01"}, []any{nil, nil, "ministry"}, []any{nil, nil, "Total"})
	for _, cell := range []string{"A3", "A4"} {
		require(t, book.SetCellFormula(firstSheet, cell, "Z1"))
	}
	s := worldOfAcme(t, false).takeAsForecast(saved(t, book), migration.Options{}, "names.xlsx:3\tdomain 0", "names.xlsx:4: the row has neither")
	want(t, "1 1", s.Domains.Created, s.Domains.Refused)
}

func TestARoundedNumberRefusesItsRow(t *testing.T) {
	const defaults = "[defaults]\ncountry_code = 'NO'\nidentity_type = 'national'"
	book := workbookOf(t, holderHeadings("registrant_identity"), holderRow("one.example", 123456789012345), holderRow("two.example", 1234567890123450))
	text := domainRows(t, "registrant_identity,"+sheetHead+"123456789012345,one.example,2029-06-01,Ada,ada@mail.test,Oslo,NO\n"+
		"1.23457E+15,two.example,2029-06-01,Bo,bo@mail.test,Oslo,NO\n")
	for _, source := range []*migration.Tables{saved(t, book), text} {
		w := worldOfAcme(t, false)
		w.take(withMap(t, source, defaults), migration.Options{}, "two.example\tregistrant_identity is a long number")
		want(t, "123456789012345 false", w.contact(w.domain("one.example").Registrant).Identity.Number, w.hasDomain("two.example"))
	}
}
