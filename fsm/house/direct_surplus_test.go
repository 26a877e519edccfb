package house_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/billing"
	"cadastre/query/invoice"
	"cadastre/store"
	"cadastre/test/logtest"
)

const surplusDay = "2027-02-20"

// choiceShop has a customer who has let drop.example go, which was deleted on 30 January. On surplusDay they are asked
// for 72.60 to restore it, and in three requests for 12.10 each for a, b and c, which expire on 1 March.
func choiceShop(t *testing.T) shop {
	s := newShop(t, "drop")
	s.goTo("2026-03-01")
	for _, name := range []string{"a", "b", "c"} {
		s.Do("house", "contact_create", `"id": "jane-%s", "roid": "C", "email": "jane@mail.test",
			"postal": [{"type": "loc", "name": "Jane Müller", "street": ["Seeweg 3"], "city": "Bern", "country_code": "CH"}]`, name)
		s.Do("house", "domain_create", `"name": "%s.example", "roid": "D", "registrant": "jane-%[1]s", "fee": {"amount_minor": 9999}`, name)
	}
	s.goTo("2026-12-11", "2027-01-10", "2027-01-30", surplusDay)
	return s
}

// wantNames compares drop, a, b and c.
func (s shop) wantNames(drop, a, b, c string) {
	s.T.Helper()
	s.wantName("drop", drop)
	s.wantName("a", a)
	s.wantName("b", b)
	s.wantName("c", c)
}

func (s shop) paymentWithChoices() *invoice.BankPayment {
	p := s.firstPayment()
	s.View(func(tx *store.ReadTx) {
		stored, _ := tx.BankPayment(1)
		p.Choices = invoice.SurplusChoices(tx, stored)
	})
	return p
}

func TestSurplusPaysAllOthersOrNoneOrWaits(t *testing.T) {
	for surplus, want := range map[int64]struct{ outcome, others, credit string }{
		0:           {"booked to", "2027", "0.00"},
		1209:        {"booked to", "2027", "12.09"},
		1210:        {"waits: a surplus of 12.10", "2027", "0.00"},
		2419:        {"waits: a surplus of 24.19", "2027", "0.00"},
		2420:        {"booked 12.10 to", "2028", "0.00"},
		2421:        {"waits: a surplus of 24.21", "2027", "0.00"},
		7260:        {"waits: a surplus of 72.60", "2027", "0.00"},
		2421 + 7260: {"waits: a surplus of 96.81", "2027", "0.00"},
	} {
		t.Run(fmt.Sprint(surplus), func(t *testing.T) {
			s := choiceShop(t)
			a := s.requestFor("a")
			s.imports(arrived(surplusDay, 1210+surplus, a))
			s.wantIn(s.firstPayment().Outcome(), want.outcome)
			s.wantNames("deleted", "2028", want.others, want.others)
			s.wantMoney(a, want.credit+" 0.00")
		})
	}
}

func TestSumOfAllRequestsPaysNoRestore(t *testing.T) {
	const sum = 3*1210 + 7260
	for way, pays := range map[string]func(s shop, reference string){
		"by bank": func(s shop, reference string) { s.imports(arrived(surplusDay, sum, reference)) },
		"by card": func(s shop, reference string) { s.paidOn(surplusDay, sum, reference) },
	} {
		t.Run(way, func(t *testing.T) {
			s := choiceShop(t)
			pays(s, s.requestFor("a"))
			s.wantNames("deleted", "2028", "2027", "2027")
			s.goTo("2027-03-04", "2027-03-10", "2027-04-10")
			s.wantName("drop", "deleted") // the surplus keeps it
		})
	}
}

// restoresShop has a customer who holds live.example, and on surplusDay is asked for 72.60 for each of the deleted names.
func restoresShop(t *testing.T, names ...string) shop {
	s := newShop(t, names...)
	s.goTo("2026-06-01")
	s.Do("house", "domain_create", `"name": "live.example", "roid": "D", "registrant": "jane", "fee": {"amount_minor": 9999}`)
	s.goTo("2026-12-11", "2027-01-10", "2027-01-30", surplusDay)
	return s
}

// Each payment is meant for the requests that it quotes, which need 72.60 less than they once asked for.
// It is also the sum of all that is open.
func TestMoneyForAPaidRequestPaysNoRestore(t *testing.T) {
	for name, prepare := range map[string]func(s shop) (minor int64, references []string){
		"a paid restore and an order": func(s shop) (int64, []string) {
			s.pays(7260, s.requestFor("two"), s.requestFor("three"))
			paid := s.requestFor("one")
			s.pays(7260, paid)
			return 7260 + 1210, []string{paid, s.asks("live")}
		},
		"a paid restore and an order of that name": func(s shop) (int64, []string) {
			paid := s.requestFor("one")
			s.pays(7260, paid, s.requestFor("two"), s.requestFor("three"))
			s.asks("one")
			return 7260 + 1210, []string{paid}
		},
		"a restore that has lost its fee, and that credit covers": func(s shop) (int64, []string) {
			s.pays(7260+2420, s.requestFor("two"))
			s.pays(7260, s.requestFor("three"))
			spared := s.requestFor("one")
			logtest.Check(s.T, s.staff("domain_server_update", `"name": "one.example", "add_statuses": ["serverUpdateProhibited"]`))
			s.paidOn("2027-01-20", 1210, spared)
			return 7260, []string{spared}
		},
		"a request that is paid in part": func(s shop) (int64, []string) {
			s.pays(7260, s.requestFor("three"))
			own := s.requestFor("one")
			joint := s.orders(`"names": ["one.example", "two.example"]`)
			s.pays(7260, own)
			return 2 * 7260, []string{joint}
		},
		"a paid restore and an order that credit has lowered": func(s shop) (int64, []string) {
			s.pays(7260, s.requestFor("two"), s.requestFor("three"))
			paid := s.requestFor("one")
			s.pays(7260+500, paid)
			return 7260 + 1210 - 500, []string{paid, s.asks("live")}
		},
		"two orders that each show a debt": func(s shop) (int64, []string) {
			s.pays(7260, s.requestFor("one"), s.requestFor("two"))
			returned := s.requestFor("three")
			s.reverses(returned, s.paidOn("2027-02-10", 7260, returned))
			s.asks("two")
			return 2 * (1210 + 7260), []string{s.asks("one")}
		},
	} {
		t.Run(name+", by bank", func(t *testing.T) {
			s := restoresShop(t, "one", "two", "three", "drop")
			minor, references := prepare(s)
			s.imports(arrived(surplusDay, minor, references...))
			s.wantName("drop", "deleted")
			s.View(func(tx *store.ReadTx) {
				if waiting := billing.WaitingSurpluses(tx, func(*store.BankPayment) bool { return true }); len(waiting) != 1 {
					t.Errorf("%d payments wait for staff, want 1", len(waiting))
				}
			})
		})
		t.Run(name+", by card", func(t *testing.T) {
			s := restoresShop(t, "one", "two", "three", "drop")
			minor, references := prepare(s)
			s.paidOn(surplusDay, minor, references[0])
			s.wantName("drop", "deleted")
		})
	}
}

func TestStaffChooseNamesOrCreditInOneStep(t *testing.T) {
	for name, want := range map[string]struct{ drop, c, credit string }{
		"":     {"deleted", "2027", "80.00"},
		"c":    {"deleted", "2028", "67.90"},
		"drop": {"2028", "2027", "7.40"},
	} {
		s := choiceShop(t)
		a := s.requestFor("a")
		s.imports(arrived(surplusDay, 1210+8000, a))
		p := s.paymentWithChoices()
		s.wantIn(fmt.Sprint(p.SurplusAdvice()), "12.10 for b.example", "12.10 for c.example", "72.60 to restore drop.example")
		_, err := p.SurplusShares([]string{s.requestFor("drop"), s.requestFor("b")})
		s.wantIn(fmt.Sprint(err), "4.70 EUR more than the surplus")
		var chosen []string
		if name != "" {
			chosen = append(chosen, s.requestFor(name))
		}
		shares, err := p.SurplusShares(chosen)
		logtest.Check(t, err)
		command, err := p.Division(shares, 0)
		logtest.Check(t, err)
		command.Actor = s.Build("operator", "tick", "").GetActor()
		s.MustApply(command)
		s.settle()
		s.wantNames(want.drop, "2028", "2027", want.c)
		s.wantMoney(a, want.credit+" 0.00")
		if state := s.firstPayment().State; state != "booked" {
			t.Errorf("the payment is %s", state)
		}
	}
}

// The grace period of b and c ends on 21 March.
func TestWaitingSurplusPostponesDeletionAndKeepsItsDay(t *testing.T) {
	s := choiceShop(t)
	a := s.requestFor("a")
	s.imports(arrived(surplusDay, 1210+1210, a))
	s.View(func(tx *store.ReadTx) {
		s.wantIn(fmt.Sprint(invoice.ReadStatus(tx).Warnings), "surplus waits for your choice of names or credit: 1")
	})
	s.goTo("2027-03-01", "2027-03-21")
	s.waitUntil("2027-03-29")
	s.wantNeglected(map[string]int{"a decision on a payment": 3})
	s.waitUntil("2027-09-16")
	s.wantNames("deleted", "2028", "2027", "2027")
	s.waitUntil("2027-09-17") // 180 days later
	s.wantNames("deleted", "2028", "deleted", "deleted")
	s.wantIn(fmt.Sprint(s.paymentWithChoices().SurplusAdvice()), "12.10 to restore c.example")
	logtest.Check(t, s.decides(`"registrar": "c.example"`))
	s.wantNames("deleted", "2028", "deleted", "2028")
}

func TestSumThatIsBookedAfterTheDeletionsPaysWhatWasAskedOnItsDay(t *testing.T) {
	s := choiceShop(t)
	a := s.requestFor("a")
	s.waitUntil("2027-04-05")
	s.wantNames("deleted", "deleted", "deleted", "deleted")
	s.imports(arrived(surplusDay, 3630, a))
	s.wantNames("deleted", "2028", "2028", "2028")
	s.wantMoney(a, "0.00 0.00")
}

func TestSurplusBesideSeveralReferences(t *testing.T) {
	for minor, c := range map[int64]string{3630: "2028", 4000: "2027"} {
		s := choiceShop(t)
		s.imports(arrived(surplusDay, minor, s.requestFor("a"), s.requestFor("b")))
		s.wantNames("deleted", "2028", "2028", c)
	}
}

func TestRequestThatAnotherPaymentOfTheFileQuotesIsNoChoice(t *testing.T) {
	s := choiceShop(t)
	s.imports(arrived(surplusDay, 2420, s.requestFor("a")), arrived(surplusDay, 1210, s.requestFor("c")))
	s.wantNames("deleted", "2028", "2028", "2028")
}

func TestRepeatedPaymentWaitsIfItCoversAnotherRequest(t *testing.T) {
	s := choiceShop(t)
	a := s.requestFor("a")
	s.pays(1210, a)
	s.goTo("2027-02-27")
	if waiting := s.imports(arrived("2027-02-27", 1210, a)).GetPaymentsWaiting(); waiting != 1 {
		t.Errorf("%d payments wait, want 1", waiting)
	}
	s.wantNames("deleted", "2028", "2027", "2027")
	s.wantMoney(a, "0.00 0.00")
}

func TestSurplusOfAPaymentByHandIsCredit(t *testing.T) {
	s := choiceShop(t)
	a := s.requestFor("a")
	if row := s.paidOn(surplusDay, 1210+7260, a); row == 0 {
		t.Error("the payment waits")
	}
	s.wantNames("deleted", "2028", "2027", "2027")
	s.wantMoney(a, "72.60 0.00")
}

// The payment is for two restores, and the later order costs as much as one.
func TestSumWithARequestThatCameAfterThePaymentWaits(t *testing.T) {
	s := restoresShop(t, "one", "two")
	s.waitUntil("2027-02-22")
	order := s.orders(`"names": ["live.example"], "years": 6`)
	s.imports(arrived(surplusDay, 2*7260, s.requestFor("one")))
	s.wantIn(s.firstPayment().Outcome(), "waits: a surplus of 72.60")
	s.wantName("one", "2028")
	s.wantName("two", "deleted")
	s.wantRequest(order, "unpaid due 72.60 left 0.00")
}

// The reference is that of last year, and the name has no request yet.
func TestOldReferenceLeavesNoSurplus(t *testing.T) {
	s := newShop(t, "one")
	old := s.asks("one")
	s.pays(1210, old)
	s.goTo("2027-09-01")
	s.Do("operator", "billing_request", `"names": ["new.example"], "registrant": "jane"`)
	s.pays(1210+2420, old)
	s.wantName("one", "2029")
	s.wantName("new", "2028")
}

func TestLapsedOrderThatWasPaidInTimeGetsItsShare(t *testing.T) {
	s := newShop(t, "one")
	order := s.Do("operator", "billing_request", `"names": ["new.example"], "registrant": "jane"`).GetPaymentRequest()
	s.goTo("2026-06-01", "2026-12-11")
	s.imports(arrived("2026-02-01", 2420+2000, order))
	s.wantName("new", "2027")
	s.wantIn(s.firstPayment().Outcome(), "waits: a surplus of 20.00")
}

// The request had drop.example, which was deleted on 30 January, and keep.example. An order for three new names asks for 72.60.
func TestReferenceQuotesNoNameThatHasLeftItsRequest(t *testing.T) {
	const day = "2027-02-01"
	for name, c := range map[string]struct {
		pays   func(s shop, shared, order string)
		credit string
	}{
		"the sum with the shared reference": {func(s shop, shared, _ string) { s.pays(1210+7260, shared) }, "0.00"},
		"the sum with the other reference":  {func(s shop, _, order string) { s.pays(1210+7260, order) }, "0.00"},
		"the sum by card":                   {func(s shop, shared, _ string) { s.paidOn(day, 1210+7260, shared) }, "0.00"},
		"the finished reference again": {func(s shop, shared, _ string) {
			s.pays(1210, shared)
			s.pays(7260, shared)
		}, "0.00"},
		"rounded up, and later credit": {func(s shop, shared, order string) {
			s.pays(1300, shared)
			s.paidOn(day, 2*7260, order)
		}, "73.50"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t, "drop")
			s.goTo("2026-02-01")
			s.registers("keep", 1)
			s.goTo("2026-12-11")
			shared := s.requestFor("drop")
			s.goTo("2027-01-10", "2027-01-30", day)
			order := s.Do("operator", "billing_request", `"names": ["x.example", "y.example", "z.example"], "registrant": "jane"`).GetPaymentRequest()
			s.settle()
			c.pays(s, shared, order)
			s.wantName("drop", "deleted")
			s.wantName("keep", "2028")
			s.wantName("z", "2028")
			s.wantMoney(shared, c.credit+" 0.00")
		})
	}
}

func TestReturnTakesBackNoMoreThanWasBooked(t *testing.T) {
	const assignReturn = `"number": 2, "amount_minor": -2420, "registrar": %q`
	for _, isDismissed := range []bool{false, true} {
		s := choiceShop(t)
		a := s.requestFor("a")
		s.imports(arrived(surplusDay, 2420, a))
		if isDismissed {
			logtest.Check(t, s.decides(`"dismiss": true`))
		}
		returned := arrived(surplusDay, -2420, a)
		returned.IsReversal = true
		s.imports(returned)
		logtest.Check(t, s.staff("billing_decide", assignReturn, a))
		s.wantMoney(a, "-12.10 0.00") // the year that the payment has bought
		s.wantIn(fmt.Sprint(s.staff("billing_decide", assignReturn, a)), "it returns payment 1, of which the customer has nothing")

		logtest.Check(t, s.decides(`"registrar": %q`, a))
		s.wantMoney(a, "0.00 0.00")
		logtest.Check(t, s.staff("billing_decide", assignReturn, a))
		s.wantMoney(a, "-12.10 0.00")
	}
}

func TestReturnOfADismissedPaymentTakesNothing(t *testing.T) {
	s, request := expiredShop(t, "one")
	returned := arrived("2027-01-10", -1210, request)
	returned.IsReversal = true
	s.imports(arrived("2027-01-09", 1210, request), returned)
	logtest.Check(t, s.decides(`"dismiss": true`))
	s.wantIn(fmt.Sprint(s.staff("billing_decide", `"number": 2, "amount_minor": -1210, "registrar": %q`, request)), "dismiss it")
	s.wantRequest(request, "unpaid due 12.10 left 0.00")
}
