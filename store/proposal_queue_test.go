package store_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestRegistrarDisplacesOnlyItsOwnEndedProposals(t *testing.T) {
	const flood, kept = 10_000, 2000
	st := open(t, t.TempDir())
	write(t, st, 1, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.LevelSharedBounds)
		tx.AddProposal(&registry.Proposal{Author: "busy", State: registry.ProposalVoid}, 0)
		tx.AddProposal(&registry.Proposal{Author: "quiet", Group: registry.ApproveRegistration, State: registry.ProposalVoid}, 0)
		for range flood {
			tx.AddProposal(&registry.Proposal{Author: "busy", Group: registry.ApproveRegistration, State: registry.ProposalVoid}, 0)
		}
	})
	view(t, st, func(tx *store.ReadTx) {
		for number, want := range map[uint64]bool{1: true, 2: true, 3: false, 2 + flood - kept: false, 3 + flood - kept: true} {
			if _, found := tx.Proposal(number); found != want {
				t.Errorf("proposal %d is kept: %v", number, found)
			}
		}
	})
}

func TestUpgradeKeepsAllEndedRequests(t *testing.T) {
	st := open(t, t.TempDir())
	write(t, st, 1, func(tx *store.Tx) {
		tx.SetFeatureLevel(5)
		for range 2500 {
			tx.AddProposal(&registry.Proposal{Author: "busy", Group: registry.ApproveRegistration, State: registry.ProposalVoid}, 10_000)
		}
		tx.SetFeatureLevel(registry.LevelSharedBounds)
		tx.BeginProposalQueues()
		if _, found := tx.Proposal(1); !found {
			t.Error("the oldest request is forgotten")
		}
	})
}
