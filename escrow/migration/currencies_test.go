package migration_test

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Each deposit names the one account that pays for its TLD, and counts the others.
func TestDepositsOfTLDsInTwoCurrenciesRebuildBothAccounts(t *testing.T) {
	newRegistry := func() *world {
		w := newWorld(t, date("2026-01-10"))
		w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
		var p registry.TLDPolicy
		w.View(func(tx *store.ReadTx) { p = tx.TLDs()[0].Policy })
		p.Currency, p.SacrificialDomain = "USD", "lame-hosts.other"
		w.do("operator", "tld_put", `"name": "other", "roid": "T2", "policy": %s`, must(protojson.Marshal(core.PolicyToProto(&p))))
		return w
	}
	old, w := newRegistry(), newRegistry()
	old.do("operator", "registrar_create", `"id": "reg-a", "roid": "RA", "name": "A", "email": "a@b.test", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 20`)
	old.do("operator", "registrar_update", `"id": "reg-a", "add_currencies": ["USD"], "add_tlds": ["other"], "account_currency": "USD", "credit_limit_minor": 10`)
	old.do("reg-a", "domain_create", `"name": "one.example", "roid": "DA", "period_years": 1`)
	old.do("reg-a", "domain_create", `"name": "one.other", "roid": "DB", "period_years": 1`) // 0.10 EUR and -0.10 USD are left
	for _, tld := range []registry.DomainName{"example", "other"} {
		var text strings.Builder
		old.View(func(tx *store.ReadTx) {
			services := escrow.Services{Objects: []string{"urn:ietf:params:xml:ns:domain-1.0"}}
			summary := must(escrow.Write(t.Context(), tx, &escrow.Request{TLD: tld, Type: escrow.Full, AllRegistrars: true, EPP: services}, &text))
			wantAll(t, fmt.Sprint(summary.NotHeld), "other currencies than the TLD's 1}", "registrars' balances 2}")
		})
		file := writeFile(t, "deposit.xml", text.String())
		w.take(deposits(file), migration.Options{DryRun: true})
		w.take(deposits(file), migration.Options{})
	}
	want(t, "reg-a reg-a", w.domain("one.example").Sponsor, w.domain("one.other").Sponsor)
	w.View(func(tx *store.ReadTx) { want(t, "[{EUR 0 0} {USD 0 0}]", tx.Registrars()[0].Accounts()) })
}
