package cluster

import (
	"slices"
	"time"
)

const (
	// A voter counts as better placed than another only if its round trip to a majority is shorter
	// by at least minGain and by at least 1/minGainShare. Less is not worth a change of the leader,
	// and the noise of a measurement or a changing route never adds up to that much in both
	// directions.
	minGain      = 10 * time.Millisecond
	minGainShare = 5
	// maxMoveAfter bounds the wait before a handover. The wait doubles after each handover that
	// failed.
	maxMoveAfter = time.Hour
)

// contender is a voter as the leader judges it for leading.
type contender struct {
	id string
	// isFit says that the voter is healthy in every way. Only such a voter is ever better placed.
	isFit bool
	// keepsUp says that it answers the leader by Raft and is not far behind, so that it can take over.
	keepsUp bool
	// keys are the keys in use that it has, and hasKeys says that they include all that a leader can have.
	keys      []string
	hasKeys   bool
	isDiskLow bool
	// contacts is the number of other voters that it is in contact with. It is 0 unless tellsContacts
	// is set.
	contacts      int
	tellsContacts bool
	priority      uint32
	// toMajority is the round trip to its nearest majority; 0 if that is not known.
	toMajority time.Duration
}

// judgeKeys makes each voter unfit that lacks a key which a leader can have, the present leader too.
// Those are the leader's keys, unless a fit voter in contact with a majority has them and more. So a
// key that is lost, or only on a voter that cannot lead, counts against nobody.
func judgeKeys(voters []contender, ofLeader []string) {
	wanted := ofLeader
	for _, c := range voters {
		if c.isFit && isMajority(c.contacts, len(voters)) && c.hasAll(wanted) {
			wanted = c.keys
		}
	}
	for i := range voters {
		c := &voters[i]
		c.hasKeys = c.hasAll(wanted)
		c.isFit = c.isFit && c.hasKeys
	}
}

func (c contender) hasAll(keys []string) bool {
	return !slices.ContainsFunc(keys, func(id string) bool { return !slices.Contains(c.keys, id) })
}

// isBetterThan reports whether c should lead rather than other. Often neither is better.
func (c contender) isBetterThan(other contender) bool {
	switch {
	case !c.isFit || !other.isFit:
		return c.isFit
	case c.contacts != other.contacts:
		return c.contacts > other.contacts
	case c.priority != other.priority:
		return c.priority > other.priority
	default:
		return c.toMajority > 0 && c.toMajority+max(minGain, other.toMajority/minGainShare) <= other.toMajority
	}
}

// rank sorts the voters, the best first, starting from their previous order. A voter passes another
// only if it is better, so that the order seldom changes and the followers agree on it when they
// need it.
func rank(voters []contender) {
	for i := range voters {
		for at := i; at > 0 && voters[at].isBetterThan(voters[at-1]); at-- {
			voters[at], voters[at-1] = voters[at-1], voters[at]
		}
	}
}

// moveTimer decides when a leader hands over: when the same voter has been better than the leader
// at every check for some time. A new leader starts the timer anew, so that two handovers are never
// closer together than that time.
type moveTimer struct {
	target   string
	since    time.Time
	failures int
	movedAt  time.Time // when this node last handed over; zero if it has led since
}

// beginTerm is called when this node leads again. If that is soon after it handed over, the move
// counts as failed: a well placed voter that keeps failing would cost an election each time.
func (m *moveTimer) beginTerm(now time.Time) {
	failures := 0
	if !m.movedAt.IsZero() && now.Sub(m.movedAt) < maxMoveAfter {
		failures = m.failures + 1
	}
	*m = moveTimer{failures: failures}
}

// look records the latest ranking, and returns the voter that should take over now, or "". ranked
// includes the leader. after is how long that voter must have been better.
func (m *moveTimer) look(now time.Time, leaderID string, ranked []contender, after time.Duration) string {
	target := ""
	wait := doubled(after, m.failures)
	if own := slices.IndexFunc(ranked, func(c contender) bool { return c.id == leaderID }); own >= 0 {
		if at := slices.IndexFunc(ranked, func(c contender) bool { return c.isBetterThan(ranked[own]) }); at >= 0 {
			target = ranked[at].id
			// The voters learn one after the other that a node has gone or has come back.
			if ranked[at].contacts > ranked[own].contacts {
				wait = max(wait, contactsSettleAfter)
			}
		}
	}
	if target != m.target {
		m.target = target
		m.since = now
	}
	if now.Sub(m.since) < wait {
		return ""
	}
	return target
}

// failed records a failed handover, so that the next attempt waits twice as long. Each attempt
// holds up commands for a second or two.
func (m *moveTimer) failed(now time.Time) {
	m.since = now
	m.failures++
}

// doubled returns a wait that was doubled so many times, but not beyond maxMoveAfter.
func doubled(wait time.Duration, times int) time.Duration {
	limit := max(wait, maxMoveAfter)
	for range times {
		wait = min(2*wait, limit)
	}
	return wait
}
