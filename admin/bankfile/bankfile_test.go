package bankfile_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/admin/bankfile"
	"cadastre/registry"
	"cadastre/test/size"
)

// statement has, from 100.00 to 395.50: a payment, a batch of two, a batch that lacks details, a
// reversal, a debit and a pending entry.
func statement(version string) string {
	status, party, amount := "%s", "<Nm>%s</Nm>", `<AmtDtls><TxAmt><Amt Ccy="EUR">%s</Amt></TxAmt></AmtDtls>`
	if version >= "08" {
		status, party, amount = "<Cd>%s</Cd>", "<Pty><Nm>%s</Nm></Pty>", `<Amt Ccy="EUR">%s</Amt>`
	}
	entry := func(sum, direction, state, rest string) string {
		reversal, reference, details := "", "", rest
		if strings.HasPrefix(rest, "<RvslInd>") {
			reversal, details = "<RvslInd>true</RvslInd>", strings.TrimPrefix(rest, "<RvslInd>true</RvslInd>")
		}
		if before, after, found := strings.Cut(details, "</AcctSvcrRef>"); found {
			reference, details = before+"</AcctSvcrRef>", after
		}
		return `<Ntry><Amt Ccy="EUR">` + sum + `</Amt><CdtDbtInd>` + direction + `</CdtDbtInd>` + reversal + `<Sts>` + fmt.Sprintf(status, state) +
			`</Sts><BookgDt><Dt>2027-03-01</Dt></BookgDt>` + reference + "<BkTxCd/>" + details + "</Ntry>\n"
	}
	part := func(sum, payer, remittance string) string {
		return "<TxDtls>" + fmt.Sprintf(amount, sum) + "<RltdPties><Dbtr>" + fmt.Sprintf(party, payer) + "</Dbtr></RltdPties><RmtInf>" + remittance + "</RmtInf></TxDtls>"
	}
	balance := func(kind, sum string) string {
		return `<Bal><Tp><CdOrPrtry><Cd>` + kind + `</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">` + sum + `</Amt><CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>2027-03-01</Dt></Dt></Bal>`
	}
	a, b := registry.PaymentReference("reg-a"), strings.ToLower(registry.PaymentReference("reg-b"))
	const created = "<CreDtTm>2027-03-02T06:00:00Z</CreDtTm>"
	structured := "<Strd><CdtrRefInf><Ref>" + a + "</Ref></CdtrRefInf></Strd>"
	return `<?xml version="1.0" encoding="UTF-8"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.` + version + `"><BkToCstmrStmt>` +
		`<GrpHdr><MsgId>M1</MsgId>` + created + `</GrpHdr><Stmt><Id>S1</Id>` + created + `<Acct><Id><IBAN>NL91ABNA0417164300</IBAN></Id></Acct>` + balance("OPBD", "100") + balance("CLBD", "395.50000") +
		entry("200.00", "CRDT", "BOOK", "<AcctSvcrRef>B1</AcctSvcrRef><NtryDtls>"+part("200.00", "A", structured)+"</NtryDtls>") +
		entry("80.00", "CRDT", "BOOK", "<AcctSvcrRef>B2</AcctSvcrRef><NtryDtls>"+part("50", "B", "<Ustrd>for "+b[:7]+"</Ustrd><Ustrd>"+b[7:]+" 2027</Ustrd>")+part("30", "C\n\u202e", "<Ustrd>RF000000000000000000</Ustrd>")+"</NtryDtls>") +
		entry("40.00", "CRDT", "BOOK", "<AcctSvcrRef>B3</AcctSvcrRef><NtryDtls><Btch><NbOfTxs>2</NbOfTxs></Btch>"+part("10", "A", structured)+"</NtryDtls>") +
		entry("20.00", "DBIT", "BOOK", "<RvslInd>true</RvslInd><AcctSvcrRef>B4</AcctSvcrRef><NtryDtls>"+part("20", "A", structured)+"</NtryDtls>") +
		entry("4.5", "DBIT", "BOOK", "<AcctSvcrRef>B5</AcctSvcrRef>") + entry("999", "CRDT", "PDNG", "") + "</Stmt></BkToCstmrStmt></Document>"
}

func describe(f *bankfile.File) (lines []string) {
	names := strings.NewReplacer(registry.PaymentReference("reg-a"), "a", registry.PaymentReference("reg-b"), "b")
	for _, p := range f.Import.GetPayments() {
		lines = append(lines, names.Replace(fmt.Sprintf("%s %d %s %s %v %q %t %t",
			p.GetDay(), p.GetAmountMinor(), p.GetCurrency(), p.GetReference(), p.GetCreditorReferences(), p.GetPayer(), p.GetIsReversal(), p.GetIsBatch())))
	}
	return lines
}

func TestCamt(t *testing.T) {
	want := []string{
		`2027-03-01 20000 EUR B1 [a] "A" false false`, `2027-03-01 5000 EUR B2/1 [b] "B" false false`, `2027-03-01 3000 EUR B2/2 [] "C" false false`,
		`2027-03-01 4000 EUR B3 [] "" false true`, `2027-03-01 -2000 EUR B4 [a] "A" true false`, `2027-03-01 -450 EUR B5 [] "" false false`,
	}
	for _, version := range []string{"02", "08", "13"} {
		whole := statement(version)
		f, err := bankfile.Read([]byte(whole), bankfile.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := describe(f); !slices.Equal(got, want) || !strings.Contains(strings.Join(f.Notes, " "), "not booked yet are left out: 1.") {
			t.Errorf("version %s: %q, %q", version, got, f.Notes)
		}
		for length := 0; length < len(whole); length += size.Of(13, 1) {
			if _, err := bankfile.Read([]byte(whole[:length]), bankfile.Options{}); err == nil {
				t.Errorf("version %s is accepted when it is cut after %d bytes", version, length)
			}
		}
	}
}

func TestWrongCamt(t *testing.T) {
	for _, test := range [][3]string{
		{"395.50000", "395.51", "make 395.50, but the closing balance is 395.51"},
		{`"EUR">4.5`, `"USD">4.5`, `entry 5: an amount is in "USD"`},
		{">4.5<", ">4.501<", "at most two decimals"},
		{">4.5<", ">-4.5<", "no amount"},
		{"CLBD", "CLAV", "lacks the balance CLBD"},
		{"PDNG", "DONE", `the status "DONE"`},
		{"camt.053", "camt.052", "ask the bank for the statement camt.053"},
		{"001.02", "001.14", "in a version from 02 to 13"},
		{"</Document>", "</Document><Document/>", "import each file by itself"},
		{"</Document>", strings.Repeat("<a>", 64), "nested more than 64 deep"},
		{"</Document>", "<a" + strings.Repeat(` b=""`, 20_000) + "/>", "a tag has more than 65536 bytes"},
		{"<BookgDt><Dt>2027-03-01", "<BookgDt><Dt>2027-02-30", "is no date"},
	} {
		if _, err := bankfile.Read([]byte(strings.Replace(statement("02"), test[0], test[1], 1)), bankfile.Options{}); err == nil || !strings.Contains(err.Error(), test[2]) {
			t.Errorf("with %s: %v", test[1], err)
		}
	}
}

func TestTables(t *testing.T) {
	const plain = "date,amount,text,id,balance\n2027-03-01,1200.00,x,B1,1300.00\n2027-03-02,-4.50,y,B2,1295.50\n"
	eur := bankfile.Options{Currency: "EUR", Unchecked: true}
	for _, test := range []struct {
		text    string
		options bankfile.Options
		refusal string
	}{
		{plain, eur, ""},
		{"Konto;DE02\r\n\r\nTag;Soll;Haben;Zweck;Ref;Saldo\r\n02.03.27;4,50;;y;B2;1.295,50 €\r\n01.03.27;;1.200,00;x;B1;1.300,00 €\r\n",
			bankfile.Options{Currency: "eur", Opening: "100", Closing: "1.295,50", Columns: []string{"date=tag", "debit=Soll", "credit=Haben", "text=Zweck", "id=Ref", "balance=Saldo"}}, ""},
		{"date,amount,direction,currency,text,id,status\n3/1/2027,1200,C,EUR,x,B1,booked\n3/2/2027,4.5,D,EUR,y,B2,booked\n,7,C,EUR,z,,pending",
			bankfile.Options{DateOrder: "mdy", Opening: "100", Closing: "1295.50"}, ""},
		{plain, bankfile.Options{}, "currency is not known"},
		{plain, bankfile.Options{Currency: "EUR", Columns: []string{"payer=Name"}}, `lacks "Name"`},
		{plain, bankfile.Options{Currency: "EUR", Columns: []string{"who=Name"}}, "not FIELD=HEADING"},
		{plain, bankfile.Options{Currency: "EUR", Closing: "1300"}, "closing balance is 1300.00"},
		{strings.TrimSuffix(plain, "0\n"), eur, "may be cut off"},
		{strings.Replace(plain, "-4.50", "4.50", 1), eur, "line 3: the balance is 1295.50, but the rows before make 1304.50"},
		{strings.Replace(plain, "1200.00", "1.200", 1), eur, "line 2"},
		{strings.Replace(plain, "1200.00", "$1200.00", 1), eur, "no amount in EUR"},
		{strings.Replace(plain, "2027-03-01", "01/03/2027", 1), eur, "day or the month first"},
		{plain, bankfile.Options{Currency: "EUR"}, "nothing shows that the table is whole"},
		{strings.Replace(plain, "balance", "other", 1), bankfile.Options{Currency: "EUR", Closing: "5", Unchecked: true}, "nothing shows that the table is whole"},
	} {
		f, err := bankfile.Read([]byte(test.text), test.options)
		switch {
		case err != nil && (test.refusal == "" || !strings.Contains(err.Error(), test.refusal)), err == nil && test.refusal != "":
			t.Errorf("%q: %v, want %q", test.text, err, test.refusal)
		case err == nil:
			if got := slices.Sorted(slices.Values(describe(f))); !slices.Equal(got, []string{`2027-03-01 120000 EUR B1 [] "" false false`, `2027-03-02 -450 EUR B2 [] "" false false`}) {
				t.Errorf("%q: %q", test.text, got)
			}
		}
	}
}

func TestRowsKeepTheirIDsInAnotherExport(t *testing.T) {
	ids := func(rows string) (all []string) {
		f, err := bankfile.Read([]byte("date,amount,text\n"+rows), bankfile.Options{Currency: "EUR", Unchecked: true})
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range f.Import.GetPayments() {
			all = append(all, string(p.GetId()))
		}
		return all
	}
	first, second := ids("2027-03-01,5,x\n2027-03-02,5,x\n2027-03-02,5,x\n"), ids("02.03.2027,5.00,X\n02.03.2027,5.00,X\n03.03.2027,5.00,X\n")
	if !slices.Equal(first[1:], second[:2]) || first[1] == first[2] || slices.Contains(first, second[2]) {
		t.Errorf("%x and %x", first, second)
	}
}

func TestCutTableBooksNoOtherAmounts(t *testing.T) {
	const first, second = "2027-03-01,x,1300.00,1200.00\n", "2027-03-02,y,1425.00,125.00\n"
	for _, rows := range []string{first + second, second + first} {
		whole := "date,text,balance,amount\n" + rows
		for _, o := range []bankfile.Options{{Opening: "100", Closing: "1425"}, {Opening: "100"}, {Closing: "1425"}, {}} {
			o.Currency = "EUR"
			for length := range len(whole) + 1 {
				// Without the last ".00" the file still says the same.
				_, err := bankfile.Read([]byte(whole[:length]), o)
				if isWhole := length >= len(whole)-len(".00\n") && o.Opening != "" && o.Closing != ""; (err == nil && !isWhole) || (err != nil && isWhole && length == len(whole)) {
					t.Errorf("%q with %+v: %v", whole[:length], o, err)
				}
			}
		}
	}
}

func TestDifferentPaymentsOfOneDayAndAmount(t *testing.T) {
	ids := map[string]string{}
	for _, row := range []string{"A,x,5", "A,x,10", "A,x,", "B,x,", "A,один,", "A,два,"} {
		f, err := bankfile.Read([]byte("date,amount,payer,text,balance\n2027-03-01,5,"+row+"\n"), bankfile.Options{Currency: "EUR", Unchecked: true})
		if err != nil {
			t.Fatal(err)
		}
		id := string(f.Import.GetPayments()[0].GetId())
		if other, isTaken := ids[id]; isTaken || strings.Contains(f.Notes[0], "export whole days") != strings.HasSuffix(row, ",") {
			t.Errorf("%s counts as %q, with the notes %q", row, other, f.Notes)
		}
		ids[id] = row
	}
}
