package customers

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

func (s *story) isBookkeeperAway() bool { return s.now.Before(s.awayUntil) }

// keepBooks is a bookkeeper who lets work lie for two weeks, and the old account for ten, unless the
// registry says that a name waits for her.
func (s *story) keepBooks() {
	defer s.advance(time.Second)
	if s.isBookkeeperAway() {
		return
	}
	var toDo string
	for _, h := range s.heldNames() {
		if !h.IsPaid && !h.AwaitsChoice { // those are for tendLocks and askHolders
			toDo += h.ToDo
		}
	}
	if toDo != "" {
		s.note("waits for the books")
	}
	isOverdue := func(e *entry) bool {
		return !e.isDone() && e.account == &s.bank.main && s.today().Sub(e.day) > 14*day
	}
	isNeeded := toDo != "" || s.backup != "" || slices.ContainsFunc(s.bank.entries, isOverdue)
	if s.backup == "" {
		hasTaken := s.takeBackMistakes()
		isNeeded = isNeeded || hasTaken
	}
	if isNeeded || s.chance(50) {
		s.importStatement(&s.bank.main)
		if strings.Contains(toDo, s.bank.old.iban) || s.today().Sub(s.bank.old.importedUntil) > 70*day {
			s.importStatement(&s.bank.old)
		}
	}
	s.readPayments()
	if s.backup == "" {
		s.assignWrongly()
	}
	if isNeeded || s.chance(60) {
		s.decide()
	}
	if s.backup == "" {
		s.askHolders()
	}
}

// readPayments requires each reported entry to be listed once, and a booked one to be its payer's.
func (s *story) readPayments() {
	listed := map[string][]bankPayment{}
	for _, p := range list[bankPayment](s.node, "/bank-payments", "all=true&") {
		listed[p.Reference] = append(listed[p.Reference], p)
	}
	for _, e := range s.bank.entries {
		found := listed[e.id]
		if e.state == "bank" || (e.kind == "card" && e.state == "booked" && len(found) == 0) {
			continue
		}
		s.hold(len(found) == 1 && found[0].Amount == e.total() && found[0].Day.Equal(e.day),
			"%s of %v over %d is listed as %v", e.id, e.person, e.total(), found)
		beginsToWait := e.state == "imported" && found[0].State == "waiting"
		if beginsToWait {
			s.note("waits: "+found[0].Doubt, e.id, e.person)
		}
		state := found[0].State
		if state == "booked" && e.mistake != nil && !e.mistake.isTakenBack {
			state = "misassigned"
		}
		if e.state != "booked" && state == "booked" {
			e.bookedOn = s.today()
			s.note("booked", e.id, e.person)
		}
		if e.state == "imported" && state == "booked" && len(e.unquoted) > 0 && len(found[0].Shares) > 1 {
			s.note("surpluses that paid the other requests", e.id, e.person, found[0].Shares)
		}
		e.state = state
		s.readShares(e, found[0])
		if beginsToWait {
			s.putAside(e)
		}
		e.number = found[0].Number
		e.bookedTo = found[0].Request
		if e.isDone() && e.bookedTo != "" && len(e.together) == 1 { // auditAccount sees to the shares
			s.hold(s.ownerOf(e.bookedTo) == e.bookedFor(), "%s of %v is booked to %v", e.id, e.person, s.ownerOf(e.bookedTo))
		}
	}
	for _, e := range s.bank.entries {
		delete(listed, e.id)
	}
	s.hold(len(listed) == 0, "the bank never had the payments %v", listed)
}

// readShares notes how a payment is divided, and how much of it is booked while its surplus waits.
func (s *story) readShares(e *entry, listed bankPayment) {
	before := e.bookedPart
	e.shares = listed.Shares
	e.hasSurplus = listed.State == "waiting" && listed.Doubt == surplusDoubt
	e.bookedPart = 0
	if e.hasSurplus && e == e.together[0] {
		e.bookedPart = sum(e.shares, func(booked share) amount { return booked.Amount })
	}
	if e.bookedPart > before {
		e.person.newAmountOn = s.today()
	}
}

// decide has the bookkeeper find out what each waiting payment is for.
func (s *story) decide() {
	for _, e := range s.bank.entries {
		e.isUnclear = e.isUnclear && !s.callsAbout(e)
		switch {
		case e.state != "waiting" || e.isUnclear || s.today().Before(e.leftUntil):
		case e.kind == "return" && e.returns.state == "misassigned": // that is taken back first
		case e.kind == "payout" || e.kind == "fee":
			s.decideOnPayment(e, "dismiss", object{"reason": "booked by hand"})
		case e.hasSurplus, len(e.unquoted) > 0:
			s.placeMoney(e)
		case len(e.together) > 1:
			var shares []object
			for _, part := range e.together {
				shares = append(shares, object{"to": s.targetOf(part), "amount": s.currency.format(part.amount)})
			}
			s.decideOnPayment(e, "divide", object{"shares": shares})
		default:
			if s.chance(15) {
				s.decideOnPayment(e, "assign", object{"registrar": registrar})
				s.decideOnPayment(e, "unassign", object{"reason": "the wrong line"})
			}
			s.decideOnPayment(e, "assign", object{"registrar": s.targetOf(e)})
		}
	}
}

// callsAbout reports whether a payer has noticed that her money bought nothing: her name is deleted,
// or she has heard nothing for eleven weeks.
func (s *story) callsAbout(e *entry) bool {
	isDeleted := func(i item) bool { return s.names[i.Name] != nil && s.names[i.Name].isDeleted }
	return s.today().Sub(e.day) > 77*day || slices.ContainsFunc(s.requests[e.request].Items, isDeleted)
}

// sendDecision sends a decision on a payment, and confirms it if the registry takes the payment for another one.
func (s *story) sendDecision(e *entry, verb string, body object) answer {
	line := fmt.Sprint("POST /bank-payments/", e.number, "/", verb)
	a := s.call(line, body)
	if row := regexp.MustCompile(`--differs-from (\d+)`).FindSubmatch(a.body); !a.isOK() && row != nil {
		body["differs_from"], _ = strconv.Atoi(string(row[1]))
		a = s.call(line, body)
	}
	return a
}

// unorderedName returns the name for which a refusal advises to make a request first, or "".
func unorderedName(a answer) string {
	found := regexp.MustCompile(`first run: cadastre billing request ([\w.]+)`).FindSubmatch(a.body)
	if a.isOK() || found == nil {
		return ""
	}
	return string(found[1])
}

// orderFirst makes a request for a name, and puts its reference in the name's place in a decision.
func (s *story) orderFirst(text string, body object) {
	reference := referenceIn(s.MustCLI("billing", "request", text))
	s.noteOrder(s.names[text].holder, reference, "orders for a short payment")
	if body["registrar"] == text {
		body["registrar"] = reference
	}
	shares, _ := body["shares"].([]object)
	for _, share := range shares {
		if share["to"] == text {
			share["to"] = reference
		}
	}
}

func (s *story) decideOnPayment(e *entry, verb string, body object) {
	a := s.sendDecision(e, verb, body)
	for unorderedName(a) != "" {
		s.orderFirst(unorderedName(a), body)
		a = s.sendDecision(e, verb, body)
	}
	s.requireDecided(e, verb, body, a)
}

func (s *story) requireDecided(e *entry, verb string, body object, a answer) {
	s.hold(a.isOK(), "nobody can %s %s of %v: %s", verb, e.id, e.person, a.body)
	s.note(verb, e.id, e.person, body)
	s.readPayments() // its return may be the next
}

// targetOf returns the request that a payment is for, or a name if the payment quotes that or a restore
// has lost the request.
func (s *story) targetOf(e *entry) string {
	switch {
	case e.kind == "registrar":
		return registrar
	case e.kind == "return":
		return cmp.Or(e.returns.bookedTo, s.targetOf(e.returns))
	}
	w, _ := s.wishFor(e.request)
	if w == nil {
		return s.requests[e.request].Items[0].Name
	} else if slices.ContainsFunc(w.items, func(i item) bool { return i.Name == e.text }) {
		return e.text
	}
	return e.request
}

// waiveShortfall lets a customer off who lacks about a euro.
func (s *story) waiveShortfall() {
	s.advance(time.Second) // a tick spends what has just come by card
	for _, r := range list[*request](s.node, "/payment-requests", "") {
		if r.Due > 0 && r.Due <= s.currency.worth(110) && r.Due < priceOf(r.itemsThatAre("open")) {
			s.must("POST /payment-requests/"+r.Reference+"/waive", object{"amount": s.currency.format(r.Due), "reason": "Fee"})
			s.note("waivers", s.ownerOf(r.Reference), r.Reference)
			return
		}
	}
}
