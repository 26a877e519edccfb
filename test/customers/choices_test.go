package customers

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// The registry must choose no name for a customer: what staff do with a surplus, and what may be bought unasked.

// surplusDoubt is why the rest of a payment waits once its quoted requests have their share.
const surplusDoubt = "surplus"

// term names a name of a request.
type term struct{ request, name string }

// noteTerms remembers from when a request would extend its names. It must see the request before the audit sees its sale.
func (s *story) noteTerms(r *request) {
	for _, i := range r.Items {
		_, isKnown := s.terms[term{r.Reference, i.Name}]
		if !isKnown {
			s.terms[term{r.Reference, i.Name}] = cmp.Or(s.names[i.Name], &name{}).expires // a new name has none
		}
	}
}

// givesUp has a customer let the names of a request go for good, as often as their habit has it. They then pay no
// request for those names, and offers to restore them stay open.
func (s *story) givesUp(p *person, items []item) bool {
	if items[0].Operation == "renew" && s.chance(p.givesUpPercent) {
		for _, i := range items {
			p.givenUp[i.Name] = true
			s.note("names given up", p, i.Name)
		}
		return true
	}
	return items[0].Operation == "restore" && p.givenUp[items[0].Name]
}

// givesUpOne has a customer let the first name of a shared request go, if the others outlast it. It returns how long they
// wait with the payment for the others, which is until that name is deleted, or 0.
func (s *story) givesUpOne(p *person, items []item) time.Duration {
	if len(items) < 2 || items[0].Operation != "renew" {
		return 0
	}
	byExpiry := slices.SortedStableFunc(slices.Values(items), func(a, b item) int {
		return s.names[a.Name].expires.Compare(s.names[b.Name].expires)
	})
	first := s.names[byExpiry[0].Name].expires
	if s.names[byExpiry[len(byExpiry)-1].Name].expires.Sub(first) < 10*day || !s.chance(30+p.givesUpPercent) {
		return 0
	}
	p.givenUp[byExpiry[0].Name] = true
	s.note("names of a shared request given up", p, byExpiry[0].Name)
	return max(0, first.Add((graceDays+2)*day).Sub(s.today()))
}

// placeMoney has the bookkeeper ask the payer what a payment is for, and book what is left of it in one step.
// The requests that the payer has not quoted get their amounts, and the quoted one gets the rest.
func (s *story) placeMoney(e *entry) {
	rest := e.total() - e.bookedPart
	var shares []object
	for _, meant := range e.unquoted {
		if part := min(rest, meant.Amount); part > 0 {
			shares = append(shares, object{"to": s.targetOf(&entry{request: meant.To}), "amount": s.currency.format(part)})
			rest -= part
		}
	}
	quoted := cmp.Or(e.bookedTo, s.targetOf(e))
	if len(shares) == 0 {
		s.decideOnPayment(e, "assign", object{"registrar": quoted})
		return
	}
	if rest > 0 {
		shares = append(shares, object{"to": quoted, "amount": s.currency.format(rest)})
	}
	s.decideOnPayment(e, "divide", object{"shares": shares})
}

// askHolders has staff ask the holder of each name that awaits a choice. They order the names that are paid for, and
// release the others.
func (s *story) askHolders() {
	s.advance(time.Second) // a tick spends what has just been booked
	s.noteAwaitedChoices()
	for _, text := range sortedKeys(s.names) {
		n := s.names[text]
		isPaid := func(w *wish) bool { return hasName(w.items, text) }
		if n.holder != nil && n.choiceAwaitedOn.Equal(s.today()) && slices.ContainsFunc(n.holder.wishes, isPaid) && s.awaitsChoice(text) {
			s.MustCLI("billing", "request", text)
			s.advance(time.Second)
			n.chosenOn = s.today()
			s.note("choices made with staff", n.holder, text)
		}
	}
	for _, h := range s.heldNames() {
		n := s.names[h.Name]
		if !h.AwaitsChoice || n.holder == nil {
			continue
		}
		isOpen := slices.ContainsFunc(n.holder.wishes, func(w *wish) bool { return hasName(w.items, h.Name) })
		if !isOpen && n.choiceAwaitedOn.Equal(s.today()) && s.awaitsChoice(h.Name) && s.today().Day()%2 == 0 {
			s.MustCLI("billing", "release", h.Name, "--reason", "The holder does not want it")
			n.releasedOn = s.today()
			s.note("names released", n.holder, h.Name)
		}
	}
}

func (s *story) awaitsChoice(text string) bool {
	return slices.ContainsFunc(s.heldNames(), func(h heldName) bool { return h.Name == text && h.AwaitsChoice })
}

// noteAwaitedChoices notes the names that staff see waiting for their holders' choice today.
func (s *story) noteAwaitedChoices() {
	for _, h := range s.heldNames() {
		if n := s.names[h.Name]; n != nil && h.AwaitsChoice {
			n.choiceAwaitedOn = s.today()
		}
	}
}

// isFor reports whether a payment quotes a request, or its payer means a part of it for that.
func (e *entry) isFor(reference string) bool {
	isMeant := slices.ContainsFunc(e.unquoted, func(meant share) bool { return meant.To == reference })
	return isMeant || e.quotes(reference)
}

func (e *entry) quotes(reference string) bool {
	return e.request == reference || strings.Contains(e.text, reference)
}

// hasShareFor reports whether all or a part of a payment is booked to a request.
func (e *entry) hasShareFor(reference string) bool {
	return e.bookedTo == reference || slices.ContainsFunc(e.shares, func(booked share) bool { return booked.To == reference })
}

// auditPaidRequests requires that a request which reads "paid" has no deleted or free name, unless it shows why.
func (s *story) auditPaidRequests(open []*request) {
	for _, r := range open {
		if r.State != "paid" {
			continue
		}
		for _, i := range r.itemsThatAre("open") {
			isHeld := slices.ContainsFunc(r.Held, func(h heldName) bool { return h.Name == i.Name && h.ToDo != "" })
			s.hold(i.Operation == "renew" || isHeld, "%s of %v reads paid, and %s waits without a reason", r.Reference, s.ownerOf(r.Reference), i.Name)
		}
	}
}

// auditFee requires that a restore costs more than its years only if it was asked for: since the name was due, the
// holder has paid for a request that lists it, or staff have assigned a payment to such a request or ordered the name.
func (s *story) auditFee(p *person, reference string, sold item) {
	if sold.Operation != "restore" || sold.Price <= amount(sold.Years)*slices.Max(s.offered["renew"]) {
		return
	}
	expiry := s.terms[term{reference, sold.Name}]
	if s.names[sold.Name].chosenOn.After(expiry) {
		return
	}
	asks := func(listing string, e *entry) bool {
		if e.mistake != nil && e.mistake.holder == p {
			return e.mistake.request == listing && !e.mistake.madeOn.Before(expiry)
		}
		isSince := e.state != "booked" || !e.day.Before(expiry) || !e.bookedOn.Before(expiry)
		return e.person == p && e.amount > 0 && e.state != "bank" && isSince && e.isFor(listing) && !slices.Contains(e.omits, term{listing, sold.Name})
	}
	for listed := range s.terms {
		if listed.name == sold.Name && slices.ContainsFunc(s.bank.entries, func(e *entry) bool { return asks(listed.request, e) }) {
			s.counts["fees that were asked for"]++
			return
		}
	}
	s.hold(false, "%v has paid %d to restore %s with %s, and nobody has asked for that", p, sold.Price, sold.Name, reference)
}
