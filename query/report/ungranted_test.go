package report_test

import (
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// A request that has ended is no longer pendingCreate. If its addresses were published until the purge, whoever
// asked for the name would answer for a.example.
func TestEndedRequestGivesNoAddresses(t *testing.T) {
	w := newWorld(t)
	var policy registry.TLDPolicy
	w.view(func(tx *store.ReadTx) { policy = tx.TLDs()[0].Policy })
	policy.HostAttributes, policy.SacrificialDomain = true, ""
	policy.Approval = registry.StaffApproval{NeededFor: []registry.StaffNeed{registry.NeedCreate}, IsGiven: true}
	w.must("reg-1", "host_create", `"name": "ns.asked.third", "roid": "H"`)
	w.must("reg-1", "domain_create", `"name": "a.example", "roid": "D", "period_years": 1, "name_servers": ["ns.asked.third"]`)
	w.must("operator", "tld_put", `"name": "third", "roid": "T3", "policy": %s`, protojson.Format(fsm.PolicyToProto(&policy)))
	w.must("operator", "registrar_update", `"id": "reg-1", "add_tlds": ["third"]`)
	w.must("reg-1", "domain_create", `"name": "asked.third", "roid": "D", "period_years": 1,
		"host_attributes": [{"name": "ns.asked.third", "addresses": ["CQkJBw=="]}]`)
	w.must("operator", "domain_server_delete", `"name": "asked.third"`)
	w.view(func(tx *store.ReadTx) {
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
