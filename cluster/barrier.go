package cluster

import (
	"context"
	"errors"
	"time"

	"cadastre/internal/rounds"
	"cadastre/registry"
)

// catchUpGrace is how long a read that has waited for a leader until the last moment may still wait
// for its node to apply the log.
const catchUpGrace = 2 * time.Second

// Linearizable returns once the local state holds everything that was acknowledged
// anywhere in the cluster before the call. Concurrent callers share rounds. However long ctx
// lasts, it waits no longer than the hold for a leader and catchUpGrace together. The error is a
// *registry.Error of CodeUnavailable, or ctx's own.
func (f *Forwarder) Linearizable(ctx context.Context) error {
	if local := localConnFromContext(ctx); local != nil && local.ReadsLocally {
		return nil
	}
	asked := time.Now()
	longest := f.hold + catchUpGrace
	timer := time.NewTimer(longest)
	defer timer.Stop()
	round := f.rounds.Join()
	select {
	case <-round.Done():
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return gaveUp(false, context.DeadlineExceeded)
	}
	index, err := round.Result()
	if errors.Is(err, rounds.ErrStopped) {
		return errStopping()
	}
	if err != nil {
		return err
	}
	// Most reads find the index applied, and a context for each of them would cost an EPP check 4%.
	if f.raft.AppliedIndex() < index {
		bounded, cancel := context.WithDeadline(ctx, asked.Add(longest))
		defer cancel()
		if err := f.raft.WaitApplied(bounded, index); err != nil {
			return err
		}
	}
	f.fresh.note(asked)
	return nil
}

func errStopping() error {
	return &registry.Error{Code: registry.CodeUnavailable, Reason: "the node is stopping"}
}
