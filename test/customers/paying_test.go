package customers

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// wish is a customer's decision to have what a request offers.
type wish struct {
	request string
	items   []item
	// expiry has when each name expired as she read the request. It is zero for a new name.
	expiry map[string]time.Time
	readOn time.Time
	// payment is nil until she has paid all that was asked.
	payment *entry
	// asked is what the request asked for, and usesCredit is set if that was less than the price.
	asked      amount
	usesCredit bool
	// isUnquoted is set if her payment has only the reference of another request.
	isUnquoted bool
	// isExcused has the names for which an excuse is counted.
	isExcused map[string]bool
}

// isBooked reports whether the books have the money for a wish. A waiting surplus delays no quoted name.
func (w *wish) isBooked() bool {
	return w.payment.state == "booked" || (w.payment.bookedPart > 0 && !w.isUnquoted)
}

// addWish notes that a person has paid in full and in time.
func (s *story) addWish(p *person, w *wish) {
	p.wishes = append(p.wishes, w)
	s.counts["wishes"] += len(w.items)
}

const textWithoutReference = "domain renewal"

func (s *story) request(reference string) *request {
	s.t.Helper()
	return get[*request](s.node, "/payment-requests/"+reference)
}

// ownerOf also requires that two people are never one customer, and that one person is never two.
func (s *story) ownerOf(reference string) *person {
	if s.owners[reference] == nil {
		s.learn(s.request(reference))
	}
	return s.owners[reference]
}

func (s *story) learn(r *request) {
	p := cmp.Or(s.owners[r.Reference], s.contacts[r.Contact], s.customers[r.Customer])
	s.hold(p != nil, "%s is for nobody: %+v", r.Reference, r)
	s.hold(cmp.Or(s.customers[r.Customer], p) == p, "%v and %v are both customer %d", p, s.customers[r.Customer], r.Customer)
	s.hold(cmp.Or(p.customer, r.Customer) == r.Customer, "%v is both customer %d and %d", p, p.customer, r.Customer)
	s.owners[r.Reference], s.customers[r.Customer], p.customer = p, p, r.Customer
	s.noteTerms(r)
}

// readMailOfCustomers has customers decide on new requests, and pay the rest where they must expect to be asked for it.
func (s *story) readMailOfCustomers() {
	open := list[*request](s.node, "/payment-requests", "")
	slices.SortStableFunc(open, func(a, b *request) int { return strings.Compare(a.Items[0].Name, b.Items[0].Name) }) // some references are random
	for _, r := range open {
		if s.requests[r.Reference] == nil {
			s.decideOn(r)
		}
	}
	for _, p := range s.people {
		if slices.ContainsFunc(s.bank.entries, func(e *entry) bool { return e.person == p && e.amount > 0 && e.state != "booked" }) {
			continue
		}
		for _, w := range p.wishes {
			s.payRestOfRestores(p, w, open)
			at := slices.IndexFunc(open, func(r *request) bool { return r.Reference == w.request })
			if w.payment == nil || at < 0 || open[at].Due == 0 || len(open[at].itemsThatAre("open")) == 0 {
				continue
			}
			if !w.usesCredit && s.isCreditElsewhere(p, w, open) {
				w.usesCredit = true
				for _, i := range w.items {
					s.excuse(creditElsewhere, p, w, i)
				}
			}
			s.hold(w.usesCredit || !p.lostMoneyOn.Before(w.readOn), "%v has paid the price of %s with %s, and is asked for %d more", p, w.request, w.payment.id, open[at].Due)
			s.onBankDay(time.Time{}, func() { // the mail came during the step
				w.payment = s.addEntry(&entry{kind: "payment", person: p, amount: open[at].Due, text: w.request, request: w.request})
			})
			s.note("pays the rest", p, w.request)
		}
	}
}

// payRestOfRestores has a customer who had paid a renewal in time replace the money that has left their account since.
func (s *story) payRestOfRestores(p *person, w *wish, open []*request) {
	for _, i := range w.items {
		r := restoreWithoutFee(open, i)
		if r == nil || !p.hasLostMoneySince(w.readOn) {
			continue
		}
		s.onBankDay(time.Time{}, func() { // the mail came during the step
			w.payment = s.addEntry(&entry{kind: "payment", person: p, amount: r.Due, text: r.Reference, request: r.Reference})
		})
		s.note("pays the rest of a restore", p, r.Reference)
	}
}

func (s *story) decideOn(r *request) {
	s.learn(r)
	s.requests[r.Reference] = r
	p, items := s.owners[r.Reference], r.itemsThatAre("open")
	s.note("request", r.Reference, p, r.Items, "due", r.Due, "by", r.PayBy.Format(time.DateOnly))
	for _, i := range items {
		s.hold(i.Operation == "restore" || slices.Contains(s.offered[i.Operation], i.Price/amount(i.Years)), "%s asks %d of %v for %s", r.Reference, i.Price, p, i.Name)
	}
	if len(items) == 0 {
		return
	}
	way, delay := pick(s, p.ways...), map[string]time.Duration{"renew": s.days(0, 44), "restore": s.days(0, 30)}[items[0].Operation]
	ignores := map[string]int{"create": 5, "renew": 20, "restore": 50}
	if way == "one reference" { // she acts when her names stop working
		ignores = map[string]int{"create": 5, "renew": 60, "restore": 10}
	}
	if way == "all with one reference" { // she answers each request that she has not given up
		ignores = nil
		delay = s.days(15, 44)
	}
	switch operation := items[0].Operation; {
	case operation == "restore" && p.paidRenewal(items[0].Name) != nil: // she does not pay twice
		return
	case len(p.contacts) == 0:
		way = "exact"
	case s.givesUp(p, items), s.chance(ignores[operation]):
		return
	case way == "late" && operation == "renew":
		delay = s.days(60, 85)
	}
	delay = cmp.Or(s.givesUpOne(p, items), delay)
	p.unpaid = append(p.unpaid, r.Reference)
	if slices.Contains(s.people[:agencyClients], p) {
		s.later(delay, s.payAsAgency)
		return
	}
	s.later(delay, func() { s.pay(p, r.Reference, way) })
}

// paidRenewal returns the renewal of a name for which she has paid in time, and still waits. It is nil if there is none.
func (p *person) paidRenewal(text string) *item {
	for _, w := range p.wishes {
		for _, i := range w.items {
			if i.Name == text && i.Operation == "renew" {
				return &i
			}
		}
	}
	return nil
}

// wishFor returns nil for a request that is gone or asks for nothing.
func (s *story) wishFor(reference string) (*wish, *request) {
	a := s.call("GET /payment-requests/"+reference, nil)
	if !a.isOK() {
		return nil, nil
	}
	r := decode[*request](s.node, a.body)
	w := &wish{request: reference, items: r.itemsThatAre("open"), expiry: map[string]time.Time{}, readOn: s.today(), isExcused: map[string]bool{}}
	for _, i := range w.items {
		if known := s.names[i.Name]; known != nil {
			w.expiry[i.Name] = known.expires
		}
	}
	w.asked = r.Due
	w.usesCredit = r.Due < priceOf(w.items)
	return w, r
}

// pay has a customer pay what the latest mail asks for, in one of her ways.
func (s *story) pay(p *person, reference, way string) {
	if !slices.Contains(p.unpaid, reference) {
		return
	}
	references := p.paidAtOnce(reference, way)
	p.unpaid = slices.DeleteFunc(p.unpaid, func(r string) bool { return slices.Contains(references, r) })
	e := &entry{kind: "payment", person: p, text: strings.Join(references, " "), request: references[0]}
	var wishes []*wish
	var payBy time.Time
	for _, each := range references {
		w, r := s.wishFor(each)
		if w == nil {
			return
		}
		w.isUnquoted = hasOneReference(way) && each != e.request
		if w.isUnquoted {
			e.unquoted = append(e.unquoted, share{each, r.Due})
		}
		if e.amount += r.Due; len(w.items) == 0 && len(references) == 1 { // she has not noticed that it is over
			e.amount = s.requests[each].Due
		} else if len(w.items) > 0 {
			s.delayUntilAsked(r)
			for _, i := range r.itemsThatAre("void") {
				e.omits = append(e.omits, term{each, i.Name})
			}
			wishes, payBy = append(wishes, w), slices.MinFunc([]time.Time{cmp.Or(payBy, s.lastDay(r)), s.lastDay(r)}, time.Time.Compare)
		}
	}
	if e.amount == 0 { // her credit covers it
		return
	}
	isWhole := s.payInHerWay(e, way)
	if e.amount <= 0 {
		return
	}
	s.counts["pays "+way]++
	s.addEntry(e)
	for _, w := range wishes {
		if w.payment = e; isWhole && !e.day.After(payBy) {
			s.addWish(p, w)
		}
	}
	if isWhole && way != "old reference" {
		s.notePurchases(e, wishes)
	}
	if hasOneReference(way) {
		s.countSum(wishes)
	}
	s.followUp(e, way)
}

// delayUntilAsked keeps the bank from dating a payment before the deletions that have lowered the request to its amount.
func (s *story) delayUntilAsked(r *request) {
	for _, i := range r.itemsThatAre("void") {
		n := s.names[i.Name]
		if n != nil && !s.bank.day.IsZero() && n.deletedOn.After(s.bank.day) {
			s.bank.day = n.deletedOn
		}
	}
}

// paidAtOnce returns the requests that she pays in one transfer when she gets round to one of them.
func (p *person) paidAtOnce(reference, way string) []string {
	if way == "together" {
		return slices.Clone(p.unpaid[:min(len(p.unpaid), 6)])
	}
	other := slices.IndexFunc(p.unpaid, func(r string) bool { return r != reference })
	if way == "all with one reference" {
		others := slices.DeleteFunc(slices.Clone(p.unpaid), func(r string) bool { return r == reference })
		return append([]string{reference}, others...)
	}
	if way == "one reference" && other >= 0 {
		return []string{reference, p.unpaid[other]}
	}
	return []string{reference}
}

func hasOneReference(way string) bool { return strings.HasSuffix(way, "one reference") }

// lastDay returns the day by which the bank must have the money for all names of a request.
func (s *story) lastDay(r *request) time.Time {
	last := r.PayBy.Time
	if known := s.names[r.itemsThatAre("open")[0].Name]; known != nil && !known.isDeleted {
		if slices.ContainsFunc(r.Items, func(i item) bool { return s.names[i.Name].expires.Equal(last) }) && s.orderedAt(r).IsZero() {
			return last.Add(graceDays * day)
		}
	}
	return last
}

// orderedAt is zero for a request that the registry made by itself.
func (s *story) orderedAt(r *request) time.Time { return s.owners[r.Reference].orders[r.Reference] }

// payInHerWay changes a correct payment, and reports whether it still has all the money and says what it is for.
func (s *story) payInHerWay(e *entry, way string) bool {
	r := s.requests[e.request]
	defer func() { e.person.lastPaid[r.Items[0].Name] = e.request }()
	switch old := e.person.lastPaid[r.Items[0].Name]; {
	case way == "old reference" && old != "" && s.call("GET /payment-requests/"+old, nil).isOK():
		e.text = old
		return slices.EqualFunc(s.requests[old].Items, r.Items, func(a, b item) bool { return a.Name == b.Name }) && s.orderedAt(r).IsZero()
	case way == "mistyped":
		e.text = s.mistyped(e.text)
		e.isUnclear = true
	case hasOneReference(way):
		e.text = e.request
	case way == "old account":
		e.account = &s.bank.old
	case way == "no reference":
		e.text = textWithoutReference
	case way == "only the name":
		e.text = r.Items[0].Name
	case way == "spaces":
		e.text = "Ref " + strings.ToLower(e.text[:4]+" "+e.text[4:8]+" "+e.text[8:12]+" "+e.text[12:16]+" "+e.text[16:20]+" "+e.text[20:])
	case way == "card":
		e.kind = "card"
	case way == "too much":
		e.amount += s.currency.worth(pick[amount](s, 90, 290, 500, 2000))
	case way == "too little":
		e.amount -= s.currency.worth(pick[amount](s, 10, 110, 500))
		return false
	}
	return true
}

// followUp plans what comes of a payment: a second one, the rest, or its return by the bank.
func (s *story) followUp(e *entry, way string) {
	switch again := (entry{kind: pick(s, "payment", "payment", "card"), person: e.person, amount: e.amount, text: e.text, request: e.request}); {
	case way == "twice":
		s.later(pick[time.Duration](s, 0, 1, 3, 9, 30)*day, func() {
			if s.call("GET /payment-requests/"+e.request, nil).isOK() {
				s.addEntry(&again)
			}
		})
	case way == "too little" && s.chance(70):
		e.person.unpaid = append(e.person.unpaid, e.request)
		s.later(s.days(8, 25), func() { s.pay(e.person, e.request, "exact") })
	}
	if e.kind == "payment" && way != "agency" && len(e.person.contacts) > 0 && s.chance(4) {
		s.later(s.days(2, 40), func() {
			e.person.wishes = slices.DeleteFunc(e.person.wishes, func(w *wish) bool { return w.payment == e })
			e.isUnclear = false // the bank has told whose it was
			e.leftUntil = time.Time{}
			s.addEntry(&entry{kind: "return", account: e.account, person: e.person, amount: -e.amount, text: e.text, returns: e})
		})
	}
}
