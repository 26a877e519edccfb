package house_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func (s shop) wantProposedName(number uint64, want string) {
	s.T.Helper()
	s.Read(func(tx *store.ReadTx) error {
		if p, _ := tx.BankPayment(number); invoice.BilledNameOf(tx, p) != want {
			s.T.Errorf("staff are offered %q, want %q", invoice.BilledNameOf(tx, p), want)
		}
		return nil
	})
}

func TestPaymentThatIsAssignedToANameBuysThatName(t *testing.T) {
	for minor, other := range map[int64]string{1210: "deleted", 2420: "2028"} {
		s, _ := expiredShop(t, "one", "two")
		s.transfer(minor, "renewal two.example only")
		s.wantProposedName(1, "two.example")
		logtest.Check(t, s.staff("billing_decide", `"number": 1, "amount_minor": %d, "registrar": "two.example"`, minor))
		s.wantName("two", "2028")
		s.goTo("2027-01-30", "2027-01-31")
		s.wantName("one", other)
	}
}

func TestPaymentIsAssignedToANameThatIsAppliedFor(t *testing.T) {
	s := newShop(t)
	s.applies("AAAAAAAAAA", "new")
	s.applies("BBBBBBBBBB", "both")
	s.appliesAs("CCCCCCCCCC", "both", "rival@mail.test", "Rival")
	s.transfer(2420, "for new.example")
	s.transfer(2500, "for both.example")
	s.wantProposedName(1, "new.example")
	s.wantProposedName(2, "")
	logtest.Check(t, s.staff("billing_decide", `"number": 1, "amount_minor": 2420, "registrar": "new.example"`))
	s.wantName("new", "2027")
	s.wantIn(fmt.Sprint(s.staff("billing_decide", `"number": 2, "amount_minor": 2500, "registrar": "both.example"`)), "more than one offers it")
}

func TestDebitOrdersNoName(t *testing.T) {
	s := newShop(t, "one")
	s.pays(4000, s.asks("one"))
	s.transfer(-1000, "refund one.example")
	s.wantIn(fmt.Sprint(s.staff("billing_decide", `"number": 2, "amount_minor": -1000, "registrar": "one.example"`)), "pays for no name")
	s.wantName("one", "2028")
}

func TestNameWaitsForAPaymentOfItsFormerCustomer(t *testing.T) {
	s, old := expiredShop(t, "one")
	s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Jane Married"}]`)
	s.goTo("2027-01-11", "2027-01-28")
	s.wantIn(s.transfer(1210, old), "no longer has the contact")
	s.goTo("2027-01-30", "2027-01-31")
	s.wantHeld(heldForPayment)
	s.wantProposedName(1, "one.example")
	logtest.Check(t, s.staff("billing_decide", `"number": 1, "amount_minor": 1210, "registrar": "one.example"`))
	s.wantName("one", "2028")
}

func TestJoinedCustomerHasOneRequestForAName(t *testing.T) {
	s, _ := expiredShop(t, "one")
	was := s.customerOf("jane")
	s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Jane Married"}]`)
	s.goTo("2027-01-11")
	logtest.Check(t, s.staff("customer_join", `"from": %d, "into": %d`, was, s.customerOf("jane")))
	s.Read(func(tx *store.ReadTx) error {
		if d, _ := tx.Domain("one.example"); len(house.RequestsOfName(tx, d)) != 1 {
			t.Errorf("the name has %d requests", len(house.RequestsOfName(tx, d)))
		}
		return nil
	})
}

func TestDismissedCardPaymentIsNotBookedWhenItIsRepeated(t *testing.T) {
	s := newShop(t, "one")
	request := s.asks("one")
	s.pays(1210, request)
	const card = `"registrar": %q, "kind": "payment", "amount_minor": 1210, "reference": "card-1"`
	logtest.Check(t, s.staff("billing_decide", `"number": %d, "amount_minor": 1210, "dismiss": true`, s.Do("operator", "billing_book", card, request).GetWaitingPayment()))
	s.goTo("2026-01-20")
	s.wantIn(fmt.Sprint(s.staff("billing_book", card, request)), "nothing was booked again")
	s.wantMoney(request, "0.00 0.00")
}

func TestOrderIsBoughtByMoneyOfItsLastDay(t *testing.T) {
	for day, want := range map[string]string{"2026-03-11": "2027", "2026-03-12": "free"} {
		s := newShop(t)
		request := s.Do("operator", "billing_request", `"names": ["new.example"], "registrant": "jane"`).GetPaymentRequest()
		s.goTo("2026-06-01")
		s.paidOn(day, 2420, request)
		s.wantName("new", want)
	}
}

func TestHandingAnUnpaidNameOnDoesNotKeepIt(t *testing.T) {
	s, _ := expiredShop(t, "one")
	s.customer("other")
	s.Do("house", "contact_update", `"id": "other", "email": "nina@mail.test"`)
	for n, day := range []string{"2027-01-28", "2027-02-03", "2027-02-09", "2027-02-15"} {
		s.waitUntil(day)
		s.wantName("one", "2027")
		s.Do("house", "domain_update", `"name": "one.example", "registrant": %q`, []string{"other", "jane"}[n%2])
	}
	s.waitUntil("2027-02-17")
	s.wantName("one", "deleted")
}

func TestChangeOfAContactAtLevel7Counts(t *testing.T) {
	s := newShopAt7(t, "one")
	request := s.asks("one")
	s.pays(2000, request)
	s.goTo("2026-01-11")
	s.Do("house", "contact_update", `"id": "jane", "postal": [{"type": "loc", "name": "Nina Next"}]`)
	s.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelCustomers)
	s.settle()
	s.Do("house", "contact_update", `"id": "jane", "email": "nina@mail.test"`)
	if s.customerOf("jane") == s.customerOfRequest(request) {
		t.Error("the new person has the money of the former")
	}
}
