package promises

import "time"

// weekToRenew is what a registrar gets after a suspension. It begins within a day.
const weekToRenew = 7 * day

// advanceSuspended is advance while a registrar cannot renew its names. None of them may be lost meanwhile,
// nor in the week after.
func (s *story) advanceSuspended() {
	id := pick(s, registrarA, registrarB)
	if s.reservedBy(id) > 0 { // the transfers that it has asked for would fail
		s.advance()
		return
	}
	to := s.now.Add(s.days(longestStep/2, longestStep))
	for text, n := range s.names {
		if n.sponsor != id {
			continue
		}
		if n.deletedAt.IsZero() || n.deletedAt.Add(redemption).After(s.now) {
			n.keptUntil = to.Add(weekToRenew)
		}
		n.delay += to.Sub(s.now) + day + weekToRenew
		s.names[text] = n
	}
	s.note("suspends", id)
	s.mustOperate("registrar", "set", id, "--state", "suspended", "--reason", "unpaid")
	s.setClock(to)
	s.auditNames()
	s.mustOperate("registrar", "set", id, "--state", "active", "--reason", "paid")
}

// afterSuspension returns when a name's time to be renewed or restored ends, if the policy ends it at the given time.
func (n name) afterSuspension(end time.Time) time.Time {
	if n.keptUntil.After(end) {
		return n.keptUntil
	}
	return end
}
