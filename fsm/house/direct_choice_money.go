package house

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// This file has the part of spend that concerns a choice: which money is held, and what it could buy.

// CreditForChoice returns the money that a choice among the names of a request can use. It is no part of Apply.
func CreditForChoice(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount {
	s := spendingFor(tx, p)
	return s.freeFor(s.of[p.Reference])
}

// findChoices returns the references of the orders that choose among the names of standing requests. While names await
// a choice, only an order for one of those is a choice. So renewing another name leaves their money alone.
func (s *spending) findChoices() map[string]bool {
	isAnyWaiting := slices.ContainsFunc(s.lines, func(l *line) bool { return awaitsChoice(l.PaymentItem) })
	isOffered := map[registry.DomainName]bool{}
	for _, l := range s.lines {
		if awaitsChoice(l.PaymentItem) || (!isAnyWaiting && !isOrder(l.request)) {
			isOffered[l.Name] = true
		}
	}
	isChoice := map[string]bool{}
	for _, l := range s.lines {
		if isOrder(l.request) && isOffered[l.Name] {
			isChoice[l.request.Reference] = true
		}
	}
	return isChoice
}

// partPayment is what was paid towards an order that still lacks money.
type partPayment struct {
	lines  []*line
	amount money.Amount
}

// findPartPayments returns the part payments for the orders that a payment has quoted.
func (s *spending) findPartPayments(tx *store.ReadTx, requests []*registry.PaymentRequest) (parts []partPayment) {
	for _, p := range requests {
		if quoted := s.wantedOf(p, registry.WantQuoted, nil); isOrder(p) && len(quoted) > 0 {
			parts = append(parts, partPayment{quoted, money.Min(unusedPayments(tx, p), priceOf(quoted)).AtLeastZero()})
		}
	}
	return parts
}

// freeFor returns the money that a choice of the given lines can use. That is all that is unspent, apart from what was
// paid towards orders of other names.
func (s *spending) freeFor(chosen []*line) money.Amount {
	free := s.left
	for _, part := range s.partPayments {
		if !slices.ContainsFunc(part.lines, (*line).hasItsPrice) && !haveNameInCommon(part.lines, chosen) {
			free = free.Minus(part.amount)
		}
	}
	return free.AtLeastZero()
}

// holdForChoice sets money aside for the names that await a choice, and returns the rest. The money lowers a
// request as usual. But it never makes a request read as paid, since the request would then be bought.
func (s *spending) holdForChoice(requests []*registry.PaymentRequest, isTaken map[registry.DomainName]bool) money.Amount {
	isWaiting := func(l *line) bool { return awaitsChoice(l.PaymentItem) }
	free := s.freeFor(slices.DeleteFunc(slices.Clone(s.lines), func(l *line) bool { return !isWaiting(l) }))
	held := free.Minus(s.shareOut(free, isTaken, isWaiting))
	for _, p := range requests {
		lines := s.of[p.Reference]
		lacksMoney := slices.ContainsFunc(lines, func(l *line) bool { return (isWaiting(l) || l.takesNoCredit) && l.share.Less(l.price()) })
		for _, l := range lines {
			if isWaiting(l) && (!lacksMoney || l.Operation == registry.OperationRestore) {
				l.share = money.Amount{}
			}
		}
	}
	return s.left.Minus(held)
}

// lowerChoices takes the money that a choice can use off its amount. The standing request for the same names
// counts on that money too, since the customer pays only one of the two.
//
// For example, a customer has paid 12.10 for a request with three names, and then chooses two of them. The order
// asks for 12.10, and the standing request for 24.20.
func (s *spending) lowerChoices(requests []*registry.PaymentRequest) {
	isSettled := func(l *line) bool { return l.hasItsPrice() || l.givesUpMoney }
	leavesMoney := func(l *line) bool { return isSettled(l) || awaitsChoice(l.PaymentItem) }
	for _, p := range requests {
		chosen := s.of[p.Reference]
		if !s.isChoice[p.Reference] || slices.ContainsFunc(chosen, isSettled) {
			continue
		}
		rest := s.left
		for _, other := range requests {
			if rest.IsPositive() && !haveNameInCommon(s.of[other.Reference], chosen) {
				rest = rest.Minus(sumOfShares(slices.DeleteFunc(slices.Clone(s.of[other.Reference]), leavesMoney)))
			}
		}
		rest = money.Min(rest, s.freeFor(chosen))
		if !rest.IsPositive() || !rest.Less(priceOf(chosen)) {
			continue
		}
		for _, l := range chosen {
			l.share = money.Min(rest, l.price())
			rest = rest.Minus(l.share)
		}
	}
}

func sumOfShares(lines []*line) (sum money.Amount) {
	for _, l := range lines {
		sum = sum.Plus(l.share)
	}
	return sum
}

// couldBuy reports whether the customer's money would pay for a line if the customer chose it.
func (s *spending) couldBuy(tx *store.ReadTx, l *line) bool {
	free := s.freeFor([]*line{l})
	if l.hasItsPrice() || !free.IsPositive() {
		return false
	}
	if l.Operation != registry.OperationRestore {
		return !free.Less(l.price())
	}
	isCovered := !free.Less(l.price()) || isTimelyFor(tx, l, free)
	return isCovered && !wasReleasedWithThisMoney(tx, l)
}

// couldBuyName reports whether couldBuy holds for any line of a name.
func (s *spending) couldBuyName(tx *store.ReadTx, name registry.DomainName) bool {
	return s.holderChooses && slices.ContainsFunc(s.lines, func(l *line) bool { return l.Name == name && s.couldBuy(tx, l) })
}

// isTimelyFor reports whether some of the customer's credit covers the renewal that a restore replaces, and came in time for it.
func isTimelyFor(tx *store.ReadTx, restore *line, credit money.Amount) bool {
	price, _ := askedForRenewal(tx, restore)
	if credit.Less(price) {
		return false
	}
	d, _ := tx.Domain(restore.Name) // a line's name exists, since the line is for sale
	missedAt := core.MissedDeadline(tx, d)
	if missedAt.IsZero() {
		return false
	}
	timely, _ := timelyCredit(tx, restore.request, tx.Calendar().Day(missedAt))
	return !timely.Less(price)
}

// wasReleasedWithThisMoney reports whether staff released a name before its deletion, and no money has come since.
func wasReleasedWithThisMoney(tx *store.ReadTx, restore *line) bool {
	if !slices.ContainsFunc(missedRenewals(tx, restore), func(item *registry.PaymentItem) bool { return item.IsReleased }) {
		return false
	}
	p := restore.request
	return !slices.ContainsFunc(creditRowsSince(tx, p, p.CreatedAt), func(row *store.LedgerRow) bool {
		return row.To == store.CreditAccount(p.CustomerNumber) && row.At.After(p.CreatedAt)
	})
}
