package customers

import (
	"slices"
	"time"
)

// Customers mistype references, and staff leave payments waiting for months. Neither may cost a name or a fee.

// moneyDays is how long the manual keeps a name whose money waits for staff.
const moneyDays = 180

// mistyped returns a reference with one digit missing, doubled or wrong, or with two digits swapped.
func (s *story) mistyped(reference string) string {
	at := len("RF") + s.random.IntN(len(reference)-len("RF")-1)
	before := reference[:at]
	digit := reference[at : at+1]
	after := reference[at+1:]
	wrong := string('0' + (digit[0]-'0'+1)%10)
	slips := []string{before + after, before + wrong + after, before + after[:1] + digit + after[1:], before + digit + digit + after}
	isRight := func(slip string) bool { return referenceIn(slip) == reference }
	return pick(s, slices.DeleteFunc(slips, isRight)...)
}

// putAside has the bookkeeper leave some of the new payments for renewals that she would have to ask about.
func (s *story) putAside(e *entry) {
	needsCall := e.isUnclear || e.hasSurplus
	if needsCall && s.backup == "" && s.requests[e.request].Items[0].Operation == "renew" && s.chance(70) {
		e.leftUntil = s.today().Add(s.days(100, 170))
		s.note("payments left for months", e.id, e.person)
	}
}

// isRecognisable reports whether the books can tell that a payment may be for a name.
func (e *entry) isRecognisable(s *story, text string) bool {
	namesAnother := s.names[e.text] != nil && e.text != text
	return e.mistake == nil && e.text != textWithoutReference && !namesAnother
}

// auditWaitingMoney requires that a name is not newly deleted while the payment that was meant for it waits. It notes
// whether any money that may be for the name waits.
func (s *story) auditWaitingMoney(text string, n *name, isDeleted bool) {
	for _, e := range s.bank.entries {
		listsName := s.requests[e.request] != nil && hasName(s.requests[e.request].Items, text)
		if e.state == "waiting" && (e.person == n.holder || listsName) {
			n.moneyWaitedOn = s.today()
		}
	}
	graceEnds := n.expires.Add(graceDays * day)
	for _, w := range n.holder.wishes {
		isMeant := hasName(w.items, text) && w.items[0].Operation == "renew" && w.expiry[text].Equal(n.expires)
		if n.isDeleted || !isMeant || w.payment.state != "waiting" || w.isBooked() || !w.payment.isRecognisable(s, text) {
			continue
		}
		s.hold(!isDeleted || !s.today().Before(graceEnds.Add(moneyDays*day)), "%s of %v is deleted while %s waits", text, n.holder, w.payment.id)
		if !isDeleted && s.today().After(graceEnds.Add(longestWait)) {
			s.note("names kept while their money waits", text, n.holder, w.payment.id)
		}
	}
}

// auditTimelyPayer requires that the restore of a name has no fee once the timely payment of its renewal is booked.
func (s *story) auditTimelyPayer(p *person, w *wish, renewal item, open []*request) {
	if s.wasRepaidSince(p, w.readOn) {
		return
	}
	for _, r := range open {
		for _, i := range r.itemsThatAre("open") {
			s.hold(i.Name != renewal.Name || i.Fee == 0, "%v has paid in time what %s asked, and %s asks for a fee", p, w.request, r.Reference)
		}
	}
}

// wasRepaidSince reports whether staff have given a person her money back since a day.
func (s *story) wasRepaidSince(p *person, since time.Time) bool {
	return slices.ContainsFunc(s.bank.entries, func(e *entry) bool { return e.person == p && e.kind == "payout" && !e.day.Before(since) })
}
