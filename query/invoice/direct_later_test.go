package invoice_test

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

const inTime, tooLate = "2027-01-20", "2027-02-02"

// paidOn books a payment of a day at the bank, and returns its row.
func (s shop) paidOn(day string, minor int64, reference string) uint64 {
	defer s.settle()
	return s.must("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": %d, "booked_on": %q`, reference, minor, day).GetLedgerRow()
}

func (s shop) reverses(reference string, row uint64) {
	check(s.t, s.staff("billing_book", `"registrar": %q, "kind": "reversal", "undoes": %d, "text": "Wrong"`, reference, row))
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
			s = newShop(t, "one", "two", "other")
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

func TestCustomerNewCreditPaysHerDebtFirst(t *testing.T) {
	s := newShop(t, "one", "two", "three")
	first := s.asks("one")
	s.reverses(first, s.paidOn("2026-01-10", 1210, first))
	s.asks("three")
	s.pays(2420, s.asks("two"))
	s.wantRequest(first, "done due 0.00 left 0.00, 10.00+2.10")
	s.wantName("three", "2027")
}

func TestCustomerDoesNotPayTheDebtOfAFormerPerson(t *testing.T) {
	s := newShop(t, "one", "two")
	first := s.asks("one")
	s.reverses(first, s.paidOn("2026-01-10", 1210, first))
	s.goTo("2026-01-11")
	s.must("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Next Holder"}]`)
	s.goTo("2026-01-12")
	second := s.asks("two")
	s.pays(2420, second)
	s.goTo("2026-03-01")
	s.wantRequest(second, "done due 0.00 left 12.10, 10.00+2.10")
}

func TestCustomerSalesAreNotInvoicedToAFormerHouseRegistrar(t *testing.T) {
	s := newShop(t, "one")
	s.pays(1210, s.asks("one"))
	s.goTo("2026-02-02")
	const ordinary = `"id": "house", "house": false`
	s.wantIn(fmt.Sprint(s.staff("registrar_update", ordinary)), "direct sales of 2026-01")
	check(t, s.staff("billing_close", `"month": "2026-01"`))
	check(t, s.staff("registrar_update", ordinary))
}

func TestPricesDoNotPassIntoAnotherCurrency(t *testing.T) {
	s := shop{newWorld(t)}
	var p registry.TLDPolicy
	s.view(func(tx *store.ReadTx) error { p = tx.TLDs()[0].Policy; return nil })
	p.Currency = "USD"
	change := func() error {
		return s.staff("tld_put", `"name": "example", "roid": "T", "policy": %s`, protojson.Format(core.PolicyToProto(&p)))
	}
	const token = `"token_sha256": "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE="`
	check(t, s.staff("premium_load", `"tld": "example", "names": [{"label": "silver", "class": "b", "create_price_minor": 7000, "renew_price_minor": 3000, "restore_price_minor": 4000}]`))
	check(t, s.staff("allocation_token_create", token+`, "name": "one.example", "price_minor": 900`))
	s.wantIn(fmt.Sprint(change()), "premium names have prices in EUR")
	check(t, s.staff("premium_remove", `"tld": "example", "labels": ["silver"]`))
	s.wantIn(fmt.Sprint(change()), "tokens for .example have prices in EUR")
	check(t, s.staff("allocation_token_revoke", token))
	check(t, change())
}

func TestPaymentWaitsIfTooManyByHandAreLikeIt(t *testing.T) {
	for count, want := range map[int]int{200: 1, 201: 0} {
		s := newShop(t, "one")
		request := s.asks("one")
		for range count {
			s.must("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 1`, request)
		}
		s.goTo("2026-02-01")
		if have := int(s.statement(1, request).GetPaymentsBooked()); have != want {
			t.Errorf("after %d by hand, %d are booked", count, have)
		}
	}
}
