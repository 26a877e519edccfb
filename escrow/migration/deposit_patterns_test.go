package migration_test

import (
	"testing"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/registry"
	"cadastre/store"
)

// TestPatternsAndClassesSurviveDeposits rebuilds the list from a full deposit and a differential
// one, each written after the list has changed again.
func TestPatternsAndClassesSurviveDeposits(t *testing.T) {
	old := newWorld(t, date("2026-03-03"))
	old.setPolicy(func(p *registry.TLDPolicy) { p.ReservedLabels = []string{"www", "??"} })
	old.do("operator", "reserved_load", `"tld": "example", "labels": ["bank*", "gone*", "city", "later"]`)
	old.do("operator", "reserved_load", `"tld": "example", "labels": ["*casino*", "rude", "www"], "class": 2`)
	old.pass(date("2026-03-04").Add(time.Hour))
	old.do("operator", "reserved_remove", `"tld": "example", "labels": ["gone*"]`)
	old.do("operator", "reserved_load", `"tld": "example", "labels": ["later"], "class": 2`)
	old.pass(date("2026-03-05").Add(time.Hour))
	old.do("operator", "reserved_load", `"tld": "example", "labels": ["rude", "*casino*"], "class": 1`)
	full, diff := old.deposit(escrow.Full, date("2026-03-04")), old.deposit(escrow.Diff, date("2026-03-05"))
	wantSchema(t, full, diff)
	for list, files := range map[string][]string{
		"[{*casino* blocked} {?? reserved} {bank* reserved} {city reserved} {gone* reserved} {later reserved} {rude blocked} {www blocked}]": {full},
		"[{*casino* blocked} {?? reserved} {bank* reserved} {city reserved} {later blocked} {rude blocked} {www blocked}]":                   {diff, full},
	} {
		w := newWorld(t, old.now())
		w.take(deposits(files...), migration.Options{})
		var entries []registry.ReservedLabel
		w.View(func(tx *store.ReadTx) {
			tx.EachReserved("example", "", func(e registry.ReservedLabel) bool { entries = append(entries, e); return true })
		})
		want(t, list, entries)
	}
}

// TestReservationsOfRegisteredNamesSurviveDeposits reserves labels before and after their names are
// registered. The differential deposit has no new version of either name.
func TestReservationsOfRegisteredNamesSurviveDeposits(t *testing.T) {
	old := newWorld(t, date("2026-03-03"))
	old.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	old.enable("registrar-a")
	for _, label := range []string{"army", "police", "rude", "shop"} {
		old.do("registrar-a", "domain_create", `"name": "%s.example", "roid": "x"`, label)
	}
	old.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired, p.ReservedLabels = false, []string{"army"} })
	old.do("operator", "reserved_load", `"tld": "example", "labels": ["police", "shop"]`)
	old.pass(date("2026-03-04").Add(time.Hour))
	old.do("operator", "reserved_remove", `"tld": "example", "labels": ["shop"]`)
	old.do("operator", "reserved_load", `"tld": "example", "labels": ["rude"], "class": 2`)
	old.pass(date("2026-03-05").Add(time.Hour))
	full, diff := old.deposit(escrow.Full, date("2026-03-04")), old.deposit(escrow.Diff, date("2026-03-05"))
	wantSchema(t, full, diff)
	for list, files := range map[string][]string{
		"[{army reserved} {police reserved} {shop reserved}] 4": {full},
		"[{army reserved} {police reserved} {rude blocked}] 4":  {diff, full},
	} {
		w := newWorld(t, old.now())
		w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
		summary := w.take(deposits(files...), migration.Options{}, "the label is")
		var entries []registry.ReservedLabel
		w.View(func(tx *store.ReadTx) {
			tx.EachReserved("example", "", func(e registry.ReservedLabel) bool { entries = append(entries, e); return true })
		})
		want(t, list, entries, summary.Domains.Created)
	}
}
