package store

import (
	"bytes"
	"context"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// A deleted row stays in the database as a tombstone until Pebble merges its files, and every scan
// of its range steps over it. In a queue, whose rows are deleted at the front, or in a denial chain
// that was given up, each search for the next row would step over all rows that ever existed. A
// scan that has passed many tombstones therefore starts a merge that removes them.
const (
	// maxTombstones is how many deleted rows a scan may pass before it starts a merge. Passing them
	// takes a tenth of a millisecond.
	maxTombstones = 1000
	// mergeRest is the factor by which the pause after a merge is at least longer than the merge.
	// It keeps merges from taking much of the disk's time, which matters because rows that an open
	// view still shows cannot be merged away.
	mergeRest = 10
)

// merger merges deleted rows away, one range at a time.
type merger struct {
	mu      sync.Mutex
	isBusy  bool
	rests   time.Time // no merge begins before this time
	cancel  context.CancelFunc
	done    sync.WaitGroup
	stopped int
}

// passed checks how many deleted rows an iterator has stepped over between the keys from and to. If
// there were many, it starts a merge of that range in the background.
func (s *Store) passed(iter iterator, from, to []byte) {
	stats := iter.Stats()
	steps := func(kind pebble.IteratorStatsKind) int {
		return stats.ForwardStepCount[kind] + stats.ReverseStepCount[kind]
	}
	rows := steps(pebble.InterfaceCall)
	if deleted := steps(pebble.InternalIterCall) - rows; deleted < maxTombstones || deleted < rows {
		return
	}
	switch isBackwards := stats.ReverseStepCount[pebble.InternalIterCall] > 0; {
	case !iter.Valid():
	case isBackwards:
		from = iter.Key()
	default:
		to = iter.Key()
	}
	if bytes.Compare(from, to) >= 0 {
		return
	}
	m := &s.merger
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.isBusy || m.stopped > 0 || time.Now().Before(m.rests) {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	m.isBusy = true
	m.cancel = cancel
	from, to = bytes.Clone(from), bytes.Clone(to)
	m.done.Go(func() {
		defer cancel()
		start := time.Now()
		s.merge(ctx, from, to)
		m.mu.Lock()
		defer m.mu.Unlock()
		m.isBusy, m.rests = false, time.Now().Add(mergeRest*time.Since(start))
	})
}

// merge compacts a range of keys. It returns no error, because a failure is noticed by the code
// that writes to the database.
func (s *Store) merge(ctx context.Context, from, to []byte) {
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	if s.db != nil {
		_ = compact(ctx, pebbleDB(s.db), from, to)
	}
}

// pause waits for the merge under way, up to maxMergeWait, and lets none begin before resume is
// called.
func (m *merger) pause() (resume func()) {
	m.mu.Lock()
	m.stopped++
	if m.cancel != nil {
		m.cancel()
	}
	m.mu.Unlock()
	m.done.Wait()
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.stopped--
	}
}
