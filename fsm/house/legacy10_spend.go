package house

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// accountsStep bounds the accounts that one tick of continueAccountChecks has settled.
const accountsStep = 200

// restoresUnasked reports whether spare credit restores deleted names, as it does at level 10 alone.
func restoresUnasked(tx *store.ReadTx) bool {
	return tx.FeatureLevel() >= registry.LevelPaidNameReturns && tx.FeatureLevel() < registry.LevelFeeOnlyIfAsked
}

// buyRestores spends spare money on the deleted names that it covers, since each day out of the DNS harms their
// holder. Unless the customer asks for a restore, only money that came after its offer pays its fee.
//
// For example, a customer has a credit of 100.00 from 20 February 2027, and on 25 February becomes the holder of a
// deleted name. The restore costs a fee of 60.50 and a year at 15.00. The credit counts only for the year, so the
// request asks for 60.50. The name returns once the customer pays that fee or orders the restore.
func (s *spending) buyRestores(tx *store.ReadTx, isTaken map[registry.DomainName]bool) {
	if !restoresUnasked(tx) {
		return
	}
	for _, l := range s.lines {
		isUnaskedRestore := l.Operation == registry.OperationRestore && l.Want == registry.WantUnknown
		if !s.spare.IsPositive() || isTaken[l.Name] || !isUnaskedRestore {
			continue
		}
		dayBefore := tx.Calendar().Day(l.request.CreatedAt).AddDate(0, 0, -1)
		l.olderCredit = tx.MoneyOf(l.request).Credit.Minus(lateCredit(tx, l.request, dayBefore)).AtLeastZero()
		if l.Refusal != 0 || s.spare.Less(l.price()) || l.lacksFee(s.spare) {
			continue
		}
		l.share = l.price()
		l.isBought = true
		isTaken[l.Name] = true
		s.left = s.left.Minus(l.share)
		s.spare = s.spare.Minus(l.share)
	}
}

// lacksFee reports whether a sum could pay the fee of a restore only with older credit.
func (l *line) lacksFee(sum money.Amount) bool { return l.missingFee(sum).IsPositive() }

// missingFee returns the part of a restore's fee that a sum leaves unpaid, because older credit does not pay fees.
// It is zero if the line has no older credit.
func (l *line) missingFee(sum money.Amount) money.Amount {
	if l.olderCredit.IsZero() {
		return money.Amount{}
	}
	newer := sum.Minus(l.olderCredit).AtLeastZero()
	return money.Of(l.FeeMinor).Minus(newer).AtLeastZero()
}

// lateCredit returns how much of the credit in a request's account reached the bank after the given day. In
// the customer's favour, money that has left the account counts as late money if the account had any at the time.
//
// For example, the bank had 10.00 on 10 February and 2.10 on 20 January. Of the credit of 12.10, 10.00 are late
// for 30 January, so the name stays deleted. Staff then book 10.00 that the bank had on 21 January. Now 12.10 are
// timely and restore the name, and the late 10.00 stay credit.
func lateCredit(tx *store.ReadTx, p *registry.PaymentRequest, day time.Time) money.Amount {
	return lateIn(tx, p, creditRowsSince(tx, p, day), day)
}

// restoreIfPaid has the next tick restore a deleted name if the holder's credit pays for the restore. No payment
// starts that sale if the money came before the request, or before registry.LevelPaidNameReturns. The name may be nil.
func restoreIfPaid(ctx *core.Context, d *registry.Domain) {
	if d == nil || d.Phase != registry.PhaseRedemption || !restoresUnasked(ctx.Read()) {
		return
	}
	tx := ctx.Read()
	p := standingRequest(ctx, d)
	if p == nil || !tx.MoneyOf(p).Credit.IsPositive() {
		return
	}
	s := spendingFor(tx, p)
	if s.buysAnyOf(p) || len(repriceTimely(tx, s)) > 0 {
		stored, _ := tx.PaymentRequest(p.Reference) // repriceTimely has changed p
		checkSoon(ctx, stored)
	}
}

// coversExpired reports whether credit covers a whole request that has an expired name which is not bought yet.
// From registry.LevelPaidIsBought on, spend buys such a request itself.
func (s *spending) coversExpired(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	if tx.FeatureLevel() < registry.LevelCreditAtExpiry || tx.FeatureLevel() >= registry.LevelPaidIsBought {
		return false
	}
	hasExpired := func(l *line) bool {
		return l.Operation == registry.OperationRenew && !l.ExpiresAt.After(tx.Now()) && !l.isBought && l.Refusal == 0
	}
	return slices.ContainsFunc(s.of[p.Reference], hasExpired) && s.standing(tx, p).IsCovered()
}

// markExpired lets each request count as paid for which coversExpired holds, and reports whether there was any.
func (s *spending) markExpired(ctx *core.Context, requests []*registry.PaymentRequest) (hasMarked bool) {
	for _, p := range requests {
		if s.coversExpired(ctx.Read(), p) {
			for _, l := range s.of[p.Reference] {
				l.Want = registry.WantPaid
			}
			ctx.Tx().PutPaymentRequest(p)
			hasMarked = true
		}
	}
	return hasMarked
}

// isExactAtLevel10 reports whether a payment is of exactly what its requests asked on the bank's day. At level 10 only
// such a payment leaves out the names that had moved to another request.
func isExactAtLevel10(ctx *core.Context, amount money.Amount, references []string, day time.Time) bool {
	isAtLevel10 := ctx.Has(registry.LevelExactPayment) && !ctx.Has(registry.LevelLeftNameNotQuoted)
	return isAtLevel10 && amount == askedOn(ctx.Read(), references, day)
}

// askedOn returns what the given requests asked on a day. That is what they ask for their open names, and the
// price of the names that have moved to another request since that day.
func askedOn(tx *store.ReadTx, references []string, day time.Time) (sum money.Amount) {
	for _, reference := range slices.Compact(slices.Sorted(slices.Values(references))) {
		p, found := tx.PaymentRequest(reference)
		if !found {
			continue
		}
		if p.Has(registry.ItemOpen) {
			sum = sum.Plus(money.Of(p.AskedMinor))
		}
		for _, item := range p.Items {
			if item.State == registry.ItemVoid && hasMovedAfter(tx, item.Name, day) {
				sum = sum.Plus(money.Of(item.GrossMinor))
			}
		}
	}
	return sum
}

// hasMovedAfter reports whether the open request for a name was made after the given day.
func hasMovedAfter(tx *store.ReadTx, name registry.DomainName, day time.Time) bool {
	d, found := tx.Domain(name)
	if !found {
		return false
	}
	open := OpenRequestOf(tx, d)
	return open != nil && tx.Calendar().Day(open.CreatedAt).After(day)
}

// awaitsRepricing reports whether a timely payment was booked before registry.LevelBankDay, and has not lowered the
// price of a restore yet. From registry.LevelFeeOnlyIfAsked on, continueAccountChecks has seen to that.
func awaitsRepricing(tx *store.ReadTx, s *spending) bool {
	return tx.FeatureLevel() < registry.LevelFeeOnlyIfAsked && len(repriceTimely(tx, s)) > 0
}

// beginAccountChecks has each account with money settled once, if the feature level has just reached
// registry.LevelPaidIsBought. The carry-over does that for the levels before registry.LevelCustomers.
func beginAccountChecks(ctx *core.Context, formerLevel uint32) {
	isReached := formerLevel < registry.LevelPaidIsBought && ctx.Has(registry.LevelPaidIsBought)
	if isReached && formerLevel >= registry.LevelCustomers && len(ctx.Tx().PaymentRequests(store.RequestsWithMoney, 1)) > 0 {
		ctx.Tx().PutTask(store.TaskAccountChecks, "", "")
		ctx.StopClock()
	}
}

// continueAccountChecks has the next batch of accounts settled. It ends the tick for as long as the task exists.
func continueAccountChecks(ctx *core.Context) (endsTick bool) {
	cursor, found := ctx.Tx().Task(store.TaskAccountChecks, "")
	if !found {
		return false
	}
	withMoney := func(after string, _ int, fn func(string, *registry.PaymentRequest) bool) {
		ctx.Tx().PaymentRequestsAfter(store.RequestsWithMoney, after, fn)
	}
	most := ctx.Share(ctx.Bound(accountsStep))
	core.Walk(ctx, store.TaskAccountChecks, store.Task{Cursor: cursor}, most, withMoney, func(p *registry.PaymentRequest) bool {
		if ctx.Tx().MoneyOf(p).Credit.IsPositive() {
			checkSoon(ctx, p)
			holdRefusedRenewals(ctx, p)
		}
		return true
	})
	ctx.EndStep()
	return true
}

// holdRefusedRenewals lists the renewals of a request's account as held that were refused at an earlier level.
func holdRefusedRenewals(ctx *core.Context, shown *registry.PaymentRequest) {
	for _, p := range requestsOfAccount(ctx.Read(), shown) {
		for n := range p.Items {
			item := &p.Items[n]
			isRefusedRenewal := item.State == registry.ItemOpen && item.Operation == registry.OperationRenew && item.Refusal != 0
			if isRefusedRenewal && item.RefusedAt.IsZero() {
				item.RefusedAt = ctx.Now()
				ctx.Tx().PutPaymentRequest(p)
			}
		}
	}
}
