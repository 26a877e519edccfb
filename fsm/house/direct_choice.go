package house

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// An amount does not say which name a customer wants. So money that is enough for only some names buys none of
// them. These names await a choice, and the money is held for them. A choice is an order for a name that is due.
//
// For example, a request asks 24.20 for one.example and two.example, and the customer pays 12.10. Both names wait
// for 180 days at their deadline. Then they are deleted, and stay in redemption for a year. If the customer orders
// two.example at any time until then, the 12.10 buy it, and one.example goes.

const (
	// creditYears is how long after its deletion a name is kept because its holder's credit covers it.
	creditYears = 1
	// lastCallDays is the least time between the last mail about such a name and the end of its wait.
	lastCallDays = 30
)

// awaitsChoice reports whether the money for an item buys nothing until the holder or staff choose.
func awaitsChoice(item *registry.PaymentItem) bool {
	return !item.ChoiceAwaitedAt.IsZero() && item.Want != registry.WantPaid
}

// AwaitsChoice reports whether a request has an open name that awaits a choice.
func AwaitsChoice(p *registry.PaymentRequest) bool {
	return slices.ContainsFunc(p.Items, func(item registry.PaymentItem) bool {
		return item.State == registry.ItemOpen && awaitsChoice(&item)
	})
}

// IsKeptForChoice reports whether a request has a name that awaits a choice, and is deleted or past its deadline.
// Its customer is asked to choose, instead of being asked to pay.
func IsKeptForChoice(p *registry.PaymentRequest) bool {
	return slices.ContainsFunc(p.Items, func(item registry.PaymentItem) bool {
		return item.State == registry.ItemOpen && awaitsChoice(&item) && isHeld(item)
	})
}

// CreditForChoice returns the money that a choice among the names of a request can use. It is no part of Apply.
func CreditForChoice(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount {
	s := spendingFor(tx, p)
	return s.freeFor(s.of[p.Reference])
}

// WithAskedPrice returns a renewal at the price of the name's standing request, if that is lower. So a price that has
// risen meanwhile does not make a choice dearer than the request. open has the open requests for the name.
func WithAskedPrice(item registry.PaymentItem, open []*registry.PaymentRequest) registry.PaymentItem {
	standing := firstStanding(open)
	if standing == nil || item.Operation != registry.OperationRenew {
		return item
	}
	if asked := itemFor(standing, item.Name); asked.Years == item.Years && asked.WaivedMinor == 0 {
		item.GrossMinor = money.Min(money.Of(item.GrossMinor), money.Of(asked.GrossMinor)).Minor()
	}
	return item
}

// findChoices returns the references of the requests by which the customer or staff have chosen names that are due.
// Such a request is an order for a name of a standing request, or a standing request that was ordered as it is.
func (s *spending) findChoices(requests []*registry.PaymentRequest) map[string]bool {
	isDue := map[registry.DomainName]bool{}
	for _, l := range s.lines {
		if !isOrder(l.request) {
			isDue[l.Name] = true
		}
	}
	isChoice := map[string]bool{}
	for _, p := range requests {
		isChoice[p.Reference] = slices.ContainsFunc(s.of[p.Reference], func(l *line) bool {
			return isDue[l.Name] && (isOrder(p) || l.Want == registry.WantOrdered)
		})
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
	isSettled := func(l *line) bool { return l.hasItsPrice() || l.givesUpMoney || awaitsChoice(l.PaymentItem) }
	for _, p := range requests {
		chosen := s.of[p.Reference]
		if !s.isChoice[p.Reference] || slices.ContainsFunc(chosen, isSettled) {
			continue
		}
		rest := s.left
		for _, other := range requests {
			if rest.IsPositive() && !haveNameInCommon(s.of[other.Reference], chosen) {
				rest = rest.Minus(sumOfShares(slices.DeleteFunc(slices.Clone(s.of[other.Reference]), isSettled)))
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

// isRestoreAskedFor reports whether money may go to a restore: it was ordered or quoted, or its renewal was paid and refused.
func isRestoreAskedFor(tx *store.ReadTx, restore *line) bool {
	if awaitsChoice(restore.PaymentItem) {
		return false
	}
	wasPaid := func(item *registry.PaymentItem) bool { return item.Want == registry.WantPaid && !item.IsReleased }
	return restore.Want >= registry.WantOrdered || slices.ContainsFunc(missedRenewals(tx, restore), wasPaid)
}

// reviewChoices has each deleted name await a choice that the account could buy, and ends that for the names that it
// no longer could. It writes the changed requests, and reports whether there were any.
func (s *spending) reviewChoices(ctx *core.Context) (hasChanged bool) {
	if !s.holderChooses {
		return false
	}
	isCovered := map[registry.DomainName]bool{}
	for _, l := range s.lines {
		isCovered[l.Name] = isCovered[l.Name] || s.couldBuy(ctx.Read(), l)
	}
	for _, l := range s.lines {
		hasWaited := !l.ChoiceAwaitedAt.IsZero()
		isUnchosenRestore := l.Operation == registry.OperationRestore && !s.isChoice[l.request.Reference] && !isOrder(l.request)
		waits := (hasWaited || isUnchosenRestore) && isCovered[l.Name] && !l.IsReleased
		if waits == hasWaited {
			continue
		}
		l.ChoiceAwaitedAt = time.Time{}
		if waits {
			l.ChoiceAwaitedAt = ctx.Now()
			tellToChoose(ctx, l.request, today(ctx, "choice"))
		}
		ctx.Tx().PutPaymentRequest(l.request)
		hasChanged = true
	}
	return hasChanged
}

// noteChoiceOfPayment is called for a payment that has less than was asked for the lines that it quotes. funds is
// that payment together with the credit. If the funds cover all quoted names, the payment has chosen them.
// Otherwise several names await a choice. The caller writes the requests.
func noteChoiceOfPayment(ctx *core.Context, quoted []*line, funds money.Amount, bankDay time.Time) {
	costs := map[registry.DomainName]money.Amount{}
	var sum money.Amount
	for _, l := range quoted {
		if _, isCounted := costs[l.Name]; !isCounted {
			costs[l.Name] = priceOn(ctx.Read(), l, bankDay)
			sum = sum.Plus(costs[l.Name])
		}
	}
	isCovered := !funds.Less(sum)
	for _, l := range quoted {
		switch {
		case isCovered && awaitsChoice(l.PaymentItem):
			l.ChoiceAwaitedAt = time.Time{}
			if costs[l.Name] == l.price() { // otherwise repriceTimely does this
				l.Want = registry.WantPaid
			}
		case !isCovered && len(costs) > 1 && l.Operation != registry.OperationCreate:
			l.ChoiceAwaitedAt = cmp.Or(l.ChoiceAwaitedAt, ctx.Now())
		}
	}
}

// awaitChoiceAtDeadline is called whenever credit keeps a name at its deadline. It has all names of the name's open
// requests await a choice, so that the deletion of one does not leave the money to another. The request p is one of
// the open ones, and the caller writes it.
func awaitChoiceAtDeadline(ctx *core.Context, open []*registry.PaymentRequest, p *registry.PaymentRequest, d *registry.Domain) {
	item := itemFor(p, d.Name)
	if item.ChoiceAwaitedAt.IsZero() || !IsKeptForChoice(p) {
		for _, request := range open {
			for n := range request.Items {
				if other := &request.Items[n]; other.State == registry.ItemOpen {
					other.ChoiceAwaitedAt = cmp.Or(other.ChoiceAwaitedAt, ctx.Now())
				}
			}
			checkSoon(ctx, request)
		}
		tellToChoose(ctx, p, today(ctx, "choice"))
	}
	// The name is looked at only every rareLookDays, so the mail may go out that much earlier.
	lastCallFrom := endOfCreditYear(ctx.Read(), p, d).AddDate(0, 0, -lastCallDays-rareLookDays)
	if isFinal(ctx.Read(), d) && item.LastCallAt.IsZero() && !ctx.Now().Before(lastCallFrom) {
		item.LastCallAt = ctx.Now()
		tellToChoose(ctx, p, today(ctx, "last"))
	}
}

// carryChoiceOver has a new offer to restore a name await the choice that its renewal was awaiting.
func carryChoiceOver(ctx *core.Context, p *registry.PaymentRequest) {
	restore := &line{request: p, PaymentItem: &p.Items[0]}
	if restore.Operation != registry.OperationRestore || !ctx.Has(registry.LevelHolderChooses) {
		return
	}
	if slices.ContainsFunc(missedRenewals(ctx.Read(), restore), awaitsChoice) && ctx.Tx().MoneyOf(p).Credit.IsPositive() {
		restore.ChoiceAwaitedAt = ctx.Now()
	}
}

// endOfCreditYear returns when a name will have been deleted for creditYears. The request p offers its restore.
func endOfCreditYear(tx *store.ReadTx, p *registry.PaymentRequest, d *registry.Domain) time.Time {
	return policy.AddYears(cmp.Or(core.MissedDeadline(tx, d), p.CreatedAt), creditYears)
}

// endOfCreditWait returns until when credit keeps a deleted name. The holder always has lastCallDays after the last mail.
func endOfCreditWait(tx *store.ReadTx, p *registry.PaymentRequest, d *registry.Domain) time.Time {
	lastCall := cmp.Or(itemFor(p, d.Name).LastCallAt, tx.Now())
	return core.Later(endOfCreditYear(tx, p, d), policy.AddDays(lastCall, lastCallDays))
}

// noteChosen records that the customer or staff have asked for an item that may have awaited a choice.
func noteChosen(item *registry.PaymentItem) {
	if awaitsChoice(item) {
		item.ChoiceAwaitedAt = time.Time{}
		item.Want = registry.WantOrdered // a payment that quoted several names has not said more
	}
}

// giveTimeToPay gives the customer warningTime to pay an order for names that were kept for their choice. The
// credit may buy only some of the names, and then no longer keeps the others.
func giveTimeToPay(ctx *core.Context, items []registry.PaymentItem) {
	for _, item := range items {
		d, _ := ctx.Tx().Domain(item.Name) // it has just been priced
		if standing := standingRequest(ctx, d); standing != nil && IsKeptForChoice(standing) {
			standing.AskedAt = ctx.Now()
			ctx.Tx().PutPaymentRequest(standing)
		}
	}
}

// dropEarlierChoice ends the unpaid orders for the names that a new choice p leaves out. Nothing records that they
// were left out, so they stay on their standing requests and get their reminders.
func dropEarlierChoice(ctx *core.Context, p *registry.PaymentRequest, leftOut []string) {
	isToSameContact := func(other *registry.PaymentRequest) bool {
		return other.Reference != p.Reference && other.Customer == p.Customer && shareAccount(other, p)
	}
	for _, name := range leftOut {
		d, found := ctx.Tx().Domain(registry.DomainName(name))
		if !found {
			continue
		}
		for _, other := range ctx.Tx().PaymentRequestsIf(store.RequestsFor(d.ROID), maxPastRequests, isToSameContact) {
			item := itemFor(other, d.Name)
			switch {
			case isOrder(other) && canWithdraw(*item):
				withdraw(item, registry.ItemReplaced)
				rememberRequest(ctx, other)
			case !isOrder(other) && item.Want == registry.WantOrdered:
				item.Want = registry.WantUnknown
			default:
				continue
			}
			checkSoon(ctx, other)
		}
	}
}

// tellToChoose mails the contact of a request the names that await a choice. One mail has all names in the request's currency.
func tellToChoose(ctx *core.Context, p *registry.PaymentRequest, occasion string) {
	tellCustomer(ctx, p, customerNotice{kind: registry.NoticeChoice, subject: p.Currency, occasion: occasion})
}
