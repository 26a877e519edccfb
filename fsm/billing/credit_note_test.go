package billing_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

func TestCreditNoteOfAClosingSettlesTheInvoiceThatItNames(t *testing.T) {
	w := billingtest.Invoiced(t)
	row := w.Do("operator", "billing_book", billingtest.FeeOfAcme).GetLedgerRow()
	w.CloseMonth()
	w.Do("operator", "billing_book", `"registrar": "acme", "kind": "reversal", "undoes": %d, "text": "wrong"`, row)
	w.CloseMonth()
	w.Read(func(tx *store.ReadTx) error {
		if open := invoice.Open(tx, ""); len(open) != 1 || open[0].Number != "INV-000001" || open[0].Open != "121.00" {
			t.Errorf("open: %+v", open)
		}
		return nil
	})
}

func TestRecoveredCreditNoteKeepsItsMonth(t *testing.T) {
	lost, w := billingtest.Invoiced(t), billingtest.Invoiced(t)
	february := registry.MonthOf(lost.Now)
	lost.Do("operator", "billing_book", billingtest.CreditOfAcme)
	lost.CloseMonth()
	w.Do("offline", "numbers_raise", `"floor": 1000`)
	w.Now = lost.Now
	command, err := invoice.Resume(registry.MaxFeatureLevel, 1, "INV-000002", map[string][]byte{"note": lost.Documents()[1].UBL()}, nil)
	logtest.Check(t, err)
	command.Actor = w.Build("operator", "tick", "").GetActor()
	w.MustApply(command)
	w.Close(february)
	w.CloseMonth()
	lost.CloseMonth()
	for _, month := range []registry.Month{february, february.Add(1)} {
		if diff := cmp.Diff(lost.Write(invoice.Request{What: "tax", Month: month}), w.Write(invoice.Request{What: "tax", Month: month})); diff != "" {
			t.Errorf("%s (-lost +recovered):\n%s", month, diff)
		}
	}
	w.CheckBooks()
}

// resumeFrom does what follows a restore, with all documents of the lost registry, and closes its last month.
func resumeFrom(w *billingtest.World, lost *billingtest.World) {
	files, last := map[string][]byte{}, ""
	for _, d := range lost.Documents() {
		files[d.Invoice.Number], last = d.UBL(), d.Invoice.Number
	}
	w.Do("offline", "numbers_raise", `"floor": 1000`)
	w.Now = lost.Now
	command, err := invoice.Resume(registry.MaxFeatureLevel, 0, last, files, nil)
	logtest.Check(w.T, err)
	command.Actor = w.Build("operator", "tick", "").GetActor()
	w.MustApply(command)
	w.Close(registry.MonthOf(w.Now).Add(-1))
	w.CheckBooks()
}

// Two fees of 100.00 were invoiced, staff credited some of that, and a restore loses one fee.
func TestLostChargesTakeBackOnlyTheTaxThatIsLeft(t *testing.T) {
	for credited, wantTax := range map[int]string{5000: "-21.00", 15000: "-10.50", 20000: ""} {
		lost, w := billingtest.New(t), billingtest.New(t)
		for _, each := range []*billingtest.World{lost, w} {
			each.SetTaxes("")
			each.Do("operator", "registrar_create", `"id": "acme", "roid": "R", "currency": "EUR", "public": {"country_code": "CZ"}`)
			each.Do("operator", "billing_book", billingtest.FeeOfAcme)
		}
		lost.Do("operator", "billing_book", billingtest.FeeOfAcme)
		lost.SetTaxes(billingtest.JanuaryRate)
		lost.CloseMonth()
		lost.Do("operator", "billing_book", billingtest.CreditOfAcme+`, "amount_minor": %d`, credited)
		resumeFrom(w, lost)
		w.Read(func(tx *store.ReadTx) error {
			note, err := invoice.Read(tx, "", "INV-000003")
			if (err == nil) != (wantTax != "") || (err == nil && (note.Invoice.Tax != wantTax || note.Invoice.Undoes != "INV-000001" || note.ConvertedTax.Rate != "24.335")) {
				t.Errorf("after a credit of %d: %+v, %v", credited, note, err)
			}
			return nil
		})
	}
}

func TestInvoiceWithTwoLongExemptionsIsRecovered(t *testing.T) {
	lost, w := billingtest.New(t), billingtest.New(t)
	for _, each := range []*billingtest.World{lost, w} {
		each.Do("operator", "billing_settings", `"seller": {"name": "Registry", "country": "CZ", "tax_number": "CZ12345678", "registration_number": "12345678"}, "number_prefix": "INV-",
			"tax": {"category": "E", "note": "%0200d"}, "tax_changes": [{"from": "2026-01-20", "tax": {"category": "E", "note": "%0200d"}}]`, 1, 2)
		each.Do("operator", "registrar_create", `"id": "acme", "roid": "R", "currency": "EUR", "public": {"country_code": "CZ"}`)
		each.Do("operator", "billing_book", billingtest.FeeOfAcme)
		each.Now = each.Now.AddDate(0, 0, 10)
		each.Do("operator", "billing_book", billingtest.FeeOfAcme)
	}
	lost.CloseMonth()
	resumeFrom(w, lost)
	if diff := cmp.Diff(lost.Write(invoice.Request{What: "tax"}), w.Write(invoice.Request{What: "tax"})); diff != "" {
		t.Errorf("(-lost +recovered):\n%s", diff)
	}
}

func TestRefundWithoutADocumentNamesItsInvoice(t *testing.T) {
	w := billingtest.Invoiced(t)
	w.Do("operator", "billing_settings", `"no_invoices": true, "number_prefix": "INV-"`)
	w.Do("operator", "billing_book", `"registrar": "acme", "kind": "reversal", "undoes": 1, "text": "wrong"`)
	w.CloseMonth()
	if got := w.Write(invoice.Request{What: "tax"}); !strings.Contains(got, "2026-02,acme,EUR,,INV-000001,2026-01,S,21,-100.00,-21.00") {
		t.Error(got)
	}
}
