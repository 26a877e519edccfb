package cluster

import (
	"testing"
	"time"

	"cadastre/store"
	"cadastre/test/clustertest"
)

// lookCounter counts the looks of watchRemoval, each of which asks once who leads.
type lookCounter struct {
	Raft
	looks int
}

func (r *lookCounter) Leader() (id, address string) {
	r.looks++
	return r.Raft.Leader()
}

// A node that stopped at the first sight of its removal would miss the leader's notice, which comes just after it.
func TestARemovedNodeLeavesTimeForTheNotice(t *testing.T) {
	n2 := startFakeCluster(t, "n1", "n1", "n2").nodes["n2"]
	clustertest.Update(t, n2.store, func(tx *store.Tx) { tx.DeleteNode("n2") })
	counter, stoppedAt := &lookCounter{Raft: n2.server.raft}, 0
	watcher := *n2.server
	watcher.raft, watcher.removalCheck = counter, time.Millisecond
	watcher.onRemoved = func(string) { stoppedAt = counter.looks }
	if watcher.watchRemoval(clustertest.Context(t)); stoppedAt != 2 {
		t.Errorf("the node stopped at look %d, want the second", stoppedAt)
	}
}
