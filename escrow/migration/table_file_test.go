package migration_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"cadastre/escrow/migration"
)

const firstSheet = "Sheet1"

func require(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func workbookOf(t testing.TB, rows ...[]any) *excelize.File {
	book := excelize.NewFile()
	for i, row := range rows {
		require(t, book.SetSheetRow(firstSheet, fmt.Sprint("A", i+1), &row))
	}
	return book
}

func saved(t testing.TB, book *excelize.File) *migration.Tables {
	path := filepath.Join(t.TempDir(), "names.xlsx")
	require(t, book.SaveAs(path))
	return &migration.Tables{Registrar: "acme", Domains: path}
}

func TestAWorkbookNeedsNoEditing(t *testing.T) {
	book := workbookOf(t,
		[]any{"Register of names"},
		[]any{"Last updated", date("2027-02-18")},
		[]any{"name", "expires_at", "registrant_name", "registrant_email", "registrant_street", "registrant_city", "registrant_country_code"},
		[]any{"one.example", date("2029-06-01"), "Ada", "ada@mail.test", "Quay 1\nBack door", "Oslo", "NO"},
		[]any{"two.example", date("2030-02-03"), nil, nil, nil, "Oslo", "NO"},
		[]any{"bad.example", 46447, "Bo", "bo@mail.test", nil, "#N/A", "NO"},
		[]any{"Total", 3},
	)
	for _, column := range "CDE" {
		require(t, book.MergeCell(firstSheet, string(column)+"4", string(column)+"5"))
	}
	require(t, book.SetRowVisible(firstSheet, 5, false))
	w := worldOfAcme(t, false)
	s := w.takeAsForecast(saved(t, book), migration.Options{}, "names.xlsx:6\tdomain bad.example\texpires_at is \"46447\"; want a date, and this is how a spreadsheet counts days",
		`city is "#N/A"`, "not to be imported: 5\n", "names.xlsx:7: the row has neither")
	two := w.domain("two.example")
	holder := w.contact(two.Registrant)
	want(t, "2 1 2030-02-03 00:00:00", s.Domains.Created, s.Contacts.Created, two.ExpiresAt)
	want(t, "Ada Back door", holder.Postal[0].Name, holder.Postal[0].Street[1])
}

func TestEachTableHasItsSheet(t *testing.T) {
	book := workbookOf(t, []any{"name", "expires_at", "registrant"}, []any{"one.example", "2029-06-01", "ada"})
	must(book.NewSheet("People"))
	require(t, book.SetSheetRow("People", "A1", &[]string{"id", "name", "email", "city", "country_code"}))
	require(t, book.SetSheetRow("People", "A2", &[]string{"ada", "Ada", "ada@mail.test", "Oslo", "NO"}))
	w, source := worldOfAcme(t, false), saved(t, book)
	_, _, err := w.try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), `the sheets "Sheet1", "People" have values`, "--sheet domains=NAME")

	source.Contacts = source.Domains
	source.Sheets = map[string]string{"domains": firstSheet, "contacts": "People"}
	w.take(source, migration.Options{})
	want(t, "Ada", w.contact(w.domain("one.example").Registrant).Postal[0].Name)

	source.Domains = writeFile(t, "names.csv", "name,expires_at\n")
	_, _, err = w.try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), "leave out --sheet")
}

func TestARemarkBesideTheTableIsAColumnWithoutAHeading(t *testing.T) {
	w := worldOfAcme(t, false)
	source := saved(t, workbookOf(t, []any{"name", "expires_at"}, []any{"one.example", "2029-06-01", "ask Bo"}))
	_, _, err := w.try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), "number 3 (without a heading) is not taken over")
	want(t, "1", w.take(withMap(t, source, `ignore = [""]`), migration.Options{}).Domains.Created)
}

func TestOnlyTotalsAndCaptionsAreLeftOut(t *testing.T) {
	for row, isLeftOut := range map[string]bool{
		"Total,2,,":             true,
		"Total: 2 names,,,":     true,
		",,Sum,EUR 1'200.50":    true,
		"2,,,":                  true,
		"Names of companies,,,": true,
		"shop,,,":               false,
		"shop,01.03.2029,,":     false,
		",2029-03-01,,":         false,
		"shop,,Ada Gross,12":    false,
		"shop.example,,,12":     false,
	} {
		source := domainRows(t, "name,expires_at,sponsor,fee\none.example,2029-06-01,,\n"+row+"\n")
		s, report, err := worldOfAcme(t, false).try(withMap(t, source, "ignore = ['fee']\ndate_format = 'DD.MM.YYYY'"), migration.Options{DryRun: true})
		require(t, err)
		if strings.Contains(report, "left out as a total") != isLeftOut || (s.Domains.Refused == 0) != isLeftOut {
			t.Errorf("%s: %d refused:\n%s", row, s.Domains.Refused, report)
		}
	}
}
