package house_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/query/invoice"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// lateShop has one.example, whose last day for payment is 30 January 2027, on the day before. The books reach to 11 January.
func lateShop(t *testing.T) (shop, string) {
	s, request := expiredShop(t, "one")
	s.waitUntil("2027-01-29")
	return s, request
}

func (s shop) wantHeld(want string) {
	s.T.Helper()
	s.Read(func(tx *store.ReadTx) error {
		var have string
		for _, h := range invoice.HeldNames(tx) {
			have += h.Sentence()
		}
		if have != want || !strings.Contains(strings.Join(invoice.ReadStatus(tx).Warnings, " "), want) {
			s.T.Errorf("staff are told %q, want %q", have, want)
		}
		return nil
	})
}

func (s shop) wantPayBy(request, day string) {
	s.T.Helper()
	s.Read(func(tx *store.ReadTx) error {
		p, _ := tx.PaymentRequest(request)
		s.wantIn(invoice.RequestOf(tx, p).PayBy, day)
		return nil
	})
}

// wantState compares the first state of a name, with the last day that the site and the console show for it.
func (s shop) wantState(name registry.DomainName, kind namestate.Kind, day string) {
	s.T.Helper()
	s.Read(func(tx *store.ReadTx) error {
		d, _ := tx.Domain(name)
		state, shown := namestate.Of(tx, d)[0], ""
		if !state.Until.IsZero() {
			shown = state.Until.Format(time.DateOnly)
		}
		if state.Kind != kind || shown != day {
			s.T.Errorf("%s is shown as %s until %q, want %s until %q", name, state.Kind, shown, kind, day)
		}
		return nil
	})
}

const heldUntil = "one.example is past its deadline, and is kept until 2027-02-13. "

func TestNameWaitsTwoWeeksForAStatement(t *testing.T) {
	s, request := lateShop(t)
	s.wantHeld("")
	s.waitUntil("2027-02-12")
	s.wantName("one", "2027")
	s.wantHeld(heldUntil + "Import the bank statements up to a day after 2027-01-30.")
	s.wantPayBy(request, "2027-01-30")
	s.waitUntil("2027-02-13")
	s.wantName("one", "deleted")
	s.wantHeld("")
}

func TestOrderGivesNoLaterDayWhileItsNameWaitsForTheBooks(t *testing.T) {
	s, _ := expiredShop(t, "one", "two")
	s.waitUntil("2027-02-02")
	s.wantPayBy(s.asks("one"), "2027-01-30")
}

func TestStateGivesNoLaterDayWhileANameWaitsForTheBooks(t *testing.T) {
	s, _ := lateShop(t)
	s.wantState("one.example", namestate.Expired, "2027-01-30")
	s.waitUntil("2027-02-02")
	s.wantState("one.example", namestate.Expired, "")
	s.waitUntil("2027-02-13")
	s.wantState("one.example", namestate.Restorable, "2027-03-15") // after 30 days of redemption
	s.waitUntil("2027-03-18")
	s.wantState("one.example", namestate.Restorable, "")
}

func TestLastDayDoesNotPassWhilePeriodsStandStill(t *testing.T) {
	stops := map[string]func(shop){
		"freeze": func(s shop) { logtest.Check(t, s.staff("freeze", `"tld": "example", "on": true`)) },
		"lock": func(s shop) {
			logtest.Check(t, s.staff("case_open", `"id": "C1", "type": "court", "names": ["one.example"]`))
			logtest.Check(t, s.staff("case_act", `"id": "C1", "lock": true`))
		},
	}
	for name, stop := range stops {
		// The last day is 30 January for a renewal, and 15 March for a restore.
		for since, isLate := range map[string]bool{"2027-01-29": false, "2027-01-31": true, "2027-03-14": false, "2027-03-16": true} {
			s, _ := lateShop(t)
			s.waitUntil(since)
			stop(s)
			s.waitUntil(s.Now.AddDate(0, 0, 5).Format(time.DateOnly))
			s.Read(func(tx *store.ReadTx) error {
				d, _ := tx.Domain("one.example")
				if state := namestate.Of(tx, d)[0]; state.IsLate != isLate {
					t.Errorf("%s since %s: the state is %+v, want late: %t", name, since, state, isLate)
				}
				return nil
			})
		}
	}
}

func TestNameGoesOnceAStatementReachesPastItsLastDay(t *testing.T) {
	s, _ := lateShop(t)
	s.waitUntil("2027-01-31")
	s.balances(s.Now.AddDate(0, 0, -1), 0, 0)
	s.waitUntil("2027-02-02")
	s.wantName("one", "2027")
	s.balances(s.Now.AddDate(0, 0, -2), 0, 0)
	s.waitUntil("2027-02-03")
	s.wantName("one", "deleted")
}

func TestNameWaitsForAMissingStatement(t *testing.T) {
	s, _ := lateShop(t)
	s.waitUntil("2027-02-01")
	s.balances(s.Now, 500, 500)
	s.waitUntil("2027-02-05")
	s.wantName("one", "2027")
	s.balances(s.Now.AddDate(0, 0, -7), 0, 500)
	s.waitUntil("2027-02-06")
	s.wantName("one", "deleted")
}

func TestPaymentThatIsBookedLateKeepsTheName(t *testing.T) {
	s, request := lateShop(t)
	s.waitUntil("2027-02-12")
	s.paidOn("2027-01-30", 1210, request)
	s.wantName("one", "2028")

	s, _ = lateShop(t)
	s.goTo("2027-01-30")
	s.waitUntil("2027-03-14") // the redemption period has ended on 1 March
	s.paidOn("2027-03-01", 7260, s.requestFor("one"))
	s.wantName("one", "2028")
}

func TestNameWaitsForAPaymentThatMayBeItsOwn(t *testing.T) {
	for text, waits := range map[string]bool{"Renewal ONE.EXAMPLE": true, "www one example": true, "%s and %s": true, "Domain": false, "%[2]s": false} {
		s, request := lateShop(t)
		s.customer("other", "theirs")
		if strings.Contains(text, "%") {
			text = fmt.Sprintf(text, request, s.asks("theirs"))
		}
		s.transfer(1210, text)
		if s.goTo("2027-01-30", "2027-01-31"); !waits {
			s.wantName("one", "deleted")
			continue
		}
		s.wantHeld(heldForPayment)
		logtest.Check(t, s.decides(`"shares": [{"payer": "One.example", "amount_minor": 1210}]`))
		s.wantName("one", "2028")
		s.wantName("theirs", "2028") // as it was registered
	}
}

func TestPaidNameThatTheRulesRefuseWaitsForStaff(t *testing.T) {
	s, request := lateShop(t)
	logtest.Check(t, s.staff("domain_server_update", `"name": "one.example", "add_statuses": ["serverRenewProhibited"]`))
	s.pays(1210, request)
	s.goTo("2027-02-05")
	s.Read(func(tx *store.ReadTx) error {
		s.wantIn(fmt.Sprint(invoice.HeldNames(tx)), "It is paid, but the rules refuse")
		return nil
	})
	s.waitUntil("2027-02-19")
	s.wantName("one", "deleted")
	s.wantMoney(request, "12.10 0.00")
}

func TestPaymentAndItsReturnInOneFileBuyNothing(t *testing.T) {
	s := newShop(t, "one")
	paid, returned := billingtest.BankPayment("B1", 1210), billingtest.BankPayment("B2", -1210)
	paid.CreditorReferences = []string{s.asks("one")}
	returned.CreditorReferences, returned.IsReversal = paid.GetCreditorReferences(), true
	command, outcomes := s.Importing(paid, returned)
	s.MustApply(command)
	s.settle()
	s.wantIn(outcomes[0], "waits: the same file has its return")
	s.wantName("one", "2027")
}

func TestReportedPaymentIsNeverRefused(t *testing.T) {
	s := newShop(t, "one", "two")
	first, second := s.asks("one"), s.asks("two")
	s.pays(1210, first)
	const card = `"registrar": %q, "kind": "payment", "amount_minor": 1210, "currency": %q, "reference": %q`
	for n, c := range []struct {
		request, currency string
		want              store.BankDoubt
	}{
		{first, "EUR", store.DoubtDuplicate}, {second, "EUR", store.DoubtDuplicate}, {first, "USD", store.DoubtCurrency},
		{registry.RequestReference("lost"), "EUR", store.DoubtNoReference},
	} {
		number := s.Do("operator", "billing_book", card, c.request, c.currency, fmt.Sprint("card-", n)).GetWaitingPayment()
		s.Read(func(tx *store.ReadTx) error {
			if p, found := tx.BankPayment(number); !found || p.Doubt != c.want || p.State != store.BankWaiting {
				t.Errorf("payment %d is %+v, want it to wait as %s", n, p, c.want)
			}
			return nil
		})
	}
	s.wantIn(fmt.Sprint(s.staff("billing_book", card, second, "EUR", "card-1")), "payment 3, which is for staff")
	const assign = `"number": 3, "amount_minor": 1210, "registrar": %q, "differs_from_row": %d`
	refusal := fmt.Sprint(s.staff("billing_decide", assign, second, 0))
	_, row, _ := strings.Cut(refusal, "--differs-from ")
	number, _ := strconv.Atoi(strings.Fields(row + " 0")[0])
	logtest.Check(t, s.staff("billing_decide", assign, second, number))
	s.wantName("two", "2028")
	s.wantIn(fmt.Sprint(s.staff("billing_book", card, second, "EUR", "card-1")), "already booked")
}

func TestTwoRequestsArePaidOneAfterTheOther(t *testing.T) {
	s := newShop(t, "one", "two", "three", "four")
	for _, name := range []string{"one", "two"} {
		s.paidOn("2026-01-10", 1210, s.asks(name))
		s.wantName(name, "2028")
	}
	s.goTo("2026-01-16")
	for _, name := range []string{"three", "four"} {
		s.pays(1210, s.asks(name))
		s.wantName(name, "2028")
	}
}

func TestStatementDoesNotRepeatAPaymentByHandOnAnotherRequest(t *testing.T) {
	s := newShop(t, "one", "two")
	s.paidOn("2026-01-09", 1210, s.asks("one"))
	s.wantIn(s.transfer(1210, s.asks("two")), "waits: may be a duplicate")
}

func TestNameThatIsDueGetsARequestWhenBillingBegins(t *testing.T) {
	s := newShop(t, "one")
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectEnabled, p.AutoRenew = false, false })
	s.goTo("2027-01-10", "2027-01-12")
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectEnabled = true })
	s.settle()
	s.wantRequest(s.requestFor("one"), "unpaid due 12.10 left 0.00")
}
