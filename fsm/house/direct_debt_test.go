package house_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// mistakenShop is on 11 December 2026. Jane is asked for drop.example and keep.example by a request each, and
// payment 1, which is a stranger's, waits.
func mistakenShop(t *testing.T, minor int64) (s shop, drop, keep string) {
	s = newShop(t, "drop")
	s.createContact("house", "second", personData("Jane Müller", "", "other@mail.test"))
	s.Do("house", "domain_create", `"name": "keep.example", "roid": "D", "registrant": "second", "fee": {"amount_minor": 9999}`)
	s.goTo("2026-12-11")
	logtest.Check(t, s.staff("customer_join", `"from": %d, "into": %d`, s.customerOf("second"), s.customerOf("jane")))
	s.imports(arrived("2026-11-20", minor))
	return s, s.requestFor("drop"), s.requestFor("keep")
}

func (s shop) assignsAndTakesBack(to string, meanwhile func()) {
	logtest.Check(s.T, s.decides(`"registrar": %q`, to))
	meanwhile()
	foreseen := s.firstPayment().Shares[0]
	defer s.View(func(tx *store.ReadTx) {
		p, _ := tx.PaymentRequest(foreseen.To)
		debt := tx.AccountBalance(store.DebtAccount(p.CustomerNumber), "EUR").Neg().Format("EUR")
		if foreseen.Debt != "" && debt != foreseen.Debt {
			s.T.Errorf("the debt is %s, and the preview had %s", debt, foreseen.Debt)
		}
	})
	logtest.Check(s.T, s.decides(`"take_back": true`))
}

func (s shop) creditsInvoiceOf(reference string) {
	var number string
	s.View(func(tx *store.ReadTx) { number = tx.RequestInvoices(reference)[0].Number })
	logtest.Check(s.T, s.staff("billing_book", `"registrar": %q, "kind": "credit", "invoice": %q, "text": "Ours"`, reference, number))
}

const (
	renewalIsOwed = "unpaid due 12.10 left -12.10, 10.00+2.10"
	renewalIsDone = "done due 0.00 left 0.00, 10.00+2.10"
)

func TestMistakeTakesNoLaterPaymentForAnotherName(t *testing.T) {
	s, drop, keep := mistakenShop(t, 1210)
	s.assignsAndTakesBack("drop.example", func() {})
	s.wantRequest(keep, "unpaid due 12.10 left 0.00")
	s.pays(1210, keep)
	s.wantRequest(keep, renewalIsDone)
	s.wantRequest(drop, renewalIsOwed)
	s.goTo("2027-06-01")
	s.wantRequest(drop, renewalIsOwed)
}

func TestMistakeTakesNoEarlierPaymentForAnotherName(t *testing.T) {
	for _, minor := range []int64{1210, 3000, 500} { // it renews the name, leaves credit too, or buys nothing
		s, drop, keep := mistakenShop(t, minor)
		s.pays(600, keep)
		s.assignsAndTakesBack(drop, func() {})
		if minor == 3000 { // its rest has completed her payment, so she owes 12.10 and 6.10
			s.wantRequest(drop, renewalIsOwed)
			s.wantRequest(keep, "unpaid due 6.10 left -6.10, 10.00+2.10")
		}
		s.pays(610, keep)
		s.wantRequest(keep, renewalIsDone)
		s.wantMoney(keep, "0.00 0.00")
	}
}

func TestMistakeLeavesHerOwnCredit(t *testing.T) {
	s, drop, keep := mistakenShop(t, 1210)
	s.assignsAndTakesBack(drop, func() { s.pays(2420, keep) })
	s.wantMoney(keep, "12.10 0.00")
	s.wantRequest(drop, "unpaid due 12.10 left 0.00, 10.00+2.10")
}

func TestMistakeThatPaidADebtLeavesTheCustomersOwnCredit(t *testing.T) {
	s, drop, keep := mistakenShop(t, 1210)
	s.assignsAndTakesBack(drop, func() { s.pays(2420, keep) })
	s.assignsAndTakesBack("drop.example", func() { s.wantRequest(drop, "done due 0.00 left 12.10, 10.00+2.10") })
	s.wantMoney(keep, "12.10 0.00")
	s.wantRequest(drop, "unpaid due 12.10 left 0.00, 10.00+2.10")
}

func TestReversedMistakeTakesNoPaymentForAnotherName(t *testing.T) {
	s, drop, keep := mistakenShop(t, 500)
	row := s.paidOn("2026-12-01", 1210, drop)
	logtest.Check(t, s.staff("billing_book", `"registrar": "house", "kind": "reversal", "undoes": %d, "text": "Wrong"`, row))
	s.wantRequest(keep, "unpaid due 12.10 left 0.00")
	s.paidOn("2026-11-01", 1210, keep)
	s.wantRequest(keep, renewalIsDone)
	s.wantRequest(drop, renewalIsOwed)
}

func TestMistakeTakesNoRefundForAnotherName(t *testing.T) {
	for _, isCreditedFirst := range []bool{true, false} {
		s, drop, keep := mistakenShop(t, 1210)
		s.pays(1210, keep)
		if isCreditedFirst {
			s.creditsInvoiceOf(keep)
		}
		s.assignsAndTakesBack(drop, func() {})
		if !isCreditedFirst {
			s.creditsInvoiceOf(keep)
		}
		s.wantMoney(keep, "0.00 12.10")
	}
}

func TestRepeatedMistakeHasItsCreditNoteToo(t *testing.T) {
	s, drop, _ := mistakenShop(t, 1210)
	s.assignsAndTakesBack(drop, func() {})
	s.goTo("2026-12-12")
	logtest.Check(t, s.decides(`"registrar": %q`, drop))
	payment := s.firstPayment()
	s.wantIn(strings.Join(payment.DebtsWithout(""), "\n"), "cancels 12.10 EUR of the debt: cadastre billing credit "+drop)
}

func TestInstalmentsBuyTheirNameBesideAMistake(t *testing.T) {
	s, drop, keep := mistakenShop(t, 1000)
	logtest.Check(t, s.decides(`"registrar": %q`, drop))
	s.pays(600, keep)
	s.pays(610, keep)
	s.wantName("keep", "2028")
	s.wantRequest(drop, "unpaid due 2.10 left 0.00")
}

func TestAssignmentOrdersNoYearThatItDoesNotPay(t *testing.T) {
	s := newShop(t, "far")
	s.imports(arrived("2026-01-10", 1000))
	s.wantIn(fmt.Sprint(s.decides(`"registrar": "far.example"`)), "first run: cadastre billing request far.example")
	if order := s.requestFor("far"); order != "" {
		t.Errorf("%s asks for a year", order)
	}
	order := s.asks("far")
	logtest.Check(t, s.decides(`"registrar": "far.example"`))
	s.wantRequest(order, "unpaid due 2.10 left 10.00")
}

func TestWrongReturnCostsNoNameThatWasPaidInTime(t *testing.T) {
	for _, label := range []string{"drop", "keep"} {
		s, drop, keep := mistakenShop(t, -1210)
		logtest.Check(t, s.decides(`"registrar": %q`, drop))
		s.pays(1210, s.requestFor(label))
		s.goTo("2027-01-10", "2027-01-30", "2027-02-10")
		s.wantName(label, "deleted")
		logtest.Check(t, s.decides(`"take_back": true`))
		s.wantName(label, "2028")
		s.wantMoney(keep, "0.00 0.00")
	}
}

func TestMistakeLeavesNoDebtIfSheHasPaidToo(t *testing.T) {
	s, drop, _ := mistakenShop(t, 1210)
	s.assignsAndTakesBack(drop, func() { s.paidOn("2026-12-01", 1300, drop) })
	s.wantRequest(drop, "done due 0.00 left 0.90, 10.00+2.10")
}

func TestHerEarlierPartCountsAgainstTheDebt(t *testing.T) {
	s, drop, _ := mistakenShop(t, 1210)
	s.paidOn("2026-12-01", 1000, drop)
	s.assignsAndTakesBack(drop, func() {})
	s.wantRequest(drop, "unpaid due 2.10 left -2.10, 10.00+2.10")
}

func TestMistakeThatBoughtNothingLeavesTheBanksDebtAsItWas(t *testing.T) {
	s, drop, keep := mistakenShop(t, 500)
	s.reverses(keep, s.paidOn("2026-12-01", 1210, keep))
	s.assignsAndTakesBack(drop, func() {})
	s.wantMoney(drop, "-12.10 0.00")
}

func TestCreditNoteCancelsItsOwnDebtBeforeTheBanks(t *testing.T) {
	s, drop, keep := mistakenShop(t, 1210)
	s.assignsAndTakesBack(drop, func() {})
	s.reverses(keep, s.paidOn("2026-12-01", 1210, keep))
	s.creditsInvoiceOf(drop)
	s.View(func(tx *store.ReadTx) {
		p, _ := tx.PaymentRequest(drop)
		if p.DebtMinor != 0 {
			t.Errorf("a debt of %d is left", p.DebtMinor)
		}
	})
	s.wantMoney(drop, "-12.10 0.00")
}

func TestHerPaymentWithTwoReferencesLeavesNoDebt(t *testing.T) {
	s, drop, keep := mistakenShop(t, 1210)
	s.assignsAndTakesBack(drop, func() { s.imports(arrived("2026-12-11", 2420, keep, drop)) })
	s.wantRequest(drop, renewalIsDone)
	s.wantMoney(drop, "0.00 0.00")
}

func TestDebtOfAMistakeIsSettled(t *testing.T) {
	const credited = renewalIsDone + ", -10.00+-2.10"
	for name, c := range map[string]struct {
		settle func(s shop, drop, keep string)
		want   string
	}{
		"by her payment":     {func(s shop, drop, _ string) { s.paidOn("2026-12-01", 1210, drop) }, renewalIsDone},
		"by a share by name": {func(s shop, _, _ string) { logtest.Check(s.T, s.decides(`"registrar": "drop.example"`)) }, renewalIsDone},
		"by a credit note":   {func(s shop, drop, _ string) { s.creditsInvoiceOf(drop) }, credited},
		"beside an open one": {func(s shop, drop, keep string) { s.imports(arrived("2026-12-11", 2420, keep, drop)) }, renewalIsDone},
		"after the open one": {func(s shop, drop, keep string) { s.imports(arrived("2026-12-11", 1210, drop, keep)) }, renewalIsOwed},
	} {
		t.Run(name, func(t *testing.T) {
			s, drop, keep := mistakenShop(t, 1210)
			s.assignsAndTakesBack(drop, func() {})
			c.settle(s, drop, keep)
			s.wantRequest(drop, c.want)
			s.wantName("drop", "2028")
			s.wantMoney(drop, "0.00 0.00")
			if order := s.requestFor("drop"); order != "" {
				t.Errorf("%s asks for another year", order)
			}
		})
	}
}

func TestCreditNoteBeforeTakingBackCancelsTheDebt(t *testing.T) {
	s, drop, _ := mistakenShop(t, 1210)
	s.assignsAndTakesBack(drop, func() { s.creditsInvoiceOf(drop) })
	s.wantRequest(drop, renewalIsDone+", -10.00+-2.10")
	s.wantMoney(drop, "0.00 0.00")
}

func TestDebtOfAMistakeMovesWithAJoin(t *testing.T) {
	s, wrong, other := agencyShop(t)
	s.imports(arrived("2026-11-20", 1210))
	s.assignsAndTakesBack(wrong, func() {})
	logtest.Check(t, s.staff("customer_join", `"from": %d, "into": %d`, s.customerOf("jane"), s.customerOf("other")))
	s.pays(1210, other)
	s.wantName("two", "2028")
	s.wantRequest(wrong, renewalIsOwed)
}

// Such a debt is part of her balance, like one that the bank has caused.
func TestShareByNameGoesToADebtOfLevel9(t *testing.T) {
	s := newShopAt(t, registry.LevelPaymentShares, "one")
	s.goTo("2026-12-11")
	request := s.requestFor("one")
	s.imports(arrived("2026-11-20", 1210))
	s.assignsAndTakesBack(request, func() {})
	s.wantMoney(request, "-12.10 0.00")
	s.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelMistakenDebt)
	s.View(func(tx *store.ReadTx) {
		open := tx.PaymentRequests(store.OpenRequests, 1)
		if len(open) == 0 || open[0].Reference != request || !open[0].ShowsDebt {
			t.Error("the debt does not head the open requests, where staff look for it after the upgrade")
		}
	})
	logtest.Check(t, s.decides(`"registrar": "one.example"`))
	s.wantRequest(request, renewalIsDone)
	if order := s.requestFor("one"); order != "" {
		t.Errorf("%s asks for another year", order)
	}
}

// sharedShop has drop.example and keep.example in one request, and payment 1 has wrongly renewed the first.
func sharedShop(t *testing.T) (s shop, request string) {
	s = newShop(t, "drop", "keep")
	s.goTo("2026-12-11")
	s.imports(arrived("2026-11-20", 1210))
	request = s.requestFor("keep")
	logtest.Check(t, s.decides(`"registrar": "drop.example"`))
	s.wantName("drop", "2028")
	return s, request
}

func TestMistakeTakesNoMoneyForAnotherNameOfItsRequest(t *testing.T) {
	const bar = `"name": "keep.example", %q: ["serverRenewProhibited"]`
	for name, play := range map[string]func(s shop, request string, takeBack func()){
		"she pays afterwards": func(s shop, request string, takeBack func()) {
			takeBack()
			s.pays(1210, request)
		},
		"she has paid a part": func(s shop, request string, takeBack func()) {
			s.pays(1100, request)
			takeBack()
			s.pays(110, request)
		},
		"a status holds her order": func(s shop, request string, takeBack func()) {
			logtest.Check(s.T, s.staff("domain_server_update", bar, "add_statuses"))
			s.pays(1210, request)
			takeBack()
			logtest.Check(s.T, s.staff("domain_server_update", bar, "remove_statuses"))
		},
		"it is booked after the deletion": func(s shop, request string, takeBack func()) {
			takeBack()
			s.goTo("2027-01-10", "2027-01-30", "2027-02-10")
			s.wantName("keep", "deleted")
			s.paidOn(inTime, 1210, request)
		},
		"the bank has returned another payment": func(s shop, request string, takeBack func()) {
			takeBack()
			s.registers("third", 1)
			third := s.asks("third")
			s.reverses(third, s.paidOn("2026-12-01", 1210, third))
			s.pays(2420, request) // the request asks for the returned payment too
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, request := sharedShop(t)
			play(s, request, func() { logtest.Check(t, s.decides(`"take_back": true`)) })
			s.wantName("keep", "2028")
			s.View(func(tx *store.ReadTx) {
				p, _ := tx.PaymentRequest(request)
				if p.DebtMinor != 1210 {
					t.Errorf("the debt is %d, want 1210", p.DebtMinor)
				}
			})
		})
	}
}

func TestTimelyPaymentForBothNamesPaysTheDebtAfterADeletion(t *testing.T) {
	s, request := sharedShop(t)
	logtest.Check(t, s.decides(`"take_back": true`))
	s.goTo("2027-01-10", "2027-01-30", "2027-02-10")
	s.wantName("keep", "deleted")
	s.paidOn(inTime, 2420, request)
	s.wantName("keep", "2028")
	s.wantMoney(request, "0.00 0.00")
}

func TestMistakeKeepsNoMoneyForADeletedNameOfItsRequest(t *testing.T) {
	for _, paysFirst := range []bool{true, false} {
		s := newShop(t, "one", "two")
		s.goTo("2026-12-11")
		request := s.requestFor("one")
		s.goTo("2027-01-10", "2027-01-30", "2027-02-10")
		s.wantName("one", "deleted")
		s.registers("third", 1)
		third := s.asks("third")
		s.imports(arrived("2027-02-05", 500))
		logtest.Check(t, s.decides(`"registrar": %q`, request))
		if paysFirst {
			s.paidOn("2027-02-10", 1210+7260, third)
		}
		logtest.Check(t, s.decides(`"take_back": true`))
		if !paysFirst {
			s.paidOn("2027-02-10", 1210+7260, third)
		}

		// The customer has quoted neither deleted name, so the rest of their payment restores the one that they ask for.
		s.wantName("third", "2029")
		s.asks("two")
		s.wantName("one", "deleted")
		s.wantName("two", "2028")
		s.wantMoney(third, "0.00 0.00")
		s.View(func(tx *store.ReadTx) {
			p, _ := tx.PaymentRequest(request)
			if p.DebtMinor != 0 {
				t.Errorf("a debt of %d is left", p.DebtMinor)
			}
		})
	}
}

func TestShareByNameGoesToTheRenewalThatIsDue(t *testing.T) {
	for _, day := range []string{"2027-09-01", "2027-12-15"} { // before and after she is asked
		s, request := sharedShop(t)
		logtest.Check(t, s.decides(`"take_back": true`))
		s.pays(1210, request)
		s.goTo(day)
		s.imports(arrived(day, 1210))
		logtest.Check(t, s.staff("billing_decide", `"number": 3, "amount_minor": 1210, "registrar": "keep.example"`))
		s.wantName("keep", "2029")
	}
}

func TestShareByNamePaysItsDebtBesideAnOpenName(t *testing.T) {
	s, request := sharedShop(t)
	logtest.Check(t, s.decides(`"take_back": true`))
	logtest.Check(t, s.decides(`"registrar": "drop.example"`))
	s.wantName("keep", "2027")
	s.wantRequest(request, "unpaid due 12.10 left 0.00, 10.00+2.10")
}

// Jane has paid for one of the request's two names, and has let drop.example go. Her spare credit is for keep.example.
func TestQuoteOfADeletedNameEndsWithTheMistakeAfterAnOwnPayment(t *testing.T) {
	s := newShop(t, "drop", "one")
	s.imports(arrived("2026-01-10", 500))
	s.goTo("2026-01-20")
	s.createContact("house", "second", personData("Jane Müller", "", "other@mail.test"))
	s.Do("house", "domain_create", `"name": "keep.example", "roid": "D", "registrant": "second", "fee": {"amount_minor": 9999}`)
	s.registers("third", 2)
	s.goTo("2026-12-11", "2026-12-22")
	logtest.Check(t, s.staff("customer_join", `"from": %d, "into": %d`, s.customerOf("second"), s.customerOf("jane")))
	request := s.requestFor("one")
	s.pays(1210, request)
	s.asks("one")
	s.goTo("2027-01-10", "2027-01-20", "2027-01-30", "2027-01-31")
	s.wantName("drop", "deleted")
	s.assignsAndTakesBack(request, func() {})
	s.pays(1210+1210, s.asks("third"))
	s.goTo("2027-02-09", "2027-02-20")
	s.wantName("keep", "2028")
}

// The name expires in 131 days, so money with its old reference would otherwise order the next year.
func TestDebtIsPaidBeforeAYearThatWasNotAskedFor(t *testing.T) {
	s, drop, _ := mistakenShop(t, 1210)
	s.assignsAndTakesBack("drop.example", func() {})
	s.goTo("2027-09-01")
	s.wantRequest(drop, renewalIsOwed)
	logtest.Check(t, s.decides(`"registrar": "drop.example"`))
	s.wantRequest(drop, renewalIsDone)
	s.wantName("drop", "2028")
}
