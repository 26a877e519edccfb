package house_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func TestCustomerPaysTooLittleTooMuchAndTwice(t *testing.T) {
	s := newShop(t, "one", "two")
	s.goTo("2026-12-11")
	first := s.open()[0]
	s.wantRequest(first, "unpaid due 24.20 left 0.00")
	s.pays(2000, first)
	s.wantRequest(first, "unpaid due 4.20 left 20.00")
	s.wantName("one", "2027")
	s.pays(500, first)
	s.pays(2420, first)
	s.wantRequest(first, "done due 0.00 left 25.00, 20.00+4.20")
	s.wantName("two", "2028")
	if waiting := s.statement(2420, first).GetPaymentsWaiting(); waiting != 1 {
		t.Error("the same amount for the same request on the same day does not wait for a person")
	}
	s.goTo("2027-12-11")
	s.wantRequest(s.open()[0], "paid due 0.00 left 0.00")
	s.goTo("2028-01-10", "2028-01-30") // her credit pays the next year
	s.wantName("one", "2029")
	s.wantIn(fmt.Sprint(s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -81`, first)), "only 0.80 EUR")
	logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -80`, first))
	s.wantRequest(first, "done due 0.00 left 0.00, 20.00+4.20")
}

func TestCustomerPaysTooLate(t *testing.T) {
	s := newShop(t, "late")
	s.customer("never", "lost")
	s.goTo("2026-12-11")
	renewal := s.Do("operator", "billing_request", `"names": ["late.example"]`).GetPaymentRequest()
	s.goTo("2027-01-10", "2027-01-30", "2027-01-31")
	s.wantName("late", "deleted")
	s.pays(1210, renewal)
	restore := s.Do("operator", "billing_request", `"names": ["late.example"]`).GetPaymentRequest()
	s.wantRequest(restore, "unpaid due 60.50 left 0.00")
	s.pays(6050, restore)
	s.wantRequest(renewal, "void due 0.00 left 0.00")
	s.wantRequest(restore, "done due 0.00 left 0.00, 60.00+12.60")
	s.goTo("2027-03-01", "2027-03-10")
	s.wantName("late", "2028")
	s.wantName("lost", "free")
}

func TestPaymentForANameThatHasLeftOrIsRefused(t *testing.T) {
	s := newShop(t, "barred", "given", "kept", "moved")
	s.customer("other")
	s.Do("operator", "registrar_create", `"id": "acme", "roid": "A", "currency": "EUR", "tlds": ["example"]`)
	s.goTo("2026-12-11")
	request := s.open()[0]
	s.Do("house", "domain_update", `"name": "given.example", "registrant": "other"`)
	logtest.Check(t, s.staff("domain_server_transfer", `"name": "moved.example", "to": "acme"`))
	s.Do("house", "domain_update", `"name": "barred.example", "add_statuses": ["clientRenewProhibited"]`)
	s.pays(4840, request)
	s.wantRequest(request, "paid due 0.00 left 36.30, 10.00+2.10") // barred.example is tried again when it changes
	for name, want := range map[string]string{"barred": "2027", "given": "2027", "kept": "2028", "moved": "2027"} {
		s.wantName(name, want)
	}
}

func TestPaidNameOutlastsWhatHoldsItsRenewalUp(t *testing.T) {
	s := newShop(t, "one")
	s.goTo("2026-12-11")
	request := s.open()[0]
	logtest.Check(t, s.staff("registrar_update", `"id": "house", "state": %d`, registry.RegistrarSuspended))
	s.pays(1210, request)
	s.goTo("2027-01-10", "2027-01-30", "2027-03-20")
	s.wantRequest(request, "paid due 0.00 left 12.10")
	logtest.Check(t, s.staff("registrar_update", `"id": "house", "state": %d`, registry.RegistrarActive))
	s.goTo("2027-03-21")
	s.wantName("one", "2028")
}

func TestRetailPricesWithPremiumNamesAndPromotions(t *testing.T) {
	s := newShop(t, "gold", "one")
	ask := func(name string) string {
		return s.Do("operator", "billing_request", `"names": ["%s.example"], "years": 2`, name).GetPaymentRequest()
	}
	s.changePolicy(func(p *registry.TLDPolicy) {
		p.Promotions = []registry.Promotion{{Name: "half", From: s.Now, Until: s.Now.AddDate(0, 0, 5), Operations: []registry.Operation{"renew"}, DiscountPercent: 50}}
	})
	gold, one := ask("gold"), ask("one")
	s.wantRequest(gold, "unpaid due 58.08 left 0.00") // 2 × 24.00 and tax
	s.goTo("2026-02-01")
	s.pays(1210, one) // the price holds after the promotion
	s.wantRequest(one, "done due 0.00 left 0.00, 10.00+2.10")
	s.wantName("one", "2029")
	s.goTo("2026-03-26")
	s.wantRequest(gold, "void due 0.00 left 0.00")
}

func TestPaidApplications(t *testing.T) {
	s := newShop(t)
	first, second, rival := s.applies("AAAAAAAAAA", "one"), s.applies("BBBBBBBBBB", "two"), s.appliesAs("CCCCCCCCCC", "two", "rival@mail.test", "Rita")
	barred := s.applies("FFFFFFFFFF", "barred")
	s.changePolicy(func(p *registry.TLDPolicy) { p.ReservedLabels = []string{"barred"} })
	s.pays(2420, first, barred, second)
	s.pays(2420, rival)
	s.wantRequest(second, "done due 0.00 left 0.00, 20.00+4.20")
	s.wantRequest(rival, "void due 0.00 left 24.20")
	s.wantRequest(barred, "void due 0.00 left 24.20")
	s.Read(func(tx *store.ReadTx) error {
		one, _ := tx.Domain("one.example")
		two, _ := tx.Domain("two.example")
		if r, _ := tx.PortalRequest("CCCCCCCCCC"); r.State != registry.RequestRefundDue || one.ROID == two.ROID || tx.HasContact("wffffffffff") {
			t.Errorf("the rival is %s, the ROIDs are %s and %s, or a refused sale has left its contact", r.State, one.ROID, two.ROID)
		}
		return nil
	})
	s.changePolicy(func(p *registry.TLDPolicy) { p.Approval.NeededFor = []registry.StaffNeed{registry.NeedCreate} })
	for n, want := range []string{"done due 0.00 left 0.00, 20.00+4.20", "void due 0.00 left 24.20"} {
		request := s.applies(fmt.Sprint("DDDDDDDDD", n+2), fmt.Sprint("reviewed", n))
		s.pays(2420, request)
		s.wantRequest(request, "paid due 0.00 left 0.00")
		logtest.Check(t, s.staff("approval_decide", `"number": %d, "approve": %t`, n+1, n == 0))
		s.wantRequest(request, want)
	}
}

func TestInvoiceGivesTheTermOfARegistration(t *testing.T) {
	want := func(s shop, number, line string) {
		t.Helper()
		if got := s.document(number).Lines[0].Description; got != line {
			t.Errorf("%s says %q, want %q", number, got, line)
		}
	}
	s := newShopAt(t, registry.LevelRegistrationTerm-1)
	s.pays(2420, s.applies("AAAAAAAAAA", "before"))
	s.RaiseLevel("operator")
	s.goTo("2026-03-05")
	s.pays(2420, s.applies("BBBBBBBBBB", "after"))
	s.changePolicy(func(p *registry.TLDPolicy) { p.Approval.NeededFor = []registry.StaffNeed{registry.NeedCreate} })
	s.pays(2420, s.appliesAs("CCCCCCCCCC", "reviewed", "carl@mail.test", "Carl"))
	s.goTo("2026-03-07")
	logtest.Check(t, s.staff("approval_decide", `"number": 1, "approve": true`))
	want(s, "INV-000001", "Registration, 1 year, before.example")
	want(s, "INV-000002", "Registration, 2026-03-05 to 2027-03-05, after.example")
	want(s, "INV-000003", "Registration, 2026-03-07 to 2027-03-07, reviewed.example")
}

func TestStatementIsWorkedOffInBatches(t *testing.T) {
	s := newShop(t)
	const customers = 120
	for n := range customers {
		s.customer(fmt.Sprint("con", n), fmt.Sprint("name", n))
	}
	s.goTo("2026-12-11", "2027-01-29")
	s.statement(1210, s.open()...)
	s.Now = s.Now.AddDate(0, 0, 2) // all of them are due for deletion by the next tick
	s.Do("system", "tick", "")
	if left, ticks := len(s.open()), s.settle(); left != customers-50 || ticks > 10 {
		t.Errorf("the first tick left %d requests, and they took %d ticks", left, ticks)
	}
	for n := range customers {
		s.wantName(fmt.Sprint("name", n), "2028")
	}
}

func TestCustomerWithManyNamesIsServedInSteps(t *testing.T) {
	var names []string
	for n := range 3 * house.MaxRequestItems {
		names = append(names, fmt.Sprint("name", n))
	}
	s := newShop(t, names...)
	s.goTo("2026-12-11")
	requests := s.open()
	s.transfer(1210*int64(len(names)), strings.Join(requests, " "))
	for left, ticks := len(requests), 0; left > 0; left, ticks = len(s.open()), ticks+1 {
		if s.Do("system", "tick", ""); len(requests) != 3 || left-len(s.open()) > 1 || ticks > 10 {
			t.Fatalf("of %d requests, %d were open before tick %d and %d after it", len(requests), left, ticks, len(s.open()))
		}
	}
	s.wantRequest(requests[0], "done due 0.00 left 0.00, 500.00+105.00")
	for _, name := range names {
		s.wantName(name, "2028")
	}
}

// soldAndCredited has an invoice over 30.00 for three names, whose tax does not divide evenly, and a credit note.
func soldAndCredited(t testing.TB) (s shop, request string) {
	s, request = threeNamesDue(t)
	s.pays(3000, request)
	logtest.Check(t, s.staff("billing_book", `"registrar": "house", "kind": "credit", "invoice": "INV-000001", "amount_minor": 1000, "text": "Goodwill"`))
	return s, request
}

func threeNamesDue(t testing.TB) (s shop, request string) {
	s = newShop(t, "one", "two", "three")
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRenewPriceMinor = 1000 })
	s.goTo("2026-12-11")
	return s, s.open()[0]
}

func TestClosedMonthHasDirectSales(t *testing.T) {
	s, request := soldAndCredited(t)
	logtest.Check(t, s.staff("billing_book", `"registrar": "house", "kind": "credit", "invoice": "INV-000001", "text": "The rest"`))
	s.wantRequest(request, "done due 0.00 left 30.00, 24.79+5.21, -10.00+-2.10, -14.79+-3.11")
	s.CloseMonth()
	for what, want := range map[string][]string{
		"direct": {"INV-000001,2026-12-11,," + request + ",CH,EUR,renew,one.example,1,S,21,8.26,1.74,10.00,2026-12-11", "three.example,1,S,21,8.27,1.73", "-10.00,-2.10,-12.10"},
		"tax":    {"house,EUR,INV-000001,,2026-12,S,21,24.79,5.21"},
		"rows":   {"house,EUR,INV-000001,renew,two.example", "deposit," + request},
		"totals": {`"payments":"30.00","charges":"24.79","invoiced":"24.79","tax":"5.21","due":"0.00"`},
		"open":   {"[]"},
	} {
		s.wantIn(s.Write(invoice.Request{What: what, Month: registry.MonthOf(s.Now).Add(-1)}), want...)
	}
	s.wantIn(string(s.document("INV-000001").UBL()), "Jane Müller", "This invoice is paid", "Renewal, 2027-01-10 to 2028-01-10, one.example")
}

func TestRestoreInvoicesNoSaleTwice(t *testing.T) {
	lost, request := soldAndCredited(t)
	for _, resumesFirst := range []bool{false, true} {
		s, _ := threeNamesDue(t)
		s.Do("offline", "numbers_raise", `"floor": 1000`)
		resume := s.resumeCommand(lost)
		if resumesFirst {
			s.MustApply(resume)
		}
		s.pays(3000, request)
		if s.wantName("one", "2028"); !resumesFirst {
			s.wantRequest(request, "done due 0.00 left 0.00")
			s.MustApply(resume)
			s.settle()
		}
		s.wantRequest(request, "done due 0.00 left 12.10, 24.79+5.21, -10.00+-2.10")
		s.CloseMonth()
		s.wantIn(s.Write(invoice.Request{What: "direct", Month: registry.MonthOf(s.Now).Add(-1)}), "renew,one.example,1,S,21,8.26,1.74,10.00")
	}
}

func TestErasureLeavesAnInvoiceForItsPeriod(t *testing.T) {
	s := newShop(t, "one")
	request := s.Do("operator", "billing_request", `"names": ["one.example"]`).GetPaymentRequest()
	s.pays(1210, request)
	var roid registry.ROID
	s.Read(func(tx *store.ReadTx) error {
		c, _ := tx.Contact("jane")
		if _, err := invoice.Read(tx, "house", "INV-000001"); err == nil {
			t.Error("the people of the house registrar can read a customer's invoice")
		}
		roid = c.ROID
		return nil
	})
	s.Do("house", "domain_update", `"name": "one.example", "registrant": ""`)
	logtest.Check(t, s.staff("contact_erase", `"id": "jane"`))
	for _, step := range [][2]string{{"2028-12-31", "Jane Müller Bern [invoice INV-000001 (until 2029-01-01)]"}, {"2029-01-01", registry.ErasedText + "  []"}} {
		s.goTo(step[0])
		buyer := s.document("INV-000001").Buyer.Party
		s.Read(func(tx *store.ReadTx) error {
			s.wantIn(strings.Join([]string{buyer.Name, buyer.City, fmt.Sprint(tx.LeftOf(roid))}, " "), step[1])
			return nil
		})
	}
	s.wantRequest(request, "gone")
}

func TestOnlyInternationalNumbersAreGrouped(t *testing.T) {
	for number, want := range map[string]string{
		"NL91ABNA0417164300": "NL91 ABNA 0417 1643 00", "RF18539007547034": "RF18 5390 0754 7034", "12-3456-7890123-00": "12-3456-7890123-00", "123456789": "123456789",
	} {
		if got := strings.Join(invoice.InGroups(number), " "); got != want {
			t.Errorf("%s is printed as %s, want %s", number, got, want)
		}
	}
}
