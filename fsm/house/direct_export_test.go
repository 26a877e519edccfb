package house_test

import (
	"testing"

	"cadastre/query/invoice"
	"cadastre/registry"
)

func TestRestoreKeepsTheDayOfAPayment(t *testing.T) {
	lost, request := soldAndCredited(t)
	s, _ := threeNamesDue(t)
	s.Do("offline", "numbers_raise", `"floor": 1000`)
	s.goTo("2026-12-13")
	s.resumes(lost)
	s.paidOn("2026-12-11", 3000, request)
	s.CloseMonth()
	s.wantIn(s.Write(invoice.Request{What: "direct", Month: registry.MonthOf(s.Now).Add(-1)}), "one.example,1,S,21,8.26,1.74,10.00,2026-12-11")
}
