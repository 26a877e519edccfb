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
// them. These names await a choice, and the money is held for them. A choice is an order for one of them.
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
		isUnchosenRestore := l.Operation == registry.OperationRestore && l.Want != registry.WantOrdered && !isOrder(l.request)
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
	if !isFinal(ctx.Read(), d) || !item.LastCallAt.IsZero() {
		return
	}
	// The name is looked at only every rareLookDays, so the mail may go out that much earlier.
	lastCallFrom := endOfCreditYear(ctx.Read(), p, d).AddDate(0, 0, -lastCallDays-rareLookDays)
	if !ctx.Now().Before(lastCallFrom) {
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

// tellToChoose mails the contact of a request the names that await a choice. One mail has all names in the request's currency.
func tellToChoose(ctx *core.Context, p *registry.PaymentRequest, occasion string) {
	tellCustomer(ctx, p, customerNotice{kind: registry.NoticeChoice, subject: p.Currency, occasion: occasion})
}
