package migration_test

import (
	"errors"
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
	source.Contacts = source.Domains
	_, _, err := w.try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), `the sheets "Sheet1", "People" have values`, "--sheet contacts=NAME")

	source.Sheets = map[string][]string{"domains": {firstSheet}, "contacts": {"People"}}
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
		"Total,2,,":              true,
		"Total: 2 names,,,":      true,
		",,Sum,EUR 1'200.50":     true,
		"2,,,":                   true,
		"Names of companies,,,":  true,
		"TOTAL,,,":               true,
		"Total .example:,2,,":    true,
		".example,,,":            true,
		"Total shop.example,2,,": false,
		"Total,2,shop.example,":  false,
		"shop,,,":                false,
		"shop,01.03.2029,,":      false,
		",2029-03-01,,":          false,
		"shop,,Ada Gross,12":     false,
		"shop.example,,,12":      false,
	} {
		source := domainRows(t, "name,expires_at,sponsor,fee\none.example,2029-06-01,,\n"+row+"\n")
		s, report, err := worldOfAcme(t, false).try(withMap(t, source, "ignore = ['fee']\ndate_format = 'DD.MM.YYYY'"), migration.Options{DryRun: true})
		require(t, err)
		if strings.Contains(report, "left out as a total") != isLeftOut || (s.Domains.Refused == 0) != isLeftOut {
			t.Errorf("%s: %d refused:\n%s", row, s.Domains.Refused, report)
		}
	}
}

func TestCaptionsAndTotalsOfALevelAreLeftOut(t *testing.T) {
	w := worldOfAcme(t, false)
	options := migration.Options{DryRun: true}
	source := domainRows(t, "name,expires_at\nco.example,\none.example,2029-06-01\nTotal co.example,1\n")
	s, _, err := w.try(source, options)
	require(t, err)
	want(t, "2", s.Domains.Refused)

	w.addTLD("co.example")
	s = w.take(source, options, ":2: the row has neither", ":4: the row has neither")
	want(t, "1 0", s.Domains.Created, s.Domains.Refused)
}

func TestTheOnlySheetWithNamesIsTaken(t *testing.T) {
	book := workbookOf(t, []any{"Level", "Price"}, []any{".example", 12}, []any{"Ask desk@nic.example"})
	must(book.NewSheet("Names"))
	require(t, book.SetSheetRow("Names", "A1", &[]string{"name", "expires_at"}))
	require(t, book.SetSheetRow("Names", "A2", &[]string{"one.example", "2029-06-01"}))
	w := worldOfAcme(t, false)
	s := w.take(saved(t, book), migration.Options{}, `only the sheet "Names" has domain names, so these are left out: ["Sheet1"]`)
	want(t, "1", s.Domains.Created)

	require(t, book.SetCellStr(firstSheet, "A4", "gold.example"))
	_, _, err := w.try(saved(t, book), migration.Options{})
	wantAll(t, fmt.Sprint(err), `the sheets "Sheet1", "Names" have values`, "--sheet domains=NAME")
}

func TestAnOldOrLockedWorkbookIsToBeSavedAgain(t *testing.T) {
	source := &migration.Tables{Registrar: "acme", Domains: writeFile(t, "names.xls", "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")}
	_, _, err := worldOfAcme(t, false).try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), "save it as .xlsx without a password")
}

func TestRowsThatAreEqualInAllImportedColumnsAreOne(t *testing.T) {
	source := domainRows(t, "Server,"+sheetHead+
		"a,one.example,2029-06-01,Ada,ada@mail.test,Oslo,NO\nb,one.example,2029-06-01,Ada,ada@mail.test,Oslo,NO\n"+
		"a,two.example,2029-06-01,Ada,ada@mail.test,Oslo,NO\na,two.example,2029-06-01,Bo,bo@mail.test,Oslo,NO\n")
	w := worldOfAcme(t, false)
	s := w.takeAsForecast(withMap(t, source, "ignore = ['Server']"), migration.Options{}, "one.example\tthe row equals line 2", "two.example\tit is there twice")
	want(t, "1 1 Ada", s.Domains.Created, s.Domains.Refused, w.contact(w.domain("one.example").Registrant).Postal[0].Name)
}

func TestAFinalDotMakesNoOtherFormatOfDates(t *testing.T) {
	const rows = "name,expires_at\none.example,25.03.2030\ntwo.example,26.03.2030.\nlate.example,27.03.2030. 14:30\nbad.example,3/28/2030\n"
	for _, format := range []string{"DD.MM.YYYY", "DD.MM.YYYY."} {
		w := worldOfAcme(t, false)
		w.take(withMap(t, domainRows(t, rows), "date_format = '"+format+"'"), migration.Options{}, `"3/28/2030"; want a date in the map's date_format, `+format)
		want(t, "2030-03-25 00:00:00 2030-03-26 00:00:00 2030-03-27 14:30:00",
			w.domain("one.example").ExpiresAt, w.domain("two.example").ExpiresAt, w.domain("late.example").ExpiresAt)
	}
}

func addSheet(t *testing.T, book *excelize.File, name string, rows ...[]any) {
	must(book.NewSheet(name))
	for i, row := range rows {
		require(t, book.SetSheetRow(name, fmt.Sprint("A", i+1), &row))
	}
}

func TestASheetWithTheSameHeadingsIsNotLeftOut(t *testing.T) {
	book := workbookOf(t, []any{"name", "expires_at"}, []any{"one.example", "2029-06-01"})
	addSheet(t, book, "Labels", []any{"Name", "expires_at"}, []any{"two", "2029-06-01"})
	_, _, err := worldOfAcme(t, false).try(saved(t, book), migration.Options{})
	wantAll(t, fmt.Sprint(err), "--sheet domains=NAME")
}

func TestSeveralSheetsAreOneTable(t *testing.T) {
	book := workbookOf(t, []any{"Domain", "Expiry", "NS1"}, []any{"one.example", "25.06.2029", "ns.a.test"}, []any{"both.example", "25.06.2029"})
	addSheet(t, book, "State", []any{"Ministries"}, []any{"Valid until", "Domain"}, []any{"01-Mar-30", "two.example"}, []any{"01-Mar-30", "both.example"})
	source := saved(t, book)
	source.Sheets = map[string][]string{"domains": {firstSheet, "State"}}
	w := worldOfAcme(t, false)
	_, _, err := w.try(source, migration.Options{DryRun: true})
	proposed, isProposed := errors.AsType[*migration.MapProposedError](err)
	if !isProposed {
		t.Fatalf("no map is proposed: %v", err)
	}
	source.Map = proposed.Map
	s := w.takeAsForecast(source, migration.Options{}, "names.xlsx[Sheet1]:3\tdomain both.example", "also in line 4 of ", "names.xlsx[State], and neither")
	one, two := w.domain("one.example"), w.domain("two.example")
	want(t, "2 1 2029-06-25 00:00:00 2030-03-01 00:00:00", s.Domains.Created, s.Domains.Refused, one.ExpiresAt, two.ExpiresAt)
	want(t, "1 0", len(one.NameServers), len(two.NameServers))
}

func TestARowThatContinuesANameIsNoCaption(t *testing.T) {
	for _, row := range []string{",,ns3.a.test; ns4.a.test,", ",,,2 13 2 ABCD"} {
		source := domainRows(t, "name,expires_at,name_servers,ds\none.example,2029-06-01,ns.a.test,\n"+row+"\n")
		s := worldOfAcme(t, false).take(source, migration.Options{DryRun: true}, "it has no name")
		want(t, "1", s.Misfits)
	}
}

func TestANameInAnUnusedColumnOfAFooterIsShownAndStopsNothing(t *testing.T) {
	source := withMap(t, domainRows(t, "name,expires_at,note\none.example,2029-06-01,\nTotal: 1,,nic.example\n"), "ignore = ['note']")
	s := worldOfAcme(t, false).take(source, migration.Options{})
	want(t, "1 0", s.Domains.Created, s.Misfits)
	wantAll(t, s.Text("report"), "it has a domain name in a column that is not imported")
}

func TestSecondsMayBeShownWithSpacesAndTheirUnit(t *testing.T) {
	w := worldOfAcme(t, false)
	w.take(domainRows(t, "name,expires_at,max_sig_life_seconds,ds\none.example,2029-06-01,604 800 s,7 13 2 "+strings.Repeat("AB", 32)+"\n"), migration.Options{})
	want(t, "604800", w.domain("one.example").MaxSigLifeSeconds)
}
