package house_test

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

const inTime, tooLate = "2027-01-20", "2027-02-02"

// paidOn books a payment of a day at the bank, and returns its row.
func (s shop) paidOn(day string, minor int64, reference string) uint64 {
	defer s.settle()
	return s.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": %d, "booked_on": %q`, reference, minor, day).GetLedgerRow()
}

// reverses books that the bank has returned a payment today.
func (s shop) reverses(reference string, row uint64) {
	const reversal = `"registrar": %q, "kind": "reversal", "undoes": %d, "text": "Returned", "booked_on": %q`
	logtest.Check(s.T, s.staff("billing_book", reversal, reference, row, s.Now.Format("2006-01-02")))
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

func TestPayingWhatARequestAsksBuysItsNameDespiteADebt(t *testing.T) {
	s := newShop(t, "one", "two")
	first := s.asks("one")
	s.reverses(first, s.paidOn("2026-01-10", 1210, first))
	second := s.asks("two")
	s.wantRequest(second, "unpaid due 24.20 left 0.00")
	s.pays(2420, second)
	s.wantName("two", "2028")
}

func TestCustomerDoesNotPayTheDebtOfAFormerPerson(t *testing.T) {
	s := newShop(t, "one", "two")
	first := s.asks("one")
	s.reverses(first, s.paidOn("2026-01-10", 1210, first))
	s.goTo("2026-01-11")
	s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Next Holder"}]`)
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
	logtest.Check(t, s.staff("billing_close", `"month": "2026-01"`))
	logtest.Check(t, s.staff("registrar_update", ordinary))
}

func TestPricesDoNotPassIntoAnotherCurrency(t *testing.T) {
	s := shop{billingtest.New(t)}
	var p registry.TLDPolicy
	s.Read(func(tx *store.ReadTx) error { p = tx.TLDs()[0].Policy; return nil })
	p.Currency = "USD"
	change := func() error {
		return s.staff("tld_put", `"name": "example", "roid": "T", "policy": %s`, protojson.Format(core.PolicyToProto(&p)))
	}
	const token = `"token_sha256": "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE="`
	logtest.Check(t, s.staff("premium_load", `"tld": "example", "names": [{"label": "silver", "class": "b", "create_price_minor": 7000, "renew_price_minor": 3000, "restore_price_minor": 4000}]`))
	logtest.Check(t, s.staff("allocation_token_create", token+`, "name": "one.example", "price_minor": 900`))
	s.wantIn(fmt.Sprint(change()), "premium names have prices in EUR")
	logtest.Check(t, s.staff("premium_remove", `"tld": "example", "labels": ["silver"]`))
	s.wantIn(fmt.Sprint(change()), "tokens for .example have prices in EUR")
	logtest.Check(t, s.staff("allocation_token_revoke", token))
	logtest.Check(t, change())
}
