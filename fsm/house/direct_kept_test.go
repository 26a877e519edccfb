package house_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func TestCustomerGetsTheRestoreThatSheWasOffered(t *testing.T) {
	for _, day := range []string{"2027-01-05", "2027-01-12"} { // before and after its expiry
		s := newShop(t, "one")
		s.goTo("2027-01-01")
		logtest.Check(t, s.staff("domain_server_delete", `"name": "one.example"`))
		request := s.asks("one")
		s.goTo(day)
		s.pays(7260, request)
		s.wantRequest(request, "done due 0.00 left 0.00, 60.00+12.60")
		s.wantName("one", "2028")
	}
}

func TestCustomerRestoreThatIsHeldUpPastTheExpiry(t *testing.T) {
	s := newShop(t, "one")
	s.goTo("2026-12-01")
	logtest.Check(t, s.staff("domain_server_delete", `"name": "one.example"`))
	request := s.asks("one")
	logtest.Check(t, s.staff("registrar_update", `"id": "house", "state": %d`, registry.RegistrarSuspended))
	s.pays(6050, request)
	s.goTo("2027-01-12")
	logtest.Check(t, s.staff("registrar_update", `"id": "house", "state": %d`, registry.RegistrarActive))
	s.goTo("2027-01-13")
	s.wantRequest(request, "done due 0.00 left 0.00, 50.00+10.50")
	s.wantName("one", "2027")
	s.pays(1210, s.open()...)
	s.wantName("one", "2028")
}

// invoicedMinor returns the total of all invoices and credit notes.
func (s shop) invoicedMinor() (minor int64) {
	s.Read(func(tx *store.ReadTx) error {
		tx.InvoicesBack("", func(i *store.Invoice) bool { minor = registry.Sum(minor, i.Gross().Minor()); return true })
		return nil
	})
	return minor
}

func TestCustomerPartPaymentsBuyARestoreThatStaffOffered(t *testing.T) {
	s := newShop(t, "one", "two")
	s.goTo("2026-02-01")
	logtest.Check(t, s.staff("domain_server_delete", `"name": "one.example"`))
	s.pays(6000, s.asks("one"))
	s.pays(50, s.asks("two"))
	s.goTo("2026-03-03", "2026-03-12")
	s.wantName("one", "2027")
}
