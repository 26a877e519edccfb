package bankfile_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/admin/bankfile"
	"cadastre/registry"
	"cadastre/store"
)

// readOne returns the day, the hundredths and the third decimal of a file's first payment, or why the file is refused.
func readOne(text string, o bankfile.Options) string {
	f, err := bankfile.Read([]byte(text), o)
	if err != nil {
		return err.Error()
	}
	p := f.Import.GetPayments()[0]
	return fmt.Sprint(p.GetDay(), " ", registry.InHundredths(p.GetAmountMinor()), " ", registry.InThousandths(p.GetAmountMinor())%10)
}

func TestLocalDates(t *testing.T) {
	const read = "2026-11-23 500 0"
	for date, want := range map[string]string{
		"2026.11.23.": read, "2026. 11. 23.": read, "23. 11. 2026": read, "23.11.2026.": read, "23.\u00a011.\u00a02026 14:05": read, "23.11.26": read,
		"23.11.2026 r.": read, "23.11.2026г.": read, "2026年11月23日": read, "2026년 11월 23일": read, "2026/11/23": read, "20261123": read,
		"2026-11-23T10:00:00Z": read, "23 Nov 2026": read,
		"26.11.23.": "day or the year first", "11/12/2026": "day or the month first", "31.11.2026": "is no date", "23.11.20266": "is no date",
	} {
		if got := readOne("date;amount;text\n"+date+";5;x\n", bankfile.Options{Currency: "EUR", Unchecked: true}); !strings.Contains(got, want) {
			t.Errorf("%s: %s", date, got)
		}
	}
}

func TestLocalAmounts(t *testing.T) {
	for _, test := range [][4]string{
		{"1.000", "EUR", "comma", " 100000 0"}, {"1.000", "EUR", "point", " 100 0"}, {"1,000", "EUR", "point", " 100000 0"},
		{"1.000", "EUR", "", "give the decimal mark"}, {"1,255", "EUR", "", "give the decimal mark"}, {"1.255", "KWD", "", "give the decimal mark"},
		{"1.000.000", "EUR", "", " 100000000 0"}, {"1 000,5", "EUR", "", " 100050 0"}, {"1'000.50", "CHF", "", " 100050 0"},
		{"12,34,567.00", "INR", "", " 123456700 0"}, {"¥12,000", "JPY", "point", " 1200000 0"}, {"- 1 200,00 Kč", "CZK", "", " -120000 0"},
		{"000000000000000500.25", "EUR", "", " 50025 0"}, {"1200.500", "EUR", "", " 120050 0"},
		{"1.250", "KWD", "point", " 125 0"}, {"1,255", "KWD", "comma", " 125 5"}, {"-0.005", "KWD", "", " 0 -5"},
		{"12.50", "EUR", "comma", "is no amount"}, {"1.255", "EUR", "point", "at most two decimals"}, {"1,00,00", "EUR", "", "is no amount"},
		{"", "EUR", "", "is no amount"}, {"--5", "EUR", "", "is no amount"}, {"5", "EUR", "dot", "point or comma"},
	} {
		got := readOne("date;amount;text\n2027-01-04;"+test[0]+";x\n", bankfile.Options{Currency: test[1], DecimalMark: test[2], Unchecked: true})
		if !strings.Contains(got, test[3]) {
			t.Errorf("%q: %s", test, got)
		}
	}
}

func TestUnknownStatusIsRefusedWithAWayOut(t *testing.T) {
	got := readOne("date;amount;text;status\n2027-01-04;5;x;COMPLETED\n2027-01-04;7;y;REVERTED\n", bankfile.Options{Currency: "EUR", Unchecked: true})
	if !strings.Contains(got, "nothing was booked: line 3") || !strings.Contains(got, "remove the row if it has moved no money") {
		t.Error(got)
	}
}

func TestFilesThatASpreadsheetHasChanged(t *testing.T) {
	for text, want := range map[string]string{
		"date;amount;text;id\n2027-01-04;5;x;1,23457E+15\n": "a spreadsheet has rounded", "PK\x03\x04\x14\x00": "save the sheet as CSV",
	} {
		if got := readOne(text, bankfile.Options{Currency: "EUR", Unchecked: true}); !strings.Contains(got, want) {
			t.Errorf("%q: %s", text, got)
		}
	}
}

func TestMT940IsCalledByItsName(t *testing.T) {
	const fields = ":20:STARTUMS\r\n:25:NL91ABNA0417164300\r\n:28C:1/1\r\n:60F:C270104EUR0,00\r\n:61:2701040104C5,00NTRFNONREF\r\n" +
		":86:Miller\r\n:62F:C270104EUR5,00\r\n-"
	for _, text := range []string{
		fields, "{1:F01ABNANL2AXXXX0000000000}{2:I940ABNANL2AXXXXN}{4:\r\n" + fields + "}", strings.Replace(fields, "Miller", "M\xfcller", 1),
	} {
		if got := readOne(text, bankfile.Options{}); !strings.Contains(got, "MT940") || !strings.Contains(got, "camt.053") {
			t.Errorf("%q: %s", text, got)
		}
	}
	quoting := "date;amount;text\n2027-01-04;5;\"" + fields + "\"\n"
	if got := readOne(quoting, bankfile.Options{Currency: "EUR", Unchecked: true}); got != "2027-01-04 500 0" {
		t.Errorf("a table that quotes such lines: %s", got)
	}
}

func TestCamtAsBanksWriteIt(t *testing.T) {
	const read = "2027-01-04 500 0"
	plain := statementOf(100, paying(monday, "B-1", 500, regA))
	whole := `<Bal><Tp><CdOrPrtry><Cd>OPBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">0</Amt><CdtDbtInd>CRDT</CdtDbtInd></Bal>` +
		`<Bal><Tp><CdOrPrtry><Cd>CLBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">99</Amt><CdtDbtInd>CRDT</CdtDbtInd></Bal><Ntry>`
	const secondPage = "<GrpHdr><MsgPgntn><PgNb>2</PgNb><LastPgInd>false</LastPgInd></MsgPgntn></GrpHdr><Stmt>"
	for _, test := range []struct {
		changes []string
		want    string
	}{
		{[]string{`"EUR">`, `"EUR">00000000000000`, ".00<", ".00000<"}, read},
		{[]string{"OPBD", "PRCD", "CLBD", "ITBD"}, read},
		{[]string{"OPBD", "ITBD"}, read},
		{[]string{"OPBD", "ITBD", "CLBD", "ITBD"}, read},
		{[]string{"OPBD", "ITBD", "CLBD", "ITBD", "<Ntry>", whole, "<Stmt>", secondPage}, read},
		{[]string{"OPBD", "ITBD", "CLBD", "ITBD", "<Ntry>", whole}, "the closing balance is 99.00"},
		{[]string{"OPBD", "ITBD", "CLBD", "CLAV"}, "lacks the balance"},
		{[]string{"</Id></Acct>", "</Id><Ccy>XXX</Ccy></Acct>"}, read},
		{[]string{"EUR", "KWD", "5.00<", "5.005<", "6.00<", "6.005<"}, "2027-01-04 500 5"},
		{[]string{"EUR", "KWD", "5.00<", "5.005<", "6.00<", "6.004<"}, "make 6.005, but the closing balance is 6.004"},
	} {
		if got := readOne(strings.NewReplacer(test.changes...).Replace(plain), bankfile.Options{}); !strings.Contains(got, test.want) {
			t.Errorf("%q: %s", test.changes, got)
		}
	}
}

func TestThirdDecimalIsBooked(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.must(w.do("registrar_update", `"id": %q, "add_currencies": ["KWD"]`, regA))
	table := fmt.Sprintf("date;amount;text\n%s;1.255;%s\n%[1]s;2.250;%[2]s\n", monday, registry.PaymentReference(regA))
	w.wantImport(table, bankfile.Options{Currency: "KWD", DecimalMark: "point", Opening: "0.001", Closing: "3.506"}, bookedA, bookedA)
	w.View(func(tx *store.ReadTx) {
		if got := registry.FormatAmount(tx.AccountBalance(store.RegistrarAccount(regA), "KWD").Minor(), "KWD"); got != "3.505" {
			t.Errorf("the balance is %s", got)
		}
	})
}

// wantSound checks what holds for every file that is read: its ids are the same each time, and its
// days move the balances as far as its payments do.
func wantSound(t *testing.T, text string, o bankfile.Options) (isRead bool) {
	f, err := bankfile.Read([]byte(text), o)
	if (f == nil) == (err == nil) {
		t.Fatalf("%v, %v", f, err)
	}
	if err != nil {
		return false
	}
	again, err := bankfile.Read([]byte(text), o)
	if err != nil || !slices.Equal(describe(f), describe(again)) {
		t.Fatalf("the second reading differs: %v", err)
	}
	left := map[string]int64{}
	for _, p := range f.Import.GetPayments() {
		left[p.GetCurrency()] += p.GetAmountMinor()
	}
	for _, d := range f.Import.GetDays() {
		left[d.GetCurrency()] -= d.GetClosingMinor() - d.GetOpeningMinor()
	}
	if len(f.Import.GetDays()) > 0 && left["EUR"] != 0 {
		t.Errorf("the payments and the balances differ by %d", left["EUR"])
	}
	return true
}

// FuzzCamt also wants no file that is accepted without its last byte.
func FuzzCamt(f *testing.F) {
	f.Add(statement("02"))
	f.Add(statement("08"))
	f.Add(camtOf(camtStatement{page: 2, pages: 3, entries: []bankEntry{paying(monday, "", 5, regA)}}, camtStatement{account: otherIBAN}))
	f.Fuzz(func(t *testing.T, text string) {
		if wantSound(t, text, bankfile.Options{}) && strings.HasSuffix(text, "</Document>") && wantSound(t, text[:len(text)-1], bankfile.Options{}) {
			t.Error("a file that is cut off is accepted")
		}
	})
}

func FuzzTable(f *testing.F) {
	f.Add("date;amount;currency;text;balance;status\n01.03.2027;(1.200,00);EUR;\"x\ny\";5;booked\n", uint8(0))
	f.Add("date,credit,debit,currency,text,id\n2027. 03. 01.,1.255,,KWD,x,7\n", uint8(1))
	f.Fuzz(func(t *testing.T, text string, options uint8) {
		wantSound(t, text, bankfile.Options{
			Unchecked: true, DecimalMark: []string{"", "point", "comma"}[options%3], DateOrder: []string{"", "dmy", "mdy"}[options/3%3],
		})
	})
}

func TestDebitsWithBothSignsAreRefused(t *testing.T) {
	for _, table := range []string{
		"date,credit,debit,text\n2027-01-04,,5.00,fee\n2027-01-05,,-5.00,fee back\n",
		"date,amount,direction,text\n2027-01-04,5.00,D,fee\n2027-01-05,-5.00,D,fee back\n",
	} {
		_, err := bankfile.Read([]byte(table), bankfile.Options{Currency: "EUR", Opening: "10", Closing: "0"})
		wantRefusal(t, err, "with and without a minus")
	}
}

func TestMistypedAccountIsRefused(t *testing.T) {
	table, options := tableOf(0, []bankEntry{paying(monday, "", 444, regA)}, false, false)
	for _, options.Account = range []string{"NL91 ABNA 0417 1643 01", "LN91ABNA0417164300"} {
		_, err := bankfile.Read([]byte(table), options)
		wantRefusal(t, err, "check digits")
	}
}

func TestTheFirstAndLastRowsMayBeBalances(t *testing.T) {
	const (
		read    = "2027-01-04 500 0"
		head    = "date;text;debit;credit\n"
		running = "date;text;amount;balance\n"
		payment = "2027-01-04;x;;5\n"
		earlier = "2027-01-03;y;;2\n"
	)
	for _, c := range []struct{ text, opening, closing, want string }{
		{head + ";Solde initial;;100\n" + payment + ";Solde final;;105", "", "", read},
		{head + "Solde au 03/01/2027;;2;\n" + payment + "Solde final;;;3\n", "", "", read},
		{head + ";;;100\n" + payment + ";;;105\n", "100", "105", read},
		{head + ";;;105\n" + payment + ";;;100\n", "100", "105", read},
		{head + ";;;107\n" + payment + earlier + ";;;100\n", "", "", read},
		{head + "2027-01-03;Solde;;100\n" + payment + "2027-01-05;Solde;;105\n", "100", "105", read},
		{"date;text;amount;balance\n2027-01-03;;;100\n2027-01-04;x;5;105\n2027-01-05;;;105\n", "", "", read},
		{head + ";;;105\n" + payment + ";;;100\n", "", "", "the closing balance is 100.00"},
		{head + ";;;100\n" + payment + ";;;107\n", "", "", "the closing balance is 107.00"},
		{head + ";;;100\n" + payment, "", "", "line 2 has no date, and the table has no second balance"},
		{running + "2027-01-05;;;105\n2027-01-04;x;5;105\n2027-01-03;;;100\n", "", "", read},
		{running + "2027-01-03;;;100\n2027-01-04;x;5;105\n2027-01-05;;;120\n", "", "", "the closing balance is 120.00"},
		{running + "2027-01-03;;;100\n2027-01-04;x;5;105\n", "", "", "the file may be cut off"},
		{head + "2027-01-03;;;100\n" + payment + "2027-01-05;;;105\n", "", "", "nothing shows that the table is whole"},
		{head + payment + ";Total;;5\n", "100", "105", "line 3 is no payment, and its 5.00 is neither"},
		{head + ";;;100\n" + payment + ";;;105\n" + earlier + ";;;107\n", "", "", "line 4: \"\" is no date"},
		{"date;text;amount;balance\n;x;5;105\n2027-01-04;x;5;110\n", "", "", "line 2: \"\" is no date"},
	} {
		got := readOne(c.text, bankfile.Options{Currency: "EUR", Opening: c.opening, Closing: c.closing})
		if !strings.Contains(got, c.want) {
			t.Errorf("%q: %s, want %s", c.text, got, c.want)
		}
	}
}

func TestATypedBalanceWithThreeDecimalsIsNotTakenForThousands(t *testing.T) {
	for opening, want := range map[string]string{"100.000": "could have decimals or thousands", "100,000": "2027-01-04 500 0", "100": "2027-01-04 500 0"} {
		got := readOne("date;text;amount\n2027-01-04;x;5,000\n", bankfile.Options{Currency: "TND", DecimalMark: "comma", Opening: opening, Closing: "105"})
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s", opening, got)
		}
	}
}
