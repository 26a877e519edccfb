package house_test

import (
	"testing"

	"cadastre/test/logtest"
)

func TestQuoteEndsWhenItsMoneyGoesBack(t *testing.T) {
	for way, want := range map[string]string{"kept": "2027", "paid back": "2028", "returned": "2028"} {
		t.Run(way, func(t *testing.T) {
			s := newShop(t, "keep")
			s.registers("other", 2)
			s.goTo("2026-12-11", "2026-12-12") // so that credit lowers the renewal first
			order := s.Do("operator", "billing_request", `"names": ["new.example"], "registrant": "jane"`).GetPaymentRequest()
			payment := s.paidOn("2026-12-11", 500, order)
			switch way {
			case "paid back":
				logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -500`, order))
			case "returned":
				s.reverses(order, payment)
			}
			s.paidOn("2026-12-11", 1210+1210, s.asks("other"))
			s.goTo("2027-01-10", "2027-01-30")
			s.wantName("keep", want)
		})
	}
}
