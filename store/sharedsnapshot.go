package store

import "sync"

// sharedSnapshots has the snapshot that views share until the next transaction is committed: opening and closing
// one costs more than reading a row.
type sharedSnapshots struct {
	// mu guards shared and the readers of every snapshot.
	mu     sync.Mutex
	shared *sharedSnapshot // nil until a view needs one
}

// sharedSnapshot is one state of the database with what is known of it.
type sharedSnapshot struct {
	source
	readers int
	// tlds, registrars and pollQueues are rows that other states have too, nil if it cannot be told which; meta are those of
	// the meta table, of which nearly every view reads the time.
	tlds, registrars, pollQueues, meta *viewRows
	// isFiltered says whether the key filter was full before this state.
	isFiltered bool
	// version is the state's in the row cache, zero if it cannot be told.
	version uint64
}

// enter returns the snapshot for one more view, which open makes if there is none.
func (l *sharedSnapshots) enter(open func() *sharedSnapshot) *sharedSnapshot {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.shared == nil {
		l.shared = open()
	}
	l.shared.readers++
	return l.shared
}

// leave ends a view. The last one of a state that has passed closes the snapshot.
func (l *sharedSnapshots) leave(s *sharedSnapshot) {
	l.mu.Lock()
	s.readers--
	isUnused := s.readers == 0 && s != l.shared
	l.mu.Unlock()
	if isUnused {
		_ = s.Close() // only releases memory
	}
}

// pass has views that begin from now on see what was committed.
func (l *sharedSnapshots) pass() {
	l.mu.Lock()
	passed := l.shared
	l.shared = nil
	isUnused := passed != nil && passed.readers == 0
	l.mu.Unlock()
	if isUnused {
		_ = passed.Close() // only releases memory
	}
}
