package cluster

import (
	"context"
	"errors"
	"time"

	"cadastre/internal/rounds"
	"cadastre/registry"
)

// Linearizable returns once the local state holds everything that was acknowledged
// anywhere in the cluster before the call. Concurrent callers share rounds. The error is a
// *registry.Error of CodeUnavailable, or ctx's own.
func (f *Forwarder) Linearizable(ctx context.Context) error {
	if local := localConnFromContext(ctx); local != nil && local.ReadsLocally {
		return nil
	}
	asked := time.Now()
	round := f.rounds.Join()
	select {
	case <-round.Done():
	case <-ctx.Done():
		return ctx.Err()
	}
	index, err := round.Result()
	if errors.Is(err, rounds.ErrStopped) {
		return errStopping()
	}
	if err != nil {
		return err
	}
	if err := f.raft.WaitApplied(ctx, index); err != nil {
		return err
	}
	f.fresh.note(asked)
	return nil
}

func errStopping() error {
	return &registry.Error{Code: registry.CodeUnavailable, Reason: "the node is stopping"}
}
