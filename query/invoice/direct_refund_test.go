package invoice_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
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
		s.paidOn(bookedOn, -1210, old)
		s.paidOn(inTime, 600, old)
		s.paidOn(inTime, 610, old)
		s.goTo("2027-02-03", "2027-03-10", "2027-03-20")
		s.wantName("one", "2028")
		s.wantName("two", "free")
		s.wantRequest(old, "done due 0.00 left 0.00, 10.00+2.10")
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
		if p, _ := tx.PaymentRequest(fromCredit); !house.IsOfFormerPerson(tx, p) {
			t.Error("the invoice counts as the new person's")
		}
		return nil
	})
}

// formerCredit returns a request on which Jane left 50.00 before her contact became Nina's.
func formerCredit(t *testing.T) (shop, string) {
	t.Helper()
	s := newShop(t, "one")
	request := s.asks("one")
	s.pays(6210, request)
	s.goTo("2026-01-11")
	s.must("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
	s.goTo("2026-01-12")
	return s, request
}

// bankReverses imports a reversal, which gets the number, and assigns it to the request. A twin needs the row of the first.
func (s shop) bankReverses(number int, minor int64, request string, differsFrom uint64) (row uint64) {
	s.t.Helper()
	c, id := s.command("operator", "billing_import", ""), fmt.Sprintf("returned-%07d", number)
	c.GetBillingImport().Payments = []*fsmpb.BankPayment{{
		Id: []byte(id), Reference: id, Day: "2026-01-12", Currency: "EUR", AmountMinor: minor, IsReversal: true, CreditorReferences: []string{request},
	}}
	s.apply(c)
	check(s.t, s.staff("billing_decide", `"number": %d, "amount_minor": %d, "registrar": %q, "differs_from_row": %d`, number, minor, request, differsFrom))
	s.view(func(tx *store.ReadTx) error {
		p, _ := tx.BankPayment(uint64(number))
		row = p.Row
		return nil
	})
	return row
}

func TestNoPaymentJoinsTheCreditOfAFormerPerson(t *testing.T) {
	s, old := formerCredit(t)
	if result := s.statement(1210, old); result.GetPaymentsWaiting() != 1 {
		t.Fatalf("the payment does not wait: %v", result)
	}
	const assign, refusal = `"number": 2, "amount_minor": 1210, "registrar": %q`, "50.00 EUR from before"
	s.wantIn(fmt.Sprint(s.staff("billing_decide", assign, old)), refusal)
	s.wantIn(fmt.Sprint(s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 500`, old)), refusal)
	own := s.asks("one")
	check(t, s.staff("billing_decide", assign, own))
	s.wantName("one", "2029")
	s.bankReverses(3, -1210, own, 0)
	s.wantRequest(own, "unpaid due 12.10 left -12.10, 10.00+2.10")
	s.wantRequest(old, "done due 0.00 left 50.00, 10.00+2.10")
}

func TestFailedRepaymentsDoNotFreeTheCreditOfAFormerPerson(t *testing.T) {
	s, old := formerCredit(t)
	s.paidOn("2026-01-12", -4000, old)
	s.bankReverses(3, 2000, old, s.bankReverses(2, 2000, old, 0))
	own := s.asks("one")
	s.goTo("2026-01-13")
	s.wantRequest(own, "unpaid due 12.10 left 0.00")
	s.wantRequest(old, "done due 0.00 left 50.00, 10.00+2.10")
	s.wantIn(fmt.Sprint(s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 500`, old)), "50.00 EUR from before")
}

func TestPartPaymentOfAFormerPersonStaysOnItsRequest(t *testing.T) {
	s := newShop(t, "one", "two")
	both := s.must("operator", "billing_request", `"names": ["one.example", "two.example"]`).GetPaymentRequest()
	s.pays(2000, both)
	s.goTo("2026-01-11")
	s.must("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
	s.goTo("2026-01-12")
	if result := s.statement(100, both); result.GetPaymentsWaiting() != 1 {
		t.Fatalf("a payment of less than the rest does not wait: %v", result)
	}
	s.wantIn(fmt.Sprint(s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 419`, both)), "20.00 EUR from before")
	own := s.asks("one")
	s.goTo("2026-01-13")
	s.wantRequest(own, "unpaid due 12.10 left 0.00")
	s.wantName("one", "2027")
	s.pays(420, both)
	s.wantName("two", "2028")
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

func TestNoPaymentOfAForgottenRequestIsReversed(t *testing.T) {
	s := newShop(t, "one")
	request := s.asks("one")
	s.pays(500, request)
	check(t, s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -500`, request))
	var repayment uint64
	s.view(func(tx *store.ReadTx) error {
		repayment = tx.RequestPayments(request)[1].Number
		return nil
	})
	s.goTo("2026-06-01", "2027-06-01", "2028-06-01") // the name is gone, and the request with it
	s.goTo("2031-01-01")                             // it is forgotten two years later
	s.wantIn(fmt.Sprint(s.staff("billing_book", `"registrar": "house", "kind": "reversal", "undoes": %d, "text": "Came back"`, repayment)), "is forgotten")
}
