package customers

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"cadastre/test/await"
)

// longestWait is how long an unpaid name can outlast its grace period: a week's warning, then the wait for the books.
const longestWait = (7 + 14 + 1) * day

func (s *story) audit() {
	s.readDocuments()
	withMoney := list[*request](s.node, "/payment-requests", "show=credit&")
	open := list[*request](s.node, "/payment-requests", "")
	for _, p := range s.people {
		s.auditAccount(p, withMoney, open)
	}
	s.noteAwaitedChoices()
	s.auditNames()
	s.auditPaidRequests(open)
	s.auditLostTerms()
	for _, p := range s.people {
		s.auditWishes(p, open)
	}
	unspent := sum(withMoney, func(r *request) amount { return r.Balance })
	costs := s.gifts + s.taxWithoutSale()
	s.hold(s.balanceOf("house") == unspent-costs, "the house registrar's balance is not the %d unspent less its own costs of %d", unspent, costs)
}

// readDocuments requires numbers without gaps, documents that never change, the tax of their day, and each sale on one invoice.
func (s *story) readDocuments() {
	s.readLostSales()
	listed := list[document](s.node, "/invoices", "")
	slices.Reverse(listed)
	for n, d := range listed {
		s.hold(d.Number == fmt.Sprintf("INV-%06d", n+1), "document %d has the number %s", n+1, d.Number)
		before, isKnown := s.documents[d.Number]
		s.hold(!isKnown || before == d, "%+v has become %+v", before, d)
		s.hold(d.Net+d.Tax == d.Total, "%s does not add up", d.Number)
		if s.documents[d.Number] = d; isKnown || d.Request == "" {
			continue
		}
		soldOn, rate := d.IssuedOn, amount(0)
		if d.Corrects != "" {
			soldOn = s.documents[d.Corrects].IssuedOn
		}
		for _, r := range s.rates {
			if !r.from.After(soldOn.Time) {
				rate = r.permille
			}
		}
		off := d.Tax*(1000+rate) - d.Total*rate
		s.hold(max(off, -off) <= 1000+rate, "%s has %d of tax in %d, and the rate is %d per mille", d.Number, d.Tax, d.Total, rate)
		if s.lacksSale(d.Number) {
			s.note("invoices left without a sale", d.Number, s.owners[d.Request])
			continue
		}
		sale := s.call("GET /payment-requests/"+d.Request, nil)
		s.hold(sale.isOK(), "%s of %v has no sale, and staff are not told", d.Number, s.owners[d.Request])
		s.readSale(d.Request)
		s.auditNewInvoice(d)
	}
}

func (s *story) readSale(reference string) {
	r := s.request(reference)
	s.learn(r)
	p, done := s.owners[reference], r.itemsThatAre("done")
	invoices := slices.DeleteFunc(r.Invoices, func(d document) bool { return s.lacksSale(d.Number) })
	invoiced := sum(invoices, func(d document) amount { return max(0, d.Total) })
	s.hold(invoiced == priceOf(done), "%s of %v has sales of %d and invoices of %d", reference, p, priceOf(done), invoiced)
	for _, i := range done {
		if slices.Contains(s.sold[reference], i) {
			continue
		}
		s.auditFee(p, reference, i)
		if paid := p.paidRenewal(i.Name); paid != nil && i.Operation == "restore" {
			s.hold(i.Price <= paid.Price, "%v had paid %d for %s in time, and is charged %d", p, paid.Price, i.Name, i.Price)
			s.note("returns without a fee", p, i.Name)
		}
		if s.note("sold "+i.Operation, reference, p, i); i.Operation == "create" && s.names[i.Name] == nil {
			s.names[i.Name] = &name{holder: p, isLost: s.backup != "", firstYear: s.adopt(i.Name, p).CreatedAt.Year()}
		}
	}
	s.sold[reference] = done
}

// forgetLostTime requires the documents of before the restore, and reads again what they sold.
func (s *story) forgetLostTime() {
	for _, d := range list[document](s.node, "/invoices", "") {
		before, isKnown := s.documents[d.Number]
		s.hold(!isKnown || (before.Total == d.Total && before.Tax == d.Tax), "after the restore, %+v has become %+v", before, d)
	}
	clear(s.documents)
	clear(s.sold)
	for _, p := range s.people {
		p.contacts = slices.DeleteFunc(p.contacts, func(id string) bool { return !s.call("GET /contacts/"+id, nil).isOK() })
	}
	for text, n := range s.names {
		n.holder = cmp.Or(n.holder, n.holderInBackup)
		if n.movedOn = s.today(); n.isLost { // its periods stood still
			delete(s.names, text)
		}
	}
	s.audit()
}

// auditAccount requires that a person's money is all there, is shown once, and is promised once.
func (s *story) auditAccount(p *person, withMoney, open []*request) {
	paid, returned := s.readMovements(p)
	debts := s.auditDebts(p)
	var bought, balance, owed, takenOff, reserved amount
	for _, d := range s.documents {
		if d.Request != "" && !s.lacksSale(d.Number) && s.ownerOf(d.Request) == p {
			bought += d.Total
		}
	}
	for _, r := range withMoney {
		if s.ownerOf(r.Reference) != p {
			continue
		}
		owed += debts[r.Reference]
		money := r.Balance + debts[r.Reference] // its own debt is taken off its balance
		s.hold(balance == 0 || money == 0, "the money of %v is shown twice", p)
		balance += money
	}
	for _, r := range open {
		if s.ownerOf(r.Reference) != p {
			continue
		}
		price := priceOf(r.itemsThatAre("open"))
		if price == 0 { // while it has names to sell, the money that quotes it is for those
			price = debts[r.Reference]
		}
		covered := price - r.Due
		s.hold(covered >= min(0, balance), "%s asks %v for %d, which is more than its names or its own debt", r.Reference, p, r.Due)
		if r.Order != "" { // the order counts on the same money
			continue
		}
		takenOff += max(0, covered)
		if s.hasPaidTowards(p, r) || slices.ContainsFunc(r.Held, func(h heldName) bool { return h.IsPaid }) {
			reserved += max(0, covered)
		}
	}
	s.hold(paid == bought+balance-owed, "%v has paid %d, with documents of %d, a balance of %d and debts of %d", p, paid, bought, balance, owed)
	s.hold(-balance <= returned, "%v owes %d, and the bank took back %d", p, -balance, returned)
	s.hold(takenOff <= max(0, balance), "the requests of %v take off %d, and she has %d", p, takenOff, balance)
	if balance < 0 {
		p.lostMoneyOn = s.today()
	}
	p.spare = [2]amount{p.spare[1], balance - reserved}
}

// readMovements returns what the books must have for a person and what the bank has taken back, and notes when that changed.
func (s *story) readMovements(p *person) (paid, returned amount) {
	for _, e := range s.bank.entries {
		if e.bookedFor() == p && (e.kind == "payout" || e.state == "booked" || e.state == "misassigned") {
			paid += e.amount
		}
		if e.person == p {
			paid += e.bookedPart
		}
		if e.person == p && e.kind == "return" {
			if returned -= e.amount; e.state != "booked" || !e.isAudited {
				p.lostMoneyOn, p.newAmountOn, e.isAudited = s.today(), s.today(), e.state == "booked"
			}
		}
		if e.person == p && (e.kind == "payout" || ((e.kind == "payment" || e.kind == "card") && e.state == "booked")) && !e.isAudited {
			p.newAmountOn, e.isAudited = s.today(), true
		}
	}
	return paid, returned
}

// auditNames requires that each name has the years that were sold, and is deleted neither early nor late, nor while its holder has the money.
func (s *story) auditNames() {
	listed, years := map[string]domain{}, map[string]int{}
	for _, d := range list[domain](s.node, "/domains", "") {
		listed[d.Name] = d
	}
	for _, items := range s.sold {
		for _, i := range items {
			years[i.Name] += i.Years
		}
	}
	for _, text := range sortedKeys(s.names) {
		n := s.names[text]
		d, isListed := listed[text]
		if n.holder == nil {
			continue
		} else if d.Sponsor != "house" {
			s.hold(isListed || n.isDeleted, "%s of %v is gone without a redemption period", text, n.holder)
			s.note("names that left", text, n.holder, d.Sponsor)
			if isListed { // the holder may have paid for it while their own transfer was pending
				s.giveUp(text, n)
			}
			if s.backup != "" {
				n.holderInBackup = n.holder
			}
			n.holder = nil
			continue
		}
		n.expires = d.ExpiresAt.Time
		graceEnds := n.expires.Add(graceDays * day)
		s.hold(n.expires.Year() == n.firstYear+years[text], "%s of %v expires in %d, and is paid until %d", text, n.holder, n.expires.Year(), n.firstYear+years[text])
		s.auditWaitingMoney(text, n, d.isDeleted())
		if d.isDeleted() && !n.isDeleted {
			s.note("deletions", text, n.holder)
			n.deletedOn = s.today()
			if n.lock != nil {
				s.counts["deletions under a lock"]++
			}
			s.hold(!s.today().Before(graceEnds), "%s of %v is deleted during its grace period", text, n.holder)
			spare := min(n.holder.spare[0], n.holder.spare[1])
			hasWaited := n.releasedOn.After(n.expires) || !s.today().Before(graceEnds.Add(moneyDays*day))
			s.hold(spare < slices.Max(s.offered["renew"]) || hasWaited, "%s is deleted while %v has %d", text, n.holder, spare)
		}
		n.isDeleted = d.isDeleted()
		waitsSince := slices.MaxFunc([]time.Time{graceEnds, n.movedOn.Add(graceDays * day), n.holder.newAmountOn, n.moneyWaitedOn, n.choiceAwaitedOn}, time.Time.Compare)
		s.hold(n.isDeleted || !s.today().After(waitsSince.Add(longestWait)), "%s of %v is unpaid and still there", text, n.holder)
	}
}

// hasPaidTowards reports whether a person has lately sent money for a name of a request, or been given another's, which is then kept for that.
// An application lapses by the machine's clock, and so never in this story.
func (s *story) hasPaidTowards(p *person, r *request) bool {
	if slices.ContainsFunc(p.mistakes, func(m *mistake) bool { return !m.isTakenBack && m.request == r.Reference }) {
		return true
	}
	until := s.today()
	n := s.names[r.Items[0].Name]
	if n != nil && r.Items[0].Operation == "restore" { // a lock can keep a deleted name, and the money for it, for any time
		until = n.expires
	}
	return slices.ContainsFunc(s.bank.entries, func(e *entry) bool {
		isRecent := until.Sub(e.day) < 180*day || r.Items[0].Operation == "create"
		return e.person == p && e.request != "" && isRecent && (shareName(s.requests[e.request].Items, r.Items) || e.hasShareFor(r.Reference))
	})
}

// auditWishes is the promise: who has paid in time all that was asked has her name.
func (s *story) auditWishes(p *person, open []*request) {
	for _, w := range p.wishes {
		w.items = slices.DeleteFunc(w.items, func(i item) bool { return s.auditWish(p, w, i, open) })
	}
	p.wishes = slices.DeleteFunc(p.wishes, func(w *wish) bool { return len(w.items) == 0 })
}

// auditWish requires that one name of a wish is not lost, and reports whether she no longer waits for it.
func (s *story) auditWish(p *person, w *wish, i item, open []*request) (isOver bool) {
	n := s.names[i.Name]
	if n != nil && n.holder == p && !n.isDeleted && (i.Operation != "renew" || n.expires.After(w.expiry[i.Name])) {
		s.counts["wishes fulfilled"]++
		if w.isUnquoted {
			s.counts["wishes fulfilled without their reference"]++
		}
		return true
	}
	isBooked := w.isBooked()
	isDeleted := n != nil && n.isDeleted
	hasMoneyBack := !p.lostMoneyOn.Before(w.readOn)
	if n != nil && n.holder == p && n.choiceAwaitedOn.Equal(s.today()) {
		return false // staff will ask her
	}
	if isDeleted && isBooked && i.Operation == "renew" && !w.isUnquoted {
		s.auditTimelyPayer(p, w, i, open)
	}
	if isDeleted && isBooked && n.lock != nil && isHeldAsPaid(s.heldNames(), i.Name) {
		return false // it needs no excuse: auditReturn requires it back when the lock is lifted
	}
	if isDeleted && isBooked && restoreWithoutFee(open, i) != nil && p.hasLostMoneySince(w.readOn) {
		s.excuse(askedToReplace, p, w, i)
		return false
	}
	if isDeleted && isBooked && i.Operation == "renew" && hasMoneyBack {
		s.excuse(deletedAfterMoneyBack, p, w, i)
		return true
	}
	if isDeleted && isBooked && s.isCreditElsewhere(p, w, open) {
		s.excuse(creditElsewhere, p, w, i)
		return true
	}
	isOpen := slices.ContainsFunc(open, func(r *request) bool { return r.Reference == w.request })
	isEarly := i.Operation == "renew" && !isDeleted && w.expiry[i.Name].After(s.today())
	fallsShort := s.hasBouncedSince(p, w.readOn) || (w.usesCredit && hasMoneyBack)
	if isBooked && !isOpen && (i.Operation != "renew" || isEarly) && fallsShort {
		s.excuse(orderEnded, p, w, i)
		return true
	}
	s.hold(n == nil || n.holder == p, "%v has lost %s, although %s paid what %s asked", p, i.Name, w.payment.id, w.request)
	if !isBooked {
		return false
	}
	if isEarly && !isOpen && w.usesCredit && p.hadStrangersMoneyOn(w.readOn) {
		s.excuse(orderLapsed, p, w, i)
		return true
	}
	if isDeleted && i.Operation == "restore" && (w.usesCredit || hasMoneyBack) {
		s.excuse(restoreLacksCredit, p, w, i)
	} else {
		s.hold(!isDeleted, "%s of %v stays deleted and staff are not told, although %s paid what %s asked", i.Name, p, w.payment.id, w.request)
	}
	isOverdue := s.today().After(w.readOn.Add(120*day)) && s.today().After(w.payment.bookedOn.Add(30*day))
	asksForRest := slices.ContainsFunc(open, func(r *request) bool { return r.Reference == w.request && r.Due > 0 })
	if isOverdue && !isDeleted && asksForRest && w.usesCredit && hasMoneyBack { // a lock or waiting money has kept the name
		s.excuse(askedToReplace, p, w, i)
		return false
	}
	mayWait := isDeleted && (hasMoneyBack || n.lock != nil) // it has its excuse by now
	s.hold(!isOverdue || mayWait, "%v has not got %s, although %s paid what %s asked", p, i.Name, w.payment.id, w.request)
	return false
}

// restoreWithoutFee returns the request that asks for more money to restore a name at the price of its renewal, or nil.
func restoreWithoutFee(open []*request, renewal item) *request {
	for _, r := range open {
		offered := r.Items[0]
		isRestore := offered.Operation == "restore" && offered.Name == renewal.Name && len(r.itemsThatAre("open")) > 0
		if renewal.Operation == "renew" && isRestore && offered.Price <= renewal.Price && r.Due > 0 {
			return r
		}
	}
	return nil
}

// hasLostMoneySince reports whether money that a person's account had on a day has been returned or taken back.
func (p *person) hasLostMoneySince(day time.Time) bool {
	return !p.lostMoneyOn.Before(day) || p.hadStrangersMoneyOn(day)
}

// hasBouncedSince reports whether staff have booked, since a day, that the bank returned a payment of a person.
func (s *story) hasBouncedSince(p *person, since time.Time) bool {
	return slices.ContainsFunc(s.bank.entries, func(e *entry) bool {
		return e.person == p && e.kind == "return" && e.state == "booked" && !e.bookedOn.Before(since)
	})
}

func (s *story) balanceOf(id string) amount {
	return get[struct{ Accounts []struct{ Balance amount } }](s.node, "/registrars/"+id+"/accounts").Accounts[0].Balance
}

// auditRegistrar requires a balance of its payments, less its invoices and what is not yet invoiced.
func (s *story) auditRegistrar() {
	want := s.registrarOpening
	for _, e := range s.bank.entries {
		if e.kind == "registrar" && e.state == "booked" {
			want += e.amount
		}
	}
	for _, d := range s.documents {
		if d.Registrar == registrar {
			want -= d.Total
		}
	}
	type row struct {
		Kind   string
		At     date
		Amount amount
	}
	for _, r := range list[row](s.node, "/registrars/"+registrar+"/ledger", "") {
		isPayment := r.Kind == "deposit" || r.Kind == "reversal"
		if !isPayment && r.Kind != "tax" && (!r.At.Before(s.firstOpenMonth()) || slices.Contains([]string{"reservation", "reserve", "release"}, r.Kind)) {
			want += r.Amount
		}
	}
	s.hold(s.balanceOf(registrar) == want, "the registrar has %d and not %d", s.balanceOf(registrar), want)
}

// closedMonth has the closing balances by registrar.
type closedMonth map[string]amount

func (s *story) firstOpenMonth() time.Time {
	return time.Date(2027, time.Month(1+len(s.closed)), 1, 0, 0, 0, 0, time.UTC)
}

// table is an export of a month.
type table []map[string]string

func (s *story) export(month, what string) (t table) {
	rows, err := csv.NewReader(bytes.NewReader(s.must("GET /billing/months/"+month+"/exports/"+what, nil))).ReadAll()
	s.require(err)
	for _, row := range rows[1:] {
		cells := map[string]string{}
		for n, heading := range rows[0] {
			cells[strings.TrimPrefix(heading, "\ufeff")] = row[n]
		}
		t = append(t, cells)
	}
	return t
}

// total adds up a column over the rows that have a value in another, or over all.
func (s *story) total(t table, column string, where ...string) amount {
	return sum(t, func(row map[string]string) (a amount) {
		if len(where) == 0 || row[where[0]] == where[1] {
			s.require(a.UnmarshalText([]byte(row[column])))
		}
		return a
	})
}

// closeMonth requires the exports of a month to agree with each other, with the documents and with the bank.
func (s *story) closeMonth() {
	first := s.firstOpenMonth()
	end, month := first.AddDate(0, 1, 0), first.Format("2006-01")
	if s.bank.main.importedUntil.Before(end) || slices.ContainsFunc(s.bank.entries, func(e *entry) bool { return !e.isDone() && e.day.Before(end) }) {
		return
	}
	s.must("POST /billing/months/"+month+"/close", object{"long_ago": true})
	await.True(s.t, time.Minute, month+" is closed", func() bool { return s.call("GET /billing/months/"+month, nil).status == http.StatusOK })
	s.readDocuments()
	same := func(what string, a, b amount) { s.hold(a == b, "%s: %s: %d is not %d", month, what, a, b) }
	balances, direct, rows, closing := s.export(month, "balances"), s.export(month, "direct"), s.export(month, "rows"), closedMonth{}
	for _, row := range balances {
		id := row["registrar"]
		of := func(column string) amount { return s.total(balances, column, "registrar", id) }
		closing[id] = of("closing")
		same(id+" adds up", of("opening")+of("payments")-of("charges")+of("credit_notes")-of("tax_booked")-of("reserved"), of("closing"))
		if len(s.closed) > 0 {
			same(id+" opens as it closed", of("opening"), s.closed[len(s.closed)-1][id])
		}
	}
	var net, tax, allTax, cash amount
	charges := slices.DeleteFunc(rows, func(row map[string]string) bool { return row["kind"] == "tax" })
	for _, number := range sortedKeys(s.documents) {
		d := s.documents[number]
		charged := s.total(charges, "charged", "invoice", number)
		lost := s.lostInvoices[number]
		if lost != nil {
			s.auditLostCharge(lost, month, charged)
		} else if d.Month == month {
			same(number+" and its rows", d.Net, charged)
		}
		if d.Month != month {
			continue
		}
		if allTax += d.Tax; d.Request != "" {
			net, tax = net+d.Net, tax+d.Tax
		} else if d.Registrar == registrar && d.Total > 0 {
			s.later(s.days(1, 20), func() { s.addEntry(&entry{kind: "registrar", amount: d.Total, text: s.registrarReference}) })
		}
	}
	for _, e := range s.bank.entries {
		if e.person != nil && !e.day.Before(first) && e.day.Before(end) {
			cash += e.amount
		}
	}
	same("net of direct sales", s.total(direct, "net"), net)
	same("tax of direct sales", s.total(direct, "tax"), tax)
	same("tax", s.total(s.export(month, "tax"), "tax"), allTax)
	same("revenue", s.total(s.export(month, "lines"), "sum"), s.total(s.export(month, "revenue"), "revenue"))
	same("payments and the bank", s.total(balances, "payments", "registrar", "house"), cash)
	s.closed = append(s.closed, closing)
	s.note("months closed", month)
}
