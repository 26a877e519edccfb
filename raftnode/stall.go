package raftnode

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// While a storage call is stalled, the node has no Raft connections and does not act as a leader.
// The other nodes see a node that is cut off, and elect a leader without it. raft itself keeps
// running and the call is never given up, so to the protocol this is a partition and a slow write.
// Neither affects Raft's safety.

// minStallElections is the least number of election timeouts for which a stalled node stays out of
// Raft. A leader that came back sooner could keep its place, and block the cluster again with each
// slow write.
const minStallElections = 3

// maxSlowAppends is the number of appends in a row, each longer than a heartbeat timeout, at which
// a leader counts as stalled.
const maxSlowAppends = 3

// diskHangs begins the reason of every stall.
const diskHangs = "the disk hangs or is too slow"

// stalls are the storage calls that have exceeded their bounds and not ended.
type stalls struct {
	// changed wakes logStalls.
	changed     chan struct{}
	slowAppends atomic.Int32

	// mu guards what follows.
	mu      sync.Mutex
	reasons []string
	total   uint64
}

// Stall returns why the node is out of Raft until its disk answers, or "" if it is not, and how often
// that has happened.
func (n *Node) Stall() (reason string, total uint64) {
	s := &n.stalls
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.reasons) > 0 {
		reason = s.reasons[0]
	}
	return reason, s.total
}

// WatchDisk watches a storage call of another package. The call counts as a stall unless done is
// called in time.
func (n *Node) WatchDisk(what string) (done func()) {
	return n.dog.watch(what, stateWriteBound, noProgress)
}

// noteAppend records how long an append to the log took. It makes a leader give way whose appends
// all stay within their time limit but are all slow, because every command of the cluster waits for
// them.
func (n *Node) noteAppend(took time.Duration) {
	slow := max(n.cfg.Timeouts.Heartbeat, defaultHeartbeat)
	if took <= slow || !n.IsLeader() || len(votersOf(n.raft.Load())) == 1 {
		n.stalls.slowAppends.Store(0)
	} else if n.stalls.slowAppends.Add(1) >= maxSlowAppends {
		n.beginStall(fmt.Sprintf("%s: %d appends to the log in a row took more than %s each", diskHangs, maxSlowAppends, slow))()
	}
}

// beginStall takes the node out of Raft until ended is called, and for at least minStallElections
// election timeouts.
func (n *Node) beginStall(reason string) (ended func()) {
	until := time.Now().Add(minStallElections * n.cfg.Timeouts.Election)
	s := &n.stalls
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.reasons = append(s.reasons, reason); len(s.reasons) == 1 {
		s.total++
	}
	n.updateAbsence()
	return func() { time.AfterFunc(time.Until(until), func() { n.endStall(reason) }) }
}

func (n *Node) endStall(reason string) {
	s := &n.stalls
	s.mu.Lock()
	defer s.mu.Unlock()
	at := slices.Index(s.reasons, reason)
	s.reasons = slices.Delete(s.reasons, at, at+1)
	n.updateAbsence()
}

// updateAbsence takes a stalled or failed node out of Raft, and lets any other back in. The caller
// holds stalls.mu.
func (n *Node) updateAbsence() {
	isAbsent := len(n.stalls.reasons) > 0 || n.dog.err() != nil
	n.isAbsent.Store(isAbsent)
	n.leadership.suspend(isAbsent)
	if n.stream != nil { // a node can fail while it is opened
		n.stream.suspend(isAbsent)
	}
	signal(n.stalls.changed)
}

// logStalls logs when the node leaves and rejoins Raft. It runs in a goroutine of its own, because
// the logger may write to the disk that hangs.
func (n *Node) logStalls() {
	var since time.Time
	for {
		select {
		case <-n.stopping:
			return
		case <-n.stalls.changed:
		}
		switch reason, _ := n.Stall(); {
		case reason != "" && since.IsZero():
			since = time.Now()
			n.cfg.Logger.Error("the node leaves Raft until its disk answers; DNS is answered from memory", "reason", reason)
		case !n.isAbsent.Load() && !since.IsZero():
			n.cfg.Logger.Warn("the disk answers again: the node rejoins Raft", "away_for", time.Since(since).Round(time.Second))
			since = time.Time{}
		}
	}
}
