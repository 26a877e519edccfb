package house_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// shop is a world whose house registrar bills its customers: 24.20 for a registration, 12.10 for a
// renewal and 60.50 for a restore, with 21 percent of tax. Jane has the names, which expire on 10 January 2027.
type shop struct{ *billingtest.World }

func newShop(t testing.TB, names ...string) shop {
	return newShopAt(t, registry.MaxFeatureLevel, names...)
}

func newShopAt(t testing.TB, level uint32, names ...string) shop {
	s := shop{billingtest.NewAt(t, level)}
	s.Do("operator", "registrar_create", `"id": "house", "roid": "H", "currency": "EUR", "tlds": ["example"], "house": true`)
	s.changePolicy(func(p *registry.TLDPolicy) {
		p.DirectEnabled, p.ExpiryNoticeDays, p.ExpiryGraceDays, p.PortalEnabled, p.PortalApplications = true, []uint32{30, 7}, 20, true, true
		p.DirectCreatePriceMinor, p.DirectRenewPriceMinor, p.DirectRestorePriceMinor, p.DirectInvoiceYears = 2420, 1210, 6050, 2
	})
	s.customer("jane", names...)
	t.Cleanup(s.CheckBooks)
	return s
}

func (s shop) changePolicy(change func(*registry.TLDPolicy)) {
	var p registry.TLDPolicy
	s.Read(func(tx *store.ReadTx) error { p = tx.TLDs()[0].Policy; return nil })
	change(&p)
	s.Do("operator", "tld_put", `"name": "example", "roid": "T", "policy": %s`, protojson.Format(core.PolicyToProto(&p)))
}

func (s shop) customer(id string, names ...string) {
	creates := []*fsmpb.Command{s.Build("house", "contact_create", `"id": %q, "roid": "C", "email": "%[1]s@mail.test",
		"postal": [{"type": "loc", "name": "Jane Müller", "street": ["Seeweg 3"], "city": "Bern", "country_code": "CH"}]`, id)}
	for _, name := range names {
		creates = append(creates, s.Build("house", "domain_create", `"name": "%s.example", "roid": "D", "registrant": %q, "fee": {"amount_minor": 9999}`, name, id))
	}
	s.MustApply(creates...)
}

// applies makes and confirms an application, and returns the reference of its payment request.
func (s shop) applies(id, name string) string { return s.appliesAs(id, name, name+"@mail.test", "Ann") }

func (s shop) appliesAs(id, name, address, holder string) string {
	s.Do("system", "portal_request", `"id": %q, "kind": "application", "name": "%s.example", "language": "en", "address": %q,
		"holder": {"postal": {"type": "loc", "name": %q, "city": "Bern", "country_code": "CH"}}`, id, name, address, holder)
	step := s.Build("system", "mail_step", `"step": "BEGIN", "notices": [{"recipient": "request:%s", "kind": "apply", "queued_at_ms": %d}]`, id, s.Now.UnixMilli())
	step.GetMailStep().GetNotices()[0].LinkSha256 = registry.LinkHash("secret", address)
	s.MustApply(step, s.Build("system", "portal_confirm", `"id": %q, "secret": "secret"`, id))
	return registry.RequestReference(id)
}

// staff sends a command with a reason, and returns its refusal.
func (s shop) staff(verb, fields string, args ...any) error {
	c := s.Build("operator", verb, fields, args...)
	c.Reason = "test"
	results := s.Apply(c)
	s.settle()
	return fsm.ResultError(results[0])
}

// settle returns the number of ticks until nothing is left to do.
func (s shop) settle() (ticks int) {
	for hasWork := true; hasWork; ticks++ {
		s.Do("system", "tick", "")
		if s.Read(func(tx *store.ReadTx) error { hasWork = !fsm.Rules().IsSettled(tx); return nil }); ticks > 1000 {
			s.T.Fatal("the ticks come to no rest")
		}
	}
	return ticks
}

// goTo lets time pass while the books are never behind: they reach past each of the days.
func (s shop) goTo(days ...string) {
	for _, day := range days {
		var err error
		s.Now, err = time.Parse(time.DateOnly, day)
		logtest.Check(s.T, err)
		s.balances(s.Now.AddDate(0, 0, 1), 0, 0)
		s.settle()
	}
}

// balances imports a statement of one day that has no payments of interest.
func (s shop) balances(day time.Time, openingMinor, closingMinor int64) {
	s.Do("operator", "billing_import", `"days": [{"account": %q, "currency": "EUR", "day": %q, "opening_minor": %d, "closing_minor": %d}]`,
		mainAccount, day.Format(time.DateOnly), openingMinor, closingMinor)
}

// waitUntil lets the days pass one by one, without any statement.
func (s shop) waitUntil(day string) {
	for s.Now.Format(time.DateOnly) < day {
		s.Now = s.Now.AddDate(0, 0, 1)
		s.settle()
	}
}

// statement imports one payment of the amount for each reference.
func (s shop) statement(minor int64, references ...string) *fsmpb.Result {
	c := s.Build("operator", "billing_import", "")
	for n, reference := range references {
		id := fmt.Sprintf("%08d%08d", s.Index(), n)
		c.GetBillingImport().Payments = append(c.GetBillingImport().GetPayments(), &fsmpb.BankPayment{
			Id: []byte(id), Day: s.Now.Format(time.DateOnly), Currency: "EUR", AmountMinor: minor, Reference: id, CreditorReferences: []string{reference},
		})
	}
	return s.MustApply(c)
}

func (s shop) pays(minor int64, references ...string) {
	s.T.Helper()
	if result := s.statement(minor, references...); int(result.GetPaymentsBooked()) != len(references) {
		s.T.Fatalf("not all payments were booked: %v", result)
	}
	s.settle()
}

// open returns the references of the open requests.
func (s shop) open() (references []string) {
	s.Read(func(tx *store.ReadTx) error {
		for _, p := range tx.PaymentRequests(store.OpenRequests, 10_000) {
			references = append(references, p.Reference)
		}
		return nil
	})
	return references
}

// wantRequest compares the state, what is due, the balance and the totals of the documents.
func (s shop) wantRequest(reference, want string) {
	s.T.Helper()
	have := "gone"
	s.Read(func(tx *store.ReadTx) error {
		if p, found := tx.PaymentRequest(reference); found {
			r := invoice.RequestOf(tx, p)
			have = fmt.Sprintf("%s due %s left %s", r.State, r.Due, r.Balance)
			for _, i := range r.Invoices {
				have += fmt.Sprintf(", %s+%s", i.Net, i.Tax)
			}
		}
		return nil
	})
	if have != want {
		s.T.Errorf("the request is %q, want %q", have, want)
	}
}

// wantName compares the year of expiry, or "deleted" or "free".
func (s shop) wantName(name, want string) {
	s.T.Helper()
	have := "free"
	s.Read(func(tx *store.ReadTx) error {
		if d, found := tx.Domain(registry.DomainName(name + ".example")); found && d.Phase != registry.PhaseNone {
			have = "deleted"
		} else if found {
			have = d.ExpiresAt.Format("2006")
		}
		return nil
	})
	if have != want {
		s.T.Errorf("%s is %s, want %s", name, have, want)
	}
}

func (s shop) document(number string) (d *invoice.InvoiceDocument) {
	s.Read(func(tx *store.ReadTx) error {
		i, err := invoice.Find(tx, "", number)
		if err == nil {
			d, err = invoice.DocumentOf(tx, i)
		}
		return err
	})
	return d
}

func (s shop) wantIn(text string, parts ...string) {
	s.T.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			s.T.Errorf("%q is not in:\n%s", part, text)
		}
	}
}
