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

// She has paid the renewal of two.example in time, and later the restore of one.example. Both are booked at once.
func TestTimelyMoneyGoesToTheNameThatItQuotes(t *testing.T) {
	s := newShop(t, "one")
	s.goTo("2026-01-20")
	s.registers("two", 1)
	s.goTo("2026-12-11", "2027-01-10", "2027-01-30")
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRestorePriceMinor = 9000 })
	s.goTo("2027-02-09", "2027-02-20")
	s.imports(arrived(inTime, 1210, s.requestFor("two")), arrived("2027-02-20", 7260, s.requestFor("one")))
	s.wantName("one", "2028")
	s.wantName("two", "2028")
}

func TestTimelyPaymentWaitsForAStatusToGo(t *testing.T) {
	const one = `"name": "one.example"`
	for name, verbs := range map[string][5]string{
		"registry lock": {"domain_lock", one, "domain_unlock", one, "serverUpdateProhibited"},
		"no update": {
			"domain_server_update", one + `, "add_statuses": ["serverUpdateProhibited"]`,
			"domain_server_update", one + `, "remove_statuses": ["serverUpdateProhibited"]`, "serverUpdateProhibited",
		},
		"no renewal": {
			"domain_server_update", one + `, "add_statuses": ["serverRenewProhibited"]`,
			"domain_server_update", one + `, "remove_statuses": ["serverRenewProhibited"]`, "serverRenewProhibited",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, request := expiredShop(t, "one")
			logtest.Check(t, s.staff(verbs[0], "%s", verbs[1]))
			s.goTo("2027-01-30", "2027-02-20")
			s.paidOn(inTime, 1210, request)
			restore := s.requestFor("one")
			s.wantRequest(restore, "paid due 0.00 left 0.00")
			s.wantHeld("one.example is out of the DNS, and stays in redemption. " +
				"It is paid, but the rules refuse the order while it has " + verbs[4] + ". Lift that status, or the lock that sets it.")
			s.goTo("2027-03-02", "2027-04-01", "2027-06-01")
			s.wantRestorable(true)
			s.wantNeglected(map[string]int{"a paid order that is refused": 1})
			logtest.Check(t, s.staff(verbs[2], "%s", verbs[3]))
			s.wantName("one", "2028")
			s.wantRequest(restore, renewalIsDone)
		})
	}
}

func TestRefusedOrderWaitsPastItsLastDayWithoutHoldingUpTicks(t *testing.T) {
	const bar = `"name": "one.example", %q: ["serverRenewProhibited"]`
	s := newShop(t, "one")
	order := s.asks("one")
	logtest.Check(t, s.staff("domain_server_update", bar, "add_statuses"))
	s.pays(1500, order)
	s.goTo("2026-03-01", "2026-06-01", "2026-09-01") // the order would have lapsed if it were unpaid
	s.View(func(tx *store.ReadTx) {
		p, _ := tx.PaymentRequest(order)
		r := invoice.RequestOf(tx, p)
		s.wantIn(fmt.Sprint(r.Remarks()), "Do not pay back 12.10 EUR")
		if free := invoice.Repayable(r.Balance, r.Reserved, "EUR"); free != "2.90" {
			t.Errorf("staff may pay back %q of 15.00, want 2.90", free)
		}
	})
	logtest.Check(t, s.staff("domain_server_update", bar, "remove_statuses"))
	s.wantName("one", "2028")
}

// Her other name expires on 1 April, and she lets it go.
func TestRefusedOrderKeepsItsMoney(t *testing.T) {
	const bar = `"name": "one.example", %q: ["serverRenewProhibited"]`
	for day, minor := range map[string]int64{"2027-01-20": 1210, "2027-02-20": 7260} { // a renewal, and a restore
		s := newShop(t, "one")
		s.goTo("2026-04-01")
		s.registers("drop", 1)
		s.goTo("2026-12-11", "2027-01-10")
		logtest.Check(t, s.staff("domain_server_update", bar, "add_statuses"))
		s.goTo(day)
		s.pays(minor, s.requestFor("one"))
		s.waitUntil("2027-03-10")
		s.wantRequest(s.requestFor("drop"), "unpaid due 12.10 left 0.00")
		s.goTo("2027-04-01", "2027-04-22", "2027-06-01")
		s.wantName("drop", "free")
		logtest.Check(t, s.staff("domain_server_update", bar, "remove_statuses"))
		s.wantName("one", "2028")
	}
}

func TestStaffReleaseAPaidNameThatMustNotReturn(t *testing.T) {
	s, request := deletedShop(t, "one")
	logtest.Check(t, s.staff("domain_server_update", `"name": "one.example", "add_statuses": ["serverRenewProhibited"]`))
	s.paidOn(inTime, 1210, request)
	logtest.Check(t, s.staff("billing_release", `"names": ["one.example"]`))
	s.wantHeld("")
	s.goTo("2027-03-02")
	s.wantRestorable(false)
	s.wantMoney(request, "12.10 0.00")
}

// A court keeps the name from 11 January 2027 to 1 March 2029, and the TLD sells one year at a time.
func TestRequestAsksForTheYearsThatAreOwed(t *testing.T) {
	s, first := expiredShop(t, "one")
	s.changePolicy(func(p *registry.TLDPolicy) { p.MaxPeriodYears = 1 })
	logtest.Check(t, s.staff("case_open", `"id": "c", "type": "court", "names": ["one.example"]`))
	logtest.Check(t, s.staff("case_act", `"id": "c", "lock": true`))
	s.goTo("2028-01-01", "2029-03-01")
	logtest.Check(t, s.staff("case_close", `"id": "c"`))
	s.wantRequest(first, "void due 0.00 left 0.00")
	owed := s.requestFor("one")
	s.wantRequest(owed, "unpaid due 36.30 left 0.00")
	s.pays(3630, owed)
	s.wantName("one", "2030")
}

func TestRestoreAfterALongWait(t *testing.T) {
	for day, c := range map[string]struct {
		minor int64
		want  string
	}{
		"2028-02-01": {6050 + 2*1500, "2029"},
		inTime:       {1210, "2028"}, // that was all she was asked for
	} {
		s, request := deletedShop(t, "one")
		logtest.Check(t, s.staff("domain_lock", `"name": "one.example"`))
		s.goTo("2028-02-01")
		logtest.Check(t, s.staff("domain_unlock", `"name": "one.example"`))
		s.wantRequest(s.requestFor("one"), "unpaid due 90.50 left 0.00")
		s.paidOn(day, c.minor, request)
		s.wantName("one", c.want)
		s.wantMoney(request, "0.00 0.00")
	}
}

func TestCreditRenewsANameThatStaffHaveSaved(t *testing.T) {
	s, request := deletedShop(t, "one")
	s.goTo("2027-03-02")
	if phase := s.registration("one").Phase; phase != registry.PhasePendingDelete {
		t.Fatalf("the name is in phase %v", phase)
	}
	s.pays(1500, request)
	logtest.Check(t, s.staff("domain_server_restore", `"name": "one.example"`))
	s.goTo("2027-03-03")
	s.wantName("one", "2028")
	s.wantMoney(request, "0.00 0.00")
}
