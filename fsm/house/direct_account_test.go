package house_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// transfer imports one payment with a text, which may have references, and returns what became of it.
func (s shop) transfer(minor int64, text string) string {
	id := fmt.Sprintf("%016d", s.Index())
	p := &fsmpb.BankPayment{Id: []byte(id), Day: s.Now.Format(time.DateOnly), Currency: "EUR", AmountMinor: minor, Reference: id, Text: text[:min(len(text), billing.MaxBankTextBytes-1)] + "."}
	p.CreditorReferences = slices.DeleteFunc(strings.Fields(text), func(word string) bool { return !registry.IsRequestReference(word) })
	command, outcomes := s.Importing(p)
	s.MustApply(command)
	return outcomes[0]
}

// wantMoney compares the credit of a request's customer, and what is to be paid back to her.
func (s shop) wantMoney(reference, want string) {
	s.T.Helper()
	s.Read(func(tx *store.ReadTx) error {
		p, _ := tx.PaymentRequest(reference)
		if has := tx.MoneyOf(p); has.Credit.Format("EUR")+" "+has.Refund.Format("EUR") != want {
			s.T.Errorf("she has %s and %s, want %s", has.Credit.Format("EUR"), has.Refund.Format("EUR"), want)
		}
		return nil
	})
}

func (s shop) requestFor(name string) (reference string) {
	s.T.Helper()
	s.Read(func(tx *store.ReadTx) error {
		d, _ := tx.Domain(registry.DomainName(name + ".example"))
		if p := house.OpenRequestOf(tx, d); p != nil {
			reference = p.Reference
		}
		return nil
	})
	return reference
}

func (s shop) registers(name string, years int) {
	s.Do("house", "domain_create", `"name": "%s.example", "roid": "D", "registrant": "jane", "period_years": %d, "fee": {"amount_minor": 9999}`, name, years)
}

// mailsAbout counts the notices of a kind to Jane that are about a request.
func (s shop) mailsAbout(kind, reference string) (count int) {
	s.Read(func(tx *store.ReadTx) error {
		tx.EachNoticeOf(registry.ContactRecipient("jane"), func(n *registry.Notice) bool {
			if n.Kind == kind && n.Subject == reference && !n.QueuedAt.Before(s.Now) {
				count++
			}
			return true
		})
		return nil
	})
	return count
}

func TestOldReferenceRenewsItsOwnName(t *testing.T) {
	for _, day := range []string{"2028-01-15", "2028-03-10"} { // before and after the name's own request
		s := newShop(t)
		s.registers("drop", 2)
		s.goTo("2026-04-01")
		s.registers("keep", 1)
		template := s.asks("keep")
		s.pays(1210, template)
		s.goTo("2027-12-11", "2028-01-10", day)
		s.pays(1210, template)
		s.wantName("keep", "2029")
		s.goTo("2028-03-11")
		s.wantName("drop", "deleted")
	}
}

func TestSecondPaymentWithAReferenceBuysNoFurtherYear(t *testing.T) {
	s := newShop(t, "one")
	request := s.asks("one")
	s.pays(1210, request)
	s.goTo("2026-02-10")
	s.pays(1210, request)
	s.wantName("one", "2028")
	s.wantMoney(request, "12.10 0.00")
	if s.mailsAbout(registry.NoticeCredit, request) != 1 {
		t.Error("she is not told of her credit")
	}
}

func TestCreditCountsAgainstOneRequest(t *testing.T) {
	for _, order := range [][]int{{0, 1}, {1, 0}} {
		s := newShop(t, "one")
		s.pays(1500, s.asks("one"))
		s.goTo("2026-03-01")
		s.registers("two", 2)
		s.goTo("2027-12-11", "2028-01-10", "2028-01-29")
		requests, due := []string{s.requestFor("one"), s.asks("two")}, []int64{920, 1210}
		s.wantRequest(requests[0], "unpaid due 9.20 left 0.00")
		s.wantRequest(requests[1], "unpaid due 12.10 left 0.00")
		for _, n := range order {
			s.pays(due[n], requests[n])
		}
		s.wantName("one", "2029")
		s.wantName("two", "2029")
		s.wantMoney(requests[0], "0.00 0.00")
	}
}

func TestShortPaymentTakesNothingFromAWholeOne(t *testing.T) {
	for _, isShortFirst := range []bool{true, false} {
		s := newShop(t, "short", "whole")
		short, whole := s.asks("short"), s.asks("whole")
		payments := []*fsmpb.BankPayment{billingtest.BankPayment("B1", 1100), billingtest.BankPayment("B2", 1210)}
		payments[0].CreditorReferences, payments[1].CreditorReferences = []string{short}, []string{whole}
		if !isShortFirst {
			slices.Reverse(payments)
		}
		command, _ := s.Importing(payments...)
		s.MustApply(command)
		s.settle()
		s.wantName("whole", "2028")
		s.wantName("short", "2027")
		s.Read(func(tx *store.ReadTx) error {
			p, _ := tx.PaymentRequest(short)
			s.wantIn(invoice.RequestOf(tx, p).Due, "1.10")
			return nil
		})
	}
}

func TestLastYearsAmountIsAskedForTheRest(t *testing.T) {
	s := newShop(t, "one")
	template := s.asks("one")
	s.pays(1210, template)
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRenewPriceMinor = 1320 })
	s.goTo("2027-12-11", "2028-01-10", "2028-01-29")
	s.pays(1210, template)
	request := s.requestFor("one")
	if s.wantRequest(request, "unpaid due 1.10 left 0.00"); s.mailsAbout(registry.NoticePayment, request) != 1 {
		t.Error("she is not asked for the rest")
	}
	s.goTo("2028-01-30", "2028-02-04") // she has a week for that
	s.pays(110, request)
	s.wantName("one", "2029")
}

func TestOneTransferQuotesManyRequests(t *testing.T) {
	var names, requests []string
	for n := range 12 {
		names = append(names, fmt.Sprint("name", n))
	}
	s := newShop(t, names...)
	s.customer("other", "theirs")
	for _, name := range names {
		requests = append(requests, s.asks(name))
	}
	theirs := s.asks("theirs")
	s.wantIn(s.transfer(2400, requests[0]+" "+theirs), "waits: references of several payers")
	s.wantIn(s.transfer(12*1210, strings.Join(requests, " ")), "booked to "+requests[0])
	s.settle()
	for _, name := range names {
		s.wantName(name, "2028")
	}
	s.wantName("theirs", "2027")
}

func TestCreditBuysAnUnwantedNameOnlyAtItsDeadlineAtLevel8(t *testing.T) {
	s := newShopAt(t, registry.LevelCustomers, "one")
	s.goTo("2026-06-01")
	s.registers("two", 1)
	s.goTo("2026-12-11", "2027-01-10")
	s.pays(2420, s.asks("two"))
	s.wantRequest(s.requestFor("one"), "paid due 0.00 left 0.00")
	s.goTo("2027-01-29")
	s.wantName("one", "2027")
	s.goTo("2027-01-30")
	s.wantName("one", "2028")
}

func TestWantedNameKeepsItsMoneyFromAnother(t *testing.T) {
	s := newShop(t, "drop")
	s.goTo("2026-06-01")
	s.registers("keep", 1)
	s.goTo("2026-12-11", "2027-01-10")
	request := s.Do("operator", "billing_request", `"names": ["keep.example"], "years": 2`).GetPaymentRequest()
	s.pays(2000, request)
	s.goTo("2027-01-30")
	s.wantName("drop", "deleted")
	s.wantRequest(request, "unpaid due 4.20 left 20.00")
}

func TestCustomerIsToldWhenHerCreditGoesElsewhere(t *testing.T) {
	s := newShop(t, "one")
	s.goTo("2026-06-01")
	s.registers("two", 1)
	s.goTo("2026-12-11")
	s.paidOn("2026-12-11", 2500, s.asks("two"))
	s.goTo("2027-01-09")
	s.asks("two")
	s.wantName("two", "2029")
	if request := s.requestFor("one"); s.mailsAbout(registry.NoticePayment, request) != 1 {
		t.Error("she is not asked for the name that her credit had covered")
	}
	s.goTo("2027-01-10", "2027-01-29")
	s.wantName("one", "2027")
	s.goTo("2027-01-30")
	s.wantName("one", "deleted")
}

func TestRefundIsNotSpentAndCancelsADebt(t *testing.T) {
	s := newShop(t, "one", "two")
	first, second := s.asks("one"), s.asks("two")
	s.pays(1210, first)
	row := s.paidOn("2026-01-01", 1210, second)
	logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "credit", "invoice": "INV-000001", "amount_minor": 400, "text": "Goodwill"`, first))
	s.wantMoney(first, "0.00 4.84")
	s.reverses(second, row)
	s.wantMoney(first, "-7.26 0.00")
	s.wantRequest(second, "unpaid due 7.26 left -7.26, 10.00+2.10")
	s.wantIn(fmt.Sprint(s.staff("billing_book", `"registrar": %q, "kind": "payment", "amount_minor": -1`, first)), "only 0.00 EUR")
}

func TestRefusedRegistrationIsToBePaidBack(t *testing.T) {
	t.Run("now", func(t *testing.T) { refuseAndPayBack(t, newShop(t), func() {}) })
	t.Run("across the raise to level 8", func(t *testing.T) {
		s := newShopAt7(t)
		refuseAndPayBack(t, s, func() { s.RaiseLevel("operator"); s.settle() })
	})
}

func refuseAndPayBack(t *testing.T, s shop, meanwhile func()) {
	s.changePolicy(func(p *registry.TLDPolicy) { p.Approval.NeededFor = []registry.StaffNeed{registry.NeedCreate} })
	request := s.applies("AAAAAAAAAA", "one")
	s.pays(2420, request)
	logtest.Check(t, s.staff("approval_decide", `"number": 1`))
	meanwhile()
	s.wantMoney(request, "0.00 24.20")
	for _, step := range []struct {
		minor int64
		want  registry.RequestState
	}{{-1000, registry.RequestRefundDue}, {-1420, registry.RequestLapsed}} {
		s.paidOn("2026-01-10", step.minor, request)
		s.Read(func(tx *store.ReadTx) error {
			application, _ := tx.PortalRequest("AAAAAAAAAA")
			s.wantIn(string(application.State), string(step.want))
			return nil
		})
	}
}

func TestStaffSellANewName(t *testing.T) {
	s := newShop(t, "taken")
	s.wantIn(fmt.Sprint(s.staff("billing_request", `"names": ["taken.example"], "registrant": "jane"`)), "taken.example")
	s.wantIn(fmt.Sprint(s.staff("billing_request", `"names": ["new.example"], "registrant": "nobody"`)), "nobody")
	request := s.Do("operator", "billing_request", `"names": ["new.example", "next.example"], "registrant": "jane", "years": 2`).GetPaymentRequest()
	s.settle()
	s.wantName("new", "free")
	s.wantRequest(request, "unpaid due 96.80 left 0.00")
	s.pays(9680, request)
	s.wantName("new", "2028")
	s.wantRequest(request, "done due 0.00 left 0.00, 80.00+16.80")
	if !s.Do("house", "domain_renew", `"name": "new.example", "current_expiry_date": "2028-01-10", "fee": {"amount_minor": 9999}`).GetIsGift() {
		t.Error("a renewal without a request is not called a gift")
	}
}
