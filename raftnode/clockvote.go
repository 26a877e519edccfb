package raftnode

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"cadastre/store"
)

// A new leader that was a follower of the previous leader knows the time from that leader's stamps,
// the times in the log entries. After a stop of all nodes, or after a leader that could not stamp,
// it has only its machine's clock. That clock may be wrong by years, and registry time can never go
// back. In this case the clocks of the voters decide.

const (
	// clockTimeout is the longest time that a new leader waits for the other voters' clocks; it
	// serves nothing meanwhile. The time allows for connecting first, as is needed after a stop of
	// all nodes. AskClock gives up sooner on a near voter.
	clockTimeout = dialTimeout
	// clockInterval is how often a leader that is in doubt about the time asks again.
	clockInterval = 5 * time.Second
	// clockTries is how often the leader asks for a majority before it believes this machine's
	// clock alone, within maxUnconfirmedLeap. After a power cut the other voters may come up later.
	clockTries = 3
	// agreedLagEntries is the most entries by which the state may be behind the commit index if its
	// latest stamp is to be trusted as the time.
	agreedLagEntries = 8
)

// recordStamp is called when an entry of the given term has been applied, with the entry's stamp.
// It ignores a stamp of an earlier term, which tells nothing about the time: such an entry is
// applied late, by a node that was away.
func (n *Node) recordStamp(term uint64, stamp time.Time) {
	if r := n.raft.Load(); r != nil && r.CurrentTerm() == term {
		n.clock.noteStamp(stamp)
	}
}

// beginClock finds the time from which this node stamps in the term that it begins to lead.
func (n *Node) beginClock(r *raft.Raft) {
	defer n.clock.open(r.CurrentTerm())
	var latest time.Time
	err := n.cfg.Store.View(func(tx *store.ReadTx) error {
		latest = tx.LeaderNow()
		return nil
	})
	if err != nil || latest.Unix() <= 0 { // a state that cannot be read ends the node elsewhere
		return // a new registry begins with the clock of its first leader
	}
	age, followed := n.clock.sinceStamp(latest)
	if followed && r.CommitIndex() <= n.applied.get()+agreedLagEntries {
		n.clock.begin(latest, age)
	} else {
		n.clock.beginUnsure(latest)
	}
	if !n.clock.isInDoubt() {
		return
	}
	if offset, agreed := n.askClocks(r); agreed {
		n.clock.settle(offset, true)
	}
}

// watchClock runs until the node stops. While the node leads and is in doubt about the time, it
// asks the voters for their clocks every clockInterval, until a majority agrees.
func (n *Node) watchClock(r *raft.Raft) {
	ticker := time.NewTicker(clockInterval)
	defer ticker.Stop()
	for tries := 0; ; tries++ {
		select {
		case <-n.stopping:
			return
		case <-ticker.C:
		}
		if !n.IsLeader() || !n.clock.isInDoubt() {
			tries = 0
			continue
		}
		if offset, agreed := n.askClocks(r); agreed || tries == clockTries {
			n.clock.settle(offset, agreed)
		}
	}
}

// askClocks returns by how much the clocks of a majority of the voters are ahead of this
// machine's; agreed is false if no majority answers and agrees.
func (n *Node) askClocks(r *raft.Raft) (offset time.Duration, agreed bool) {
	servers, err := n.Servers()
	if err != nil {
		return 0, false
	}
	ctx, cancel := context.WithTimeout(context.Background(), clockTimeout)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel() // also ends questions whose answers are no longer needed
	offsets := []time.Duration{0}
	voters := 1
	answers := make(chan clockAnswer, len(servers))
	for _, s := range servers {
		if s.Suffrage != Voter || s.ID == n.cfg.NodeID {
			continue
		}
		voters++
		if n.cfg.AskClock != nil {
			wg.Go(func() { answers <- n.askClock(ctx, s.ID) })
		}
	}
	for waiting := voters - 1; ; waiting-- {
		if offset, agreed = majorityOffset(offsets, voters); agreed || waiting == 0 || n.cfg.AskClock == nil {
			return offset, agreed
		}
		select {
		case answer := <-answers:
			if answer.err == nil {
				offsets = append(offsets, answer.offset)
			}
		case <-ctx.Done():
			return 0, false
		case <-n.stopping:
			return 0, false
		}
	}
}

// clockAnswer is by how much a voter's clock is ahead of this machine's.
type clockAnswer struct {
	offset time.Duration
	err    error
}

func (n *Node) askClock(ctx context.Context, nodeID string) clockAnswer {
	start := time.Now()
	sentAt := n.cfg.Now().Round(0)
	at, err := n.cfg.AskClock(ctx, nodeID)
	if err != nil {
		n.cfg.Logger.Debug("a voter did not report its time", "node_id", nodeID, "error", err)
	}
	// The best guess is that the voter read its clock half-way through the round trip.
	return clockAnswer{offset: at.Round(0).Sub(sentAt.Add(time.Since(start) / 2)), err: err}
}

// majorityOffset looks for a majority of the voters whose clocks are at most maxClockStep apart. It
// returns 0 if this machine's clock is in that majority, and otherwise the majority's median
// offset. agreed is false if there is no such majority.
func majorityOffset(offsets []time.Duration, voters int) (offset time.Duration, agreed bool) {
	needed := voters/2 + 1
	sorted := slices.Sorted(slices.Values(offsets))
	for i := 0; i+needed <= len(sorted); i++ {
		group := sorted[i : i+needed]
		if group[needed-1]-group[0] > maxClockStep {
			continue
		}
		if slices.Contains(group, 0) {
			return 0, true
		}
		offset = group[needed/2]
		agreed = true
	}
	return offset, agreed
}

// settle decides whether to adopt the time of clocks that are ahead of this machine's by offset.
// They are the clocks of a majority if isMajority is set, and otherwise this machine's alone. A
// time that is known from a previous leader or from a majority (isSure) is kept against clocks that
// all jump far together, as a wrong time server makes them do.
func (c *leaderClock) settle(offset time.Duration, isMajority bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	target := c.now().Round(0).Add(offset)
	leap := target.Sub(c.base.Add(c.elapsed() - c.baseAt))
	switch {
	case isMajority && leap.Abs() <= maxClockStep:
		c.isSure = true
	case isMajority && leap.Abs() <= maxUnconfirmedLeap,
		isMajority && !c.isSure && leap > 0,
		!c.isSure && leap > 0 && leap <= maxUnconfirmedLeap:
		c.move(target)
		c.isSure = isMajority
		if isMajority {
			c.logger.Warn("registry time follows the clocks of a majority", "moved_seconds", leap.Seconds())
			return
		}
		c.logger.Warn("registry time follows this machine's clock alone: fewer than a majority of the voters report their time", "moved_seconds", leap.Seconds())
	case (leap - c.refused).Abs() > maxClockStep:
		c.refused = leap
		c.logger.Error("registry time does not follow the clocks, which are too far from it: compare the clocks of all nodes, start the voters that are down, or run `cadastre clock confirm` if this machine's clock is right",
			"ahead_seconds", leap.Seconds(), "majority", isMajority)
	}
}

// move sets the time to target. Stamps never go back: if they are ahead of target, they go on from
// where they are, more slowly, until the time has caught up with them.
func (c *leaderClock) move(target time.Time) {
	at := c.elapsed()
	stamped := c.base.Add(at - c.baseAt).Add(c.excess)
	c.base, c.baseAt, c.excess = target, at, max(0, stamped.Sub(target))
	c.refused = 0
	c.isWrong = false
}

// ConfirmClock makes registry time follow this machine's clock, however far apart they are, and
// returns by how much the time is moved. It fails unless this node is the leader.
func (n *Node) ConfirmClock() (moved time.Duration, err error) {
	if _, err := n.leading(); err != nil {
		return 0, err
	}
	return n.clock.confirm(), nil
}

func (c *leaderClock) confirm() (moved time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	wall := c.now().Round(0)
	moved = wall.Sub(c.base.Add(c.elapsed() - c.baseAt))
	c.move(wall)
	c.isSure = true
	return moved
}

// open lets commands be stamped in the term.
func (c *leaderClock) open(term uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.term = term
	close(c.opened)
	c.opened = make(chan struct{})
}

// openFor returns the term in which commands may be stamped, and a channel that is closed when open
// is next called.
func (c *leaderClock) openFor() (term uint64, changed <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.term, c.opened
}

// stampCommands returns the time for an entry with commands. On a new leader that is still finding
// out the time, it blocks until beginClock is done.
func (n *Node) stampCommands() time.Time {
	for {
		r := n.raft.Load()
		term, changed := n.clock.openFor()
		if r == nil || r.State() != raft.Leader || r.CurrentTerm() == term {
			return n.clock.stamp()
		}
		retry := time.NewTimer(n.cfg.Timeouts.Heartbeat) // leadership may end without another term
		select {
		case <-changed:
		case <-retry.C:
		case <-n.stopping:
			retry.Stop()
			return n.clock.stamp()
		}
		retry.Stop()
	}
}
