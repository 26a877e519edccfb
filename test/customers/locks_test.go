package customers

import (
	"slices"
	"time"
)

// Locks and statuses that staff put on customers' names. Neither stops expiry, and both prevent a restore.

const (
	registryLock = "registry lock"
	updateStatus = "serverUpdateProhibited"
)

// purgeTime is how long a deleted name lasts if nothing keeps it.
const purgeTime = (30 + 5) * day

type lock struct {
	kind  string
	until time.Time
	// mustStay is set if staff may not lift it early, even when they are told that it holds a paid name back.
	mustStay bool
}

// heldNames returns what the registry tells staff to act on.
func (s *story) heldNames() (all []heldName) {
	for _, r := range list[request](s.node, "/payment-requests", "show=held&") {
		all = append(all, r.Held...)
	}
	return all
}

func isHeldAsPaid(held []heldName, text string) bool {
	return slices.ContainsFunc(held, func(h heldName) bool { return h.Name == text && h.IsPaid })
}

// tendLocks has staff lift the locks that have had their time or are in the way, and perhaps set another.
func (s *story) tendLocks() {
	held := s.heldNames()
	for _, text := range sortedKeys(s.names) {
		n := s.names[text]
		if n.lock == nil || n.holder == nil {
			continue
		}
		isInTheWay := n.isDeleted && isHeldAsPaid(held, text)
		if s.today().Before(n.lock.until) && (n.lock.mustStay || !isInTheWay) {
			continue
		}
		kind := n.lock.kind
		s.unlock(text)
		if isInTheWay {
			s.auditReturn(text, kind)
		}
	}
	s.lockPaidNames()
	if s.chance(70) {
		s.lockName()
	}
}

// lockPaidNames brings about what chance seldom does: a deleted name is locked just before its payment is booked,
// and stays so beyond the day of its purge. It does so with each kind of lock, for a timely payment and for a late one.
func (s *story) lockPaidNames() {
	kinds := []string{registryLock, updateStatus}
	for _, text := range sortedKeys(s.names) {
		n := s.names[text]
		if n.holder == nil || n.lock != nil || !n.isDeleted || !n.holder.awaitsBooking(text) {
			continue
		}
		event := "locks before a late payment is booked"
		if n.holder.paidRenewal(text) != nil {
			event = "locks before a timely payment is booked"
		}
		turn := s.counts[event]
		if turn < len(kinds) {
			s.counts[event]++
			s.setLock(text, &lock{kind: kinds[turn], until: n.deletedOn.Add(purgeTime + 5*day), mustStay: true})
		}
	}
}

// awaitsBooking reports whether she has paid for a name, and the books do not have that yet.
func (p *person) awaitsBooking(text string) bool {
	return slices.ContainsFunc(p.wishes, func(w *wish) bool { return w.payment.state != "booked" && hasName(w.items, text) })
}

// lockName chooses among the names near their end, and prefers one whose payment is not booked yet.
func (s *story) lockName() {
	var near, awaited []string
	for _, text := range sortedKeys(s.names) {
		n := s.names[text]
		if n.holder == nil || n.lock != nil || s.mayBeInTransfer(n) || n.expires.After(s.today().Add(20*day)) {
			continue
		}
		near = append(near, text)
		if n.holder.paidRenewal(text) != nil {
			awaited = append(awaited, text)
		}
	}
	if len(awaited) > 0 && s.chance(60) {
		near = awaited
	}
	if len(near) == 0 {
		return
	}
	text := pick(s, near...)
	s.setLock(text, &lock{kind: pick(s, registryLock, updateStatus), until: s.today().Add(s.days(20, 130)), mustStay: s.chance(50)})
}

func (s *story) setLock(text string, l *lock) {
	if l.kind == registryLock {
		s.must("POST /domains/"+text+"/lock", object{"reason": "Contract"})
	} else {
		s.must("POST /domains/"+text+"/server-statuses", object{"add": []string{updateStatus}, "reason": "Dispute"})
	}
	s.names[text].lock = l
	s.note("locks: "+l.kind, text, s.names[text].holder)
}

func (s *story) mayBeInTransfer(n *name) bool { return s.today().Sub(n.movedOn) < 10*day }

func (s *story) unlock(text string) {
	n := s.names[text]
	if n.lock.kind == registryLock {
		s.must("POST /domains/"+text+"/unlock", object{"reason": "It is over"})
	} else {
		s.must("POST /domains/"+text+"/server-statuses", object{"remove": []string{updateStatus}, "reason": "It is over"})
	}
	n.lock = nil
	s.note("locks lifted", text, n.holder)
}

// unlockNamesOf lets staff change a person's contacts.
func (s *story) unlockNamesOf(p *person) {
	for _, text := range sortedKeys(s.names) {
		n := s.names[text]
		if n.holder == p && n.lock != nil {
			s.unlock(text)
		}
	}
}

// auditReturn requires a paid name to be back as soon as its lock is lifted. readSale sees to the price.
func (s *story) auditReturn(text, kind string) {
	n := s.names[text]
	s.advance(time.Second)
	d := get[domain](s.node, "/domains/"+text)
	s.hold(!d.isDeleted(), "%s of %v is paid and no longer locked, and stays deleted", text, n.holder)
	s.note("returns after "+kind, text, n.holder)
	if n.holder.paidRenewal(text) != nil {
		s.counts["timely payments booked under a lock"]++
	}
	if s.today().Sub(n.deletedOn) > purgeTime {
		s.counts["locked names kept past their purge"]++
	}
}
