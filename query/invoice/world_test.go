package invoice_test

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// world is a state machine with a TLD and billing settings, on 10 January 2026.
type world struct {
	t       testing.TB
	store   *store.Store
	machine *fsm.Machine
	now     time.Time
	index   uint64
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newWorld(t testing.TB) *world { return newWorldAt(t, registry.MaxFeatureLevel) }

func newWorldAt(t testing.TB, level uint32) *world {
	st, err := store.Open(store.InMemory)
	check(t, err)
	t.Cleanup(func() { _ = st.Close() })
	w := &world{t: t, store: st, machine: fsm.New(st), now: time.Date(2026, 1, 10, 0, 0, 0, 0, time.UTC)}
	w.must("operator", "feature_level_raise", `"level": %d`, level)
	w.must("operator", "tld_put", `"name": "example", "roid": "T", "policy": %s`, protojson.Format(core.PolicyToProto(&registry.TLDPolicy{
		ROIDSuffix: "EX", Currency: "EUR", CreatePriceMinor: 1001, RenewPriceMinor: 703, TransferPriceMinor: 907, RestorePriceMinor: 4000,
		MinPeriodYears: 1, MaxPeriodYears: 10, AutoRenew: true, AddGraceDays: 5, RenewGraceDays: 5, AutoRenewGraceDays: 45, TransferGraceDays: 5,
		RedemptionDays: 30, PendingDeleteDays: 5, TransferPendingDays: 5, RestoreReportDays: 7, MaxNameServers: 4, MaxContacts: 3,
		ApexServers: []registry.ApexServer{{Name: "a.nic.test"}}, SOAMName: "a.nic.test", SOARName: "h.nic.test",
		SOARefreshSeconds: 1, SOARetrySeconds: 1, SOAExpireSeconds: 1, SOAMinimumSeconds: 1, ApexTTLSeconds: 1, DelegationTTLSeconds: 3600,
		PremiumNames: []registry.PremiumName{{Label: "gold", Class: "A", CreatePriceMinor: 5000, RenewPriceMinor: 2400, RestorePriceMinor: 1}},
	})))
	w.setSettings("Registry & Co")
	return w
}

func (w *world) setSettings(name string) {
	w.must("operator", "billing_settings", `"seller": {"name": %q, "street": ["Quay 1"], "city": "Arnhem", "country": "NL", "tax_number": "NL000099998B57",
		"registration_number": "12345678", "electronic_address": "0106:12345678"}, "tax": {"category": "S", "rate": 2100}, "terms_days": 14, "number_prefix": "INV-",
		"bank_accounts": [{"currency": "EUR", "iban": "NL91ABNA0417164300", "bic": "ABNANL2A"}]`, name)
}

// command makes one whose fields are written in JSON.
func (w *world) command(actor, verb, fields string, args ...any) *fsmpb.Command {
	c := &fsmpb.Command{}
	check(w.t, protojson.Unmarshal(fmt.Appendf(nil, `{%q: {%s}}`, verb, fmt.Sprintf(fields, args...)), c))
	kind, isRegistry := map[string]fsmpb.ActorKind{
		"operator": fsmpb.ActorKind_ACTOR_KIND_OPERATOR, "system": fsmpb.ActorKind_ACTOR_KIND_SYSTEM, "offline": fsmpb.ActorKind_ACTOR_KIND_OFFLINE,
	}[actor]
	if !isRegistry {
		kind = fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	}
	c.Actor = &fsmpb.Actor{Kind: kind, Id: actor}
	return c
}

// entry puts the commands into the next entry of the log.
func (w *world) entry(commands ...*fsmpb.Command) fsm.Entry {
	w.t.Helper()
	data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: w.now.UnixMilli(), Commands: commands})
	check(w.t, err)
	w.index++
	return fsm.Entry{Index: w.index, Term: 1, Data: data}
}

// apply puts the commands into one entry, and returns the result of the last.
func (w *world) apply(commands ...*fsmpb.Command) (last *fsmpb.Result) {
	w.t.Helper()
	results, _ := w.machine.Apply([]fsm.Entry{w.entry(commands...)})
	for _, last = range results[0] {
		check(w.t, fsm.ResultError(last))
	}
	return last
}

func (w *world) must(actor, verb, fields string, args ...any) *fsmpb.Result {
	w.t.Helper()
	return w.apply(w.command(actor, verb, fields, args...))
}

func (w *world) view(fn func(tx *store.ReadTx) error) {
	w.t.Helper()
	check(w.t, w.store.View(fn))
}

// closeMonth closes the present month on the first day of the next.
func (w *world) closeMonth() {
	month := registry.MonthOf(w.now)
	w.now = month.End()
	w.close(month)
}

func (w *world) close(month registry.Month) {
	w.must("operator", "billing_close", `"month": %q`, month)
	for more := true; more; {
		more = w.must("system", "tick", "").GetMoreDue()
	}
}

func (w *world) write(r invoice.Request) string {
	w.t.Helper()
	var out bytes.Buffer
	w.view(func(tx *store.ReadTx) error { return invoice.Write(context.Background(), tx, &r, &out) })
	return out.String()
}

func (w *world) documents() (all []*invoice.InvoiceDocument) {
	w.view(func(tx *store.ReadTx) error {
		list, err := invoice.List(tx, &invoice.Request{})
		for _, i := range list {
			d, err := invoice.Read(tx, "", i.Number)
			check(w.t, err)
			all = append(all, d)
		}
		return err
	})
	return all
}

// january has a prepaid registrar at the standard rate, and postpaid ones in the other tax categories.
func january(t testing.TB) *world {
	w := newWorld(t)
	for _, r := range [][2]string{
		{"a-prepaid", `"party": {"name": "=1+1 <b>", "street": ["A 1", "B", "C"], "postal_code": "1", "region": "R", "country": "NL", "email": "a@example.com"}`},
		{"b-reverse", `"party": {"country": "DE", "tax_number": "DE123456789"}, "tax": {"category": "AE"}, "buyer_reference": "PO 7"`},
		{"c-outside", `"party": {"name": "株式会社", "country": "JP", "tax_number": "JP1"}, "tax": {"category": "O"}, "terms_days": 30`},
		{"d-exempt", `"party": {"country": "NL"}, "tax": {"category": "E", "note": "Exempt by law"}`},
		{"e-zero", `"party": {"country": "CH", "tax_number": "123"}, "tax": {"category": "Z"}`},
	} {
		w.must("operator", "registrar_create", `"id": %q, "roid": "R%c", "currency": "EUR", "tlds": ["example"], "credit_limit_minor": 100000`, r[0], r[0][0])
		w.must("operator", "registrar_update", `"id": %q, "billing": {%s}`, r[0], r[1])
		w.must(r[0], "domain_create", `"name": "%s.example", "roid": "D", "period_years": 1`, r[0])
	}
	w.must("operator", "billing_book", `"registrar": "a-prepaid", "kind": "payment", "amount_minor": 20000, "reference": "@R-1"`)
	w.must("a-prepaid", "domain_create", `"name": "gold.example", "roid": "D", "period_years": 1, "fee": {"amount_minor": 5000}`)
	w.must("a-prepaid", "domain_renew", `"name": "gold.example", "period_years": 2, "current_expiry_date": "2027-01-10", "fee": {"amount_minor": 4800}`)
	w.must("a-prepaid", "domain_create", `"name": "typo.example", "roid": "D", "period_years": 1`)
	w.must("a-prepaid", "domain_delete", `"name": "typo.example"`)
	w.must("operator", "billing_book", `"registrar": "a-prepaid", "kind": "fee", "amount_minor": 250, "text": "+lock"`)
	return w
}
