package house_test

import (
	"testing"

	"cadastre/store"
	"cadastre/test/logtest"
)

// loweredShop has names whose request a credit of 5.00 had lowered. They were deleted on 30 January, and the credit
// has since been paid back.
func loweredShop(t *testing.T, names ...string) (shop, string) {
	s := newShop(t, names...)
	s.registers("other", 2)
	other := s.asks("other")
	s.pays(1210+500, other)
	s.goTo("2026-12-11", "2027-01-10")
	request := s.requestFor(names[0])
	s.goTo("2027-01-30", "2027-02-20")
	logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -500`, other))
	return s, request
}

func TestOnlyTheAskedAmountInTimeSparesTheFee(t *testing.T) {
	for _, c := range []struct {
		day   string
		minor int64
		want  string
	}{
		{"2027-01-30", 710, "unpaid due 5.00 left 7.10"},
		{"2027-01-30", 709, "unpaid due 65.51 left 7.09"},
		{"2027-01-31", 710, "unpaid due 65.50 left 7.10"},
	} {
		s, _ := loweredShop(t, "one")
		restore := s.requestFor("one")
		s.paidOn(c.day, c.minor, restore)
		s.wantRequest(restore, c.want)
	}
}

func TestPaymentAsAskedSparesAllNamesOfItsRequest(t *testing.T) {
	s, request := loweredShop(t, "one", "two")
	s.imports(arrived("2027-01-20", 1920))
	logtest.Check(t, s.staff("billing_decide", `"number": 2, "amount_minor": 1920, "registrar": "one.example"`))
	s.wantName("one", "2028")
	s.wantRequest(s.requestFor("two"), "unpaid due 5.00 left 0.00")
	s.pays(500, s.requestFor("two"))
	s.wantName("two", "2028")
	s.wantMoney(request, "0.00 0.00")
}

func TestOnePaymentSparesOneRequest(t *testing.T) {
	s := choiceShop(t)
	a := s.requestFor("a")
	b := s.requestFor("b")
	s.goTo("2027-03-01", "2027-03-21", "2027-03-25")
	s.imports(arrived(surplusDay, 1210, a, b))
	s.wantNames("free", "deleted", "deleted", "deleted")
	s.asks("a")
	s.wantNames("free", "2028", "deleted", "deleted")
	s.wantRequest(s.requestFor("b"), "unpaid due 72.60 left 0.00")
}

// A lock holds the paid renewal back until the bank has returned the 5.00 that its amount counted on.
func TestPaymentAsAskedBeforeTheDeletionSparesTheFee(t *testing.T) {
	const bar = `"name": "one.example", %q: ["serverRenewProhibited"]`
	s, request := expiredShop(t, "one")
	logtest.Check(t, s.staff("domain_server_update", bar, "add_statuses"))
	returned := s.paidOn("2027-01-10", 500, request)
	s.paidOn("2027-01-10", 710, request)
	s.reverses(request, returned)
	logtest.Check(t, s.staff("domain_server_update", bar, "remove_statuses"))
	s.goTo("2027-01-30", "2027-01-31")
	s.wantName("one", "deleted")
	s.wantRequest(s.requestFor("one"), "unpaid due 5.00 left 0.00")
}

// A credit of 24.19 lowers the request to 0.01, until it buys a new name on 20 December.
func TestLowerAmountEndsAWeekAfterItsCredit(t *testing.T) {
	for day, want := range map[string]int64{"2026-12-19": 1210, "2026-12-27": 1210, "2026-12-29": 7260} {
		t.Run(day, func(t *testing.T) {
			s := newShop(t, "one", "two")
			s.pays(2*2420+2419, s.orders(`"names": ["first.example"], "registrant": "jane", "years": 2`))
			s.goTo("2026-12-11", "2026-12-20")
			request := s.requestFor("one")
			s.wantRequest(request, "unpaid due 0.01 left 0.00")
			s.pays(1, s.orders(`"names": ["second.example"], "registrant": "jane"`))
			s.wantRequest(request, "unpaid due 24.20 left 0.00")
			s.goTo("2027-01-10", "2027-01-30", "2027-02-01")
			restore := s.requestFor("one")
			s.paidOn(day, 2, restore) // a second 0.01 would wait as a duplicate
			s.View(func(tx *store.ReadTx) {
				if p, _ := tx.PaymentRequest(restore); p.Items[0].GrossMinor != want {
					t.Errorf("the restore costs %d, want %d", p.Items[0].GrossMinor, want)
				}
			})
		})
	}
}
