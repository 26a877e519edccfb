package store

// Work counts the rows that applying entries has looked up or scanned, and those that it has
// written. It says what a command costs on a machine of any speed.
type Work struct{ Read, Written uint64 }

// Work returns what was done since the store was opened.
func (s *Store) Work() Work {
	s.updateMu.Lock()
	defer s.updateMu.Unlock()
	if s.txCache == nil {
		return Work{}
	}
	return s.txCache.work
}

// recordRead counts a row that a transaction reads.
func (tx *ReadTx) recordRead() {
	if tx.cache != nil {
		tx.cache.work.Read++
	}
}
