package invoice_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestCustomerPaysWithTheReferenceOfAFormerPerson(t *testing.T) {
	for _, bookedOn := range []string{"2027-01-21", tooLate} {
		s := newShop(t, "one", "two", "old")
		old := s.asks("old")
		s.pays(2420, old)
		s.goTo("2026-02-01")
		s.must("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`)
		s.goTo("2026-12-11", "2027-01-10", bookedOn)
		s.paidOn(inTime, 600, old)
		s.paidOn(inTime, 610, old)
		s.goTo("2027-02-03", "2027-03-10", "2027-03-20")
		s.wantName("one", "2028")
		s.wantName("two", "free")
		s.wantRequest(old, "done due 0.00 left 12.10, 10.00+2.10")
	}
}
