package check_test

import (
	"fmt"
	"slices"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// These tests make damage with the commands of feature level 5, see it listed, raise the level, and
// see it gone.

// repair requires the problems, all of them repairable, and none after the level was raised.
func (w *world) repair(want ...string) {
	w.T.Helper()
	w.settle()
	w.expect(want...)
	for _, p := range w.problems() {
		if !p.IsRepairable {
			w.T.Errorf("%s is not said to be repairable", p)
		}
	}
	w.raise()
	w.settle()
	w.expect()
}

func (w *world) balance(id registry.RegistrarID) (minor int64) {
	w.View(func(tx *store.ReadTx) { minor = tx.Balance(id).Minor() })
	return minor
}

func (w *world) host(name registry.DomainName) (host *registry.Host) {
	w.View(func(tx *store.ReadTx) { host, _ = tx.Host(name) })
	return host
}

func TestRepairGivesReservedMoneyBack(t *testing.T) {
	w := newWorld(t, 5)
	before := w.balance("reg-a")
	for i := range 300 { // more rows than one step reads
		name := registry.DomainName(fmt.Sprintf("refused%d.bank", i))
		w.do("reg-a", "domain_create", `{"name": %q}`, name)
		w.decide(name, false)
	}
	w.do("reg-a", "domain_create", `{"name": "waits.bank"}`)
	w.do("reg-a", "domain_create", `{"name": "purged.bank", "period_years": 10}`)
	w.do("reg-a", "domain_create", `{"name": "deleted.bank", "period_years": 2}`)
	w.do("clerk", "domain_server_delete", `{"name": "purged.bank", "now": true}`)
	w.do("clerk", "domain_server_delete", `{"name": "deleted.bank"}`)
	w.repair("stranded-reservation: domain purged.bank", "stale-proposal: proposal 302", "stale-pending-change: domain deleted.bank")
	if paid := before - w.balance("reg-a"); paid != 1000 {
		t.Errorf("the registrar is %d short, want the 1000 for the name that waits", paid)
	}
	if w.domain("deleted.bank") != nil || w.domain("waits.bank").Pending == nil {
		t.Error("the name that nobody paid for is there, or the one that waits is not")
	}
}

// A refusal in the same entry as the last step of the repair must not be paid back twice.
func TestRepairSeesReleasesOfItsOwnEntry(t *testing.T) {
	w := newWorld(t, 5)
	before := w.balance("reg-a")
	w.do("reg-a", "domain_create", `{"name": "waits.bank"}`)
	w.do("operator", "feature_level_raise", `{"level": %d}`, registry.MaxFeatureLevel)
	entry := []*fsmpb.Command{w.command("clerk", "approval_decide", `{"number": 1, "approve": false}`)}
	w.MustApply(append(entry, slices.Repeat([]*fsmpb.Command{w.command("system", "tick", "{}")}, 10)...)...)
	w.View(func(tx *store.ReadTx) {
		if tx.IsRepairing() {
			t.Fatal("the repair has not finished within the entry")
		}
	})
	if after := w.balance("reg-a"); after != before {
		t.Errorf("the balance was %d and is %d", before, after)
	}
}

// leaveHost leaves ns.NAME of reg-a below a name that was refused.
func (w *world) leaveHost(name registry.DomainName, users int) {
	w.do("reg-a", "domain_create", `{"name": %q}`, name)
	w.do("reg-a", "host_create", `{"name": "ns.%s", "addresses": ["wAACBQ=="]}`, name)
	for i := range users {
		w.do("reg-a", "domain_create", `{"name": "%s%d.example", "name_servers": ["ns.%s"]}`, name.FirstLabel(), i, name)
	}
	w.settle()
	w.decide(name, false)
	w.passDays(1)
}

func TestRepairOfOrphanedHosts(t *testing.T) {
	w := newWorld(t, 5)
	w.leaveHost("gone.bank", 150) // more than one step changes
	w.leaveHost("unused.bank", 0)
	w.leaveHost("taken.bank", 1)
	w.leaveHost("chosen.bank", 0)
	w.do("reg-b", "domain_create", `{"name": "taken.bank"}`)
	w.do("reg-b", "domain_create", `{"name": "chosen.bank", "name_servers": ["ns.chosen.bank"]}`)
	w.decide("taken.bank", true)
	w.decide("chosen.bank", true)
	w.do("reg-b", "host_create", `{"name": "own.taken.bank", "addresses": ["wAACBg=="]}`)
	w.repair("orphaned-host: host ns.gone.bank", "orphaned-host: host ns.unused.bank", "foreign-host: host ns.taken.bank", "foreign-host: host ns.chosen.bank",
		"wrong-zone: ns.gone.bank in the zone .bank")
	for _, name := range []registry.DomainName{"ns.gone.bank", "ns.unused.bank", "ns.taken.bank"} {
		if w.host(name) != nil {
			t.Errorf("%s is still there", name)
		}
	}
	for _, name := range []registry.DomainName{"gone0.example", "gone149.example", "taken0.example"} {
		if servers := w.domain(name).NameServers; len(servers) != 1 || !servers[0].IsBelow("kept.bank") || w.host(servers[0]).Sponsor != "reg-a" {
			t.Errorf("%s has the name servers %v, want reg-a's below the sacrificial domain", name, servers)
		}
	}
	if w.host("own.taken.bank") == nil || w.host("ns.chosen.bank").Sponsor != "reg-b" {
		t.Error("the new holder has lost a host")
	}
}

func TestRepairWithoutASacrificialDomain(t *testing.T) {
	w := newWorld(t, 5)
	w.do("operator", "tld_put", policyJSON, "old", `"approval": {"needed_for": [1]}, "no_sacrificial_domain": true`)
	w.leaveHost("gone.old", 1)
	w.repair("orphaned-host: host ns.gone.old", "wrong-zone: ns.gone.old in the zone .old")
	if servers := w.domain("gone0.example").NameServers; len(servers) != 0 {
		t.Errorf("still delegated to %v", servers)
	}
}

func TestRepairEndsAFormerSponsorsUpdate(t *testing.T) {
	w := newWorld(t, 5)
	w.do("reg-a", "host_create", `{"name": "ns.elsewhere.test"}`)
	w.do("reg-a", "domain_create", `{"name": "seized.bank"}`)
	w.decide("seized.bank", true)
	w.do("reg-a", "domain_update", `{"name": "seized.bank", "add_name_servers": ["ns.elsewhere.test"]}`)
	w.do("clerk", "domain_server_transfer", `{"name": "seized.bank", "to": "reg-b"}`)
	w.repair("stale-pending-change: domain seized.bank")
	if d := w.domain("seized.bank"); d.Pending != nil || d.HasNameServers() {
		t.Errorf("the name is %+v", d)
	}
	w.View(func(tx *store.ReadTx) {
		queue := tx.PollQueue("reg-a")
		if last, _ := tx.PollMessage("reg-a", queue.Head+queue.Count-1); last.Kind != registry.PollDecision || !last.IsRefused {
			t.Errorf("the former registrar's last message is %+v", last)
		}
	})
}

func TestRepairBringsDroppedProposalsBack(t *testing.T) {
	w := newWorld(t, 5)
	w.do("reg-a", "host_create", `{"name": "ns.elsewhere.test"}`)
	w.do("reg-a", "domain_create", `{"name": "changed.bank"}`)
	w.decide("changed.bank", true)
	w.do("reg-a", "domain_update", `{"name": "changed.bank", "add_name_servers": ["ns.elsewhere.test"]}`)
	w.do("reg-a", "domain_create", `{"name": "new.bank"}`)
	w.write(func(tx *store.Tx) { // what 10 000 further proposals did
		for range 3 {
			tx.AddProposal(&registry.Proposal{State: registry.ProposalRefused}, 3)
		}
	})
	w.repair("missing-proposal: domain changed.bank", "missing-proposal: domain new.bank")
	w.decide("changed.bank", true)
	w.decide("new.bank", true)
	if changed, created := w.domain("changed.bank"), w.domain("new.bank"); !changed.HasNameServers() || created == nil || created.Pending != nil {
		t.Errorf("after the approvals: %+v and %+v", changed, created)
	}
}

func TestRepairKeepsAPaidTerm(t *testing.T) {
	w := newWorld(t, 5)
	w.do("reg-a", "domain_create", `{"name": "won.old"}`)
	w.passDays(370)
	w.do("clerk", "case_open", `{"id": "C-1", "type": "udrp", "names": ["won.old"]}`)
	w.do("clerk", "case_act", `{"id": "C-1", "renew": true}`)
	w.repair("stale-expiry: domain won.old")
	w.passDays(100)
	if d := w.domain("won.old"); d == nil || d.Phase != registry.PhaseNone {
		t.Errorf("within its paid term the name is %+v", d)
	}
}

func TestRepairDropsMalformedDSRecords(t *testing.T) {
	const ds = `{"key_tag": %d, "algorithm": 13, "digest_type": 2, "digest": "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA%s"}`
	w := newWorld(t, 5)
	w.do("reg-a", "domain_create", `{"name": "seized.example"}`)
	w.do("clerk", "case_open", `{"id": "C-1", "type": "urs", "names": ["seized.example"]}`)
	w.do("clerk", "case_act", `{"id": "C-1", "redirect": {"names": ["ns.elsewhere.test"]}, "ds": [`+ds+`, `+ds+`]}`, 1, "AA==", 2, "AAA=")
	w.repair("invalid-ds: case C-1", "invalid-ds: domain seized.example")
	if kept := w.domain("seized.example").Redirect.DS; len(kept) != 1 || kept[0].KeyTag != 2 {
		t.Errorf("the redirect has %v", kept)
	}
}

func TestRepairOfAHostWithAFormerParent(t *testing.T) {
	w := newWorld(t, 5)
	w.do("reg-a", "host_create", `{"name": "ns.one.co.test"}`)
	for _, tld := range []string{"test", "co.test"} {
		put := w.command("operator", "tld_put", policyJSON, tld, `"no_sacrificial_domain": true`)
		put.GetTldPut().Roid = fmt.Sprint("T", len(tld))
		w.MustApply(put)
		w.settle()
	}
	w.repair("wrong-index: host ns.one.co.test")
}

// A transfer that a change limit held for staff left the due index wrong, if staff had less time to
// answer than the losing registrar.
func TestRepairOfTheDueIndex(t *testing.T) {
	const code = `{"salt": "c2FsdC1vbmU=", "hash": "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc="}`
	w := newWorld(t, 5)
	w.do("operator", "tld_put", policyJSON, "old", `"approval": {"days": 3}, "no_sacrificial_domain": true`)
	for _, name := range []string{"first.old", "second.old"} {
		w.do("reg-a", "domain_create", `{"name": %q, "auth_info": %s}`, name, code)
		w.do("reg-b", "domain_transfer_request", `{"name": %q, "auth_proof": %s}`, name, code)
	}
	w.do("operator", "registrar_update", `{"id": "reg-a", "change_limit": 1}`)
	w.do("reg-a", "domain_transfer_approve", `{"name": "first.old"}`)
	w.do("reg-a", "domain_transfer_approve", `{"name": "second.old"}`)
	w.repair("wrong-index: domain second.old")
	w.passDays(4)
	if d := w.domain("second.old"); d.Pending != nil || d.Transfer.IsPending() {
		t.Errorf("after the time for staff is over: %+v", d)
	}
	w.expect()
}
