package house_test

import (
	"fmt"
	"slices"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// arrived is a payment that the bank had on a day.
func arrived(day string, minor int64, references ...string) *fsmpb.BankPayment {
	p := billingtest.BankPayment("", minor)
	p.Day = day
	p.CreditorReferences = references
	return p
}

func (s shop) importOf(payments ...*fsmpb.BankPayment) *fsmpb.Command {
	for n, p := range payments {
		p.Reference = fmt.Sprintf("%08d%08d", s.Index(), n)
		p.Id = []byte(p.GetReference())
	}
	command, _ := s.Importing(payments...)
	return command
}

func (s shop) imports(payments ...*fsmpb.BankPayment) *fsmpb.Result {
	defer s.settle()
	return s.MustApply(s.importOf(payments...))
}

// deletedShop has names that were deleted on 30 January 2027, three weeks later. It returns their old request.
func deletedShop(t *testing.T, names ...string) (shop, string) {
	s, request := expiredShop(t, names...)
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRenewPriceMinor = 1500 })
	s.goTo("2027-01-30", "2027-02-20")
	s.wantName(names[0], "deleted")
	return s, request
}

func TestBankDayDecidesOnTheFee(t *testing.T) {
	for day, want := range map[string]string{
		"2027-01-30": "done due 0.00 left 0.00, 10.00+2.10",
		"2027-01-31": "unpaid due 63.40 left 0.00", // 60.50 and the new 15.00, less 12.10
	} {
		s, request := deletedShop(t, "one")
		restore := s.requestFor("one")
		s.MustApply(s.importOf(arrived(day, 1210, request)), s.Build("system", "tick", "")) // in one entry
		s.settle()
		s.wantRequest(restore, want)
	}
}

func TestPaymentThatIsAssignedAfterTheDeletionBringsTheNameBack(t *testing.T) {
	s, request := deletedShop(t, "one", "two")
	s.imports(arrived("2027-01-01", 1210))
	logtest.Check(t, s.staff("billing_decide", `"number": 1, "amount_minor": 1210, "registrar": "two.example"`))
	s.wantName("one", "deleted")
	s.wantName("two", "2028")
	s.wantMoney(request, "0.00 0.00")
}

func TestTimelyPaymentCountsAfterAYearWithoutStatements(t *testing.T) {
	s, request := deletedShop(t, "one")
	s.waitUntil("2028-01-05")
	s.paidOn("2027-01-20", 1210, request)
	s.wantName("one", "2028")
}

func TestExactPaymentIsForTheNamesThatItsRequestStillHad(t *testing.T) {
	// Before the deletion, 12.10 are a part of 24.20, and do not say which name they are for.
	for day, two := range map[string]string{"2027-01-29": "2027", "2027-01-30": "2028", "2027-01-31": "2028"} {
		s := newShop(t, "one")
		s.goTo("2026-01-15")
		s.Do("house", "domain_create", `"name": "two.example", "roid": "D", "registrant": "jane", "fee": {"amount_minor": 9999}`)
		s.goTo("2026-12-11", "2027-01-10")
		request := s.requestFor("one")
		s.wantRequest(request, "unpaid due 24.20 left 0.00")
		s.goTo("2027-01-30", "2027-01-31")
		s.wantRequest(request, "unpaid due 12.10 left 0.00")
		s.paidOn(day, 1210, request)
		s.wantName("one", "deleted")
		s.wantName("two", two)
		if two == "2027" {
			s.asks("one")
			s.wantName("one", "2028")
		}
		s.wantMoney(request, "0.00 0.00")
	}
}

func TestExactPaymentThatIsBookedAfterTheNextDeletion(t *testing.T) {
	s := newShop(t, "one")
	s.goTo("2026-01-15")
	s.registers("two", 1)
	s.goTo("2026-12-11", "2027-01-10")
	request := s.requestFor("one")
	s.goTo("2027-01-30", "2027-02-04", "2027-02-10")
	s.wantName("two", "deleted")
	s.paidOn("2027-01-30", 1210, request)
	s.wantName("one", "deleted")
	s.wantName("two", "2028")
}

func TestReturnOfAnotherPaymentLeavesATimelyPaymentItsDay(t *testing.T) {
	for paidOn, want := range map[string]string{"2027-01-20": "2028", "2027-01-31": "deleted"} {
		s := newShop(t, "keep")
		s.registers("other", 2)
		s.goTo("2026-12-11", "2027-01-10")
		keep := s.requestFor("keep")
		other := s.asks("other")
		returned := s.paidOn("2027-01-10", 1210, other)
		s.goTo("2027-01-30", "2027-02-05")
		s.reverses(other, returned)
		s.paidOn(paidOn, 1210, keep)
		s.goTo("2027-02-08")
		s.wantName("keep", "deleted")
		s.paidOn("2027-02-08", 1210, other)
		s.wantName("keep", want)
	}
}

// A stranger's 5.00 lower the amount to 7.10, which the customer pays in time.
func TestAmountThatAMistakeHadLoweredCostsNoFee(t *testing.T) {
	s := newShop(t, "keep")
	s.goTo("2026-12-11")
	request := s.requestFor("keep")
	s.imports(arrived("2026-12-11", 500))
	logtest.Check(t, s.decides(`"registrar": %q`, request))
	s.goTo("2027-01-10", "2027-01-30", "2027-02-05")
	logtest.Check(t, s.decides(`"take_back": true`))
	s.paidOn("2027-01-20", 710, request)
	s.goTo("2027-02-08")
	s.wantRequest(s.requestFor("keep"), "unpaid due 5.00 left 0.00")
	s.paidOn("2027-02-08", 500, s.requestFor("keep"))
	s.wantName("keep", "2028")
}

// With a stranger's 5.00, the customer's 19.20 had covered two of three names. Only these two cost no fee.
func TestMoneyThatWasTakenBackCountsOnceAtLevel11(t *testing.T) {
	s := newShopAt(t, registry.LevelSurplusWaits, "one", "two", "three")
	s.goTo("2026-12-11", "2027-01-10")
	request := s.open()[0]
	s.imports(arrived("2027-01-10", 500))
	logtest.Check(t, s.decides(`"registrar": %q`, request))
	s.goTo("2027-01-30", "2027-02-05")
	logtest.Check(t, s.decides(`"take_back": true`))
	s.paidOn("2027-01-20", 1920, request)
	s.goTo("2027-02-06")
	s.paidOn("2027-02-06", 1, request)
	var prices []int64
	s.View(func(tx *store.ReadTx) {
		for _, p := range tx.PaymentRequests(store.OpenRequests, 10) {
			prices = append(prices, p.SumMinor(registry.ItemOpen))
		}
	})
	slices.Sort(prices)
	if !slices.Equal(prices, []int64{1210, 7260}) {
		t.Errorf("the open requests have the prices %v", prices)
	}
}

func TestTimelyMoneyCountsOnce(t *testing.T) {
	s, request := deletedShop(t, "one", "two")
	s.imports(arrived("2027-01-20", 1210, request), arrived("2027-02-10", 1210, request))
	s.wantRequest(s.orders(`"names": ["one.example", "two.example"]`), "unpaid due 63.40 left 0.00") // one fee, and a year at 15.00
}

func TestFeeThatWasPaidLateLeavesAnotherNameItsTimelyMoney(t *testing.T) {
	s, old := deletedShop(t, "one", "two", "three")
	both := s.Do("operator", "billing_request", `"names": ["one.example", "two.example"]`).GetPaymentRequest()
	s.paidOn("2027-01-20", 1210, both)
	s.orders(`"names": ["one.example", "two.example"]`) // she wants both
	s.paidOn("2027-02-20", 7550, both)
	s.wantName("one", "2028")
	s.wantName("two", "2028")
	s.wantName("three", "deleted")
	s.paidOn("2027-01-21", 1210, old)
	s.wantName("three", "2028")
	s.wantMoney(old, "0.00 0.00")
}

func TestLateMoneyDoesNotCompleteATimelyPart(t *testing.T) {
	s, request := deletedShop(t, "one")
	s.paidOn("2027-02-10", 1000, request)
	s.paidOn("2027-01-20", 210, request)
	s.wantName("one", "deleted")
	s.paidOn("2027-01-21", 1000, request)
	s.wantName("one", "2028")
	s.wantMoney(request, "10.00 0.00")
}

func TestFeeIsNotTakenFromWhoHadPaidInTime(t *testing.T) {
	s, request := deletedShop(t, "one")
	s.imports(arrived("2027-02-10", 7550, s.requestFor("one")), arrived("2027-01-20", 1210, request))
	s.wantName("one", "2028")
	s.wantMoney(request, "75.50 0.00")
}

func TestTimelyMoneyForAnotherNameBuysThat(t *testing.T) {
	s, _ := deletedShop(t, "one")
	order := s.Do("operator", "billing_request", `"names": ["new.example"], "registrant": "jane"`).GetPaymentRequest()
	s.paidOn("2027-01-20", 2420, order)
	s.wantName("new", "2028")
	s.wantName("one", "deleted")
}

func TestTimelyPaymentOfLevel8BringsTheNameBack(t *testing.T) {
	s := newShopAt(t, registry.LevelCustomers, "one")
	s.goTo("2026-12-11", "2027-01-10")
	request := s.requestFor("one")
	s.goTo("2027-01-30", "2027-02-20")
	s.paidOn("2027-01-20", 1210, request)
	s.wantName("one", "deleted")
	s.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelBankDay)
	s.goTo("2027-03-01")
	s.wantName("one", "2028")
}

func TestApplicantWhoFirstPaidInFullWins(t *testing.T) {
	for winner := range 2 {
		for _, day := range []string{"2026-01-13", "2026-01-15"} { // on the same day, the statement's order decides
			s := newShop(t)
			both := []string{s.applies("AAAAAAAAAA", "new"), s.appliesAs("BBBBBBBBBB", "new", "rival@mail.test", "Rival")}
			first := both[winner]
			second := both[1-winner]
			s.waitUntil("2026-01-19")
			s.imports(arrived("2026-01-11", 420, second), arrived(day, 2420, first), arrived("2026-01-15", 2000, second))
			s.wantRequest(first, "done due 0.00 left 0.00, 20.00+4.20")
			s.wantRequest(second, "void due 0.00 left 24.20")
		}
	}
}

func TestLaterPayerWaitsForTheDecisionOnARivalsPayment(t *testing.T) {
	for isDismissed, want := range map[bool]string{false: "24.20 0.00", true: "0.00 0.00"} {
		s := newShop(t)
		first := s.applies("AAAAAAAAAA", "new")
		second := s.appliesAs("BBBBBBBBBB", "new", "rival@mail.test", "Rival")
		other := s.applies("CCCCCCCCCC", "other")
		s.waitUntil("2026-01-19")
		s.imports(arrived("2026-01-12", 4800, first, other), arrived("2026-01-15", 2420, second))
		s.wantName("new", "free")
		if isDismissed {
			logtest.Check(t, s.decides(`"dismiss": true`))
		} else {
			logtest.Check(t, s.decides(twoShares, first, 2420, other, 2380))
		}
		s.waitUntil("2026-01-20")
		s.wantName("new", "2027")
		s.wantMoney(second, want)
	}
}

func TestApplicationWaitsForTheBooks(t *testing.T) {
	s := newShop(t)
	paid := s.applies("AAAAAAAAAA", "paid")
	unpaid := s.applies("BBBBBBBBBB", "unpaid")
	s.goTo("2026-03-01")
	s.waitUntil("2026-04-10")
	s.wantPayBy(paid, "2026-03-11")
	s.imports(arrived("2026-03-11", 2420))
	s.goTo("2026-04-11", "2026-04-12")
	logtest.Check(t, s.staff("billing_decide", `"number": 1, "amount_minor": 2420, "registrar": %q`, paid))
	s.wantName("paid", "2027")
	s.goTo("2026-04-13")
	s.wantRequest(unpaid, "void due 0.00 left 0.00")
}

func TestCreditRenewsANameWhenItExpires(t *testing.T) {
	s := newShop(t, "one", "two")
	s.pays(2420, s.asks("two"))
	s.goTo("2026-12-11", "2027-01-09")
	s.wantName("one", "2027")
	s.goTo("2027-01-10")
	s.wantName("one", "2028")
}

func TestLaterPayerWaitsForARivalsMistypedOrReplacedReference(t *testing.T) {
	for _, c := range []struct{ isMistyped, isReplaced bool }{{true, false}, {false, true}, {true, true}} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			s := newShop(t)
			first := s.applies("AAAAAAAAAA", "new")
			second := s.appliesAs("BBBBBBBBBB", "new", "rival@mail.test", "Rival")
			other := s.applies("CCCCCCCCCC", "other")
			payment := arrived("2026-01-12", 4800, first, other)
			if c.isMistyped {
				payment = arrived("2026-01-12", 2420)
				payment.Text = first[:9] + first[10:]
			}
			if c.isReplaced {
				s.changePolicy(func(p *registry.TLDPolicy) { p.DirectCreatePriceMinor = 3000 })
				s.applies("DDDDDDDDDD", "new")
			}
			s.waitUntil("2026-01-19")
			s.imports(payment, arrived("2026-01-15", 2420, second))
			s.wantName("new", "free")
			if c.isMistyped {
				logtest.Check(t, s.decides(`"registrar": %q`, first))
			} else {
				logtest.Check(t, s.decides(twoShares, first, 2420, other, 2380))
			}
			s.waitUntil("2026-01-20")
			s.wantRequest(first, "done due 0.00 left 0.00, 20.00+4.20")
			s.wantMoney(second, "24.20 0.00")
		})
	}
}
