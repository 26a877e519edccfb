package house_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// halfPaidShop has one.example and two.example, for which 12.10 of 24.20 are paid, on the day of their deadline.
func halfPaidShop(t *testing.T) (shop, string) {
	s, request := expiredShop(t, "one", "two")
	s.pays(1210, request)
	s.goTo("2027-01-30")
	return s, request
}

// passTo lets the days pass one by one, with complete books.
func (s shop) passTo(day string) {
	s.T.Helper()
	for s.today() < day {
		s.goTo(s.Now.AddDate(0, 0, 1).Format(time.DateOnly))
	}
}

func (s shop) today() string { return s.Now.Format(time.DateOnly) }

// wantAwaited compares the names that are listed for staff because they await a choice.
func (s shop) wantAwaited(want string) {
	s.T.Helper()
	var names []string
	s.View(func(tx *store.ReadTx) {
		for _, held := range invoice.HeldNames(tx) {
			if held.AwaitsChoice {
				names = append(names, strings.TrimSuffix(held.Name, ".example")+" "+held.Until)
			}
		}
	})
	slices.Sort(names)
	if got := strings.Join(names, ", "); got != want {
		s.T.Errorf("on %s these names await a choice: %q, want %q", s.today(), got, want)
	}
}

func (s shop) releases(name string) {
	s.T.Helper()
	logtest.Check(s.T, s.staff("billing_release", `"names": ["%s.example"]`, name))
	s.settle()
}

func TestDeadlineBuysNeitherOfTwoNames(t *testing.T) {
	s, request := halfPaidShop(t)
	s.wantAwaited("one 2027-07-29, two 2027-07-29")
	if mails := s.mailsAbout(registry.NoticeChoice, "EUR"); mails != 1 {
		t.Errorf("she has %d mails that ask her to choose, want 1", mails)
	}
	s.passTo("2027-07-28")
	s.wantName("one", "2027")
	s.wantName("two", "2027")

	s.passTo("2027-07-29")
	s.wantName("one", "deleted")
	s.wantName("two", "deleted")
	s.wantAwaited("one 2028-07-29, two 2028-07-29")

	s.passTo("2028-06-01")
	s.wantLastCall(false)
	s.passTo("2028-06-29")
	s.wantLastCall(true)
	s.passTo("2028-07-28")
	s.wantRestorable(true)
	s.passTo("2028-08-12")
	s.wantName("one", "free")
	s.wantName("two", "free")
	s.wantMoney(request, "12.10 0.00")
}

func (s shop) wantLastCall(want bool) {
	s.T.Helper()
	reference := s.requestFor("one")
	s.View(func(tx *store.ReadTx) {
		p, _ := tx.PaymentRequest(reference)
		if waits := house.WaitsOf(tx, p); len(waits) != 1 || waits[0].IsLastCall != want {
			s.T.Errorf("on %s one.example waits for %+v, want the last mail to be sent: %t", s.today(), waits, want)
		}
	})
}

func TestChoiceBuysItsNameAtAnyTime(t *testing.T) {
	for _, day := range []string{"2027-01-30", "2027-07-28", "2027-07-29", "2027-10-01"} {
		t.Run(day, func(t *testing.T) {
			s, request := halfPaidShop(t)
			s.passTo(day)
			s.asks("two")
			s.wantName("two", "2028")
			s.wantMoney(request, "0.00 0.00") // so there was no fee
			s.wantAwaited("")
		})
	}
}

func TestDeletionOfOneNameLeavesTheMoneyToNoOther(t *testing.T) {
	for way, gets := range map[string]func(s shop, request string){
		"a part payment": func(s shop, request string) { s.pays(1210, request) },
		"credit": func(s shop, _ string) {
			s.registers("other", 2)
			s.paidOn("2027-01-10", 1210+1210, s.asks("other"))
		},
	} {
		t.Run(way, func(t *testing.T) {
			s := newShop(t, "one")
			s.goTo("2026-01-25")
			s.registers("two", 1)
			s.goTo("2026-12-11", "2027-01-10")
			request := s.requestFor("two")
			gets(s, request)
			s.passTo("2027-08-01")
			s.wantName("one", "deleted")
			s.wantName("two", "2027")
			s.passTo("2027-10-01")
			s.wantName("one", "deleted")
			s.wantName("two", "deleted")
			s.wantMoney(request, "12.10 0.00")
		})
	}
}

func TestMoneyThatAwaitsAChoiceBuysNoOtherName(t *testing.T) {
	s, request := expiredShop(t, "one", "two", "three")
	s.pays(2420, request)
	s.goTo("2027-01-30")
	order := s.orders(`"names": ["new.example"], "registrant": "jane"`)
	s.wantRequest(order, "unpaid due 24.20 left 0.00")
	s.pays(500, order)
	s.wantName("new", "free")
	s.wantRequest(order, "unpaid due 19.20 left 29.20")

	s.asks("three")
	s.wantName("three", "2028")
	s.pays(1920, order)
	s.wantName("new", "2028")
	s.wantAwaited("one 2027-07-29, two 2027-07-29")
}

func TestMoneyThatAwaitsAChoiceIsNotOfferedForRepayment(t *testing.T) {
	s, request := halfPaidShop(t)
	s.View(func(tx *store.ReadTx) {
		p, _ := tx.PaymentRequest(request)
		if r := invoice.RequestOf(tx, p); r.Balance != "12.10" || r.Reserved != "12.10" {
			t.Errorf("of %s, %q are reserved", r.Balance, r.Reserved)
		}
	})
}

func TestChoiceOfTwoDeletedNamesIsBoughtWhole(t *testing.T) {
	for way, goesOn := range map[string]func(s shop, order string){
		"she pays the rest": func(s shop, order string) { s.paidOn("2027-11-07", 7260, order) },
		"she chooses again": func(s shop, _ string) { s.orders(`"names": ["two.example"], "left_out": ["one.example"]`) },
	} {
		t.Run(way, func(t *testing.T) {
			s, request := halfPaidShop(t)
			s.passTo("2027-11-01")
			order := s.orders(`"names": ["one.example", "two.example"]`)
			s.wantRequest(order, "unpaid due 72.60 left 0.00")
			s.wantPayBy(order, "2027-11-08")
			s.passTo("2027-11-07")
			s.wantName("one", "deleted")
			goesOn(s, order)
			s.wantName("two", "2028")
			s.wantMoney(request, "0.00 0.00")
		})
	}
}

func TestRestOfARequestDoesNotQuoteItsRenewedNames(t *testing.T) {
	s, request := expiredShop(t, "one", "two", "three")
	s.pays(2420, request)
	s.passTo("2027-07-20")
	s.asks("one") // it now expires within half a year
	s.paidOn("2027-07-20", 1210, request)
	s.wantName("one", "2028")
	s.wantName("two", "2028")
	s.wantName("three", "2028")
}

func TestAnotherNameGetsHeldMoneyOnlyIfItIsChosenInstead(t *testing.T) {
	s, _ := halfPaidShop(t)
	s.registers("other", 1)
	s.passTo("2028-01-05")
	s.wantRequest(s.asks("other"), "unpaid due 12.10 left 0.00")
	s.wantAwaited("one 2028-07-29, two 2028-07-29")
	s.orders(`"names": ["other.example"], "left_out": ["one.example", "two.example"]`)
	s.wantName("other", "2029")
}

func TestReleaseAsksForNothing(t *testing.T) {
	s, request := halfPaidShop(t)
	before := s.mailsAbout(registry.NoticePayment, request)
	s.releases("one")
	s.releases("two")
	if mails := s.mailsAbout(registry.NoticePayment, request); mails != before {
		t.Errorf("she has %d demands, want %d", mails, before)
	}
	s.passTo("2027-01-31")
	s.wantName("one", "deleted")
	s.wantName("two", "deleted")
}

func TestPaymentAfterAReleaseAwaitsAChoiceAgain(t *testing.T) {
	s, request := expiredShop(t, "one", "two", "three")
	s.pays(1210, request)
	for _, name := range []string{"one", "two", "three"} {
		s.releases(name) // long before the deadline
	}
	s.goTo("2027-01-20")
	s.pays(1210, request)
	s.passTo("2027-02-10")
	s.wantAwaited("one 2027-07-29, three 2027-07-29, two 2027-07-29")
}

func TestReferenceOfAnEarlierChoicePaysTheLaterOne(t *testing.T) {
	s, _ := expiredShop(t, "one", "two", "three")
	first := s.orders(`"names": ["one.example"], "left_out": ["two.example", "three.example"]`)
	s.orders(`"names": ["two.example", "three.example"], "left_out": ["one.example"]`)
	s.pays(2420, first)
	s.wantName("one", "2027")
	s.wantName("two", "2028")
	s.wantName("three", "2028")
}

func TestChoiceKeepsThePriceThatWasAsked(t *testing.T) {
	s, _ := halfPaidShop(t)
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRenewPriceMinor = 1500 })
	s.wantRequest(s.asks("two"), "done due 0.00 left 0.00, 10.00+2.10")
}

func TestPayingTheRestEndsTheWait(t *testing.T) {
	s, request := halfPaidShop(t)
	s.passTo("2027-03-01")
	s.pays(1210, request)
	s.wantName("one", "2028")
	s.wantName("two", "2028")
}

func TestTimelyPartPaymentThatIsBookedLateAwaitsAChoice(t *testing.T) {
	s, request := deletedShop(t, "one", "two")
	s.paidOn("2027-01-20", 1210, request)
	s.wantAwaited("one 2028-01-30, two 2028-01-30")
	s.paidOn("2027-01-28", 1210, request)
	s.wantName("one", "2028")
	s.wantName("two", "2028")
	s.wantMoney(request, "0.00 0.00")
}

// After the first deletion the request asked for 12.10, but the payment is older than that amount.
func TestTimelyPartPaymentBuysNoNameThatWasDeletedLater(t *testing.T) {
	s := newShop(t, "one")
	s.goTo("2026-01-25")
	s.registers("two", 1)
	s.goTo("2026-12-11", "2027-01-10")
	request := s.requestFor("two")
	s.passTo("2027-02-20")
	s.paidOn("2027-01-20", 1210, request)
	s.wantName("two", "deleted")
	s.asks("one")
	s.wantName("one", "2028")
	s.wantMoney(request, "0.00 0.00")
}

func TestOnePaymentForTwoRequestsAwaitsAChoice(t *testing.T) {
	s := choiceShop(t)
	b := s.requestFor("b")
	s.imports(arrived(surplusDay, 1210, s.requestFor("a"), b))
	s.goTo("2027-03-01", "2027-03-02")
	s.wantName("a", "2027")
	s.wantName("b", "2027")
	s.wantRequest(s.asks("b"), "done due 0.00 left 0.00, 10.00+2.10")
}

func TestStaffReleaseANameBeforeItsDeletion(t *testing.T) {
	s, request := halfPaidShop(t)
	s.releases("one")
	s.passTo("2027-03-15")
	s.wantName("one", "free")
	s.wantName("two", "2027")
	s.wantAwaited("two 2027-07-29")
	s.wantMoney(request, "12.10 0.00")
}

func TestMoneyAfterAReleaseKeepsTheDeletedName(t *testing.T) {
	s, request := halfPaidShop(t)
	s.releases("one")
	s.passTo("2027-02-05")
	s.paidOn("2027-02-05", 1210+7260, request) // that reference now quotes only two.example
	s.wantName("two", "2028")
	s.wantAwaited("one 2028-01-31")
}

func TestChoiceCountsWhatIsPaid(t *testing.T) {
	s, request := expiredShop(t, "one", "two", "three")
	s.pays(1210, request)
	order := s.orders(`"names": ["two.example", "three.example"], "left_out": ["one.example"]`)
	s.wantRequest(order, "unpaid due 12.10 left 0.00")
	s.wantRequest(request, "unpaid due 24.20 left 12.10")
	s.pays(1210, order)
	s.goTo("2027-01-30")
	s.wantName("one", "deleted")
	s.wantName("two", "2028")
	s.wantName("three", "2028")
}

func TestChoiceReplacesTheEarlierOne(t *testing.T) {
	s, request := expiredShop(t, "one", "two")
	first := s.orders(`"names": ["one.example"], "left_out": ["two.example"]`)
	second := s.orders(`"names": ["two.example"], "left_out": ["one.example"]`)
	s.wantRequest(first, "void due 0.00 left 0.00")
	s.wantRequest(request, "unpaid due 24.20 left 0.00") // so her reminders go on
	s.pays(1210, request)
	s.wantName("one", "2027")
	s.wantRequest(second, "done due 0.00 left 0.00, 10.00+2.10")
}

func TestChoiceLeavesOtherCustomersOrdersAlone(t *testing.T) {
	s, _ := expiredShop(t, "one")
	s.customer("rich", "other")
	order := s.asks("other")
	s.orders(`"names": ["one.example"], "left_out": ["other.example", "unknown.example"]`)
	s.wantRequest(order, "unpaid due 12.10 left 0.00")
}

func TestReplacedReferencePaysTheLaterOrder(t *testing.T) {
	s, _ := expiredShop(t, "one")
	first := s.orders(`"names": ["one.example"], "years": 3`)
	s.orders(`"names": ["one.example"], "years": 2`)
	s.pays(2420, first)
	s.wantName("one", "2029")
}

func TestSurplusWaitsForAnotherCustomersNameInItsText(t *testing.T) {
	for text, want := range map[string]uint32{
		"one.example two.example": 1, "and TWO.example.": 1, "one.example,two.example": 1, "one.example": 0, "nottwo.example": 0, "two.example.org": 0,
	} {
		s, one, _ := agencyShop(t)
		payment := arrived("2026-12-11", 2420, one)
		payment.Text = text
		if waiting := s.imports(payment).GetPaymentsWaiting(); waiting != want {
			t.Errorf("with the text %q, %d payments wait, want %d", text, waiting, want)
		}
		s.wantName("one", "2028")
		if want > 0 {
			logtest.Check(t, s.decides(`"shares": [{"payer": %q, "amount_minor": 1210}]`, s.paymentWithChoices().Choices[0].To))
			s.settle()
			s.wantName("two", "2028")
		}
	}
}
