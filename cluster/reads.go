package cluster

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// maxReadWait bounds how long a read waits for its node to be fresh enough, for callers
// with more patience than that: a node that is further behind should not be read.
const maxReadWait = 10 * time.Second

// knownFresh is the latest time of which it is known that the local state holds everything
// acknowledged by then.
type knownFresh struct {
	start time.Time    // for a clock that never goes back
	at    atomic.Int64 // nanoseconds after start; 0: never
}

func (k *knownFresh) note(t time.Time) {
	since := int64(t.Sub(k.start))
	for {
		old := k.at.Load()
		if since <= old || k.at.CompareAndSwap(old, since) {
			return
		}
	}
}

// within says whether the state is known to be no staler than bound.
func (k *knownFresh) within(bound time.Duration) bool {
	at := k.at.Load()
	return at > 0 && time.Since(k.start)-time.Duration(at) <= bound
}

// Fresh returns once the local state is as fresh as asked. Linearizable and bounded stale
// reads need a leader that the voters confirm; a bounded stale one only when the latest such
// confirmation, by any read on this node, is older than the bound. A session needs no leader
// once the node has applied its index. The error is a *registry.Error of CodeUnavailable.
func (f *Forwarder) Fresh(ctx context.Context, want store.Freshness) error {
	ctx, cancel := context.WithTimeout(ctx, maxReadWait)
	defer cancel()
	switch want.Level {
	case store.Local:
		return nil
	case store.Session:
		return f.raft.WaitApplied(ctx, want.Index)
	case store.Stale:
		if want.MaxStale == 0 || f.fresh.within(want.MaxStale) {
			return nil
		}
	}
	err := f.Linearizable(ctx)
	if err != nil && want.Level == store.Stale {
		return &registry.Error{Code: registry.CodeUnavailable, Field: "max_stale", Value: want.MaxStale.String(),
			Reason: "this node cannot confirm that its state is as fresh as requested", Err: err}
	}
	return err
}

// View runs fn over one state of this node that holds everything acknowledged anywhere in the
// cluster before the call, and returns its error. Its own is that of Linearizable.
func (f *Forwarder) View(ctx context.Context, fn func(*store.ReadTx) error) error {
	if err := f.Linearizable(ctx); err != nil {
		return err
	}
	return f.store.View(fn)
}

// ToFreshness converts a request's wish. None is linearizable.
func ToFreshness(c *clusterpb.ReadConsistency) (store.Freshness, error) {
	switch {
	case c.GetSessionIndex() > 0 && c.GetStale():
		return store.Freshness{}, Refuse(registry.CodeParameterPolicy, "consistency", "", "give session or stale consistency, not both")
	case c.GetSessionIndex() > 0:
		return store.Freshness{Level: store.Session, Index: c.GetSessionIndex()}, nil
	case c.GetMaxStaleMs() < 0 || c.GetMaxStaleMs() > int64(maxStaleMilliseconds):
		return store.Freshness{}, Refuse(registry.CodeParameterRange, "max_stale_ms", fmt.Sprint(c.GetMaxStaleMs()), "want 0 to 86400000 milliseconds (one day)")
	case c.GetStale():
		return store.Freshness{Level: store.Stale, MaxStale: time.Duration(c.GetMaxStaleMs()) * time.Millisecond}, nil
	default:
		return store.Freshness{Level: store.Linearizable}, nil
	}
}

// maxStaleMilliseconds is a day: beyond it a bound says nothing.
const maxStaleMilliseconds = 24 * 3600 * 1000

// ReadConsistencyOf converts a freshness for a request.
func ReadConsistencyOf(f store.Freshness) *clusterpb.ReadConsistency {
	switch f.Level {
	case store.Session:
		return &clusterpb.ReadConsistency{SessionIndex: f.Index}
	case store.Stale:
		return &clusterpb.ReadConsistency{Stale: true, MaxStaleMs: f.MaxStale.Milliseconds()}
	default:
		return nil
	}
}

// ReadNewest runs fn over a state that holds everything acknowledged before the call.
func (s *Server) ReadNewest(ctx context.Context, fn func(tx *store.ReadTx) error) error {
	if err := s.forwarder.Linearizable(ctx); err != nil {
		return err
	}
	return s.store.View(fn)
}

// CatchUp waits for the index, or for everything acknowledged so far if it is 0.
func (s *Server) CatchUp(ctx context.Context, index uint64) error {
	if index == 0 {
		return s.forwarder.Linearizable(ctx)
	}
	return s.raft.WaitApplied(ctx, index)
}

// StateHash returns this node's state hash at the index asked for, if it still has that
// one, or else at the applied index, which is later.
func (s *AdminService) StateHash(ctx context.Context, req *clusterpb.StateHashRequest) (*clusterpb.StateHashResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, hashWait)
	defer cancel()
	if req.GetIndex() > 0 {
		if err := s.raft.WaitApplied(ctx, req.GetIndex()); err != nil {
			return nil, err
		}
	}
	leaderID, _ := s.raft.Leader()
	out := &clusterpb.StateHashResponse{LacksLeader: leaderID == ""}
	err := s.store.View(func(tx *store.ReadTx) error {
		if hash, ok := tx.StateHashAt(req.GetIndex()); ok {
			out.Index, out.Hash = req.GetIndex(), hash
			return nil
		}
		out.Index, _ = tx.Applied()
		out.Hash = tx.StateHash()
		return nil
	})
	return out, err
}

// hashWait bounds StateHash's wait for its index.
const hashWait = time.Minute

// UnixMilli keeps "never" as 0.
func UnixMilli(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}
