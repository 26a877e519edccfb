package customers

import (
	"slices"
	"time"
)

// What a customer has paid for with her own money, as against what her credit or a stranger's money has bought.

// purchase is a timely payment of the full price of a request, which says what it is for.
type purchase struct {
	request string
	items   []item
	payment *entry
}

// notePurchases notes the requests whose full price a payment has. It has no wishes if its request was already sold.
func (s *story) notePurchases(e *entry, wishes []*wish) {
	p := e.person
	for _, w := range wishes {
		if !w.usesCredit && !w.isUnquoted && slices.Contains(p.wishes, w) {
			p.purchases = append(p.purchases, purchase{w.request, slices.Clone(w.items), e})
		}
	}
	asked := s.requests[e.request].itemsThatAre("open")
	// Late money is kept for the restore of a deleted name that it quotes, and then pays for nothing else.
	isLate := slices.ContainsFunc(asked, func(i item) bool { return s.names[i.Name] != nil && s.names[i.Name].isDeleted })
	if len(wishes) == 0 && e.amount >= priceOf(asked) && !isLate {
		p.purchases = append(p.purchases, purchase{e.request, asked, e})
	}
}

func shareName(a, b []item) bool {
	return slices.ContainsFunc(a, func(i item) bool { return hasName(b, i.Name) })
}

func hasName(items []item, text string) bool {
	return slices.ContainsFunc(items, func(i item) bool { return i.Name == text })
}

// hasPaidInFull reports whether a booked purchase covers an item of a request. One of a renewal also covers the
// restore of the same term without a fee, unless that renewal has been sold itself.
func (s *story) hasPaidInFull(p *person, reference string, sold item) bool {
	for _, bought := range p.purchases {
		isSameTerm := s.terms[term{bought.request, sold.Name}].Equal(s.terms[term{reference, sold.Name}])
		isReplaced := sold.Operation == "restore" && isSameTerm && !hasName(s.sold[bought.request], sold.Name)
		isBooked := bought.payment.state == "booked" || bought.payment.bookedPart > 0
		if !isBooked || (bought.request != reference && !isReplaced) {
			continue
		}
		if slices.ContainsFunc(bought.items, func(i item) bool { return i.Name == sold.Name && i.Price >= sold.Price }) {
			return true
		}
	}
	return false
}

// unpaidSales returns what the requests that were invoiced since a day have sold to a person, and she has not paid in full.
func (s *story) unpaidSales(p *person, since time.Time) (items []item) {
	references := map[string]bool{}
	for _, d := range s.documents {
		if d.Type == "invoice" && s.owners[d.Request] == p && !d.IssuedOn.Before(since) {
			references[d.Request] = true
		}
	}
	for reference := range references {
		for _, i := range s.sold[reference] {
			if !s.hasPaidInFull(p, reference, i) {
				items = append(items, i)
			}
		}
	}
	return items
}

// isCreditElsewhere reports whether money that did not quote its request has bought another name of its payer, or is
// taken off the request for one. That is what the manual says of credit.
func (s *story) isCreditElsewhere(p *person, w *wish, open []*request) bool {
	if !w.isUnquoted {
		return false
	}
	uses := s.unpaidSales(p, w.readOn)
	for _, r := range open {
		items := r.itemsThatAre("open")
		if s.ownerOf(r.Reference) == p && r.Due < priceOf(items) {
			uses = append(uses, slices.DeleteFunc(items, func(i item) bool { return s.hasPaidInFull(p, r.Reference, i) })...)
		}
	}
	return slices.ContainsFunc(uses, func(i item) bool { return !hasName(s.requests[w.request].Items, i.Name) })
}

// countSum counts a payment for several requests that quotes only the first.
func (s *story) countSum(wishes []*wish) {
	if len(wishes) < 2 {
		return
	}
	s.counts["sums with one reference"]++
	if wishes[1].items[0].Operation == "restore" {
		s.counts["restores paid without their reference"]++
	}
}
