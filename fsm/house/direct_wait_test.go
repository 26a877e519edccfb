package house_test

import (
	"fmt"
	"maps"
	"testing"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const (
	mainAccount   = "NL91ABNA0417164300"
	secondAccount = "NL20INGB0001234567"
)

func (s shop) listsSecondAccount() {
	s.Do("operator", "billing_settings", `"tax": {"category": "S", "rate": 2100}, "number_prefix": "INV-",
		"seller": {"name": "R", "country": "NL", "tax_number": "NL000099998B57", "registration_number": "1"},
		"bank_accounts": [{"currency": "EUR", "iban": %q}, {"currency": "EUR", "iban": %q}]`, mainAccount, secondAccount)
}

func (s shop) secondStatement(day string, openingMinor, closingMinor int64) {
	s.Do("operator", "billing_import", `"days": [{"account": %q, "currency": "EUR", "day": %q,
		"opening_minor": %d, "closing_minor": %d}]`, secondAccount, day, openingMinor, closingMinor)
}

func (s shop) wantRestorable(want bool) {
	s.T.Helper()
	s.View(func(tx *store.ReadTx) {
		d, found := tx.Domain("one.example")
		if have := found && d.Phase == registry.PhaseRedemption; have != want {
			s.T.Errorf("on %v the name is in redemption: %t, want %t", s.Now, have, want)
		}
	})
}

func (s shop) wantNeglected(want map[string]int) {
	s.T.Helper()
	s.View(func(tx *store.ReadTx) {
		if have := invoice.NeglectedNames(tx); !maps.Equal(have, want) {
			s.T.Errorf("operators are told of %v, want %v", have, want)
		}
	})
}

// The redemption period of deletedShop ends on 1 March.
func TestRedemptionWaitsForEachAccount(t *testing.T) {
	s, _ := deletedShop(t, "one")
	s.listsSecondAccount()
	s.secondStatement("2026-08-01", 0, 0)
	s.goTo("2027-03-01", "2027-03-02")
	s.wantNeglected(nil)
	s.waitUntil("2027-04-01")
	s.wantNeglected(map[string]int{"a statement of " + secondAccount: 1})
	s.secondStatement("2027-04-01", 500, 500)
	s.waitUntil("2027-04-03")
	s.wantRestorable(true)
	s.wantHeld("one.example stays in redemption until the books are complete, or you release it. Import the bank " +
		"statements of " + secondAccount + " from 2026-08-01, where they break off, up to a day after 2027-03-01.")
	s.secondStatement("2027-01-05", 0, 500)
	s.waitUntil("2027-04-04")
	s.wantRestorable(false)
	s.wantNeglected(nil)
}

func TestRedemptionDoesNotWaitForAnAccountWithoutStatements(t *testing.T) {
	s, _ := deletedShop(t, "one")
	s.listsSecondAccount()
	s.goTo("2027-03-01")
	s.wantRestorable(false)
}

func TestRedemptionWaitsForAPaymentThatMayBeHers(t *testing.T) {
	s, request := deletedShop(t, "one")
	payment := arrived("2027-01-20", 1210)
	payment.Text = "for one.example"
	s.imports(payment)
	s.goTo("2027-03-01")
	s.waitUntil("2027-12-31")
	s.wantNeglected(map[string]int{"a decision on a payment": 1})
	logtest.Check(t, s.staff("billing_decide", `"number": 1, "amount_minor": 1210, "registrar": "one.example"`))
	s.wantName("one", "2028")
	s.wantMoney(request, "0.00 0.00")
}

func TestRestoreThatStaffOfferedWaitsForTheBooksToo(t *testing.T) {
	s := newShop(t, "one")
	s.goTo("2026-02-01")
	logtest.Check(t, s.staff("domain_server_delete", `"name": "one.example"`))
	request := s.asks("one")
	s.waitUntil("2026-05-01")
	s.paidOn("2026-02-10", 6050, request)
	s.wantName("one", "2027")
}

func TestStaffReleaseAName(t *testing.T) {
	s, _ := deletedShop(t, "one")
	s.wantIn(fmt.Sprint(s.staff("billing_release", `"names": ["one.example"]`)), "does not wait")
	s.waitUntil("2027-03-20")
	s.wantIn(fmt.Sprint(s.staff("billing_release", `"names": ["one.example", "none.example"]`)), "no name was released")
	s.waitUntil("2027-03-22")
	s.wantRestorable(true)
	logtest.Check(t, s.staff("billing_release", `"names": ["one.example"]`))
	s.wantHeld("")
	s.waitUntil("2027-03-23")
	s.wantRestorable(false)
}

func TestOperatorsHearOfWaitingNamesWhileNoBookkeeperGetsMail(t *testing.T) {
	s, _ := lateShop(t)
	s.waitUntil("2027-02-06")
	s.wantNeglected(nil)
	s.waitUntil("2027-02-07") // six days before the wait ends
	s.wantNeglected(map[string]int{"a statement of the main account in EUR": 1})
}

func TestPaymentOnAnotherAccountIsNoDuplicate(t *testing.T) {
	for account, want := range map[string]string{secondAccount: "2028", "0417164300": "2027", "": "2027"} {
		s := newShop(t, "one")
		s.listsSecondAccount()
		strangers := arrived("2026-01-10", 1210)
		strangers.Account = account
		s.imports(strangers)
		hers := arrived("2026-01-10", 1210, s.asks("one"))
		hers.Account = mainAccount
		s.imports(hers)
		s.wantName("one", want)
	}
}

// The last day is 30 January. The name waits for 14 days, or for 180 if the payment would pay for it.
func TestDeletionWaitsForAPaymentWithASlip(t *testing.T) {
	for name, c := range map[string]struct {
		day                string
		minor              int64
		lastKept, firstOut string
	}{
		"in time and in full": {"2027-01-30", 1210, "2027-07-28", "2027-07-29"},
		"too little":          {"2027-01-30", 1209, "2027-02-12", "2027-02-13"},
		"too late":            {"2027-01-31", 1210, "2027-02-12", "2027-02-13"},
	} {
		t.Run(name, func(t *testing.T) {
			s, request := expiredShop(t, "one")
			s.waitUntil("2027-01-31")
			payment := arrived(c.day, c.minor)
			payment.Text = request[:9] + request[10:]
			s.imports(payment)
			s.goTo("2027-02-01")
			s.wantHeld("one.example is past its deadline, and is kept until " + c.firstOut + ". Assign or dismiss payment 1.")
			s.waitUntil(c.lastKept)
			s.wantName("one", "2027")
			s.wantNeglected(map[string]int{"a decision on a payment": 1})
			s.waitUntil(c.firstOut)
			s.wantName("one", "deleted")
			s.goTo("2028-01-01")
			s.wantRestorable(true)
		})
	}
}

// Without the cent, the name would go on 29 July. The new amount adds only the days that are left to pay it.
func TestPartPaymentDoesNotRestartTheWaitForAPayment(t *testing.T) {
	s, request := expiredShop(t, "one")
	payment := arrived("2027-01-10", 1210)
	payment.Text = request[:19]
	s.imports(payment)
	s.waitUntil("2027-07-28")
	s.paidOn("2027-07-28", 1, request)
	s.waitUntil("2027-08-03")
	s.wantName("one", "2027")
	s.waitUntil("2027-08-04")
	s.wantName("one", "deleted")
}

func TestDecisionEndsTheWaitForAPayment(t *testing.T) {
	for decision, want := range map[string]string{`"dismiss": true`: "deleted", `"registrar": "one.example"`: "2028"} {
		s, request := expiredShop(t, "one")
		payment := arrived("2027-01-10", 1210)
		payment.Text = request[:19]
		s.imports(payment)
		s.waitUntil("2027-03-01")
		logtest.Check(t, s.decides("%s", decision))
		s.waitUntil("2027-03-02")
		s.wantName("one", want)
	}
}

const heldForPayment = "one.example is past its deadline, and is kept until 2027-07-29. Assign or dismiss payment 1."
