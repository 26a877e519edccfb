package cluster

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/internal/panics"
	"cadastre/registry"
	"cadastre/test/clustertest"
)

// hangingDisk is a node that applies nothing.
type hangingDisk struct{ *fakeRaft }

func (hangingDisk) WaitApplied(ctx context.Context, _ uint64) error {
	<-ctx.Done()
	return &registry.Error{Code: registry.CodeUnavailable, Err: ctx.Err()}
}

// A list may take hours, but must not wait that long before it begins. A command that gives up after
// 45 seconds must have the node's reason by then.
func TestLinearizableEndsWhateverTheCallersTimeout(t *testing.T) {
	for _, timeout := range []time.Duration{45 * time.Second, time.Minute, 6 * time.Hour} {
		for _, leaderAfter := range []time.Duration{0, 29 * time.Second, time.Hour} {
			synctest.Test(t, func(t *testing.T) {
				group := &fakeGroup{index: 1}
				f := NewForwarder(ForwarderConfig{NodeID: "n1", Raft: hangingDisk{&fakeRaft{group: group, id: "n1"}}, Panics: panics.New(clustertest.Logger(t))})
				stop := clustertest.Background(t, "forwarder", f.Run)
				defer stop()
				election := time.AfterFunc(leaderAfter, func() { group.setLeader("n1") })
				defer election.Stop()
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				began := time.Now()
				err := f.Linearizable(ctx)
				if took := time.Since(began); !errors.Is(err, registry.CodeUnavailable) || took < 30*time.Second || took > 32*time.Second {
					t.Errorf("with a timeout of %s and a leader after %s, the wait ends after %s with %v", timeout, leaderAfter, took, err)
				}
			})
		}
	}
}

// A round has to wait for its start while too many are under way. Without Run, it waits for ever.
func TestLinearizableEndsIfItsRoundDoesNotStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := NewForwarder(ForwarderConfig{NodeID: "n1", Raft: &fakeRaft{group: &fakeGroup{}, id: "n1"}})
		ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second)
		defer cancel()
		began := time.Now()
		err := f.Linearizable(ctx)
		if took := time.Since(began); !errors.Is(err, registry.CodeUnavailable) || took != 32*time.Second {
			t.Errorf("the wait ends after %s with %v", took, err)
		}
	})
}
