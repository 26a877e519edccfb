package raftnode

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// When a leader falls silent, all followers give it up after the heartbeat timeout, and from then
// on grant votes. But they ask for votes in turn, in the order of succession, each a round trip
// after the one before. So the best placed voter wins if its log allows, and votes are not split.
//
// None of this bears on safety: it only delays requests for pre-votes, as a slow network might.
// rivals.go has what keeps voters apart that disagree about the order.

const (
	// turnMargin is the part of the heartbeat timeout by which the followers may differ in when they
	// last heard the leader: heartbeats are up to a fifth of it apart.
	turnMargin = 4
	// contactLooks is how often in a heartbeat timeout a node notes who leads.
	contactLooks = 10
)

// watchContact makes a follower give up its leader as soon as that has been silent for the
// heartbeat timeout.
//
// raft by itself looks at the silence only when a timer of one to two timeouts fires, which
// runs regardless of when the leader was last heard, and a follower whose timer has not
// fired refuses its vote to others. Until two followers stand, two timeouts pass in the mean
// and three at worst.
func (n *Node) watchContact(r *raft.Raft) {
	timeout := n.cfg.Timeouts.Heartbeat
	timer := time.NewTimer(timeout / contactLooks)
	defer timer.Stop()
	for {
		select {
		case <-n.stopping:
			return
		case <-timer.C:
		}
		next := timeout / contactLooks
		if id, _ := n.Leader(); id != "" { // else there is no silence to notice: elections are up to raft
			n.lastLeader.Store(&id)
			switch left := timeout - time.Since(r.LastContact()); {
			case r.State() != raft.Follower:
			case left <= 0:
				n.lookNow(r)
			default:
				next = min(next, left)
			}
		}
		timer.Reset(next)
	}
}

// turnAfter returns how long after the leader's last message it is this node's turn.
//
// A voter's request for real votes arrives one and a half round trips after its turn began. The
// next voter gives itself its vote a round trip after its own turn, which is two after the first's.
func (n *Node) turnAfter(r *raft.Raft) time.Duration {
	var silent string
	if id := n.lastLeader.Load(); id != nil {
		silent = *id
	}
	order := slices.DeleteFunc(n.inSuccession(r), func(id string) bool { return id == silent })
	var farthest time.Duration
	for _, id := range order {
		farthest = max(farthest, n.transport.Load().trips.to(raft.ServerID(id)))
	}
	place := slices.Index(order, n.cfg.NodeID)
	if place < 0 { // it has led itself, and lost its majority
		place = len(order)
	}
	timeout := n.cfg.Timeouts.Heartbeat
	return timeout + timeout/turnMargin + time.Duration(place)*(farthest+timeout/turnMargin)
}

// lookNow makes raft look at the silence of its leader now. raft does so when its timeouts
// are made shorter; they are made longer before, by next to nothing.
func (n *Node) lookNow(r *raft.Raft) {
	n.settingsMu.Lock()
	defer n.settingsMu.Unlock()
	usual := r.ReloadableConfig()
	longer := usual
	longer.HeartbeatTimeout++
	longer.ElectionTimeout++
	for _, c := range []raft.ReloadableConfig{longer, usual} {
		if err := r.ReloadConfig(c); err != nil { // raft's own timer fires all the same
			n.cfg.Logger.Warn("an early election could not be started", "error", err)
			return
		}
	}
}
