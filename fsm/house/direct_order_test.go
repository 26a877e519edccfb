package house_test

import (
	"fmt"
	"slices"
	"testing"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const cancellation = `"payment_request": %q`

func (s shop) orders(fields string) string {
	defer s.settle()
	return s.Do("operator", "billing_request", "%s", fields).GetPaymentRequest()
}

func (s shop) wantOpen(want ...string) {
	s.T.Helper()
	have := slices.Sorted(slices.Values(s.open()))
	if !slices.Equal(have, slices.Sorted(slices.Values(want))) {
		s.T.Errorf("the open requests are %v, want %v", have, want)
	}
}

func TestReplacedReferenceBuysWhatItAskedFor(t *testing.T) {
	for name, c := range map[string]struct {
		fields string
		minor  int64
		want   string
	}{
		"one": {`"names": ["one.example"]`, 2 * 1210, "2029"},
		"new": {`"names": ["new.example"], "registrant": "jane"`, 2 * 2420, "2028"},
	} {
		s := newShop(t, "one")
		first := s.orders(c.fields + `, "years": 2`)
		second := s.orders(c.fields + `, "years": 1`)
		s.wantOpen(second)
		s.wantRequest(first, "void due 0.00 left 0.00")
		s.pays(c.minor, first)
		s.wantName(name, c.want)
		s.wantMoney(first, "0.00 0.00")
		s.wantOpen()
	}
}

func TestChangingBackUsesTheFirstReference(t *testing.T) {
	s := newShop(t, "one")
	first := s.asks("one")
	s.orders(`"names": ["one.example"], "years": 3`)
	s.asks("one")
	s.wantOpen(first)
	s.wantRequest(first, "unpaid due 12.10 left 0.00")
}

func TestOrderTakesOnlyItsNameFromAnother(t *testing.T) {
	for minor, one := range map[int64]string{1210: "2027", 2420: "2028"} {
		s := newShop(t, "one", "two")
		both := s.orders(`"names": ["one.example", "two.example"]`)
		s.orders(`"names": ["one.example"], "years": 3`)
		s.orders(`"names": ["one.example"], "years": 2`)
		s.wantRequest(both, "unpaid due 12.10 left 0.00")
		s.pays(minor, both)
		s.wantName("one", one)
		s.wantName("two", "2028")
	}
}

func TestPartPaymentFollowsTheOrder(t *testing.T) {
	s := newShop(t, "one")
	s.pays(1000, s.asks("one"))
	s.wantRequest(s.orders(`"names": ["one.example"], "years": 2`), "unpaid due 14.20 left 0.00")
}

func TestOrderReusesWhatIsLeftOfTheStandingRequest(t *testing.T) {
	s, standing := expiredShop(t, "one", "two", "three")
	s.pays(1210, s.asks("three"))
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRenewPriceMinor = 1500 })
	s.orders(`"names": ["one.example", "two.example"]`)
	s.wantOpen(standing)
	s.wantRequest(standing, "unpaid due 24.20 left 0.00")
}

func TestOrderingAndCancellingMoveNoDeadline(t *testing.T) {
	s, standing := expiredShop(t, "one")
	s.goTo("2027-01-29")
	s.orders(`"names": ["one.example"], "years": 2`)
	order := s.orders(`"names": ["one.example"], "years": 3`)
	s.wantIn(fmt.Sprint(s.staff("billing_cancel", cancellation, standing)), "cannot be cancelled")
	logtest.Check(t, s.staff("billing_cancel", cancellation, order))
	s.wantOpen(standing)
	s.goTo("2027-01-30")
	s.wantName("one", "deleted")
}

func TestCancelledOrderBuysNothing(t *testing.T) {
	for _, bookedOn := range []string{"2026-02-01", "2026-06-01"} { // before and after it would have lapsed
		s := newShop(t)
		order := s.orders(`"names": ["wrnog.example"], "registrant": "jane"`)
		logtest.Check(t, s.staff("billing_cancel", cancellation, order))
		s.wantIn(fmt.Sprint(s.staff("billing_cancel", cancellation, order)), "nothing left")
		s.goTo(bookedOn)
		s.paidOn("2026-01-20", 2420, order)
		s.wantName("wrnog", "free")
		s.wantMoney(order, "24.20 0.00")
	}
}

func TestPaidOrderIsNeitherCancelledNorReplaced(t *testing.T) {
	const bar = `"name": "one.example", %q: ["serverRenewProhibited"]`
	s := newShop(t, "one")
	paid := s.asks("one")
	logtest.Check(t, s.staff("domain_server_update", bar, "add_statuses"))
	s.pays(1210, paid)
	s.wantIn(fmt.Sprint(s.staff("billing_cancel", cancellation, paid)), "is paid")
	lifting := s.Build("operator", "domain_server_update", bar, "remove_statuses")
	lifting.Reason = "test"
	s.MustApply(lifting, s.Build("operator", "billing_request", `"names": ["one.example"], "years": 3`))
	s.settle()
	s.wantName("one", "2028")
}

func TestApplyingAgainLeavesOneRequestAndTheRivals(t *testing.T) {
	s := newShop(t)
	first := s.applies("AAAAAAAAAA", "new")
	rival := s.appliesAs("BBBBBBBBBB", "new", "rival@mail.test", "Rival")
	s.applies("CCCCCCCCCC", "new")
	s.settle()
	s.wantOpen(first, rival)

	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectCreatePriceMinor = 3000 })
	dearer := s.applies("DDDDDDDDDD", "new")
	s.settle()
	s.wantOpen(dearer, rival)
	s.pays(2420, first)
	s.wantRequest(first, "done due 0.00 left 0.00, 20.00+4.20")
	s.wantRequest(dearer, "void due 0.00 left 0.00")
}

func TestCorrectedAddressGetsTheUnpaidRequestsAgain(t *testing.T) {
	s := newShop(t, "one", "two")
	s.pays(1210, s.asks("two"))
	unpaid := s.asks("one")
	s.goTo("2026-01-20")
	s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test"`)
	var mailed []string
	s.View(func(tx *store.ReadTx) {
		tx.EachNoticeOf(registry.ContactRecipient("jane"), func(n *registry.Notice) bool {
			if n.Kind == registry.NoticePayment && !n.QueuedAt.Before(s.Now) {
				mailed = append(mailed, n.Subject)
			}
			return true
		})
	})
	if !slices.Equal(mailed, []string{unpaid}) {
		t.Errorf("the new address gets %v, want %s", mailed, unpaid)
	}
}

func TestOrderIsNotCancelledWhileItsPaymentWaits(t *testing.T) {
	s := newShop(t)
	order := s.applies("AAAAAAAAAA", "new")
	payment := arrived("2026-01-10", 2420)
	payment.Text = order[:9] + order[10:]
	s.imports(payment)
	s.wantIn(fmt.Sprint(s.staff("billing_cancel", cancellation, order)), "waits for staff")
	logtest.Check(t, s.decides(`"dismiss": true`))
	logtest.Check(t, s.staff("billing_cancel", cancellation, order))
}

func TestSumOfTheOpenRequestsLeavesAnOrderReplaced(t *testing.T) {
	for name, c := range map[string]struct {
		first, holder string
		minor         int64
		one, two      string
	}{
		"a part of a renewal":      {`"one.example", "two.example"`, "", 4 * 1210, "2030", "2028"},
		"a whole renewal":          {`"one.example"`, "", 3 * 1210, "2030", "2027"},
		"a part of a registration": {`"one.example", "two.example"`, "jane", 4 * 2420, "2029", "2027"},
		"a whole registration":     {`"one.example"`, "jane", 3 * 2420, "2029", "free"},
	} {
		for way, pays := range map[string]func(s shop, reference string){
			" by bank": func(s shop, reference string) { s.pays(c.minor, reference) },
			" by card": func(s shop, reference string) { s.paidOn("2026-01-10", c.minor, reference) },
		} {
			t.Run(name+way, func(t *testing.T) {
				s := newShop(t)
				if c.holder == "" {
					s.registers("one", 1)
					s.registers("two", 1)
				}
				first := s.orders(fmt.Sprintf(`"names": [%s], "registrant": %q`, c.first, c.holder))
				s.orders(fmt.Sprintf(`"names": ["one.example"], "registrant": %q, "years": 3`, c.holder))
				pays(s, first)
				s.wantName("one", c.one)
				s.wantName("two", c.two)
				s.wantMoney(first, "0.00 0.00")
			})
		}
	}
}

func TestReplacedAmountComesBeforeAnEqualSum(t *testing.T) {
	s := newShop(t, "one", "two")
	first := s.orders(`"names": ["one.example"], "years": 2`)
	s.asks("one")
	s.asks("two")
	s.pays(2420, first)
	s.wantName("one", "2029")
	s.wantName("two", "2027")
}

// Anybody can type an address, but only its owner gets the link.
func TestUnconfirmedApplicationReplacesNothing(t *testing.T) {
	s := newShop(t)
	order := s.applies("AAAAAAAAAA", "new")
	s.Do("system", "portal_request", `"id": "BBBBBBBBBB", "kind": "application", "name": "new.example", "language": "en", "years": 3,
		"address": "new@mail.test", "holder": {"postal": {"type": "loc", "name": "Ann", "city": "Basel", "country_code": "CH"}}`)
	s.settle()
	s.wantOpen(order)
	s.View(func(tx *store.ReadTx) {
		if r, _ := tx.PortalRequest("AAAAAAAAAA"); r.Payment != order || r.Years != 1 || r.Holder.Postal.City != "Bern" {
			t.Errorf("the application has become %+v", r)
		}
	})
}
