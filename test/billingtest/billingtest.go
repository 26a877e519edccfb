// Package billingtest has the registry that the tests of billing, direct sales and invoices share.
package billingtest

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	books "cadastre/query/check"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// World is a registry with a TLD and billing settings, on 10 January 2026.
type World struct{ *logtest.Registry }

// New returns a world at the latest feature level.
func New(t testing.TB) *World { return NewAt(t, registry.MaxFeatureLevel) }

// NewAt returns a world at the feature level.
func NewAt(t testing.TB, level uint32) *World {
	start := time.Date(2026, 1, 10, 0, 0, 0, 0, time.UTC)
	w := &World{logtest.New(t, logtest.Empty(), logtest.Level(level), logtest.At(start))}
	w.Do("operator", "tld_put", `"name": "example", "roid": "T", "policy": %s`, protojson.Format(core.PolicyToProto(&registry.TLDPolicy{
		ROIDSuffix: "EX", Currency: "EUR", CreatePriceMinor: 1001, RenewPriceMinor: 703, TransferPriceMinor: 907, RestorePriceMinor: 4000,
		MinPeriodYears: 1, MaxPeriodYears: 10, AutoRenew: true, AddGraceDays: 5, RenewGraceDays: 5, AutoRenewGraceDays: 45, TransferGraceDays: 5,
		RedemptionDays: 30, PendingDeleteDays: 5, TransferPendingDays: 5, RestoreReportDays: 7, MaxNameServers: 4, MaxContacts: 3,
		ApexServers: []registry.ApexServer{{Name: "a.nic.test"}}, SOAMName: "a.nic.test", SOARName: "h.nic.test",
		SOARefreshSeconds: 1, SOARetrySeconds: 1, SOAExpireSeconds: 1, SOAMinimumSeconds: 1, ApexTTLSeconds: 1, DelegationTTLSeconds: 3600,
		PremiumNames: []registry.PremiumName{{Label: "gold", Class: "A", CreatePriceMinor: 5000, RenewPriceMinor: 2400, RestorePriceMinor: 1}},
	})))
	w.SetSettings("Registry & Co")
	return w
}

// SetSettings sets the usual billing settings, with the name of the seller.
func (w *World) SetSettings(name string) {
	w.Do("operator", "billing_settings", `"seller": {"name": %q, "street": ["Quay 1"], "city": "Arnhem", "country": "NL", "tax_number": "NL000099998B57",
		"registration_number": "12345678", "electronic_address": "0106:12345678"}, "tax": {"category": "S", "rate": 2100}, "terms_days": 14, "number_prefix": "INV-",
		"bank_accounts": [{"currency": "EUR", "iban": "NL91ABNA0417164300", "bic": "ABNANL2A"}]`, name)
}

// CloseMonth closes the present month on the first day of the next.
func (w *World) CloseMonth() {
	month := registry.MonthOf(w.Now)
	w.Now = month.End()
	w.Close(month)
}

// Close closes the month, and ticks until that is done. If it is the first, any sales before it
// count as invoiced elsewhere.
func (w *World) Close(month registry.Month) {
	skipsSales := false
	w.View(func(tx *store.ReadTx) { skipsSales = tx.SkipsSales(new(tx.Books()), month) })
	w.Do("operator", "billing_close", `"month": %q, "earlier_invoiced_elsewhere": %t`, month, skipsSales)
	for more := true; more; {
		more = w.Do("system", "tick", "").GetMoreDue()
	}
}

// Write returns what invoice.Write writes for the request.
func (w *World) Write(r invoice.Request) string {
	w.T.Helper()
	var out bytes.Buffer
	w.Read(func(tx *store.ReadTx) error { return invoice.Write(context.Background(), tx, &r, &out) })
	return out.String()
}

// Documents returns the invoices and credit notes.
func (w *World) Documents() (all []*invoice.InvoiceDocument) {
	w.Read(func(tx *store.ReadTx) error {
		list, err := invoice.List(tx, &invoice.Request{})
		for _, i := range list {
			d, err := invoice.Read(tx, "", i.Number)
			logtest.Check(w.T, err)
			all = append(all, d)
		}
		return err
	})
	return all
}

// January returns a world with a month's sales to a prepaid registrar at the standard tax rate, and
// to postpaid registrars in the other tax categories.
func January(t testing.TB) *World {
	w := New(t)
	for _, r := range [][2]string{
		{"a-prepaid", `"party": {"name": "=1+1 <b>", "street": ["A 1", "B", "C"], "postal_code": "1", "region": "R", "country": "NL", "email": "a@example.com"}`},
		{"b-reverse", `"party": {"country": "DE", "tax_number": "DE123456789"}, "tax": {"category": "AE"}, "buyer_reference": "PO 7"`},
		{"c-outside", `"party": {"name": "株式会社", "country": "JP", "tax_number": "JP1"}, "tax": {"category": "O"}, "terms_days": 30`},
		{"d-exempt", `"party": {"country": "NL"}, "tax": {"category": "E", "note": "Exempt by law"}`},
		{"e-zero", `"party": {"country": "CH", "tax_number": "123"}, "tax": {"category": "Z"}`},
	} {
		w.Do("operator", "registrar_create", `"id": %q, "roid": "R%c", "currency": "EUR", "tlds": ["example"], "credit_limit_minor": 100000`, r[0], r[0][0])
		w.Do("operator", "registrar_update", `"id": %q, "billing": {%s}`, r[0], r[1])
		w.Do(r[0], "domain_create", `"name": "%s.example", "roid": "D", "period_years": 1`, r[0])
	}
	w.Do("operator", "billing_book", `"registrar": "a-prepaid", "kind": "payment", "amount_minor": 20000, "reference": "@R-1"`)
	w.Do("a-prepaid", "domain_create", `"name": "gold.example", "roid": "D", "period_years": 1, "fee": {"amount_minor": 5000}`)
	w.Do("a-prepaid", "domain_renew", `"name": "gold.example", "period_years": 2, "current_expiry_date": "2027-01-10", "fee": {"amount_minor": 4800}`)
	w.Do("a-prepaid", "domain_create", `"name": "typo.example", "roid": "D", "period_years": 1`)
	w.Do("a-prepaid", "domain_delete", `"name": "typo.example"`)
	w.Do("operator", "billing_book", `"registrar": "a-prepaid", "kind": "fee", "amount_minor": 250, "text": "+lock"`)
	return w
}

// CheckBooks runs the checks of `cadastre check`, and fails the test for problems in the ledger. It
// also works in a test's cleanup.
func (w *World) CheckBooks() {
	w.T.Helper()
	w.Read(func(tx *store.ReadTx) error {
		return books.Run(context.WithoutCancel(w.T.Context()), tx, books.Options{}, func(p books.Problem) {
			if p.Kind == books.WrongLedger {
				w.T.Error(p.String())
			}
		})
	})
}

// JanuaryRate is an exchange rate for SetTaxes.
const JanuaryRate = `{"month": "2026-01", "currency": "EUR", "rate": "24.335"}`

// SetTaxes gives the registry a lower rate from 20 January on, and has it pay its tax in crowns.
func (w *World) SetTaxes(rates string) {
	w.Do("operator", "billing_settings", `"seller": {"name": "Registry", "country": "CZ", "tax_number": "CZ12345678", "registration_number": "12345678"},
		"tax": {"category": "S", "rate": 2100}, "tax_changes": [{"from": "2026-01-20", "tax": {"category": "S", "rate": 1000}}], "number_prefix": "INV-",
		"tax_currency": "CZK", "exchange_rates": [%s]`, rates)
}

// BankPayment returns a payment of 9 January 2026 that quotes the payment references of the
// registrars.
func BankPayment(reference string, minor int64, registrars ...registry.RegistrarID) *fsmpb.BankPayment {
	p := &fsmpb.BankPayment{
		Id: fmt.Appendf(nil, "%16s", reference), Day: "2026-01-09", Currency: "EUR", AmountMinor: minor, Reference: reference, Payer: "A Payer", Text: "A text",
	}
	for _, id := range registrars {
		p.CreditorReferences = append(p.CreditorReferences, registry.PaymentReference(id))
	}
	return p
}

// Importing returns the command with which a client would import the payments, and the planned
// outcome of each payment in words.
func (w *World) Importing(payments ...*fsmpb.BankPayment) (command *fsmpb.Command, outcomes []string) {
	w.T.Helper()
	w.Read(func(tx *store.ReadTx) error {
		c := &fsmpb.BillingImport{Payments: payments}
		plan, err := invoice.PlanImport(tx, c)
		logtest.Check(w.T, err)
		for _, p := range plan.Payments {
			outcomes = append(outcomes, p.Planned())
		}
		command = plan.Command(c)
		return nil
	})
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "operator"}
	return command, outcomes
}

// Invoiced returns a world in which the registrar acme has an unpaid invoice for January, of 100.00
// plus 21 percent tax.
func Invoiced(t testing.TB) *World {
	w := New(t)
	w.Do("operator", "registrar_create", `"id": "acme", "roid": "R", "currency": "EUR", "public": {"country_code": "NL"}`)
	w.Do("operator", "billing_book", FeeOfAcme)
	w.CloseMonth()
	return w
}

// The fields of bookings for the registrar of Invoiced.
const (
	FeeOfAcme    = `"registrar": "acme", "kind": "fee", "amount_minor": 10000, "text": "lock"`
	CreditOfAcme = `"registrar": "acme", "kind": "credit", "invoice": "INV-000001", "text": "wrong"`
)
