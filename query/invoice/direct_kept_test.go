package invoice_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
)

func TestCustomerGetsTheRestoreThatSheWasOffered(t *testing.T) {
	for _, day := range []string{"2027-01-05", "2027-01-12"} { // before and after its expiry
		s := newShop(t, "one")
		s.goTo("2027-01-01")
		check(t, s.staff("domain_server_delete", `"name": "one.example"`))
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
	check(t, s.staff("domain_server_delete", `"name": "one.example"`))
	request := s.asks("one")
	check(t, s.staff("registrar_update", `"id": "house", "state": %d`, registry.RegistrarSuspended))
	s.pays(6050, request)
	s.goTo("2027-01-12")
	check(t, s.staff("registrar_update", `"id": "house", "state": %d`, registry.RegistrarActive))
	s.goTo("2027-01-13")
	s.wantRequest(request, "done due 0.00 left 0.00, 50.00+10.50")
	s.wantName("one", "2027")
	s.pays(1210, s.open()...)
	s.wantName("one", "2028")
}

// invoicedMinor returns the total of all invoices and credit notes.
func (s shop) invoicedMinor() (minor int64) {
	s.view(func(tx *store.ReadTx) error {
		tx.InvoicesBack("", func(i *store.Invoice) bool { minor = registry.Sum(minor, i.Gross().Minor()); return true })
		return nil
	})
	return minor
}

func TestCustomerTimelyPaymentRestoresAnyNumberOfNames(t *testing.T) {
	var names []string
	for n := range 2*house.MaxRequestItems + 10 {
		names = append(names, fmt.Sprint("name", n))
	}
	s, request := expiredShop(t, names...)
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
		s := newShop(t)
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
		s, request := expiredShop(t, "one")
		s.goTo("2027-01-30", tooLate)
		check(t, s.staff("domain_server_update", `"name": "one.example", "add_statuses": ["serverRenewProhibited"]`))
		s.paidOn(day, 1210, request)
		s.wantName("one", "deleted")
		check(t, s.staff("domain_server_update", `"name": "one.example", "remove_statuses": ["serverRenewProhibited"]`))
		s.goTo("2027-03-01", "2027-03-10")
		s.wantName("one", want)
	}
}

func TestCustomerPartPaymentsBuyARestoreThatStaffOffered(t *testing.T) {
	s := newShop(t, "one", "two")
	s.goTo("2026-02-01")
	check(t, s.staff("domain_server_delete", `"name": "one.example"`))
	s.pays(6000, s.asks("one"))
	s.pays(50, s.asks("two"))
	s.goTo("2026-03-03", "2026-03-12")
	s.wantName("one", "2027")
}
