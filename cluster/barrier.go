package cluster

import (
	"cmp"
	"context"
	"errors"
	"time"

	"cadastre/internal/rounds"
	"cadastre/registry"
)

// catchUpGrace is how long a read that has waited for a leader until the last moment may still wait
// for its node to apply the log.
const catchUpGrace = 2 * time.Second

// nearDeadline is the longest time left with which a caller's own deadline bounds its wait well enough.
// That of an EPP command is such a deadline, and a second timer would cost each check 4% more.
const nearDeadline = time.Minute

// Linearizable returns once the local state holds everything that was acknowledged
// anywhere in the cluster before the call. Concurrent callers share rounds. Unless ctx has a
// nearDeadline, it waits no longer than the hold for a leader and catchUpGrace together. The error is a
// *registry.Error of CodeUnavailable, or ctx's own.
func (f *Forwarder) Linearizable(ctx context.Context) error {
	if local := localConnFromContext(ctx); local != nil && local.ReadsLocally {
		return nil
	}
	asked := time.Now()
	bounded := ctx
	if deadline, ok := ctx.Deadline(); !ok || deadline.Sub(asked) > nearDeadline {
		var cancel context.CancelFunc
		bounded, cancel = context.WithTimeout(ctx, f.hold+catchUpGrace)
		defer cancel()
	}
	round := f.rounds.Join()
	select {
	case <-round.Done():
	case <-bounded.Done():
		return cmp.Or(ctx.Err(), gaveUp(false, bounded.Err()))
	}
	index, err := round.Result()
	if errors.Is(err, rounds.ErrStopped) {
		return errStopping()
	}
	if err != nil {
		return err
	}
	if err := f.raft.WaitApplied(bounded, index); err != nil {
		return err
	}
	f.fresh.note(asked)
	return nil
}

func errStopping() error {
	return &registry.Error{Code: registry.CodeUnavailable, Reason: "the node is stopping"}
}
