package invoice_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// desk bills Jane for one.example and two.example. A year costs 12.10 with 21 percent of tax.
type desk struct{ *billingtest.World }

func newDesk(t *testing.T) desk {
	d := desk{billingtest.New(t)}
	d.Do("operator", "registrar_create", `"id": "house", "roid": "H", "currency": "EUR", "tlds": ["example"], "house": true`)
	var p registry.TLDPolicy
	d.View(func(tx *store.ReadTx) { p = tx.TLDs()[0].Policy })
	p.DirectEnabled, p.ExpiryNoticeDays, p.ExpiryGraceDays = true, []uint32{30, 7}, 20
	p.DirectCreatePriceMinor, p.DirectRenewPriceMinor, p.DirectRestorePriceMinor = 2420, 1210, 6050
	d.Do("operator", "tld_put", `"name": "example", "roid": "T", "policy": %s`, protojson.Format(core.PolicyToProto(&p)))
	d.Do("house", "contact_create", `"id": "jane", "roid": "C", "email": "jane@mail.test",
		"postal": [{"type": "loc", "name": "Jane", "city": "Bern", "country_code": "CH"}]`)
	for _, name := range []string{"one", "two"} {
		d.Do("house", "domain_create", `"name": "%s.example", "roid": "D", "registrant": "jane"`, name)
	}
	t.Cleanup(d.CheckBooks)
	return d
}

func (d desk) settle() {
	for isSettled := false; !isSettled; {
		d.Do("system", "tick", "")
		d.View(func(tx *store.ReadTx) { isSettled = fsm.Rules().IsSettled(tx) })
	}
}

func (d desk) asks(name string) string {
	return d.Do("operator", "billing_request", `"names": ["%s.example"]`, name).GetPaymentRequest()
}

// receives imports payment 1, which quotes no valid reference.
func (d desk) receives(minor int64, text string) {
	p := billingtest.BankPayment("B1", minor)
	p.Text = text
	command, _ := d.Importing(p)
	d.MustApply(command)
	d.settle()
}

// described returns a payment with the text as staff would see it.
func (d desk) described(text string) (p invoice.BankPayment) {
	stored := &store.BankPayment{Currency: "EUR", State: store.BankWaiting, Doubt: store.DoubtNoReference, Text: text}
	p = invoice.PaymentOf(stored)
	d.View(func(tx *store.ReadTx) { p.Suggested = invoice.SuggestedRequests(tx, stored) })
	return p
}

func TestEverySlipInAReferenceIsSuggested(t *testing.T) {
	d := newDesk(t)
	reference := d.asks("one")
	d.asks("two")
	var slips []string
	for i := range len(reference) {
		before, after := reference[:i], reference[i:]
		slips = append(slips, before+after[1:], before+"7"+after, before+"O"+after[1:], before+"3"+after[1:])
		if len(after) > 1 {
			slips = append(slips, before+after[1:2]+after[:1]+after[2:])
		}
	}
	want := "waits: no known reference; it may mean " + reference + " for one.example"
	for _, slip := range slips {
		for _, text := range []string{slip, "Order 12 " + strings.ToLower(slip[:8]) + " " + slip[8:] + " 2027"} {
			p := d.described(text)
			if p.Outcome() != want || p.Suggested[0].Amount != "12.10" {
				t.Errorf("%s for %s: %s", text, reference, p.Outcome())
			}
		}
	}
	twoSlips := reference[:6] + "XX" + reference[8:]
	if p := d.described(twoSlips); len(p.Suggested) > 0 {
		t.Errorf("%s: %s", twoSlips, p.Outcome())
	}
}

func TestOnlyOpenRequestsAreSuggested(t *testing.T) {
	d := newDesk(t)
	one, two := d.asks("one"), d.asks("two")
	text := one[:19] + " and " + two[:19]
	p := d.described(text)
	want := fmt.Sprintf("; it may mean %s for one.example or %s for two.example, so ask the payer", one, two)
	if !strings.HasSuffix(p.Outcome(), want) {
		t.Errorf("two open requests: %s", p.Outcome())
	}
	d.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 1210`, one)
	d.settle()
	p = d.described(text)
	if len(p.Suggested) != 1 || p.Suggested[0].To != two {
		t.Errorf("one is paid: %s", p.Outcome())
	}
}

// TestTextCanBeNearToTwoReferences has the references of the numbers 1 and 98 in mind. Their check digits
// are 98 less the remainder of the number followed by 271500, which stands for RF00.
func TestTextCanBeNearToTwoReferences(t *testing.T) {
	referenceOf := func(number int) string { return fmt.Sprintf("RF%02d%016d", 98-(number*1_000_000+271500)%97, number) }
	first := referenceOf(1)
	second := referenceOf(98) // it has the same check digits, since 98 is 1 and 97
	near := billing.NearReferences(&store.BankPayment{Text: first[:18] + "08"})
	if !slices.Contains(near, first) || !slices.Contains(near, second) {
		t.Errorf("got %q, want %s and %s among them", near, first, second)
	}
}

func TestCreditNotesCancelTheDebtOfAWrongAssignment(t *testing.T) {
	command := regexp.MustCompile(`cadastre billing credit (RF\d+) --invoice (\S+)(?: --amount (\S+) --currency EUR)? --reason`)
	for _, test := range []struct {
		what              string
		own, stranger     int64
		names             string
		wantNets          []string
		wantLeftWithNotes string
	}{
		{"a whole year", 0, 1210, `"one.example"`, []string{""}, "0.00"},
		{"a year and more", 0, 2000, `"one.example"`, []string{""}, "0.00"},
		{"half a year", 605, 605, `"one.example"`, []string{"5.00"}, "0.00"},
		{"one of two names", 1210, 1210, `"one.example", "two.example"`, []string{"10.00"}, "0.00"},
		{"0.03, which no net amount gives: 0.02 has no tax, and 0.03 has 0.01", 1207, 3, `"one.example"`, []string{"0.03"}, "0.01"},
		{"nothing", 0, 605, `"one.example"`, nil, "0.00"},
	} {
		d := newDesk(t)
		reference := d.Do("operator", "billing_request", `"names": [%s]`, test.names).GetPaymentRequest()
		d.receives(test.stranger, "for my domain")
		d.Do("operator", "billing_decide", `"number": 1, "amount_minor": %d, "registrar": %q`, test.stranger, reference)
		if test.own > 0 {
			d.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": %d, "booked_on": "2026-01-01"`, reference, test.own)
		}
		d.settle()
		var sentences, nets []string
		d.View(func(tx *store.ReadTx) {
			stored, _ := tx.BankPayment(1)
			p := invoice.PaymentOf(stored)
			p.Shares = invoice.BookedShares(tx, stored)
			sentences = p.DebtsWithout("")
		})
		d.Do("operator", "billing_decide", `"number": 1, "amount_minor": %d, "take_back": true`, test.stranger)
		for _, words := range command.FindAllStringSubmatch(strings.Join(sentences, "\n"), -1) {
			nets = append(nets, words[3])
			var minor int64
			if words[3] != "" {
				var err error
				minor, err = registry.ParseAmount(words[3], "EUR")
				logtest.Check(t, err)
			}
			d.Do("operator", "billing_book", `"registrar": %q, "kind": "credit", "invoice": %q, "amount_minor": %d, "text": "error"`, words[1], words[2], minor)
		}
		d.View(func(tx *store.ReadTx) {
			p, _ := tx.PaymentRequest(reference)
			left := tx.BalanceOf(p).Format("EUR")
			if !slices.Equal(nets, test.wantNets) || left != test.wantLeftWithNotes {
				t.Errorf("the money has bought %s: she is left with %s after %q", test.what, left, sentences)
			}
		})
	}
}
