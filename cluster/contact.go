package cluster

import (
	"maps"
	"slices"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/raftnode"
)

// A voter is in contact with another if the other could use it as its leader: it can call the
// other's Raft and admin ports, and the other can call its admin port. Nobody needs the Raft port of
// a leader, so calls to a voter's own do not count. Each voter works out its contacts from its own
// calls and from what the others say of theirs, and tells them in its status. They do not depend on
// who leads, so a handover never makes another voter look better.

// contactReport is what a voter has found in its latest round of calls.
type contactReport struct {
	// told has the latest status of each voter, and nil for one that is out of reach.
	told map[string]*clusterpb.StatusResponse
	// unreached are the voters whose admin ports have not answered for raftnode.UnansweredAfter.
	unreached []string
	contacts  *clusterpb.Contacts
}

// contactWatch remembers the voters' answers from one round to the next, so that a single missed
// call is no lost contact. The zero value is ready.
type contactWatch struct {
	byVoter map[string]lastAnswer
}

type lastAnswer struct {
	status       *clusterpb.StatusResponse
	failingSince time.Time // zero if the latest call was answered
}

// callRound is the outcome of asking all voters once.
type callRound struct {
	began, ended time.Time
	// answers has an entry for each voter, which is nil if the voter did not answer.
	answers       map[string]*clusterpb.StatusResponse
	raftUnreached []string
	// calledAt is when each node last asked this one for its status.
	calledAt map[string]time.Time
}

// callers holds when each node last asked this one for its status. That is the only sign of life of a
// voter that nobody can call. The zero value is ready.
type callers struct {
	mu sync.Mutex
	at map[string]time.Time
}

func (c *callers) note(nodeID string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.at == nil || len(c.at) > maxPeerConns {
		c.at = make(map[string]time.Time)
	}
	c.at[nodeID] = time.Now()
}

func (c *callers) latest() map[string]time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.at)
}

// report records a round of the voter ownID, and returns what follows from it.
func (w *contactWatch) report(ownID string, round callRound) *contactReport {
	out := &contactReport{
		told:     map[string]*clusterpb.StatusResponse{ownID: round.answers[ownID]},
		contacts: &clusterpb.Contacts{RaftUnreached: round.raftUnreached},
	}
	remembered := make(map[string]lastAnswer, len(round.answers))
	for _, id := range slices.Sorted(maps.Keys(round.answers)) {
		if id == ownID {
			continue
		}
		last := w.byVoter[id]
		switch {
		case round.answers[id] != nil:
			last = lastAnswer{status: round.answers[id]}
			out.contacts.Heard = append(out.contacts.Heard, id)
		case last.failingSince.IsZero():
			last.failingSince = round.began
		case round.ended.Sub(last.failingSince) >= raftnode.UnansweredAfter:
			last.status = nil
			out.unreached = append(out.unreached, id)
			// A call from about the time of the first failure may have been the voter's last.
			calledAt := round.calledAt[id]
			if calledAt.Sub(last.failingSince) > placementInterval && round.ended.Sub(calledAt) < contactsSettleAfter {
				out.contacts.Heard = append(out.contacts.Heard, id)
			}
		}
		remembered[id] = last
		out.told[id] = last.status
		canCallBack := last.status != nil && !slices.Contains(last.status.GetUnreached(), ownID)
		if canCallBack && !slices.Contains(round.raftUnreached, id) {
			out.contacts.InContact = append(out.contacts.InContact, id)
		}
	}
	w.byVoter = remembered
	return out
}

// countContacts returns with how many other voters the voter id is in contact, as the leader that
// made the report sees it. Nothing is known of a voter that does not answer, so that gives 0.
func (r *contactReport) countContacts(id, leaderID string) int {
	if id == leaderID {
		return len(r.contacts.GetInContact())
	}
	return len(r.told[id].GetContacts().GetInContact())
}

// isMajority reports whether a voter and so many others are a majority of the voters.
func isMajority(others, voters int) bool { return 1+others > voters/2 }

// lacksMajority reports whether a voter says that it is in contact with no majority of the voters.
func lacksMajority(status *clusterpb.StatusResponse, voters int) bool {
	return status.GetContacts() != nil && !isMajority(len(status.GetContacts().GetInContact()), voters)
}

// tellContacts adds to this node's status which of its calls fail.
func (s *Server) tellContacts(status *clusterpb.StatusResponse) {
	latest := s.placement.contacts.Load()
	if latest == nil { // only voters make rounds
		status.Unreached = s.peers.unreached()
		return
	}
	status.Unreached = latest.unreached
	status.Contacts = latest.contacts
}
