package invoice_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

const (
	feeOfAcme    = `"registrar": "acme", "kind": "fee", "amount_minor": 10000, "text": "lock"`
	creditOfAcme = `"registrar": "acme", "kind": "credit", "invoice": "INV-000001", "text": "wrong"`
)

// invoiced has an unpaid invoice of 100.00 and 21 percent for January.
func invoiced(t testing.TB) *world {
	w := newWorld(t)
	w.must("operator", "registrar_create", `"id": "acme", "roid": "R", "currency": "EUR", "public": {"country_code": "NL"}`)
	w.must("operator", "billing_book", feeOfAcme)
	w.closeMonth()
	return w
}

func TestCreditNoteOfAClosingSettlesTheInvoiceThatItNames(t *testing.T) {
	w := invoiced(t)
	row := w.must("operator", "billing_book", feeOfAcme).GetLedgerRow()
	w.closeMonth()
	w.must("operator", "billing_book", `"registrar": "acme", "kind": "reversal", "undoes": %d, "text": "wrong"`, row)
	w.closeMonth()
	w.view(func(tx *store.ReadTx) error {
		if open := invoice.Open(tx, ""); len(open) != 1 || open[0].Number != "INV-000001" || open[0].Open != "121.00" {
			t.Errorf("open: %+v", open)
		}
		return nil
	})
}

func TestRecoveredCreditNoteKeepsItsMonth(t *testing.T) {
	lost, w := invoiced(t), invoiced(t)
	february := registry.MonthOf(lost.now)
	lost.must("operator", "billing_book", creditOfAcme)
	lost.closeMonth()
	w.must("offline", "numbers_raise", `"floor": 1000`)
	w.now = lost.now
	command, err := invoice.Resume(1, "INV-000002", map[string][]byte{"note": lost.documents()[1].UBL()}, nil)
	check(t, err)
	command.Actor = w.command("operator", "tick", "").GetActor()
	w.apply(command)
	w.close(february)
	w.closeMonth()
	lost.closeMonth()
	for _, month := range []registry.Month{february, february.Add(1)} {
		if diff := cmp.Diff(lost.write(invoice.Request{What: "tax", Month: month}), w.write(invoice.Request{What: "tax", Month: month})); diff != "" {
			t.Errorf("%s (-lost +recovered):\n%s", month, diff)
		}
	}
	w.checkBooks()
}
