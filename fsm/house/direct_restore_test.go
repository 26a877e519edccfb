package house_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// resumes ends the hold of a restore with the documents of the lost registry.
func (s shop) resumes(lost shop) {
	s.MustApply(s.resumeCommand(lost))
	s.settle()
}

func (s shop) resumeCommand(lost shop) *fsmpb.Command {
	var known, issued uint64
	s.View(func(tx *store.ReadTx) { known = tx.Books().LastInvoice })
	lost.View(func(tx *store.ReadTx) { issued = tx.Books().LastInvoice })
	files := map[string][]byte{}
	var last string
	for n := range issued {
		last = fmt.Sprintf("INV-%06d", n+1)
		files[last] = lost.document(last).UBL()
	}
	resume, err := invoice.Resume(registry.MaxFeatureLevel, known, last, files, nil)
	logtest.Check(s.T, err)
	resume.Actor = s.Build("operator", "tick", "").GetActor()
	return resume
}

func TestRestoreFindsTheInvoiceOfALostRequest(t *testing.T) {
	lost := newShop(t, "one")
	former := lost.asks("one")
	lost.pays(1210, former)
	logtest.Check(t, lost.staff("billing_book", `"registrar": "house", "kind": "credit", "invoice": "INV-000001", "amount_minor": 400, "text": "Goodwill"`))

	s := newShop(t, "older")
	s.Do("offline", "numbers_raise", `"floor": 1000`)
	s.resumes(lost)
	s.customer("later", "other")
	wantWarning := func(want bool) {
		s.Read(func(tx *store.ReadTx) error {
			if all := strings.Join(invoice.ReadStatus(tx).Warnings, " "); strings.Contains(all, "direct sales on INV-000001.") != want {
				t.Errorf("want a warning: %t; have: %s", want, all)
			}
			return nil
		})
	}
	s.pays(1210, s.asks("other"))
	wantWarning(true)
	s.customer("again", "one")
	request := s.asks("one")
	if request == former {
		t.Fatal("the request has its former reference")
	}
	s.pays(1210, request)
	s.wantRequest(request, "done due 0.00 left 4.84, 10.00+2.10, -4.00+-0.84")
	wantWarning(false)
	s.CloseMonth()
}

// The lost registry had deleted two.example when a payment had 72.60 too much, and staff brought the name back with 12.10 of it.
// The restored registry has not yet deleted that name, and 72.60 are the price of the restore of one.example.
func TestRecoveredInvoiceKeepsTheMoneyForItsNames(t *testing.T) {
	atBackup := func() (s shop, order string) {
		s = newShop(t, "one")
		s.goTo("2026-01-20")
		s.registers("two", 1)
		s.goTo("2026-12-11", "2027-01-10", "2027-01-30", "2027-02-05")
		return s, s.Do("operator", "billing_request", `"names": ["new.example"], "registrant": "jane"`).GetPaymentRequest()
	}
	lost, order := atBackup()
	lost.goTo("2027-02-09", "2027-02-10")
	lost.imports(arrived("2027-02-06", 2420+7260, order))
	logtest.Check(t, lost.decides(`"registrar": "two.example"`))
	lost.wantName("one", "deleted")
	lost.wantName("two", "2028")

	for _, isSameBuyer := range []bool{true, false} {
		s, order := atBackup()
		s.Do("offline", "numbers_raise", `"floor": 1000`)
		s.goTo("2027-02-06")
		resume := s.resumeCommand(lost)
		if !isSameBuyer {
			for _, i := range resume.GetBillingResume().GetInvoices() {
				i.SaleDigest = house.SaleDigest("Somebody else", i.GetNames())
			}
		}
		s.MustApply(resume)
		result := s.imports(arrived("2027-02-06", 2420+7260, order))
		if waits := result.GetPaymentsWaiting() > 0; waits == isSameBuyer {
			t.Errorf("the invoice is of the same buyer: %t; the surplus waits: %t", isSameBuyer, waits)
		}
		s.wantName("new", "2028")
		s.wantName("one", "deleted")
		if isSameBuyer {
			s.wantName("two", "2028")
			s.wantMoney(order, "60.50 0.00")
		} else {
			s.wantName("two", "2027")
		}
	}
}

// Jane's credit of 13.00 has renewed two.example at her order. The backup has no request for that name.
func TestRecoveredInvoiceQuotesANameWithoutARequest(t *testing.T) {
	atBackup := func() shop {
		s := newShop(t, "one")
		s.goTo("2026-03-10")
		s.registers("two", 1)
		s.registers("third", 2)
		s.goTo("2026-12-11")
		s.paidOn("2026-12-11", 1210+1300, s.asks("third"))
		s.goTo("2027-01-09")
		return s
	}
	lost := atBackup()
	lost.asks("two")
	lost.settle()
	s := atBackup()
	s.Do("offline", "numbers_raise", `"floor": 1000`)
	s.resumes(lost)
	s.goTo("2027-01-10", "2027-01-30")
	s.wantName("one", "deleted")
	s.wantName("two", "2028")
}

func TestCancelledInvoiceQuotesNoNames(t *testing.T) {
	for credit, want := range map[string]int{`"amount_minor": 999,`: 1, ``: 0} {
		lost := newShop(t, "one")
		lost.pays(1210, lost.asks("one"))
		logtest.Check(t, lost.staff("billing_book", `"registrar": "house", "kind": "credit", "invoice": "INV-000001", %s "text": "Ours"`, credit))
		names := newShop(t, "one").resumeCommand(lost).GetBillingResume().GetInvoices()[0].GetNames()
		if len(names) != want {
			t.Errorf("after a credit note with %q, the invoice quotes %q", credit, names)
		}
	}
}

func TestResumeSendsNoNamesToAClusterOfLevel9(t *testing.T) {
	lost := newShop(t, "one")
	lost.pays(1210, lost.asks("one"))
	resume, err := invoice.Resume(9, 0, "INV-000001", map[string][]byte{"1": lost.document("INV-000001").UBL()}, nil)
	logtest.Check(t, err)
	levels, err := fsm.NewLevels()
	logtest.Check(t, err)
	logtest.Check(t, levels.CheckLevel(resume, 9))
}

func TestNamesAreReadFromAnInvoiceInARightToLeftLanguage(t *testing.T) {
	s := newShop(t, "one")
	s.pays(1210, s.asks("one"))
	document := s.document("INV-000001")
	document.Language = "ar"
	item := &registry.PaymentItem{Operation: registry.OperationRenew, Name: "one.example", Years: 1}
	document.Lines[0].Description = invoice.ItemText(document.Locale(), item, nil)
	recovered, err := invoice.ParseUBL(document.UBL())
	logtest.Check(t, err)
	if !slices.Equal(recovered.GetNames(), []string{"one.example"}) {
		t.Errorf("the names are %+q", recovered.GetNames())
	}
}

func TestRecoveredCreditNoteCancelsTheDebtOfAWaitingSale(t *testing.T) {
	lost := newShop(t, "one", "other")
	lost.pays(1210, lost.asks("one"))
	logtest.Check(t, lost.staff("billing_book", `"registrar": "house", "kind": "credit", "invoice": "INV-000001", "text": "Waived"`))

	s := newShop(t, "one", "other")
	s.Do("offline", "numbers_raise", `"floor": 1000`)
	credited := s.asks("one")
	s.pays(1210, credited)
	s.goTo("2026-01-21")
	returned := s.asks("other")
	s.reverses(returned, s.paidOn("2026-01-21", 1210, returned))
	s.resumes(lost)
	s.wantRequest(credited, "done due 0.00 left 0.00, 10.00+2.10, -10.00+-2.10")
	s.wantRequest(returned, "done due 0.00 left 0.00, 10.00+2.10")
}

func TestResumeDoesNotWarnOfARepeatedSale(t *testing.T) {
	lost := newShop(t, "one", "other")
	lost.pays(1210, lost.asks("one"))
	lost.pays(1210, lost.asks("other"))

	s := newShop(t, "one", "other")
	s.Do("offline", "numbers_raise", `"floor": 1000`)
	s.pays(1210, s.asks("one"))
	s.MustApply(s.resumeCommand(lost))
	s.Read(func(tx *store.ReadTx) error {
		s.wantIn(strings.Join(invoice.ReadStatus(tx).Warnings, " "), "direct sales on INV-000002.")
		return nil
	})
}

func TestRestoreIssuesNoCreditNoteTwice(t *testing.T) {
	lost, request := soldAndCredited(t)
	s, _ := threeNamesDue(t)
	s.Do("offline", "numbers_raise", `"floor": 1000`)
	s.resumes(lost)
	s.pays(3000, request)

	former, w := billingtest.Invoiced(t), billingtest.Invoiced(t)
	former.Do("operator", "billing_book", billingtest.CreditOfAcme+`, "amount_minor": 1000`)
	w.Do("offline", "numbers_raise", `"floor": 1000`)
	resume, err := invoice.Resume(registry.MaxFeatureLevel, 1, "INV-000002", map[string][]byte{"note": former.Documents()[1].UBL()}, nil)
	logtest.Check(t, err)
	resume.Actor = w.Build("operator", "tick", "").GetActor()
	w.MustApply(resume)

	const credit = `"registrar": %q, "kind": "credit", "invoice": "INV-000001", "amount_minor": 1000, "text": %q`
	for id, each := range map[string]shop{"house": s, "acme": {w}} {
		if err := each.staff("billing_book", credit, id, "Goodwill"); err == nil || !strings.Contains(err.Error(), "INV-000002") {
			t.Errorf("the repeated credit of %s: %v", id, err)
		}
		logtest.Check(t, each.staff("billing_book", credit, id, "Goodwill, in addition to INV-000002"))
	}
}

func TestRestoreInvoicesADeletedCustomer(t *testing.T) {
	s := newShop(t, "one")
	s.customer("heir")
	request := s.asks("one")
	s.Do("offline", "numbers_raise", `"floor": 1000`)
	s.pays(1210, request)
	s.Do("house", "domain_update", `"name": "one.example", "registrant": "heir"`)
	s.Do("house", "contact_delete", `"id": "jane"`)
	logtest.Check(t, s.staff("billing_resume", ""))
	s.wantIn(string(s.document("INV-000001").UBL()), "Jane Müller", "Seeweg 3")
}

func TestTaxOfALostSaleStaysOnTheHouseAccount(t *testing.T) {
	lost := newShop(t, "one", "other")
	lost.pays(1210, lost.asks("one"))
	lost.pays(1210, lost.asks("other"))
	s := newShop(t, "older")
	balance := func() (minor int64) {
		s.View(func(tx *store.ReadTx) { minor = tx.AccountBalance(store.RegistrarAccount("house"), "EUR").Minor() })
		return minor
	}
	before := balance()
	s.Do("offline", "numbers_raise", `"floor": 1000`)
	s.resumes(lost)
	if change := balance() - before; change != -2*210 {
		t.Errorf("the house account has changed by %d, want the tax of two sales", change)
	}
}
