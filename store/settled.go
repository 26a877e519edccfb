package store

import "sync/atomic"

// settled tracks whether the zones of the state are on disk. Commits are not synced, and a node
// that crashed continues from what the disk has until it has replayed its log, for which it may
// need a leader. A zone that resolvers and secondaries have seen must be on the disk at that point,
// because they never follow a serial that goes back (RFC 1034 section 4.3.5).
type settled struct {
	// started and committed count the commits that changed a zone. synced is how many of those
	// commits are on disk.
	started, committed, synced atomic.Uint64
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
	return s.settleZones()
}

// settleZones is SettleZones for callers that hold dbMu.
func (s *Store) settleZones() error {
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
