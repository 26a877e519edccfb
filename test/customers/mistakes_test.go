package customers

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Payments that the bookkeeper assigns to the wrong customer, and takes back when their money has been spent.

type mistake struct {
	payment *entry
	// holder got the money, for that request.
	holder  *person
	request string
	madeOn  time.Time
	// noticedOn is when the bookkeeper sees it, unless the payer or the bank tells her sooner.
	noticedOn   time.Time
	isTakenBack bool
	takenBackOn time.Time
	// lastDocument is the number of the last invoice or credit note before the mistake.
	lastDocument string
	// paidByCredit is the part of the request's earlier sales that the holder's credit had paid.
	paidByCredit amount
	// paidByOthers is the part of the request's sales that other mistakes had paid, which became a debt when those were taken back.
	paidByOthers amount
	// settled is how much of the holder's other debts the money has paid: directly, by a credit note for what it
	// bought, or as the credit from which another mistake was taken back.
	settled amount
	// returned is what the holder owed before the mistake because the bank had returned payments.
	returned amount
}

// assignWrongly has the bookkeeper guess whose name an unclear payment for a renewal is for.
func (s *story) assignWrongly() {
	for _, e := range s.bank.entries {
		isGuessed := e.state == "waiting" && e.mistake == nil && (e.isUnclear || e.text == textWithoutReference)
		if !isGuessed || e.kind != "payment" || s.requests[e.request].Items[0].Operation != "renew" {
			continue
		}
		if s.callsAbout(e) || s.isReturned(e) || !s.chance(50) {
			continue
		}
		text := s.nameOfAnother(e.person)
		if text == "" {
			continue
		}
		m := &mistake{payment: e, holder: s.names[text].holder, madeOn: s.today(), noticedOn: s.today().Add(s.days(2, 50))}
		isAssigned := s.assignMistake(m, text)
		if !isAssigned {
			s.note("wrong assignments refused", e.id, m.holder, text)
			continue
		}
		m.holder.mistakes = append(m.holder.mistakes, m)
		m.holder.newAmountOn = s.today()
		r := s.request(m.request)
		if s.requests[m.request] == nil && r.CreatedOn.Equal(s.today()) {
			m.holder.orders[m.request] = s.today()
		}
		s.note("wrong assignments", e.id, e.amount, "of", e.person, "to", m.holder, text, m.request, r.Items)
	}
}

// assignMistake assigns the payment of a mistake to a name, and notes what the holder had and owed until then.
// The bookkeeper drops the guess if the registry asks whether the holder wants a renewal at all.
func (s *story) assignMistake(m *mistake, text string) (isAssigned bool) {
	s.advance(time.Second) // a tick spends what has just been booked
	before := s.customer(m.holder)
	m.lastDocument = fmt.Sprintf("INV-%06d", len(list[document](s.node, "/invoices", "")))
	body := object{"registrar": text}
	a := s.sendDecision(m.payment, "assign", body)
	if unorderedName(a) != "" {
		return false
	}
	m.payment.mistake = m
	s.requireDecided(m.payment, "assign", body, a)
	m.request = m.payment.bookedTo
	s.learn(s.request(m.request))
	m.settled = before.owes() - s.customer(m.holder).owes()
	m.returned = before.owes() - before.debt()
	earlier, _ := s.documentsOf(m)
	invoiced := sum(earlier, func(d document) amount { return max(0, d.Total) })
	paid := s.paidTowards(m) - m.payment.amount
	m.paidByCredit = max(0, invoiced-paid-before.debtOn(m.request))
	return true
}

// documentsOf returns the invoices and credit notes of a mistake's request, from before the mistake and since.
func (s *story) documentsOf(m *mistake) (earlier, later []document) {
	for _, d := range s.request(m.request).Invoices {
		if d.Number <= m.lastDocument {
			earlier = append(earlier, d)
		} else {
			later = append(later, d)
		}
	}
	return earlier, later
}

// nameOfAnother returns a name of somebody else, mostly one that is due, or "" if there is none. It passes over
// rivals for a free name. Their race is between two payments, and any other money in an account would decide it.
func (s *story) nameOfAnother(payer *person) string {
	var all, due []string
	for _, text := range sortedKeys(s.names) {
		n := s.names[text]
		if n.holder == nil || n.holder == payer || n.isDeleted || s.mayBeInTransfer(n) || s.isRival(n.holder) {
			continue
		}
		all = append(all, text)
		if n.expires.Before(s.today().Add(45 * day)) {
			due = append(due, text)
		}
	}
	if len(all) == 0 {
		return ""
	}
	if len(due) > 0 && s.chance(70) {
		return pick(s, due...)
	}
	return pick(s, all...)
}

func (s *story) isReturned(payment *entry) bool {
	return slices.ContainsFunc(s.bank.entries, func(e *entry) bool { return e.returns == payment })
}

// takeBackMistakes lets the payments wait again whose mistake has come to light.
func (s *story) takeBackMistakes() (hasTaken bool) {
	for _, e := range s.bank.entries {
		if e.state != "misassigned" {
			continue
		}
		if s.today().Before(e.mistake.noticedOn) && !s.callsAbout(e) && !s.isReturned(e) {
			continue
		}
		s.takeBack(e.mistake)
		hasTaken = true
	}
	return hasTaken
}

func (s *story) takeBack(m *mistake) {
	s.advance(time.Second) // a tick spends what has just come by card
	preview := s.MustCLI("billing", "unassign", fmt.Sprint(m.payment.number), "--reason", "The wrong name", "--dry-run")
	before := s.customer(m.holder)
	unspent := s.unspentOn(m)
	m.isTakenBack = true
	m.takenBackOn = s.today()
	m.payment.isUnclear = false
	m.holder.newAmountOn = s.today()
	s.decideOnPayment(m.payment, "unassign", object{"reason": "The wrong name"})
	after := s.customer(m.holder)
	debt := after.debt() - before.debt()
	s.note("assignments taken back", m.payment.id, m.holder, m.request, "leaves a debt of", debt)
	taken := before.money() - after.money()
	s.hold(taken <= unspent, "taking %s back costs %v %d, and only %d of it were unspent", m.payment.id, m.holder, taken, unspent)
	for _, other := range m.holder.mistakes {
		if !other.isTakenBack {
			other.settled += max(0, taken)
		}
		if !other.isTakenBack && other.request == m.request {
			other.paidByOthers += debt
		}
	}
	s.payRaisedAmounts(m.holder)
	if debt == 0 {
		return
	}
	s.counts["debts"]++
	if s.counts["debts"]%2 == 0 {
		s.cancelDebt(m, preview, before.debt()+m.settled)
		return
	}
	s.note("debts left", m.holder, m.request)
	if s.chance(30) {
		s.later(s.days(1, 30), func() { s.payDebt(m) })
	}
}

// payRaisedAmounts has a holder answer the requests that ask for more without a stranger's money, where their own
// payment is not booked yet. Once it is booked, readMailOfCustomers does that.
func (s *story) payRaisedAmounts(p *person) {
	for _, w := range p.wishes {
		if !w.usesCredit || w.isBooked() {
			continue
		}
		now, _ := s.wishFor(w.request)
		if now == nil || len(now.items) == 0 || now.asked <= w.asked {
			continue
		}
		s.addEntry(&entry{kind: "payment", person: p, amount: now.asked - w.asked, text: w.request, request: w.request})
		s.note("pays a raised amount", p, w.request)
		w.asked = now.asked
	}
}

// unspentOn returns how much more has come for the request of a mistake than that has bought.
func (s *story) unspentOn(m *mistake) amount {
	bought := priceOf(s.request(m.request).itemsThatAre("done"))
	return max(0, s.paidTowards(m)+m.paidByCredit+m.paidByOthers-bought)
}

// paidTowards returns all that is booked for the request of a mistake, rightly or wrongly.
func (s *story) paidTowards(m *mistake) (paid amount) {
	for _, e := range s.bank.entries {
		isHers := e.person == m.holder && (e.state == "booked" || e.bookedPart > 0) && e.amount > 0
		if isHers && (e.hasShareFor(m.request) || e.quotes(m.request)) {
			paid += e.amount
		}
		if e.state == "misassigned" && e.mistake.request == m.request {
			paid += e.amount
		}
	}
	return paid
}

// cancelDebt issues the credit notes that the preview has named, which must leave only the debt that was there before,
// and what she has had of the money in cash.
func (s *story) cancelDebt(m *mistake, preview string, earlierDebt amount) {
	commands := regexp.MustCompile(`cadastre (billing credit .*) --reason`).FindAllStringSubmatch(preview, -1)
	for _, command := range commands {
		s.MustCLI(append(strings.Fields(command[1]), "--reason", "Payment assigned in error")...)
	}
	c := s.customer(m.holder)
	left := c.debt() - earlierDebt
	if left > 0 {
		_, later := s.documentsOf(m)
		uncredited := sum(later, func(d document) amount { return d.Total })
		isCash := uncredited <= 0 && left <= s.paidOutSince(m.holder, m.madeOn)
		s.hold(isCash, "%v still owes %d for %s after the advice of the preview:\n%s", m.holder, left, m.request, preview)
		s.note("debts for money paid out", m.holder, m.request)
	} else {
		s.note("debts cancelled", m.holder, m.request)
	}
	for _, a := range c.Accounts {
		if a.Refund > 0 {
			s.payOut(a.Request, a.Refund)
		}
	}
}

// paidOutSince returns what staff or the bank have paid back to a person since a day.
func (s *story) paidOutSince(p *person, since time.Time) (paid amount) {
	for _, e := range s.bank.entries {
		if e.person == p && e.amount < 0 && (!e.day.Before(since) || !e.bookedOn.Before(since)) {
			paid -= e.amount
		}
	}
	return paid
}

// payDebt has the wrong holder pay for the year that she has got.
func (s *story) payDebt(m *mistake) {
	r := s.request(m.request)
	if r.Due == 0 || len(r.itemsThatAre("open")) > 0 {
		return
	}
	if s.requests[m.request] == nil {
		s.requests[m.request] = r
	}
	s.addEntry(&entry{kind: "payment", person: m.holder, amount: r.Due, text: m.request, request: m.request})
	s.note("debts paid", m.holder, m.request)
}

// hadStrangersMoneyOn reports whether a mistake that has since been taken back was in a person's account on a day.
func (p *person) hadStrangersMoneyOn(day time.Time) bool {
	return slices.ContainsFunc(p.mistakes, func(m *mistake) bool {
		return m.isTakenBack && !m.madeOn.After(day) && !m.takenBackOn.Before(day)
	})
}

// customer returns a person's money and debts. Somebody who never had a request has neither.
func (s *story) customer(p *person) customer {
	if p.customer == 0 {
		return customer{}
	}
	return get[customer](s.node, fmt.Sprint("/customers/", p.customer))
}

// auditDebts returns a person's debts by request. They must come from assignments that were taken back, and
// be for something that she has got and not paid for.
func (s *story) auditDebts(p *person) map[string]amount {
	if len(p.mistakes) == 0 {
		return nil
	}
	debts := map[string]amount{}
	var owed, takenBack amount
	for _, d := range s.customer(p).Debts {
		debts[d.Request] = d.Amount
		owed += d.Amount
	}
	for _, m := range p.mistakes {
		if m.isTakenBack {
			takenBack += m.payment.amount
		}
	}
	s.hold(owed <= takenBack, "%v owes %v, and staff took back %d", p, debts, takenBack)
	since := p.mistakes[0].madeOn
	got := p.mistakes[0].returned + priceOf(s.unpaidSales(p, since)) + s.paidOutSince(p, since)
	if owed > got {
		held := s.unpaidHeldOrders(p)
		s.note("debts for held orders", p, held)
		got += priceOf(held)
	}
	s.hold(owed <= got, "%v is asked for %v, and has paid in full for all but %d of what she has got", p, debts, got)
	return debts
}

// unpaidHeldOrders returns the orders of a person that only a lock delays, although they have not paid for them.
// The registry keeps a stranger's money for such an order, so its debt comes before its sale.
func (s *story) unpaidHeldOrders(p *person) (items []item) {
	for _, r := range list[*request](s.node, "/payment-requests", "show=held&") {
		for _, i := range r.itemsThatAre("open") {
			if s.ownerOf(r.Reference) == p && isHeldAsPaid(r.Held, i.Name) && !s.hasPaidInFull(p, r.Reference, i) {
				items = append(items, i)
			}
		}
	}
	return items
}
