package raftnode

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// UnansweredAfter is how long calls to a voter must go without an answer before it counts as out of
// reach. That is longer than a few lost packets, or a pause of a busy machine.
const UnansweredAfter = 4 * time.Second

// openCalls holds, for each peer that owes an answer to a heartbeat or ping, when the first of those
// calls began.
type openCalls struct {
	mu    sync.Mutex
	since map[raft.ServerID]time.Time
}

func (o *openCalls) begin(id raft.ServerID, now time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.since == nil || len(o.since) >= maxPeerContacts {
		o.since = make(map[raft.ServerID]time.Time)
	}
	if _, isOpen := o.since[id]; !isOpen {
		o.since[id] = now
	}
}

func (o *openCalls) answered(id raft.ServerID) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.since, id)
}

func (o *openCalls) isOlder(id raft.ServerID, age time.Duration) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	since, isOpen := o.since[id]
	return isOpen && time.Since(since) > age
}

// Unanswered returns the voters whose Raft ports have not answered this node for UnansweredAfter, or
// for the heartbeat timeout if that is longer. Each voter calls all others, whether it leads or not.
func (n *Node) Unanswered() (ids []string) {
	r, err := n.running()
	if err != nil {
		return nil
	}
	for _, s := range votersOf(r) {
		if n.transport.Load().open.isOlder(s.ID, max(UnansweredAfter, n.cfg.Timeouts.Heartbeat)) {
			ids = append(ids, string(s.ID))
		}
	}
	return ids
}
