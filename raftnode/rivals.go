package raftnode

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Turns keep voters apart only in the first round of an election, and only if all know the same
// order. So a voter also gives way to a rival whose request for a pre-vote it has granted: always if
// that came before its own was sent, and by log and id if the two crossed. Of two voters that stand
// at once, one then asks for real votes first. Like turns, this only delays messages.

// rivals holds the latest request for a pre-vote from each other voter.
type rivals struct {
	mu     sync.Mutex
	latest map[string]rival
}

type rival struct {
	request raft.RequestPreVoteRequest
	at      time.Time
}

func (rs *rivals) note(request raft.RequestPreVoteRequest, at time.Time) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if rs.latest == nil || len(rs.latest) >= maxPeerContacts {
		rs.latest = make(map[string]rival)
	}
	rs.latest[string(request.ID)] = rival{request: request, at: at}
}

// ahead returns when the latest rival asked who goes before this node's request, which was or will
// be sent at sentAt. It is the zero time if there is none.
func (rs *rivals) ahead(own *raft.RequestPreVoteRequest, sentAt time.Time) (at time.Time) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	for id, other := range rs.latest {
		log := cmp.Or(cmp.Compare(other.request.LastLogTerm, own.LastLogTerm), cmp.Compare(other.request.LastLogIndex, own.LastLogIndex))
		canWin := other.request.Term >= own.Term && log >= 0
		if canWin && (other.at.Before(sentAt) || log > 0 || id < string(own.ID)) && other.at.After(at) {
			at = other.at
		}
	}
	return at
}

// watchRivals notes the requests for pre-votes that raft does not refuse for having a leader. The
// filter of an observer runs in raft's main thread, just before it answers.
func (n *Node) watchRivals(r *raft.Raft) {
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		request, isPreVote := o.Data.(raft.RequestPreVoteRequest)
		isFrom := func(s raft.Server) bool { return string(s.ID) == string(request.ID) }
		if _, leader := r.LeaderWithID(); isPreVote && leader == "" && slices.ContainsFunc(votersOf(r), isFrom) {
			n.rivals.note(request, time.Now())
		}
		return false
	}))
}

// askInTurn calls ask, which sends a request for a pre-vote, when it is this node's turn and no rival
// is ahead. It returns false if the election has ended meanwhile; the answer then does not count.
func (n *Node) askInTurn(own *raft.RequestPreVoteRequest, ask func() (isGranted bool)) bool {
	r := n.raft.Load()
	if r == nil { // it has only just started
		ask()
		return true
	}
	heard := r.LastContact()
	standsAt := func(at time.Time) bool {
		left := time.Until(at)
		return left <= 0 || !n.transport.Load().isClosed(left) && r.State() == raft.Candidate && r.LastContact().Equal(heard)
	}
	// A rival's request for a real vote follows a round trip later, or three if it must connect first.
	// One that has not come after this long has failed.
	rivalTime := n.cfg.Timeouts.Heartbeat * 3 / 4
	if !standsAt(heard.Add(n.turnAfter(r))) || !standsAt(n.rivals.ahead(own, time.Now()).Add(rivalTime)) {
		return false
	}
	sentAt := time.Now()
	return !ask() || standsAt(n.rivals.ahead(own, sentAt).Add(rivalTime))
}
