package bankfile_test

import (
	"slices"
	"strings"
	"testing"

	"cadastre/admin/bankfile"
	"cadastre/store"
)

const bareRows = "01.03.2027;12,50;rent, water, gas, light;\n02.03.2027;-3,00;fee;Bank\n"

func readBare(text, columns string) (*bankfile.File, error) {
	return bankfile.Read([]byte(text), bankfile.Options{Currency: "EUR", Unchecked: true, Columns: strings.Fields(columns)})
}

func TestColumnsByNumberReadWhatHeadingsDo(t *testing.T) {
	want, err := readBare("date;amount;text;payer\n"+bareRows, "")
	if err != nil || len(want.Import.GetPayments()) != 2 {
		t.Fatalf("with headings: %v, %v", want, err)
	}
	for _, text := range []string{
		bareRows,
		"Statement 3 of 2027\n\n" + bareRows,
		"Day;Sum;Purpose;Name\n" + bareRows,
		"1;2;3;4\n" + bareRows,
		strings.ReplaceAll(bareRows, ";", "\t"),
		"2027-03-01,12.50,\"rent, water, gas, light\",\r\n2027-03-02,-3.00,fee,Bank\r\n",
	} {
		got, err := readBare(text, "date=1 amount=2 text=3 payer=4")
		if err != nil {
			t.Errorf("%q: %v", text, err)
		} else if !slices.Equal(describe(got), describe(want)) {
			t.Errorf("%q: got %q, want %q", text, describe(got), describe(want))
		}
	}
}

func TestColumnsByNumberPassOverNoPayment(t *testing.T) {
	for _, c := range []struct{ text, columns, want string }{
		{text: ";5,00;no date;\n" + bareRows, columns: "date=1 amount=2 text=3", want: "line 1"},
		{text: bareRows + "03.03.2027;1,00\n", columns: "date=1 amount=2 text=3", want: "line 3"},
		{text: bareRows, columns: "date=0 amount=1 text=2", want: "columns count from 1"},
		{text: bareRows, columns: "date=1 amount=2 text=9", want: `columns 1 to 4, and lacks "9"`},
		{text: bareRows, columns: "date=1 text=3", want: "a column for amount"},
		{text: bareRows, want: "FIELD=NUMBER"},
	} {
		if _, err := readBare(c.text, c.columns); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q with %s: got %v, want %q", c.text, c.columns, err, c.want)
		}
	}
}

func TestColumnsByNumberAreRememberedOnlyWithBalances(t *testing.T) {
	last := func() store.BankLayout { return store.BankLayout{Columns: []string{"date=1", "amount=2", "text=3"}} }
	const otherBank = "Booked,Left,Ref,Sum\n2027-01-06,5000.00,z,5.00\n"
	if _, err := bankfile.Read([]byte(otherBank), bankfile.Options{Currency: "EUR", Unchecked: true, Last: last}); err == nil {
		t.Error("a balance was read as a payment")
	}
	checked := bankfile.Options{Currency: "EUR", Opening: "0", Closing: "9.50", Last: last}
	if _, err := bankfile.Read([]byte(bareRows), checked); err != nil {
		t.Error(err)
	}
}
