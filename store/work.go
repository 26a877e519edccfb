package store

import "sync/atomic"

// Work counts the rows that applying entries has looked up or scanned, and those that it has
// written. It says what a command costs on a machine of any speed.
type Work struct{ Read, Written uint64 }

type workCounters struct{ read, written atomic.Uint64 }

// Work returns what was done since the store was opened, including a transaction under way.
func (s *Store) Work() Work { return Work{Read: s.work.read.Load(), Written: s.work.written.Load()} }

// rowOverheadBytes is about what a transaction needs for a row beside its key and values.
const rowOverheadBytes = 160

// PendingBytes estimates the memory that the transaction's writes take until it is committed.
func (tx *Tx) PendingBytes() int { return tx.cache.pendingBytes }

// recordRead counts a row that a transaction reads.
func (tx *ReadTx) recordRead() {
	if tx.cache != nil {
		tx.cache.work.read.Add(1)
	}
}
