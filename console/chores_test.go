package console

import (
	"testing"
	"time"

	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

func TestChoresAreWhatCanStillBeDecided(t *testing.T) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	now := time.Date(2027, 3, 16, 12, 0, 0, 0, time.UTC)
	err = st.Update(func(tx *store.Tx) error {
		tx.SetLeaderNow(now)
		add := func(state registry.ProposalState, age time.Duration) {
			tx.AddProposal(&registry.Proposal{Group: registry.ApproveHold, State: state, At: now.Add(-age)}, 2*maxProposalsScanned)
		}
		for range maxProposalsScanned {
			add(registry.ProposalApproved, 0)
		}
		add(registry.ProposalWaits, 8*24*time.Hour) // lapsed after seven days
		add(registry.ProposalWaits, 4*time.Hour)
		add(registry.ProposalUrgent, 3*time.Hour)
		tx.Keep()
		return nil
	})
	var unconfirmed, waiting []task
	if err == nil {
		staff := visible.NewViewer(t.Context(), &registry.Person{Name: "ann"}, nil, "n1")
		err = st.View(func(tx *store.ReadTx) error { unconfirmed, waiting = proposalTasks(tx, staff.In(tx)); return nil })
	}
	if err != nil {
		t.Fatal(err)
	}
	if len(unconfirmed) != 1 || unconfirmed[0].Text != "1 change was made at once and is not confirmed, the oldest for 3 hours." {
		t.Errorf("unconfirmed: %v", unconfirmed)
	}
	if len(waiting) != 1 || waiting[0].Text != "1 change waits for a second person, the oldest for 4 hours." {
		t.Errorf("waiting: %v", waiting)
	}
}
