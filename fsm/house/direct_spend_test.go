package house_test

import (
	"fmt"
	"testing"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// In deletedShop, a restore costs 75.50: a fee of 60.50 and a year for 15.00.

func (s shop) describe(reference string) (r invoice.PaymentRequest) {
	s.View(func(tx *store.ReadTx) {
		p, _ := tx.PaymentRequest(reference)
		r = invoice.RequestOf(tx, p)
	})
	return r
}

// The old reference quotes both deleted names, and the money covers one.
func TestMoneyForOneOfTwoRestoresAwaitsAChoice(t *testing.T) {
	s, renewal := deletedShop(t, "one", "two")
	s.pays(7550, renewal)
	s.wantName("one", "deleted")
	s.wantName("two", "deleted")
	s.wantRequest(s.requestFor("one"), "unpaid due 75.50 left 0.00")
	s.asks("two")
	s.wantName("two", "2028")
	s.wantRequest(s.requestFor("one"), "unpaid due 75.50 left 0.00")
	s.wantMoney(renewal, "0.00 0.00")
}

func TestOrderThatReadsPaidIsBought(t *testing.T) {
	s := newShop(t)
	first := s.Do("operator", "billing_request", `"names": ["first.example"], "registrant": "jane"`).GetPaymentRequest()
	s.goTo("2026-01-11")
	second := s.Do("operator", "billing_request", `"names": ["second.example"], "registrant": "jane"`).GetPaymentRequest()
	s.imports(arrived("2026-01-11", 3000, first, second))
	s.wantName("first", "2027")
	s.wantName("second", "free")
	if due := s.describe(second).Due; due != "18.40" {
		t.Errorf("the second order asks for %s, want 24.20 less the 5.80 that are left", due)
	}
}

func TestRefusedRenewalIsHeldAtOnce(t *testing.T) {
	const bar = `"name": "one.example", %q: ["serverRenewProhibited"]`
	s := newShop(t, "one")
	order := s.asks("one")
	logtest.Check(t, s.staff("domain_server_update", bar, "add_statuses"))
	s.pays(1210, order)
	s.wantRequest(order, "paid due 0.00 left 12.10")
	s.wantHeld("one.example is not renewed yet, and is kept at least until 2027-01-24. " +
		"It is paid, but the rules refuse the order while it has serverRenewProhibited. Lift that status, or the lock that sets it.")
	s.wantNeglected(map[string]int{})
	logtest.Check(t, s.staff("domain_server_update", bar, "remove_statuses"))
	s.wantName("one", "2028")
	s.wantHeld("")
}

func TestCreditPaysNoFeeUnasked(t *testing.T) {
	for name, c := range map[string]struct {
		asks       func(shop)
		want, left string
	}{
		"nobody asks":      {func(shop) {}, "deleted", "100.00"},
		"a payment quotes": {func(s shop) { s.pays(100, s.requestFor("one")) }, "2028", "25.50"},
		"staff order":      {func(s shop) { s.asks("one") }, "2028", "24.50"},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := deletedShop(t, "one")
			s.registers("other", 1)
			order := s.asks("other")
			s.paidOn("2027-02-20", 1500+10000, order)
			s.goTo("2027-02-21")
			s.wantRequest(s.requestFor("one"), "unpaid due 75.50 left 0.00")
			c.asks(s)
			s.goTo("2027-03-04", "2027-03-10", "2027-04-10")
			s.wantName("one", c.want)
			s.wantMoney(order, c.left+" 0.00")
		})
	}
}

// The offer to restore is the older request.
func TestCreditRenewsANameBesideOneThatWasGivenUp(t *testing.T) {
	s := newShop(t, "drop")
	s.goTo("2026-03-01")
	s.registers("keep", 1)
	s.registers("other", 2)
	s.goTo("2026-12-11", "2027-01-10", "2027-01-30", "2027-02-10")
	s.paidOn("2027-02-10", 1210+1300, s.asks("other"))
	s.wantRequest(s.requestFor("keep"), "paid due 0.00 left 0.00")
	s.wantName("keep", "2027")
	s.goTo("2027-03-01")
	s.wantName("keep", "2028")
}

// The new holder has had their credit since before the deletion.
func TestTimelyCreditSparesTheFeeOfANameThatChangesHands(t *testing.T) {
	s, _ := deletedShop(t, "one")
	s.customer("rich", "other")
	s.paidOn(inTime, 1500+1500, s.asks("other"))
	s.goTo("2027-02-25")
	logtest.Check(t, s.staff("domain_server_set", `"name": "one.example", "registrant": "rich"`))
	s.goTo("2027-02-26")
	s.wantName("one", "deleted")
	s.asks("one")
	s.wantName("one", "2028")
}

func TestFeeAloneIsWaived(t *testing.T) {
	for paid, due := range map[int64]int64{0: 1500, 1000: 500, 2000: 0} {
		s, _ := deletedShop(t, "one")
		restore := s.requestFor("one")
		if paid > 0 {
			s.pays(paid, restore)
		}
		s.wantIn(fmt.Sprint(s.staff("billing_waive", waiver, restore, 6000)), "60.50 EUR", "restore fee")
		logtest.Check(t, s.staff("billing_waive", waiver, restore, 6050))
		if due > 0 {
			s.wantName("one", "deleted")
			if have, want := s.describe(restore).Due, registry.FormatAmount(due, "EUR"); have != want {
				t.Errorf("after a payment of %d the request asks for %s, want %s", paid, have, want)
			}
			if err := s.staff("billing_waive", waiver, restore, 6050); err == nil {
				t.Error("the fee was waived twice")
			}
			s.pays(due, restore)
		}
		s.wantName("one", "2028")
		s.wantIn(fmt.Sprint(s.describe(restore).Invoices), "12.40 2.60 15.00")
	}
}
