package house_test

import (
	"testing"

	"cadastre/fsm/house"
	"cadastre/query/contactcopy"
	"cadastre/query/invoice"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// expiredShop has names that will be deleted on 30 January 2027, and returns the request for them.
func expiredShop(t *testing.T, names ...string) (shop, string) {
	s := newShop(t, names...)
	s.goTo("2026-12-11", "2027-01-10")
	return s, s.open()[0]
}

func (s shop) asks(name string) string {
	reference := s.Do("operator", "billing_request", `"names": ["%s.example"]`, name).GetPaymentRequest()
	s.settle()
	return reference
}

func TestCustomerCreditRenewsOnceAStatusIsLifted(t *testing.T) {
	s, request := expiredShop(t, "one")
	s.Do("house", "domain_update", `"name": "one.example", "add_statuses": ["clientRenewProhibited"]`)
	s.pays(1210, request)
	s.wantName("one", "2027")
	s.Do("house", "domain_update", `"name": "one.example", "remove_statuses": ["clientRenewProhibited"]`)
	s.settle()
	s.wantName("one", "2028")
}

func TestCustomerPaysAfterARestoreByStaff(t *testing.T) {
	s, request := expiredShop(t, "one")
	s.goTo("2027-01-31")
	logtest.Check(t, s.staff("domain_server_restore", `"name": "one.example"`))
	s.pays(1210, request)
	s.wantName("one", "2028")
}

func TestCustomerWhoIsNewHasAWeek(t *testing.T) {
	s, _ := expiredShop(t, "one")
	s.customer("heir")
	s.goTo("2027-01-29")
	s.Do("house", "domain_update", `"name": "one.example", "registrant": "heir"`)
	s.goTo("2027-01-30", "2027-02-04")
	s.wantName("one", "2027")
	s.goTo("2027-02-06")
	s.wantName("one", "deleted")
}

func TestCustomerIsAskedDespiteAStatus(t *testing.T) {
	s := newShop(t, "one")
	s.Do("house", "domain_update", `"name": "one.example", "add_statuses": ["clientRenewProhibited"]`)
	s.goTo("2026-12-11")
	s.wantRequest(s.open()[0], "unpaid due 12.10 left 0.00")
	s.goTo("2027-01-10", "2027-01-31")
	s.wantName("one", "deleted")
	s.pays(7260, s.open()[0])
	s.wantName("one", "2028")
}

func TestCustomerRefundBuysNothing(t *testing.T) {
	s := newShop(t, "one", "two")
	first, second := s.asks("one"), s.asks("two")
	s.pays(1210, first)
	logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "credit", "invoice": "INV-000001", "text": "Withdrawn"`, first))
	s.wantRequest(second, "unpaid due 12.10 left 0.00")
	logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -1210`, first))
	s.goTo("2026-02-01")
	s.pays(1210, first) // new money with the old reference is credit
	s.wantName("two", "2028")
}

func TestCustomerCannotUndoADeletionByStaff(t *testing.T) {
	s, renewal := expiredShop(t, "one")
	s.goTo("2027-01-31")
	restore := s.open()[0]
	logtest.Check(t, s.staff("domain_server_restore", `"name": "one.example"`))
	logtest.Check(t, s.staff("domain_server_delete", `"name": "one.example"`))
	s.pays(7260, renewal, restore)
	s.wantName("one", "deleted")
	s.Read(func(tx *store.ReadTx) error {
		d, _ := tx.Domain("one.example")
		if _, err := house.OwnRenewalItem(tx, d, 0); err == nil {
			t.Error("the site offers the restore")
		}
		return nil
	})
	s.asks("one")
	s.wantName("one", "2028")
}

func TestCustomerKeepsHerNameWhenBillingIsSwitchedOff(t *testing.T) {
	s, _ := expiredShop(t, "one")
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectEnabled, p.AutoRenew, p.ExpiryGraceDays = false, true, 0 })
	s.goTo("2027-01-31")
	s.wantName("one", "2028")
}

func TestCustomerOwesAReturnedPayment(t *testing.T) {
	s, request := expiredShop(t, "one")
	row := s.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 1210`, request).GetLedgerRow()
	s.settle()
	s.reverses(request, row)
	s.wantRequest(s.open()[0], "unpaid due 12.10 left -12.10, 10.00+2.10")
	s.goTo("2027-02-01")
	s.pays(1210, request)
	s.wantRequest(request, "done due 0.00 left 0.00, 10.00+2.10")
}

func TestCustomerHasNothingOfAFormerPerson(t *testing.T) {
	for name, want := range map[string]string{"Jane Müller": "2028", "Nina Next": "2027"} {
		s := newShop(t, "one", "two")
		request := s.asks("one")
		s.pays(2420, request)
		s.goTo("2026-02-01")
		s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": %q}]`, name)
		s.Read(func(tx *store.ReadTx) error {
			c, _ := tx.Contact("jane")
			_, isShown := invoice.CustomerAt(tx, tx.AddressKey(c)).Request(request)
			if isCopied := len(contactcopy.MakeOwn(tx, c).Payments) > 0; isShown != (want == "2028") || isCopied != isShown {
				t.Errorf("%s sees the request: %t, and downloads it: %t", name, isShown, isCopied)
			}
			return nil
		})
		s.asks("two")
		s.wantName("two", want)
	}
}

// The new amount is lower than the last that she was told, but she has paid that.
func TestCustomerWhoPaysAllAsTheBankTakesMoneyBackHasAWeek(t *testing.T) {
	s := newShop(t, "one", "two")
	sold := s.asks("two")
	s.paidOn("2026-01-01", 1000, sold)
	row := s.paidOn("2026-01-01", 210, sold)
	s.goTo("2026-12-11", "2027-01-10")
	request := s.requestFor("one")
	s.pays(10, request)
	s.goTo("2027-01-29")
	for _, part := range []int{700, 500} {
		s.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": %d`, request, part)
	}
	s.reverses(sold, row)
	s.wantMoney(request, "10.00 0.00")
	s.goTo("2027-01-30", "2027-02-04")
	s.wantName("one", "2027")
	s.goTo("2027-02-05")
	s.wantName("one", "deleted")
}

func TestCustomerCannotKeepANameWithCentsThatTheBankTakesBack(t *testing.T) {
	s, request := expiredShop(t, "one")
	// Each return moves the deadline to a week after its day. The fourth gives 23 February.
	for _, days := range [][]string{
		{"2027-01-29", "2027-01-30"}, {"2027-02-04", "2027-02-05"}, {"2027-02-10", "2027-02-11"}, {"2027-02-16", "2027-02-17"}, {"2027-02-22"},
	} {
		s.goTo(days[0])
		s.reverses(request, s.paidOn(days[0], 1, request))
		s.goTo(days[1:]...)
		s.wantName("one", "2027")
	}
	s.goTo("2027-02-23")
	s.wantName("one", "deleted")
}

func TestCustomerInDebtCannotKeepANameWithCents(t *testing.T) {
	s := newShop(t, "one", "two")
	sold := s.asks("two")
	s.reverses(sold, s.paidOn("2026-01-01", 1210, sold))
	s.goTo("2026-12-11", "2027-01-10")
	request := s.requestFor("one")
	// Each payment moves the deadline to a week after its day. The fourth gives 23 February.
	for _, days := range [][]string{
		{"2027-01-29", "2027-01-30"}, {"2027-02-04", "2027-02-05"}, {"2027-02-10", "2027-02-11"}, {"2027-02-16", "2027-02-17"}, {"2027-02-22"},
	} {
		s.goTo(days[0])
		s.paidOn(days[0], 1, request)
		s.goTo(days[1:]...)
		s.wantName("one", "2027")
	}
	s.goTo("2027-02-23")
	s.wantName("one", "deleted")
}

func TestCustomerWhoPaysTooLittleForAnOrderHasAWeek(t *testing.T) {
	s, _ := expiredShop(t, "one", "two")
	s.goTo("2027-01-25")
	order := s.asks("one")
	s.goTo("2027-01-29")
	s.paidOn("2027-01-29", 1200, order)
	s.wantPayBy(order, "2027-02-05")
	s.wantState("one.example", namestate.Expired, "2027-02-05")
	s.goTo("2027-01-30", "2027-02-04")
	s.paidOn("2027-02-04", 10, order)
	s.wantName("one", "2028")
}

func TestCustomerWhoPaysWithAnotherNamesReferenceHasAWeek(t *testing.T) {
	s := newShop(t, "one", "two")
	sold := s.asks("two")
	s.pays(1210, sold)
	s.goTo("2026-12-11", "2027-01-10", "2027-01-29")
	s.paidOn("2027-01-29", 1200, sold)
	s.goTo("2027-01-30", "2027-02-04")
	s.wantName("one", "2027")
	s.goTo("2027-02-05")
	s.wantName("one", "deleted")
}

func TestCustomerHasFourWeeksForEachName(t *testing.T) {
	s := newShop(t, "one")
	s.goTo("2026-01-31")
	s.registers("two", 1) // to be deleted on 20 February 2027
	s.goTo("2026-12-11", "2027-01-10")
	request := s.requestFor("one")
	for _, days := range [][]string{
		{"2027-01-29", "2027-01-30"}, {"2027-02-04", "2027-02-05"}, {"2027-02-10", "2027-02-11"}, {"2027-02-16", "2027-02-17", "2027-02-20"}, {"2027-02-22", "2027-02-23"},
	} {
		s.goTo(days[0])
		s.paidOn(days[0], 100, request)
		s.goTo(days[1:]...)
	}
	s.wantName("one", "deleted")
	s.wantName("two", "2027")
}
