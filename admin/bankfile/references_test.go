package bankfile_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/admin/bankfile"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func referencesIn(t *testing.T, remittance string) (*fsmpb.BankPayment, string) {
	t.Helper()
	text := strings.Replace(statementOf(0, bankEntry{monday, "B-1", []transfer{{minor: 100, to: regA}}}), "<Ustrd>Domains</Ustrd>", remittance, 1)
	f, err := bankfile.Read([]byte(text), bankfile.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return f.Import.GetPayments()[0], strings.Join(f.Import.GetPayments()[0].GetCreditorReferences(), " ")
}

// TestReferenceAsANumber relies on ISO 7064: zeros after the check digits do not change them.
func TestReferenceAsANumber(t *testing.T) {
	reference := registry.RequestReference("0")
	for n := 1; reference[4] != '0'; n++ {
		reference = registry.RequestReference(fmt.Sprint(n))
	}
	for _, form := range []string{reference, reference[:4] + reference[5:], reference[:4] + "00000" + reference[4:], reference + " 2027"} {
		if _, have := referencesIn(t, "<Strd><CdtrRefInf><Ref>"+form+"</Ref></CdtrRefInf></Strd>"); !strings.Contains(have, reference) {
			t.Errorf("%s is read as %q", form, have)
		}
	}
}

func TestReferenceAsTheNumberOfADocument(t *testing.T) {
	reference := registry.RequestReference("1")
	p, have := referencesIn(t, "<Strd><RfrdDocInf><Nb>"+reference+"</Nb></RfrdDocInf></Strd>")
	without, _ := referencesIn(t, "")
	if have != reference || !strings.Contains(p.GetText(), reference) || !slices.Equal(p.GetFullId(), without.GetFullId()) {
		t.Errorf("the payment is %v, and earlier releases read it as %v", p, without)
	}
}

func TestImportRemembersItsColumns(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	last := func() (layout store.BankLayout) {
		w.View(func(tx *store.ReadTx) { layout = tx.BankLayout() })
		return layout
	}
	table := func(day string) string {
		return "Booked;Sum;Purpose\n" + day + ";1.000;" + registry.PaymentReference(regA) + "\n"
	}
	o := bankfile.Options{Currency: "EUR", Unchecked: true, Last: last}
	_, err := bankfile.Read([]byte(table("04/01/2027")), o)
	wantRefusal(t, err, "name the columns")
	first := o
	first.Columns, first.DateOrder, first.DecimalMark = []string{"date=Booked", "amount=Sum", "text=Purpose"}, "dmy", "comma"
	w.wantImport(table("04/01/2027"), first, bookedA)
	w.wantImport(table("12/01/2027"), o, bookedA)
	w.wantPaid(2000_00)
	_, err = bankfile.Read([]byte("Day;Sum;Purpose\n04/01/2027;1.000;x\n"), o)
	wantRefusal(t, err, "name the columns")
}

func TestStatementReachesToItsClosingBalance(t *testing.T) {
	for closing, want := range map[string]bool{friday: true, tuesday: false, "2027-01-31": false} { // the last is still to come
		w := newBooks(t, registry.MaxFeatureLevel)
		text := strings.Replace(statementOf(0, paying(monday, "B-1", 100, regA)), "</Bal><Ntry>", "<Dt><Dt>"+closing+"</Dt></Dt></Bal><Ntry>", 1)
		w.wantImport(text, bankfile.Options{}, bookedA)
		w.View(func(tx *store.ReadTx) {
			if have := billing.ReachesPast(tx, "EUR", time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC)); have != want {
				t.Errorf("a statement that closes on %s reaches past Tuesday: %t", closing, have)
			}
		})
	}
}
