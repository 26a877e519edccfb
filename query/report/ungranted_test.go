package report_test

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/core"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// newReviewingWorld has a TLD "third" whose creates wait for review, and a name that uses ns.asked.third.
func newReviewingWorld(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	var policy registry.TLDPolicy
	w.View(func(tx *store.ReadTx) { policy = tx.TLDs()[0].Policy })
	policy.HostAttributes, policy.SacrificialDomain = true, ""
	policy.Approval = registry.StaffApproval{NeededFor: []registry.StaffNeed{registry.NeedCreate}, IsGiven: true}
	w.Do("reg-1", "host_create", `"name": "ns.asked.third", "roid": "H"`)
	w.Do("reg-1", "domain_create", `"name": "a.example", "roid": "D", "period_years": 1, "name_servers": ["ns.asked.third"]`)
	w.Do("staff", "tld_put", `"name": "third", "roid": "T3", "policy": %s`, protojson.Format(core.PolicyToProto(&policy)))
	w.Do("staff", "registrar_update", `"id": "reg-1", "add_tlds": ["third"]`)
	return w
}

// A request that was never granted is no domain, also if a host below it makes its end take the way of a purge.
func TestLapsedRequestIsNoDeletion(t *testing.T) {
	w := newReviewingWorld(t)
	w.Do("reg-1", "domain_create", `"name": "asked.third", "roid": "D", "period_years": 1`)
	var roid registry.ROID
	w.View(func(tx *store.ReadTx) { d, _ := tx.Domain("asked.third"); roid = d.ROID })
	w.pass(date("2026-01-31")) // nobody decides within 14 days
	w.View(func(tx *store.ReadTx) {
		wasPurged := false
		tx.History(roid, func(v *store.Version) bool {
			wasPurged = wasPurged || (!v.Deleted && v.Domain().Statuses.Has(registry.StatusPendingDelete))
			return true
		})
		if !wasPurged || tx.HasDomain("asked.third") {
			t.Fatal("the request did not end by a purge")
		}
		tx.RemovedNames(registry.MonthOf(w.Now), func(tld registry.DomainName, count uint64) { t.Errorf("%d names left %s", count, tld) })
	})
	rows := w.rows(report.Request{Kind: report.Transactions, TLD: "third", Month: report.MonthOf(w.Now)})
	for _, column := range []string{"total-domains", "deleted-domains-grace", "deleted-domains-nograce"} {
		if got := rows[len(rows)-1][slices.Index(rows[0], column)]; got != "0" {
			t.Errorf("%s is %s, want 0", column, got)
		}
	}
}

// A request that has ended is no longer pendingCreate. If its addresses were published until the purge, whoever
// asked for the name would answer for a.example.
func TestEndedRequestGivesNoAddresses(t *testing.T) {
	w := newReviewingWorld(t)
	w.Do("reg-1", "domain_create", `"name": "asked.third", "roid": "D", "period_years": 1,
		"host_attributes": [{"name": "ns.asked.third", "addresses": ["CQkJBw=="]}]`)
	w.Do("staff", "domain_server_delete", `"name": "asked.third"`)
	w.View(func(tx *store.ReadTx) {
		user, _ := tx.Domain("a.example")
		if d, found := tx.Domain("asked.third"); !found || d.Phase != registry.PhasePendingDelete || !user.IsDelegated() {
			t.Fatal("the request does not wait for its purge, or its name server is not in use")
		}
		tld, _ := tx.TLD("third")
		if records := zone.Content(tx, tld, "ns.asked.third", 1); len(records) > 0 {
			t.Errorf("the zone has %v", records)
		}
	})
}
