package node

import (
	"time"

	"cadastre/fsm"
	"cadastre/store"
)

// beginLogLife has the log of a node that is alone, and does not run, go on from an index that no
// log of the cluster has come to. Identifiers of objects and transactions are made of places in the
// log. What was committed after a backup, or on nodes that are lost, is gone, but registrars,
// escrow deposits and caches still have its identifiers: none may come to name anything else (RFC
// 5730 section 2.8).
//
// The index is the time in microseconds. A log that began at one, or at such a time, never catches
// up with the clock: that would take a million entries a second.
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
