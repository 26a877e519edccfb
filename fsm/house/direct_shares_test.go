package house_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// agencyShop has two customers, who are each asked for 12.10 on 11 December 2026.
func agencyShop(t *testing.T) (s shop, one, two string) {
	s = newShop(t, "one")
	s.customer("other", "two")
	s.goTo("2026-12-11")
	return s, s.requestFor("one"), s.requestFor("two")
}

func (s shop) firstPayment() *invoice.BankPayment {
	var p invoice.BankPayment
	s.View(func(tx *store.ReadTx) {
		stored, _ := tx.BankPayment(1)
		p = invoice.PaymentOf(stored)
		p.Shares = invoice.BookedShares(tx, stored)
	})
	return &p
}

func (s shop) decides(fields string, args ...any) error {
	amount := fmt.Sprintf(`"number": 1, "amount_minor": %d, `, s.firstPayment().Value().Minor())
	return s.staff("billing_decide", amount+fields, args...)
}

const twoShares = `"shares": [{"payer": %q, "amount_minor": %d}, {"payer": %q, "amount_minor": %d}]`

func TestPaymentOfTheExactSumIsDivided(t *testing.T) {
	for _, days := range [][]string{nil, {"2027-01-10", "2027-01-30", "2027-02-10"}} {
		s, one, two := agencyShop(t)
		s.goTo(days...)
		s.imports(arrived("2026-12-11", 2420, one, two))
		s.wantName("one", "2028")
		s.wantName("two", "2028")
		// Neither the same transfer under another id nor a share by hand is booked again.
		s.imports(arrived("2026-12-11", 2420, one, two))
		s.paidOn("2026-12-12", 1210, two)
		s.wantMoney(one, "0.00 0.00")
		s.wantMoney(two, "0.00 0.00")
	}
}

func TestDividedPaymentByHandIsNotBookedAgain(t *testing.T) {
	for way, reports := range map[string]func(s shop, reference string){
		"by a statement": func(s shop, reference string) { s.imports(arrived("2026-12-11", 2420, reference)) },
		"by hand":        func(s shop, reference string) { s.paidOn("2026-12-11", 2420, reference) },
	} {
		t.Run(way, func(t *testing.T) {
			s, one, two := agencyShop(t)
			const unknownReference = "RF112762441082704374"
			s.Do("operator", "billing_book",
				`"registrar": %q, "kind": "payment", "amount_minor": 2420, "currency": "EUR", "booked_on": "2026-12-09"`, unknownReference)
			logtest.Check(t, s.decides(twoShares, one, 1210, two, 1210))
			reports(s, one)
			s.wantMoney(one, "0.00 0.00")
			s.wantIn(fmt.Sprint(s.staff("billing_decide", `"number": 2, "amount_minor": 2420, "registrar": %q`, one)), "ledger row")
		})
	}
}

func TestAssignmentLeavesTheShareOfAnotherCustomer(t *testing.T) {
	s, one, two := agencyShop(t)
	s.imports(arrived("2026-12-11", 2500, one, two))
	s.wantName("one", "2027")
	s.wantIn(fmt.Sprint(s.decides(`"registrar": %q`, one)), "billing divide 1")
	logtest.Check(t, s.decides(`"shares": [{"payer": %q, "amount_minor": 1210}]`, one))
	s.wantIn(s.firstPayment().Outcome(), "waits: the rest of 12.90")
	s.CheckBooks()
	logtest.Check(t, s.decides(`"registrar": %q`, two))
	s.wantRequest(one, "done due 0.00 left 0.00, 10.00+2.10")
	s.wantRequest(two, "done due 0.00 left 0.80, 10.00+2.10")
}

func TestDivisionIsWholeOrRefused(t *testing.T) {
	s, one, two := agencyShop(t)
	s.imports(arrived("2026-12-11", 3000))
	s.wantIn(fmt.Sprint(s.decides(twoShares, one, 1210, two, 1791)), "more than the 30.00 EUR")
	s.wantIn(fmt.Sprint(s.decides(twoShares, one, 1210, two, -1)), "above zero")
	s.wantIn(fmt.Sprint(s.decides(twoShares, one, 1210, one, 1210)), "once")
	s.wantIn(fmt.Sprint(s.decides(twoShares, one, 1210, "nobody", 1210)), "no such registrar")
	s.wantIn(fmt.Sprint(s.decides(twoShares, one, 1210, "house", 1210)), "would buy no name")
	s.wantIn(fmt.Sprint(s.decides(`"registrar": "house"`)), "would buy no name")
	s.wantName("one", "2027")
	logtest.Check(t, s.decides(twoShares, one, 1210, "two.example", 1210))
	s.wantName("one", "2028")
	s.wantName("two", "2028")
	s.wantIn(s.firstPayment().Outcome(), "waits: the rest of 5.80")
	logtest.Check(t, s.decides(`"dismiss": true`))
	s.wantIn(s.firstPayment().Outcome(), "the rest is dismissed")
}

func TestReturnOfADividedPaymentIsDivided(t *testing.T) {
	s, one, two := agencyShop(t)
	s.imports(arrived("2026-12-11", 2420, one, two))
	returned := arrived("2026-12-12", -2420, one, two)
	returned.IsReversal = true
	s.imports(returned)
	s.wantIn(fmt.Sprint(s.staff("billing_decide", `"number": 2, "amount_minor": -2420, "registrar": %q`, one)), "divide")
	logtest.Check(t, s.staff("billing_decide", `"number": 2, "amount_minor": -2420, `+twoShares, one, 1210, two, 1210))
	s.wantMoney(one, "-12.10 0.00")
	s.wantMoney(two, "-12.10 0.00")
}

func TestWrongAssignmentIsMadeAgain(t *testing.T) {
	for _, isReversedByHand := range []bool{false, true} {
		s, wrong, right := agencyShop(t)
		s.imports(arrived("2026-12-11", 1300))
		s.wantIn(fmt.Sprint(s.decides(`"take_back": true`)), "nothing of it is booked")
		logtest.Check(t, s.decides(`"registrar": %q`, wrong))
		s.goTo("2027-01-10", "2027-01-30", "2027-02-10")
		s.wantIn(fmt.Sprint(s.decides(`"registrar": %q`, right)), "billing unassign 1")
		s.wantIn(strings.Join(s.firstPayment().DebtsWithout(""), ""), "a debt of 12.10 EUR")
		if isReversedByHand {
			s.reverses(wrong, s.firstPayment().Row)
		} else {
			logtest.Check(t, s.decides(`"take_back": true`))
			s.wantIn(s.firstPayment().Outcome(), "waits: its booking was taken back")
		}
		logtest.Check(t, s.decides(`"registrar": %q`, right))
		s.wantName("two", "2028")
		s.wantMoney(right, "0.90 0.00")
		s.wantRequest(wrong, "unpaid due 12.10 left -12.10, 10.00+2.10")
	}
}

func TestPaymentWithMoneyForAMistypedReferenceWaits(t *testing.T) {
	for minor, want := range map[int64]string{1210: "booked", 2420: "waits: references of several payers"} {
		s, one, two := agencyShop(t)
		payment := arrived("2026-12-11", minor, one)
		payment.Text = one + " " + two[:len(two)-1]
		s.imports(payment)
		s.wantIn(s.firstPayment().Outcome(), want)
	}
}

func TestRedemptionWaitsForAPaymentThatWasTakenBack(t *testing.T) {
	s, _, wrong := agencyShop(t)
	s.imports(arrived("2026-12-11", 1210))
	logtest.Check(t, s.decides(`"registrar": %q`, wrong))
	logtest.Check(t, s.decides(`"take_back": true`))
	s.goTo("2027-01-10", "2027-01-30", "2027-03-01", "2027-03-20")
	logtest.Check(t, s.decides(`"registrar": "one.example"`))
	s.wantName("one", "2028")
}

func TestOneShareIsTakenBack(t *testing.T) {
	s, one, two := agencyShop(t)
	s.imports(arrived("2026-12-11", 2420, one, two))
	s.wantIn(fmt.Sprint(s.decides(`"take_back": true, "registrar": "house"`)), "give one of these")
	logtest.Check(t, s.decides(`"take_back": true, "registrar": %q`, one))
	s.wantRequest(one, "unpaid due 12.10 left -12.10, 10.00+2.10")
	s.wantMoney(two, "0.00 0.00")
	s.wantIn(s.firstPayment().Outcome(), "waits: the rest of 12.10")
}

const waiver = `"payment_request": %q, "amount_minor": %d`

func TestWaivedShortfallLowersTheInvoice(t *testing.T) {
	s, request := expiredShop(t, "one", "two")
	s.wantIn(fmt.Sprint(s.staff("billing_waive", waiver, request, 2420)), "nothing is paid")
	s.pays(2370, request)
	s.wantIn(fmt.Sprint(s.staff("billing_waive", waiver, request, 40)), "lacks 0.50 EUR")
	logtest.Check(t, s.staff("billing_waive", waiver, request, 50))
	s.wantRequest(request, "done due 0.00 left 0.00, 19.59+4.11") // 23.70 with 21 percent
	s.wantIn(fmt.Sprint(s.staff("billing_waive", waiver, request, 50)), "asks for nothing")
}

func TestWaiverBringsADeletedNameBack(t *testing.T) {
	s, request := deletedShop(t, "one")
	s.paidOn("2027-01-20", 1160, request)
	logtest.Check(t, s.staff("billing_waive", waiver, s.requestFor("one"), 7550-1160))
	s.wantName("one", "2028")
	s.wantMoney(request, "0.00 0.00")
}

func TestDividingAndWaivingWaitForASecondPerson(t *testing.T) {
	s, one, two := agencyShop(t)
	s.imports(arrived("2026-12-11", 1220))
	s.needsSecondPerson(registry.ApproveMoney)
	division := s.Do("operator", "billing_decide", `"number": 1, "amount_minor": 1220, `+twoShares, one, 1210, two, 10)
	s.settle()
	s.wantName("one", "2027")
	s.approves(division.GetProposal())
	s.wantName("one", "2028")

	waive := s.Build("operator", "billing_waive", waiver, two, 1200)
	waive.Reason = "Goodwill"
	proposal := s.MustApply(waive).GetProposal()
	s.settle()
	s.wantName("two", "2027")
	s.approves(proposal)
	s.wantName("two", "2028")
}
