package simulation_test

import (
	"io"
	"maps"
	"slices"
	"testing"

	"cadastre/escrow"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// mostEmptyWorlds is how many worlds a short test plays, at most, to find one in which it has something to do.
const mostEmptyWorlds = 24

// TestRemovalWithNames ends random histories with the removal of their TLDs. The state must be
// consistent after each tick, and other TLDs and the revenue must not notice.
func TestRemovalWithNames(t *testing.T) {
	r, removed := newRun(flagOf[uint64]("seed"), registry.MaxFeatureLevel), uint64(0)
	r.ending = func(w *world) {
		w.books.isEnding = true
		w.settle()
		w.closeCases()
		s := &successor{world: w}
		for _, tld := range w.is.tlds.keys {
			removed += s.removeTLD(t, registry.DomainName(tld))
		}
		s.now = s.now.AddDate(0, 2, 0) // the month is settled and closed without the TLDs
		s.tickUntilIdle(t, func() {})
		w.runCheck()
	}
	worlds := uint64(sized(flagOf[int]("commands")/4000, 1))
	for number := uint64(0); number < worlds || (removed == 0 && number < mostEmptyWorlds); number++ {
		_, breaches := r.world(number, sized(stepsOfWorld/2, checkEvery), nil)
		for _, b := range breaches {
			t.Errorf("world %d: %v", number, b)
		}
	}
	if t.Logf("%d names were removed", removed); removed == 0 {
		t.Error("no TLD with names could be removed")
	}
}

func (s *successor) tickUntilIdle(t *testing.T, after func()) {
	for ticks, more := 0, true; more; ticks++ {
		result := s.apply(&fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, &fsmpb.Tick{}, "tick")
		if !succeeded(result) || ticks > 10_000 {
			t.Fatalf("tick %d: %v", ticks, result)
		}
		after()
		s.view(func(tx *store.ReadTx) { more = result.GetMoreDue() || fsm.Rules().HasWork(tx) })
	}
}

// removeTLD returns how many names went with the TLD. One with open applications or a DS record stays.
func (s *successor) removeTLD(t *testing.T, tld registry.DomainName) (names uint64) {
	const deputy = "deputy"
	approved := func(result *fsmpb.Result) *fsmpb.Result {
		if result.GetProposal() == 0 {
			return result
		}
		return s.apply(operator(deputy), &fsmpb.ApprovalDecide{Number: result.GetProposal(), Approve: true}, "approval_decide")
	}
	approved(s.apply(operator(root), &fsmpb.PersonSet{Name: deputy, Roles: numbers(registry.StaffRoles())}, "person_set"))
	approved(s.apply(operator(root), &fsmpb.ApprovalRules{Groups: []uint32{uint32(registry.ApproveTLD)}}, "approval_rules"))
	s.apply(operator(root), &fsmpb.Freeze{Tld: string(tld), On: true}, "freeze")
	s.tickUntilIdle(t, func() {})
	var deposit *fsmpb.VerifiedDeposit
	s.view(func(tx *store.ReadTx) {
		written := must(escrow.Write(t.Context(), tx, &escrow.Request{TLD: tld, Type: escrow.Full, AllRegistrars: true, Dir: t.TempDir()}, io.Discard))
		deposit = &fsmpb.VerifiedDeposit{Id: written.ID, WatermarkMs: written.Watermark.UnixMilli(), Domains: written.Counts[0].Objects}
	})
	servers, revenue := s.beside(tld)
	if result := approved(s.apply(operator(root), &fsmpb.TLDRemove{Tld: string(tld), WithAllNamesInDeposit: deposit}, "tld_remove")); !succeeded(result) {
		if t.Logf("%s stays: %v", tld, result.GetErrors()); result.GetErrors()[0].GetField() == "deposit" {
			t.Error("a fresh deposit is refused")
		}
		return 0
	}
	s.tickUntilIdle(t, s.checkObjects)
	if serversNow, revenueNow := s.beside(tld); !maps.EqualFunc(servers, serversNow, slices.Equal) || revenue != revenueNow {
		t.Errorf("the removal of %s turned %v and the revenue %d into %v and %d", tld, servers, revenue, serversNow, revenueNow)
	}
	s.view(func(tx *store.ReadTx) {
		if _, found := tx.TLD(tld); found || tx.HasNames(tld) || tx.CountPublished(tld, 1) > 0 || slices.Contains(tx.Frozen(), tld) {
			t.Errorf("something is left of %s", tld)
		}
	})
	return deposit.GetDomains()
}

// beside returns the name servers of the names of all other TLDs, and the whole revenue.
func (s *successor) beside(tld registry.DomainName) (servers map[registry.DomainName][]registry.DomainName, revenue int64) {
	servers = map[registry.DomainName][]registry.DomainName{}
	s.view(func(tx *store.ReadTx) {
		for d := range tx.EachDomain {
			if d.TLD != tld {
				servers[d.Name] = d.NameServerNames()
			}
		}
		tx.EachBalance(func(account store.Account, _ string, balance money.Amount) {
			if account == store.AccountRevenue {
				revenue = registry.Sum(revenue, balance.Minor())
			}
		})
	})
	return servers, revenue
}
