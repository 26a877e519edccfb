package invoice_test

import (
	"fmt"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func TestCustomerPaysWithTheReferenceOfAFormerPerson(t *testing.T) {
	for _, bookedOn := range []string{"2027-01-21", tooLate} {
		s := newShop(t, "one", "old")
		old := s.asks("old")
		s.pays(2420, old)
		s.goTo("2026-01-11")
		s.must("house", "domain_create", `"name": "two.example", "roid": "D", "registrant": "jane", "fee": {"amount_minor": 9999}`)
		s.must("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
		s.goTo("2026-12-11", "2027-01-11", bookedOn)
		s.paidOn(inTime, 600, old)
		s.paidOn(inTime, 610, old)
		s.goTo("2027-02-03", "2027-03-10", "2027-03-20")
		s.wantName("one", "2028")
		s.wantName("two", "free")
		s.wantRequest(old, "done due 0.00 left 12.10, 10.00+2.10")
	}
}

func TestLaterPaymentDoesNotOpenTheInvoiceOfAFormerPerson(t *testing.T) {
	s := newShop(t, "one", "two")
	s.pays(2420, s.asks("one"))
	fromCredit := s.asks("two")
	s.goTo("2026-01-11")
	s.wantRequest(fromCredit, "done due 0.00 left 0.00, 10.00+2.10")
	s.must("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
	s.goTo("2026-01-12")
	s.pays(100, fromCredit)
	s.view(func(tx *store.ReadTx) error {
		if p, _ := tx.PaymentRequest(fromCredit); !fsm.IsOfFormerPerson(tx, p) {
			t.Error("the invoice counts as the new person's")
		}
		return nil
	})
}

func TestReturnedPaymentDoesNotFreeTheCreditOfAFormerPerson(t *testing.T) {
	for _, isByBank := range []bool{true, false} {
		s := newShop(t, "one")
		request := s.asks("one")
		s.pays(6210, request)
		s.goTo("2026-01-11")
		s.must("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
		s.goTo("2026-01-12")
		row := s.paidOn("2026-01-12", 1210, request)
		if isByBank {
			c := s.command("operator", "billing_import", "")
			c.GetBillingImport().Payments = []*fsmpb.BankPayment{{
				Id: []byte("returned-0000001"), Reference: "R-1", Day: "2026-01-12", Currency: "EUR", AmountMinor: -1210, IsReversal: true, CreditorReferences: []string{request},
			}}
			s.apply(c)
			check(t, s.staff("billing_decide", `"number": 2, "amount_minor": -1210, "registrar": %q`, request))
		} else {
			s.reverses(request, row)
		}
		s.asks("one")
		s.goTo("2026-01-13")
		s.wantRequest(request, "done due 0.00 left 50.00, 10.00+2.10")
	}
}

func TestMoneyOfARefusedApplicationBuysNothing(t *testing.T) {
	s := newShop(t)
	s.changePolicy(func(p *registry.TLDPolicy) { p.Approval.NeededFor = []registry.StaffNeed{registry.NeedCreate} })
	request := s.applies("AAAAAAAAAA", "one")
	s.pays(2420, request)
	check(t, s.staff("approval_decide", `"number": 1`))
	wantRefund := func(want int64) {
		t.Helper()
		s.view(func(tx *store.ReadTx) error {
			if p, _ := tx.PaymentRequest(request); p.BalanceMinor() != want || p.SpendableMinor() != 0 {
				t.Errorf("the request has %d, of which %d can be spent; want %d and 0", p.BalanceMinor(), p.SpendableMinor(), want)
			}
			return nil
		})
	}
	wantRefund(2420)
	row := s.paidOn("2026-01-10", -1000, request)
	wantRefund(1420)
	s.reverses(request, row)
	wantRefund(2420)
}

func TestCreditNoteCancelsTheDebtOfAnotherRequest(t *testing.T) {
	for _, isReturnedFirst := range []bool{true, false} {
		s, paid := expiredShop(t, "one")
		s.goTo("2027-01-30", tooLate)
		row := s.paidOn(inTime, 1210, paid)
		sold := s.document("INV-000001").PaymentReference
		if isReturnedFirst {
			s.reverses(paid, row)
		}
		check(t, s.staff("billing_book", `"registrar": %q, "kind": "credit", "invoice": "INV-000001", "text": "Waived"`, sold))
		if !isReturnedFirst {
			s.reverses(paid, row)
		}
		s.wantRequest(paid, "void due 0.00 left 0.00")
		s.wantRequest(sold, "done due 0.00 left 0.00, 10.00+2.10, -10.00+-2.10")
		s.wantIn(fmt.Sprint(s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -1210`, sold)), "only 0.00 EUR")
	}
}

func TestReturnedPaymentOfACustomerIsNotTheHouseRegistrars(t *testing.T) {
	s := newShop(t, "one")
	request := s.asks("one")
	s.pays(1210, request)
	s.statement(-1210, request)
	const assign = `"number": 2, "amount_minor": -1210, "registrar": %q`
	s.wantIn(fmt.Sprint(s.staff("billing_decide", assign, "house")), "assign it to "+request)
	check(t, s.staff("billing_decide", assign, request))
	s.wantRequest(request, "unpaid due 12.10 left -12.10, 10.00+2.10")
}
