package fsm_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// undoSoFar returns an undo of what reg-a has done in this moment, and lets a minute pass.
func (s scenario) undoSoFar() string {
	undo := fmt.Sprintf(`{"undo": {"actor": "reg-a", "since_ms": %d, "until_ms": %[1]d}}`, s.now.UnixMilli())
	s.now = s.now.Add(time.Minute)
	return undo
}

func (s scenario) wantNoHost(name registry.DomainName) {
	s.t.Helper()
	s.view(func(tx *store.ReadTx) { want(s, "there is a host "+string(name), tx.HasHost(name), false) })
}

func TestUndoFollowsARenamedHost(t *testing.T) {
	for _, isNameTaken := range []bool{false, true} {
		t.Run(fmt.Sprint(isNameTaken), func(t *testing.T) {
			s, _ := newUndoScenario(t, 1)
			s.do(`reg-a domain_update {"name": "n0.example", "add_ds": %s}`, dsOfKey(1))
			s.passDays(1)
			s.pointToThief("n0.example")
			s.do(`reg-a domain_update {"name": "n0.example", "remove_all_ds": true, "add_ds": %s}`, dsOfKey(666))
			undo := s.undoSoFar()
			s.do(`reg-a host_update {"name": "a.host.net", "new_name": "c.host.net"}`)
			if s.do(`reg-a host_update {"name": "c.host.net", "new_name": "d.host.net"}`); isNameTaken {
				s.do(`reg-b host_create {"name": "a.host.net"}`)
			}
			s.runPlan(undo, "n0 changed")
			s.wantDelegation("n0.example", "[d.host.net b.host.net] []")
			if want(s, "the key", s.domain("n0.example").DS[0].KeyTag, 1); !isNameTaken {
				s.wantNoHost("a.host.net")
			}
			s.view(func(tx *store.ReadTx) {
				again, err := s.previewIn(tx, "ann", undo)
				want(s, "the error", err, nil)
				want(s, "a second undo", again.Counts(), registry.PlanCounts{Unchanged: 1})
			})
		})
	}
}

func TestUndoShowsTheRenameThatItFollows(t *testing.T) {
	s, _ := newUndoScenario(t, 1)
	s.pointToThief("n0.example")
	undo := s.undoSoFar()
	s.do(`reg-a host_update {"name": "a.host.net", "new_name": "c.host.net"}`)
	s.view(func(tx *store.ReadTx) {
		draft, err := s.previewIn(tx, "ann", undo)
		want(s, "the error", err, nil)
		from, to := core.RenameOfPart(tx, draft.Items[0].GetParts()[1])
		want(s, "the rename", from+" "+to, "a.host.net c.host.net")
	})
}

func TestUndoListsANameWhoseRenamedHostIsInDoubt(t *testing.T) {
	for name, after := range map[string][]string{
		"reg-b": {`reg-b host_update {"name": "old.host.net", "new_name": "new.host.net"}`},
		"reg-a": {`reg-a host_update {"name": "old.host.net", "new_name": "new.host.net"}`, `reg-a host_delete {"name": "new.host.net"}`},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := newUndoScenario(t, 2)
			s.do(`%s host_create {"name": "old.host.net"}`, name)
			s.do(`reg-a domain_update {"name": "n0.example", "add_name_servers": ["old.host.net"]}`)
			s.passDays(1)
			s.do(`reg-a domain_update {"name": "n0.example", "remove_name_servers": ["old.host.net"]}`)
			s.pointToThief("n1.example")
			undo := s.undoSoFar()
			s.doAll(after)
			s.runPlan(undo, "n0 partly renamed_host:conflict", "n1 changed")
			s.wantDelegation("n0.example", "[a.host.net b.host.net old.host.net] []")
		})
	}
}

func TestUndoFollowsNoRenameOfItsActor(t *testing.T) {
	s, _ := newUndoScenario(t, 1)
	s.do(`operator person_set {"name": "tom", "registrar": "reg-a", "roles": [%d]}`, registry.TechnicalRole)
	undo := s.undoFromNow("tom")
	s.do(`tom@reg-a domain_update {"name": "n0.example", "remove_name_servers": ["a.host.net"], "add_name_servers": ["ns.thief.net"]}`)
	s.do(`reg-a host_update {"name": "a.host.net", "new_name": "c.host.net"}`)
	s.do(`tom@reg-a host_update {"name": "c.host.net", "new_name": "second.thief.net"}`)
	s.runPlan(undo, "c.host.net changed", "n0 changed")
	s.wantDelegation("n0.example", "[c.host.net b.host.net] []")
}

// A rename rewrites the name's servers, but is nobody's decision for the thief's among them.
func TestUndoBringsBackNothingThatTheActorAdded(t *testing.T) {
	for servers, between := range map[string]string{
		"[c.host.net b.host.net] []": `reg-a host_update {"name": "a.host.net", "new_name": "c.host.net"}`,
		"[a.host.net b.host.net] []": `reg-a domain_update {"name": "n0.example", "remove_name_servers": ["a.host.net"]}`,
	} {
		t.Run(servers, func(t *testing.T) {
			s, _ := newUndoScenario(t, 1)
			s.do(`operator person_set {"name": "tom", "registrar": "reg-a", "roles": [%d]}`, registry.TechnicalRole)
			undo := s.undoFromNow("tom")
			s.do(`tom@reg-a domain_update {"name": "n0.example", "add_name_servers": ["ns.thief.net"], "add_ds": %s}`, dsOfKey(666))
			s.doAll([]string{between, `tom@reg-a host_create {"name": "ns2.thief.net"}`})
			s.do(`reg-a domain_update {"name": "n0.example", "add_ds": %s}`, dsOfKey(1))
			s.do(`tom@reg-a domain_update {"name": "n0.example", "add_name_servers": ["ns2.thief.net"], "add_ds": %s}`, dsOfKey(667))
			s.runPlan(undo, "ns2.thief.net left new", "n0 partly name_servers:conflict ds:conflict")
			s.wantDelegation("n0.example", servers)
			want(s, "the DS records", len(s.domain("n0.example").DS), 0)
		})
	}
}
