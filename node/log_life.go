package node

import (
	"time"

	"cadastre/fsm"
	"cadastre/store"
)

// beginLogLife makes the log of a stopped node that is alone continue from an index that no log of
// the cluster has reached. Identifiers of objects and transactions are derived from log positions.
// What was committed after a backup, or on nodes that are lost, is gone, but registrars, escrow
// deposits and caches still have its identifiers. None of them may come to name anything else (RFC
// 5730 section 2.8).
//
// The new index is the time in microseconds. A log that began at index 1, or at such a time, never
// catches up with the clock, because that would take a million entries a second.
func (n *node) beginLogLife(now time.Time) error {
	var index, term uint64
	err := n.store.View(func(tx *store.ReadTx) error {
		index, term = tx.Applied()
		if stamped := tx.LeaderNow(); stamped.After(now) { // this machine's clock is behind
			now = stamped
		}
		index = max(index+1, uint64(max(0, now.UnixMicro())))
		return nil
	})
	if err != nil {
		return err
	}
	n.newMachine().Apply([]fsm.Entry{{Index: index, Term: term}}) // an entry without content moves the index only
	return nil
}
