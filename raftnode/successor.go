package raftnode

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"cadastre/internal/pause"
)

const (
	// catchUpElections is how many election timeouts a voter has to catch up before leadership is
	// transferred to it. Commands go on meanwhile, so this may be longer than the one timeout that
	// raft allows.
	catchUpElections = 2
	// catchUpPollInterval is how often awaitCaughtUp checks. It is short compared with the time
	// between two heartbeats.
	catchUpPollInterval = 5 * time.Millisecond
)

// maxSuccessorLag is how many entries a voter may lack and still take over without delay: about what
// is on the way to a distant one under heavy load.
const maxSuccessorLag = 256

// SetShortOfRoom names the voters whose disks are nearly full: they are to lead only if no other
// can.
func (n *Node) SetShortOfRoom(ids []string) { n.shortOfRoom.Store(&ids) }

// SetSuccession sets the order in which voters are to lead next.
func (n *Node) SetSuccession(ids []string) { n.succession.Store(&ids) }

// Succession returns all voters in the order in which they are to lead next.
func (n *Node) Succession() []string {
	r, err := n.running()
	if err != nil {
		return nil
	}
	return n.inSuccession(r)
}

// inSuccession returns the voters in the order that SetSuccession gave, followed by the remaining
// voters by id.
func (n *Node) inSuccession(r *raft.Raft) (order []string) {
	var rest []string
	for _, s := range votersOf(r) {
		rest = append(rest, string(s.ID))
	}
	slices.Sort(rest)
	if named := n.succession.Load(); named != nil {
		for _, id := range *named {
			if at := slices.Index(rest, id); at >= 0 {
				order = append(order, id)
				rest = slices.Delete(rest, at, at+1)
			}
		}
	}
	return append(order, rest...)
}

// successor returns the voter that is to lead next: the first in the succession that has room on
// its disk, answers and keeps up. Failing that, and if some voter is short of room, it returns the
// most up-to-date voter with room. The result "" leaves the choice to raft, which considers only
// the logs.
func (n *Node) successor() string {
	status, err := n.Status()
	if err != nil {
		return ""
	}
	var short []string
	if named := n.shortOfRoom.Load(); named != nil {
		short = *named
	}
	best := ""
	acknowledged := uint64(0)
	for _, id := range n.Succession() {
		contact, isPeer := status.Peers[id]
		if !isPeer || !contact.IsRecent || slices.Contains(short, id) {
			continue
		}
		answers := time.Since(contact.At) <= n.transport.Load().trips.to(raft.ServerID(id))+n.cfg.Timeouts.Heartbeat/turnMargin
		if answers && contact.LastLogIndex+maxSuccessorLag >= status.LastLogIndex {
			return id
		}
		if len(short) > 0 && (best == "" || contact.LastLogIndex > acknowledged) {
			best = id
			acknowledged = contact.LastLogIndex
		}
	}
	return best
}

// awaitCaughtUp waits until the voter toID, or any other voter if toID is empty, answers and has
// all that the log holds now. raft must not do this waiting itself: raft refuses all commands
// meanwhile, and if the term ends during a second wait for the same voter, it refuses commands in
// all later terms too.
func (n *Node) awaitCaughtUp(ctx context.Context, r *raft.Raft, toID string) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpElections*n.cfg.Timeouts.Election)
	defer cancel()
	last := r.LastIndex()
	began := time.Now()
	isCaughtUp := func(s raft.Server) bool {
		contact := n.transport.Load().contact(s.ID)
		hasAll := contact.matchedTerm == r.CurrentTerm() && contact.matched >= last
		return (toID == "" || string(s.ID) == toID) && hasAll && contact.At.After(began)
	}
	for !slices.ContainsFunc(votersOf(r), isCaughtUp) {
		if _, err := n.leading(); err != nil {
			return err
		}
		if pause.For(ctx, catchUpPollInterval) != nil {
			return fmt.Errorf("%s does not answer or is behind the leader; see: cadastre status", cmp.Or(toID, "the successor"))
		}
	}
	return nil
}

// beginTransfer begins to hand leadership to the voter, or to the one that raft chooses if none is named.
func beginTransfer(r *raft.Raft, servers []Server, toID string) raft.Future {
	if at := slices.IndexFunc(servers, func(s Server) bool { return s.ID == toID && s.Suffrage == Voter }); at >= 0 {
		return r.LeadershipTransferToServer(raft.ServerID(servers[at].ID), raft.ServerAddress(servers[at].Address))
	}
	return r.LeadershipTransfer()
}
