package raftnode

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Voters take turns to stand for election (see turnAfter in contact.go). Turns keep voters apart
// only in the first round of an election, and only if all know the same order. So a voter also
// gives way to a rival whose request for a pre-vote it has granted. It always does so if the
// rival's request came before its own was sent. If the two requests crossed, the logs and then the
// ids decide. Of two voters that stand at once, one thus asks for real votes first. Like turns,
// this only delays messages.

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

// ahead returns the time of the latest request from a rival that has precedence over own, this
// node's request, which was or will be sent at sentAt. It returns the zero time if there is no such
// rival.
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

// watchRivals notes the requests for pre-votes that come while this node knows no leader; raft
// refuses the others. It uses the filter of an observer, which runs in raft's main thread just
// before raft answers.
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
	// standsAt waits until the given time, and reports false if the node is no longer a candidate
	// in this election after the wait.
	standsAt := func(at time.Time) bool {
		left := time.Until(at)
		return left <= 0 || (!n.transport.Load().isClosed(left) && r.State() == raft.Candidate && r.LastContact().Equal(heard))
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
