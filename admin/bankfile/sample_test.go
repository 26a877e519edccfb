package bankfile_test

import (
	"strings"
	"testing"

	"cadastre/admin/bankfile"
	"cadastre/registry"
	"cadastre/store"
)

func TestSampleHasTheHeadings(t *testing.T) {
	const headings = "Datum|Bedrag|Omschrijving|Naam"
	for text, want := range map[string]string{
		"Datum;Bedrag;Omschrijving;Naam\n" + bareRows:                                                headings,
		"Rekening;Zakelijk;EUR\nVan:;01.03.2027\n\n" + "Datum;Bedrag;Omschrijving;Naam\n" + bareRows: headings,
		bareRows:                           "1|2|3|4",
		"Statement 3 of 2027\n" + bareRows: "1|2|3|4",
	} {
		s, err := bankfile.SampleOf([]byte(text), bankfile.Options{})
		if err != nil || s == nil || strings.Join(s.Headings, "|") != want || s.Cells[1] != "12,50" {
			t.Errorf("%q: got %v, %v; want %s", text, s, err, want)
		}
	}
	for _, text := range []string{"<Document>a,b,c\n</Document>", "", "words"} {
		if s, err := bankfile.SampleOf([]byte(text), bankfile.Options{}); s != nil || err != nil {
			t.Errorf("%q is a table: %v, %v", text, s, err)
		}
	}
}

func TestColumnThatIsNotChosenIsNotRead(t *testing.T) {
	const text = "Day;Amount;Text;Status\n2027-03-01;5;rent;verwerkt\n"
	s, _ := bankfile.SampleOf([]byte(text), bankfile.Options{})
	columns := s.Columns(map[string][]int{"date": {0}, "amount": {1}, "text": {2}})
	if f, err := readBare(text, strings.Join(columns, " ")); err != nil || len(f.Import.GetPayments()) != 1 {
		t.Errorf("with %q: %v", columns, err)
	}
	if places, fit := s.Places(columns); !fit || len(places) != 3 {
		t.Errorf("%q gives the places %v, which fit: %t", columns, places, fit)
	}
}

func TestImportRemembersCurrencyAndEncodingFromItsLevel(t *testing.T) {
	for level, want := range map[uint32]string{registry.LevelStatementChoices - 1: "", registry.LevelStatementChoices: "EURwindows-1252"} {
		w := newBooks(t, level)
		o := bankfile.Options{Currency: "eur", Encoding: "windows-1252", Unchecked: true, Columns: []string{"date=Day"}}
		w.wantImport("Day;Amount;Text\n2027-01-04;10;"+registry.PaymentReference(regA)+"\n", o, bookedA)
		w.View(func(tx *store.ReadTx) {
			if last := tx.BankLayout(); last.Currency+last.Encoding != want || len(last.Columns) != 1 {
				t.Errorf("level %d remembers %+v", level, last)
			}
		})
	}
}

func FuzzSample(f *testing.F) {
	f.Add("Datum;Bedrag;Omschrijving;Naam\n" + bareRows)
	f.Fuzz(func(t *testing.T, text string) {
		if s, _ := bankfile.SampleOf([]byte(text), bankfile.Options{}); s != nil && s.Cells != nil && len(s.Cells) < len(s.Headings) {
			t.Errorf("%q has the headings %q and the cells %q", text, s.Headings, s.Cells)
		}
	})
}
