package store

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"cadastre/registry"
)

// maxSettleWait bounds how long a long view waits for the disk before it begins. A node whose log
// needs that long for a write has left Raft. With the 32 seconds that a read may wait for the leader's
// changes, a command ends within 40 seconds.
const maxSettleWait = 6 * time.Second

// settled tracks whether the zones of the state are on disk. Commits are not synced, and a node
// that crashed continues from what the disk has until it has replayed its log, for which it may
// need a leader. A zone that resolvers and secondaries have seen must be on the disk at that point,
// because they never follow a serial that goes back (RFC 1034 section 4.3.5).
type settled struct {
	// started and committed count the commits that changed a zone. synced is how many of those
	// commits are on disk.
	started, committed, synced atomic.Uint64
	// turn holds a token while a long view's sync is under way. A sync on a disk that hangs cannot be
	// ended, so no second one is started beside it.
	turn chan struct{}
}

func (s *settled) isOnDisk() bool { return s.synced.Load() >= s.started.Load() }

// commit calls the function commit, which commits a transaction, and counts the commit if the
// transaction changes a zone.
func (s *settled) commit(m *txCache, commit func() error) error {
	if len(m.byTable[tableZoneState]) == 0 {
		return commit()
	}
	started := s.started.Add(1) // counted first, because a view may show the zone before the commit has returned
	if err := commit(); err != nil {
		return err
	}
	s.committed.Store(started)
	return nil
}

// SettleZones returns once the zones that any view has shown so far are on disk. The call costs
// nothing if they are on disk already.
func (s *Store) SettleZones() error {
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	if s.settled.isOnDisk() {
		return nil
	}
	committed := s.settled.committed.Load()
	if err := s.flush(); err != nil {
		return err
	}
	for {
		synced := s.settled.synced.Load()
		if synced >= committed || s.settled.synced.CompareAndSwap(synced, committed) {
			return nil
		}
	}
}

// awaitSettled is SettleZones that gives up after maxSettleWait, or when ctx ends.
func (s *Store) awaitSettled(ctx context.Context) error {
	if s.settled.isOnDisk() {
		return nil
	}
	limit := time.NewTimer(maxSettleWait)
	defer limit.Stop()
	turn := s.settled.turn
	done := make(chan error, 1)
	for {
		select {
		case turn <- struct{}{}:
			turn = nil
			go func() {
				defer func() { <-s.settled.turn }()
				done <- s.SettleZones()
			}()
		case err := <-done:
			return err
		case <-ctx.Done():
			return ctx.Err()
		case <-limit.C:
			reason := fmt.Sprintf("this node's disk has not answered for %s; ask another node, and see: cadastre status", maxSettleWait)
			return &registry.Error{Code: registry.CodeUnavailable, Reason: reason}
		}
	}
}
