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

// A follower gets the leader's answer to a command before it learns of the commit. But much is read
// from the local state: who is admitted, the members, the feature level. So a node answers an admin
// call only when it has itself applied what the call has changed.

// callChanges tracks the changes that another node has committed for one call.
type callChanges struct {
	mu    sync.Mutex
	index uint64 // the highest log index of those changes
	// isIndexUnknown is set by a change whose answer has no index.
	isIndexUnknown bool
}

type callChangesKey struct{}

// noteIndex makes the call that ctx belongs to, if any, wait until this node has applied the index
// before it answers.
func noteIndex(ctx context.Context, index uint64) {
	if c, found := ctx.Value(callChangesKey{}).(*callChanges); found {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.index = max(c.index, index)
	}
}

// noteMemberChange is like noteIndex, for a change of the members. The leader makes such a change
// in several entries, so its index is not known.
func noteMemberChange(ctx context.Context) {
	if c, found := ctx.Value(callChangesKey{}).(*callChanges); found {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.isIndexUnknown = true
	}
}

// withChangesApplied makes a call that has passed the access check, and returns when this node has
// applied the call's changes.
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

// awaitApplied waits until this node has applied the changes. It returns no error, because the
// changes are made even if the wait runs out. It waits for at most half of the caller's remaining
// time, so that the caller learns of the changes even from a node that is far behind.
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
