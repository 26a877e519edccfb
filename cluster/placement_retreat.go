package cluster

import (
	"cmp"
	"context"
	"slices"
	"time"
)

// retreatAfter is how long a leader may lack contact with a majority before it hands over. It is
// longer than a restart of the others, and leaves time for a second handover within the two minutes
// for which changes may pause.
const retreatAfter = 30 * time.Second

// retreatTimer decides when and to whom a leader hands over that most voters cannot use. Raft sees
// nothing wrong with such a leader, as long as its own calls to their Raft ports arrive. The zero
// value is ready, and is what holds while the node is in contact with a majority.
type retreatTimer struct {
	// since is when the wait began; zero while the node does not lead.
	since time.Time
	// guesses counts the handovers to voters whose contacts were not known. Each doubles the wait for
	// the next guess, because leadership would otherwise go round for as long as all are cut off.
	guesses int
	// tries counts the handovers to each voter.
	tries map[string]int
	// predecessor is the leader that this node followed last, which may have handed over for the
	// same reason.
	predecessor string
}

// follow records a round in which this node, ownID, did not serve as leader. leaderID is "" if it knew none.
func (r *retreatTimer) follow(leaderID, ownID string) {
	r.since = time.Time{}
	if leaderID != "" && leaderID != ownID {
		r.predecessor = leaderID
	}
}

// look records a round in which this node leads without contact with a majority. It returns the
// voter that should take over now, if there is one, and counts that as a try. ranked has all voters.
// The leader stays if each voter that follows it is known to lack a majority too.
func (r *retreatTimer) look(now time.Time, leaderID string, ranked []contender) (successor contender, isDue bool) {
	if r.since.IsZero() {
		r.since = now
	}
	candidates := slices.DeleteFunc(slices.Clone(ranked), func(c contender) bool {
		isCutOff := c.tellsContacts && !isMajority(c.contacts, len(ranked))
		return c.id == leaderID || !c.keepsUp || isCutOff
	})
	if len(candidates) == 0 {
		return contender{}, false
	}
	successor = slices.MinFunc(candidates, r.compare)
	wait := retreatAfter
	if !successor.tellsContacts {
		wait = doubled(wait, r.guesses)
	}
	if now.Sub(r.since) < wait {
		return contender{}, false
	}
	if !successor.tellsContacts {
		r.guesses++
	}
	if r.tries == nil {
		r.tries = map[string]int{}
	}
	r.tries[successor.id]++
	r.since = now
	return successor, true
}

// compare orders two candidates, the better first. Where it finds no difference, their ranks decide.
func (r *retreatTimer) compare(a, b contender) int {
	return cmp.Or(
		trueFirst(a.tellsContacts, b.tellsContacts),
		cmp.Compare(r.doubts(a), r.doubts(b)),
		trueFirst(!a.isDiskLow, !b.isDiskLow),
		trueFirst(a.hasKeys, b.hasKeys),
	)
}

// doubts counts the signs that a handover to the voter would not help.
func (r *retreatTimer) doubts(c contender) int {
	if c.id == r.predecessor && !c.tellsContacts {
		return r.tries[c.id] + 1
	}
	return r.tries[c.id]
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	default:
		return 1
	}
}

// retreat hands leadership to the successor. Unlike handOver it does not have its term confirmed
// between the attempts, which would need the others' admin ports.
func (s *Server) retreat(ctx context.Context, successor contender, report *contactReport) {
	s.log.Warn("handing leadership over, because this node is not in contact with a majority of the voters; see: cadastre status",
		"to", successor.id, "in_contact_with", report.contacts.GetInContact())
	for range handOverAttempts {
		err := s.raft.TransferLeadership(ctx, successor.id)
		if err == nil || ctx.Err() != nil || !s.raft.IsLeader() {
			return
		}
		s.log.Warn("leadership was not handed over", "error", err)
	}
}
