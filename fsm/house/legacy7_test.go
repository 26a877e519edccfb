package house_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// These tests hold the rules of feature level 7, at which money lies on payment requests. A cluster
// follows them until its level is raised.

func newShopAt7(t testing.TB, names ...string) shop {
	return newShopAt(t, registry.LevelCustomers-1, names...)
}

func expiredShopAt7(t *testing.T, names ...string) (shop, string) {
	s := newShopAt7(t, names...)
	s.goTo("2026-12-11", "2027-01-10")
	return s, s.open()[0]
}

func TestCustomerPaidInTimeAndStaffBookLate(t *testing.T) {
	for day, want := range map[string]string{"2027-01-30": "2028", "2027-01-31": "deleted"} {
		s, request := expiredShopAt7(t, "one", "two")
		s.goTo("2027-01-30", "2027-02-02")
		logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 2420, "booked_on": %q`, request, day))
		s.wantName("one", want)
		s.wantName("two", want)
	}
}

func TestCustomerTimelyPaymentRestoresAnyNumberOfNames(t *testing.T) {
	var names []string
	for n := range 2*house.MaxRequestItems + 10 {
		names = append(names, fmt.Sprint("name", n))
	}
	s, request := expiredShopAt7(t, names...)
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRenewPriceMinor = 1500 })
	s.goTo("2027-01-30", tooLate)
	price := registry.Times(1210, int64(len(names)))
	s.paidOn(inTime, price, request)
	for _, name := range names {
		s.wantName(name, "2028")
	}
	if have := s.invoicedMinor(); have != price {
		t.Errorf("she is invoiced %d, want %d", have, price)
	}
}

func TestCustomerWhoPaidInTimePaysNoRestoreFee(t *testing.T) {
	for n := range 8 { // the order of the references differs
		s := newShopAt7(t)
		s.customer(fmt.Sprint("con", n), "one")
		s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRestorePriceMinor = registry.Sum(6050, -int64(n)) })
		s.goTo("2026-12-11", "2027-01-10")
		request := s.open()[0]
		if s.goTo("2027-01-30", tooLate); n%2 == 0 {
			request = s.open()[0] // that for the restore
		}
		s.paidOn(inTime, 9680, request)
		s.goTo("2027-02-03")
		if s.wantName("one", "2028"); s.invoicedMinor() != 1210 {
			t.Errorf("customer %d is invoiced %d", n, s.invoicedMinor())
		}
	}
}

func TestCustomerMoneyIsCountedWhenRedemptionEnds(t *testing.T) {
	for day, want := range map[string]string{inTime: "2028", tooLate: "free"} {
		s, request := expiredShopAt7(t, "one")
		s.goTo("2027-01-30", tooLate)
		logtest.Check(t, s.staff("domain_server_update", `"name": "one.example", "add_statuses": ["serverRenewProhibited"]`))
		s.paidOn(day, 1210, request)
		s.wantName("one", "deleted")
		logtest.Check(t, s.staff("domain_server_update", `"name": "one.example", "remove_statuses": ["serverRenewProhibited"]`))
		s.goTo("2027-03-01", "2027-03-10")
		s.wantName("one", want)
	}
}

func TestCustomerTimelyMoneyThatIsBookedLate(t *testing.T) {
	var s shop
	var old, due string
	for _, test := range []struct {
		name, one, two string
		book           func()
	}{
		{"after late money was spent", "2028", "2028", func() { s.paidOn(tooLate, 1300, s.asks("other")); s.paidOn(inTime, 2420, due) }},
		{"after late money of the request was spent", "2028", "2028", func() { s.paidOn(tooLate, 1300, due); s.asks("other"); s.paidOn(inTime, 2420, due) }},
		{"after a reversal", "2028", "2028", func() { s.reverses(due, s.paidOn(tooLate, 2420, due)); s.paidOn(inTime, 2420, due) }},
		{"around a repayment", "2028", "deleted", func() {
			s.paidOn(inTime, 600, due)
			s.paidOn(tooLate, 900, due)
			s.paidOn(tooLate, -900, due)
			s.paidOn(inTime, 610, due)
		}},
		{"with an old reference", "2028", "2028", func() { s.paidOn(inTime, 2420, old) }},
		{"assigned to the restore", "deleted", "2028", func() { s.paidOn(inTime, 1210, s.asks("two")) }},
		{"in two parts", "2028", "deleted", func() { s.paidOn(inTime, 600, s.asks("one")); s.paidOn(inTime, 610, due) }},
		{"for another name", "deleted", "deleted", func() { s.paidOn(inTime, 1300, s.asks("other")) }},
		{"late with an old reference", "deleted", "deleted", func() { s.paidOn(tooLate, 2420, old) }},
		{"half of it late", "2028", "deleted", func() { s.paidOn(inTime, 1210, due); s.paidOn(tooLate, 1210, due) }},
	} {
		t.Run(test.name, func(t *testing.T) {
			s = newShopAt7(t, "one", "two", "other")
			old = s.asks("other")
			s.pays(1210, old)
			s.goTo("2026-12-11", "2027-01-10")
			due = s.open()[0]
			s.goTo("2027-01-30", tooLate)
			test.book()
			s.wantName("one", test.one)
			s.wantName("two", test.two)
		})
	}
}

func TestPaymentWaitsIfTooManyByHandAreLikeIt(t *testing.T) {
	for count, want := range map[int]int{200: 1, 201: 0} {
		s := newShopAt7(t, "one")
		request := s.asks("one")
		for range count {
			s.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 1`, request)
		}
		s.goTo("2026-02-01")
		if have := int(s.statement(1, request).GetPaymentsBooked()); have != want {
			t.Errorf("after %d by hand, %d are booked", count, have)
		}
	}
}

func TestCustomerPaysWithTheReferenceOfAFormerPerson(t *testing.T) {
	for _, bookedOn := range []string{"2027-01-21", tooLate} {
		s := newShopAt7(t, "one", "old")
		old := s.asks("old")
		s.pays(2420, old)
		s.goTo("2026-01-11")
		s.Do("house", "domain_create", `"name": "two.example", "roid": "D", "registrant": "jane", "fee": {"amount_minor": 9999}`)
		s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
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
	s := newShopAt7(t, "one", "two")
	s.pays(2420, s.asks("one"))
	fromCredit := s.asks("two")
	s.goTo("2026-01-11")
	s.wantRequest(fromCredit, "done due 0.00 left 0.00, 10.00+2.10")
	s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
	s.goTo("2026-01-12")
	s.pays(100, fromCredit)
	s.Read(func(tx *store.ReadTx) error {
		if p, _ := tx.PaymentRequest(fromCredit); !house.IsOfFormerPerson(tx, p) {
			t.Error("the invoice counts as the new person's")
		}
		return nil
	})
}

// formerCredit returns a request on which Jane left 50.00 before her contact became Nina's.
func formerCredit(t *testing.T) (shop, string) {
	t.Helper()
	s := newShopAt7(t, "one")
	request := s.asks("one")
	s.pays(6210, request)
	s.goTo("2026-01-11")
	s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
	s.goTo("2026-01-12")
	return s, request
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
	logtest.Check(t, s.staff("billing_decide", assign, own))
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
	s := newShopAt7(t, "one", "two")
	both := s.Do("operator", "billing_request", `"names": ["one.example", "two.example"]`).GetPaymentRequest()
	s.pays(2000, both)
	s.goTo("2026-01-11")
	s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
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
	s := newShopAt7(t)
	s.changePolicy(func(p *registry.TLDPolicy) { p.Approval.NeededFor = []registry.StaffNeed{registry.NeedCreate} })
	request := s.applies("AAAAAAAAAA", "one")
	s.pays(2420, request)
	logtest.Check(t, s.staff("approval_decide", `"number": 1`))
	wantRefund := func(want int64) {
		t.Helper()
		s.Read(func(tx *store.ReadTx) error {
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
		s, paid := expiredShopAt7(t, "one")
		s.goTo("2027-01-30", tooLate)
		row := s.paidOn(inTime, 1210, paid)
		sold := s.document("INV-000001").PaymentReference
		if isReturnedFirst {
			s.reverses(paid, row)
		}
		logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "credit", "invoice": "INV-000001", "text": "Waived"`, sold))
		if !isReturnedFirst {
			s.reverses(paid, row)
		}
		s.wantRequest(paid, "void due 0.00 left 0.00")
		s.wantRequest(sold, "done due 0.00 left 0.00, 10.00+2.10, -10.00+-2.10")
		s.wantIn(fmt.Sprint(s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -1210`, sold)), "only 0.00 EUR")
	}
}

func TestApprovedPaymentKeepsItsDay(t *testing.T) {
	s, request := expiredShopAt7(t, "one")
	s.needsSecondPerson(registry.ApproveMoney)
	s.goTo("2027-01-29")
	number := s.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 1210`, request).GetProposal()
	s.goTo("2027-01-30", "2027-02-01")
	s.wantName("one", "deleted")
	s.approves(number)
	s.wantName("one", "2028")
}
