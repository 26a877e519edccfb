package store

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"cadastre/registry"
)

// maxSettleWait bounds how long a long view waits for a sync of the disk before it begins. A node whose
// log needs that long for a write has left Raft. With the 32 seconds that a read may wait for the
// leader's changes, a command on a disk that hangs ends within 40 seconds.
const maxSettleWait = 6 * time.Second

// settled tracks whether the zones of the state are on disk. Commits are not synced, and a node
// that crashed continues from what the disk has until it has replayed its log, for which it may
// need a leader. A zone that resolvers and secondaries have seen must be on the disk at that point,
// because they never follow a serial that goes back (RFC 1034 section 4.3.5).
type settled struct {
	// started and committed count the commits that changed a zone. synced is how many of those
	// commits are on disk.
	started, committed, synced atomic.Uint64
	// syncing is the sync that long views wait for, or nil. They share it, because a sync on a disk
	// that hangs cannot be ended.
	syncing atomic.Pointer[zoneSync]
}

// zoneSync is a call of SettleZones in the background. err may be read once done is closed.
type zoneSync struct {
	done chan struct{}
	err  error
}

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
	if s.settled.synced.Load() >= s.settled.started.Load() {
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

// awaitSettled is SettleZones that gives up when a sync takes longer than maxSettleWait, or when ctx ends.
func (s *Store) awaitSettled(ctx context.Context) error {
	shown := s.settled.started.Load()
	// The first sync may have begun too early. The second has begun after this call.
	for range 2 {
		if s.settled.synced.Load() >= shown {
			break
		}
		if err := s.joinZoneSync().wait(ctx); err != nil {
			return err
		}
	}
	return nil
}

// joinZoneSync returns the sync that is under way, and starts one if there is none.
func (s *Store) joinZoneSync() *zoneSync {
	for {
		if running := s.settled.syncing.Load(); running != nil {
			return running
		}
		next := &zoneSync{done: make(chan struct{})}
		if !s.settled.syncing.CompareAndSwap(nil, next) {
			continue
		}
		go func() {
			next.err = s.SettleZones()
			s.settled.syncing.Store(nil)
			close(next.done)
		}()
		return next
	}
}

func (z *zoneSync) wait(ctx context.Context) error {
	select {
	case <-z.done:
		return z.err
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(maxSettleWait):
		reason := fmt.Sprintf("this node's disk has not answered for %s; ask another node", maxSettleWait)
		return &registry.Error{Code: registry.CodeUnavailable, Reason: reason}
	}
}
