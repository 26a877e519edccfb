package house_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/store"
	"cadastre/test/logtest"
)

// bankReverses imports a reversal, which gets the number, and assigns it to the request. A twin needs the row of the first.
func (s shop) bankReverses(number int, minor int64, request string, differsFrom uint64) (row uint64) {
	s.T.Helper()
	c, id := s.Build("operator", "billing_import", ""), fmt.Sprintf("returned-%07d", number)
	c.GetBillingImport().Payments = []*fsmpb.BankPayment{{
		Id: []byte(id), Reference: id, Day: "2026-01-12", Currency: "EUR", AmountMinor: minor, IsReversal: true, CreditorReferences: []string{request},
	}}
	s.MustApply(c)
	logtest.Check(s.T, s.staff("billing_decide", `"number": %d, "amount_minor": %d, "registrar": %q, "differs_from_row": %d`, number, minor, request, differsFrom))
	s.Read(func(tx *store.ReadTx) error {
		p, _ := tx.BankPayment(uint64(number))
		row = p.Row
		return nil
	})
	return row
}

func TestReturnedPaymentOfACustomerIsNotTheHouseRegistrars(t *testing.T) {
	s := newShop(t, "one")
	request := s.asks("one")
	s.pays(1210, request)
	s.statement(-1210, request)
	const assign = `"number": 2, "amount_minor": -1210, "registrar": %q`
	s.wantIn(fmt.Sprint(s.staff("billing_decide", assign, "house")), "assign it to "+request)
	logtest.Check(t, s.staff("billing_decide", assign, request))
	s.wantRequest(request, "unpaid due 12.10 left -12.10, 10.00+2.10")
}

func TestNoPaymentOfAForgottenRequestIsReversed(t *testing.T) {
	s := newShop(t, "one")
	request := s.asks("one")
	s.pays(500, request)
	logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -500`, request))
	var repayment uint64
	s.Read(func(tx *store.ReadTx) error {
		repayment = tx.RequestPayments(request)[1].Number
		return nil
	})
	s.goTo("2026-06-01", "2027-06-01", "2028-06-01") // the name is gone, and the request with it
	s.goTo("2031-01-01")                             // it is forgotten two years later
	s.wantIn(fmt.Sprint(s.staff("billing_book", `"registrar": "house", "kind": "reversal", "undoes": %d, "text": "Came back"`, repayment)), "is forgotten")
}
