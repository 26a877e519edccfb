package cluster

import (
	"context"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm"
	"cadastre/fsm/core"
)

// A follower gets the leader's answer to a command before it learns of the commit. Much is read from
// the local state: who is admitted, the members, the feature level. So a node answers an admin call
// only when it has applied what the call has changed.

// callChanges is what a call has had another node commit.
type callChanges struct {
	mu    sync.Mutex
	index uint64 // the highest
	// isIndexUnknown is set by a change whose answer has no index.
	isIndexUnknown bool
}

type callChangesKey struct{}

// noteIndex has the call that ctx belongs to, if any, wait for the index before it is answered.
func noteIndex(ctx context.Context, index uint64) {
	if c, found := ctx.Value(callChangesKey{}).(*callChanges); found {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.index = max(c.index, index)
	}
}

// noteMemberChange is noteIndex for a change of the members, which the leader makes in several entries.
func noteMemberChange(ctx context.Context) {
	if c, found := ctx.Value(callChangesKey{}).(*callChanges); found {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.isIndexUnknown = true
	}
}

// withChangesApplied makes an admitted call, and returns when this node has applied what it has changed.
func (s *Server) withChangesApplied(ctx context.Context, request any, call func(context.Context, any) (any, error)) (any, error) {
	// The console and the HTTP API catch up before each request instead.
	if Caller(ctx).Kind == identity.KindNode || localConnFromContext(ctx) != nil || isBatch(request) {
		return call(ctx, request)
	}
	changes := &callChanges{}
	response, err := call(context.WithValue(ctx, callChangesKey{}, changes), request)
	s.awaitApplied(ctx, changes)
	return response, err
}

// isBatch reports whether a request is one of many in a row, which a wait after each would slow down.
func isBatch(request any) bool {
	switch r := request.(type) {
	case *clusterpb.ZoneImportRequest:
		return true
	case *clusterpb.ExecuteRequest:
		return fsm.Lookup(r.GetCommand()).Traits().Has(core.ComesInBatches)
	default:
		return false
	}
}

// awaitApplied has no error, because the changes are made even if the wait runs out. A node that is
// far behind gives up before the caller does, who has to learn that.
func (s *Server) awaitApplied(ctx context.Context, c *callChanges) {
	c.mu.Lock()
	index, asksLeader := c.index, c.isIndexUnknown && !s.raft.IsLeader()
	c.mu.Unlock()
	if index == 0 && !asksLeader {
		return
	}
	limit := maxReadWait
	if deadline, found := ctx.Deadline(); found {
		limit = min(limit, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if asksLeader {
		_ = s.forwarder.Linearizable(ctx)
		return
	}
	_ = s.raft.WaitApplied(ctx, index)
}
