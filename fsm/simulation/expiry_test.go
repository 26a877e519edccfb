package simulation_test

import (
	"cmp"
	"math"
	"slices"
	"time"

	fsmhouse "cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// These checks take their rules from docs/concepts/life-of-a-name.md and docs/staff/direct-customers.md.
// They do not ask the function that decides on expiry, nor the one that spends a customer's money.
const (
	// expiries: expiry deletes no name that a zone needs, that nobody was asked for, or that could not be renewed.
	expiries invariant = "expiries"
	// paidNames: a deleted name is back as soon as it is paid, and no fee is taken that its holder did not mean to pay.
	paidNames invariant = "paid names"
)

// failedTransfer is the first that failed after the last day of a term. From registry.LevelWeekToRenew on,
// week_test.go has the rule.
type failedTransfer struct{ term, at time.Time }

func (e *event) keepsNames() bool { return e.tx.FeatureLevel() >= registry.LevelOwnNamesRenew }

// carriesZone reports whether a name server of any TLD lies in or below the name.
func (s *state) carriesZone(name registry.DomainName) bool {
	isInside := func(host registry.DomainName) bool { return host == name || host.IsBelow(name) }
	return slices.ContainsFunc(s.tlds.rows, func(tld *registry.TLD) bool {
		return isInside(tld.Policy.SOAMName) ||
			slices.ContainsFunc(tld.Policy.ApexServers, func(server registry.ApexServer) bool { return isInside(server.Name) })
	})
}

func (e *event) hasNobodyToAsk(d *registry.Domain) bool {
	return e.keepsNames() && d.Registrant == "" && e.was.isHouse(d.Sponsor) &&
		e.was.policyOf(d.Name).DirectEnabled && !e.was.carriesZone(d.Name)
}

func (e *event) isRenewedFree(name registry.DomainName) bool {
	return e.keepsNames() && e.was.carriesZone(name) && !e.was.policyOf(name).AutoRenew
}

// expiry follows one name that a command has touched.
func (b *books) expiry(e *event, t *touch) {
	if t.old == nil || t.next == nil || !isLiving(t.old) || !e.keepsNames() {
		return
	}
	r := b.names[t.old.ROID]
	switch {
	case t.effects.has(ends) && r.hasLapsed:
		b.require(e, !e.was.carriesZone(t.old.Name), expiries, "a zone depends on %s, and expiry has deleted it", t.old.Name)
		b.require(e, !e.hasNobodyToAsk(t.old), expiries, "%s was deleted, and nobody could be asked to pay", t.old.Name)
		hadItsWeek := !r.failed.term.Equal(t.old.ExpiresAt) || !e.is.now.Before(r.failed.at.Add(7*day))
		b.require(e, hadItsWeek, expiries, "%s was deleted within a week of its failed transfer", t.old.Name)
	case isAskedFor(t.old) && !isAskedFor(t.next) && isLiving(t.next) && t.old.Sponsor == t.next.Sponsor && !e.leavesWeeks():
		b.noteFailedTransfer(e, r, t)
	case e.verb == "tick" && e.hasNobodyToAsk(t.next) && isLiving(t.next) && t.next.ExpiryGraceEndsAt.After(t.old.ExpiryGraceEndsAt):
		isListed := slices.ContainsFunc(fsmhouse.NamesWithoutHolder(e.tx, math.MaxInt), func(d *registry.Domain) bool {
			return d.Name == t.next.Name
		})
		b.require(e, isListed, expiries, "%s waits for staff, who are not told", t.next.Name)
	}
}

func (b *books) noteFailedTransfer(e *event, r *registration, t *touch) {
	if !t.old.ExpiryWaits { // no tick has found its last day over
		return
	}
	if !r.failed.term.Equal(t.old.ExpiresAt) {
		r.failed = failedTransfer{term: t.old.ExpiresAt, at: e.is.now}
		return
	}
	canAct := !e.was.isTimeStopped(t.old.TLD) && !e.is.isTimeStopped(t.old.TLD) && t.old.PausedAt.IsZero()
	b.require(e, !canAct || !t.next.ExpiryGraceEndsAt.After(e.is.now), expiries, "a second failed transfer gives %s more time", t.old.Name)
}

// restoreOffer is an open request for a name that expiry has deleted, with its holder's money.
type restoreOffer struct {
	request *registry.PaymentRequest
	item    registry.PaymentItem
	// free is the part of her credit that no other quoted name needs.
	credit, free money.Amount
	// lastPaidOn is the bank's day of her last payment.
	lastPaidOn time.Time
}

func (e *event) restoreOfferFor(d *registry.Domain) (offer restoreOffer, found bool) {
	customer, currency := e.tx.CustomerOf(d.Registrant), e.is.policyOf(d.Name).Currency
	offer.credit = e.tx.AccountBalance(store.CreditAccount(customer), currency)
	offer.free = offer.credit
	for _, p := range e.tx.PaymentRequests(store.RequestsOfCustomer(customer), math.MaxInt) {
		for _, item := range p.Items {
			switch {
			case item.State != registry.ItemOpen || p.Currency != currency:
			case item.ROID != d.ROID && item.Want != registry.WantUnknown:
				offer.free = offer.free.Minus(money.Of(item.GrossMinor))
			case item.ROID == d.ROID && item.Operation == registry.OperationRestore && p.EndsAt.IsZero() && p.Contact == d.Registrant:
				offer.request, offer.item, found = p, item, true
			}
		}
		for _, row := range e.tx.RequestPayments(p.Reference) {
			offer.lastPaidOn = slices.MaxFunc([]time.Time{offer.lastPaidOn, e.bankDay(row)}, time.Time.Compare)
		}
	}
	return offer, found
}

func (e *event) bankDay(row *store.LedgerRow) time.Time {
	return cmp.Or(row.BookedOn, e.tx.Calendar().Day(row.At))
}

// moneySince returns what the bank has had for a request's customer since the day of its offer, and by how
// much her credit has fallen since then for any reason.
func (e *event) moneySince(offer *registry.PaymentRequest) (arrived, left money.Amount) {
	firstDay := e.tx.Calendar().Day(offer.CreatedAt)
	for _, p := range e.tx.PaymentRequests(store.RequestsOfCustomer(offer.CustomerNumber), math.MaxInt) {
		for _, row := range e.tx.RequestPayments(p.Reference) {
			if row.From == store.AccountBank && row.Currency == offer.Currency && !e.bankDay(row).Before(firstDay) {
				arrived = arrived.Plus(row.Amount)
			}
		}
	}
	credit := store.CreditAccount(offer.CustomerNumber)
	e.tx.LedgerAfter(0, func(row *store.LedgerRow) bool {
		isDebt := row.To == store.DebtAccount(offer.CustomerNumber)
		if (row.From == credit || isDebt) && row.Currency == offer.Currency && !row.At.Before(firstDay.Add(-2*day)) {
			left = left.Plus(row.Amount)
		}
		return true
	})
	return arrived, left
}

// paidNames looks at the deleted names of direct customers after a tick that leaves no work.
func (b *books) paidNames(e *event) {
	if e.verb != "tick" || !e.keepsNames() || hasOwnWork(e.tx) {
		return
	}
	for _, d := range e.is.domains.rows {
		r := b.names[d.ROID]
		if d.Phase != registry.PhaseRedemption || !r.hasLapsed || !e.isBilled(d) {
			continue
		}
		offer, found := e.restoreOfferFor(d)
		price, fee := money.Of(offer.item.GrossMinor), money.Of(offer.item.FeeMinor)
		hasLostMoney := found && r.paidRestore == offer.request.Reference && offer.credit.Less(price)
		b.require(e, !hasLostMoney, paidNames, "time has spent the money for %s on other names", d.Name)
		if !found || !offer.free.IsPositive() {
			continue
		}
		if e.letsHolderChoose() && offer.item.Want < registry.WantPaid && (offer.item.IsReleased || e.wasReleased(d) || isListedForChoice(e, offer)) {
			continue
		}
		isTimely := offer.lastPaidOn.Before(e.tx.Calendar().Day(r.lapsedAt)) && !offer.free.Less(r.dearestRenewal(d, price.Minus(fee)))
		b.require(e, !isTimely || fee.IsZero(), paidNames, "%s was paid in time, and its holder is asked for a fee", d.Name)

		arrived, left := e.moneySince(offer.request)
		isFeeUnasked := fee.IsPositive() && !b.askedRestores[offer.request.Reference] && e.paysFeesOnlyIfAsked()
		isPaid := !offer.free.Less(price) && !arrived.Minus(left).Less(price) && !isFeeUnasked
		if isPaid && (e.is.isTimeStopped(d.TLD) || !e.is.mayHold(d.Sponsor, d.TLD)) {
			r.retryBy = e.tx.Now().Add(10 * time.Minute)
		}
		if !isPaid || e.tx.Now().Before(r.retryBy) {
			continue
		}
		b.require(e, offer.item.Refusal != 0, paidNames, "%s is paid and stays deleted", d.Name)
		b.require(e, offer.item.Refusal == 0 || offer.item.IsReleased || len(fsmhouse.WaitsOf(e.tx, offer.request)) > 0, paidNames,
			"the restore of %s is paid and refused, and staff are not told", d.Name)
	}
}

func (e *event) letsHolderChoose() bool { return e.tx.FeatureLevel() >= registry.LevelHolderChooses }

func isListedForChoice(e *event, offer restoreOffer) bool {
	return slices.ContainsFunc(fsmhouse.WaitsOf(e.tx, offer.request), func(w fsmhouse.Wait) bool { return w.HasCredit })
}

// wasReleased reports whether staff have released a name in its present term.
func (e *event) wasReleased(d *registry.Domain) bool {
	isReleased := func(item registry.PaymentItem) bool {
		return item.ROID == d.ROID && item.ExpiresAt.Equal(d.ExpiresAt) && item.IsReleased
	}
	hasReleased := func(p *registry.PaymentRequest) bool { return slices.ContainsFunc(p.Items, isReleased) }
	return len(e.tx.PaymentRequestsIf(store.PastRequestsFor(d.ROID), 1, hasReleased)) > 0
}

// requireCreditHadItsYear requires that a name leaves redemption within a year only if its holder's credit does not cover it.
func (b *books) requireCreditHadItsYear(e *event, d *registry.Domain) {
	offer, found := e.restoreOfferFor(d)
	if !found || !e.letsHolderChoose() || e.wasReleased(d) || offer.free.Less(money.Of(offer.item.GrossMinor)) {
		return
	}
	hadItsYear := !e.is.now.Before(b.names[d.ROID].lapsedAt.AddDate(1, 0, 0))
	b.require(e, hadItsYear && !offer.item.LastCallAt.IsZero(), paidNames, "%s has left redemption, although its holder's credit covers it", d.Name)
}

// dearestRenewal returns the highest price that was asked for the present term of a name, and at least the given one.
func (r *registration) dearestRenewal(d *registry.Domain, price money.Amount) money.Amount {
	for _, o := range r.offers {
		if o.Operation == registry.OperationRenew && o.ExpiresAt.Equal(d.ExpiresAt) {
			price = money.Max(price, money.Of(o.GrossMinor))
		}
	}
	return price
}

func (e *event) paysFeesOnlyIfAsked() bool {
	return e.tx.FeatureLevel() >= registry.LevelFeeOnlyIfAsked
}

// restoreSold requires that no fee is paid for a restore that nobody has asked for. At level 10, new money may pay it.
func (b *books) restoreSold(e *event, row *store.LedgerRow) {
	p, found := e.tx.PaymentRequest(row.Request)
	if !found || row.Kind != store.LedgerRestore || !e.keepsNames() || b.askedRestores[p.Reference] {
		return
	}
	b.require(e, !e.paysFeesOnlyIfAsked() || row.Amount.IsZero(), paidNames, "credit has paid the fee for %s unasked", row.Object)
	b.require(e, !e.letsHolderChoose() || p.Items[0].Want != registry.WantUnknown, paidNames, "credit has restored %s unasked", row.Object)
	arrived, _ := e.moneySince(p)
	b.require(e, !arrived.Less(row.Amount), paidNames, "older credit has paid the fee for %s unasked", row.Object)
}

// notePeoplesChoices remembers the requests that a person has ordered, or that a payment has quoted, and
// the restores that are paid in full.
func (b *books) notePeoplesChoices(e *event) {
	if e.verb == "tick" || e.verb == "clock_set" {
		return
	}
	for _, d := range e.is.domains.rows {
		r := b.names[d.ROID]
		r.paidRestore = ""
		if d.Phase != registry.PhaseRedemption || !e.keepsNames() {
			continue
		}
		offer, found := e.restoreOfferFor(d)
		isPaid := offer.item.Want == registry.WantPaid && !offer.free.Less(money.Of(offer.item.GrossMinor))
		if found && isPaid && !offer.item.IsReleased {
			r.paidRestore = offer.request.Reference
		}
	}
	e.tx.EachPaymentRequest(store.OpenRequests, func(p *registry.PaymentRequest) bool {
		if slices.ContainsFunc(p.Items, func(item registry.PaymentItem) bool { return item.Want != registry.WantUnknown }) {
			b.askedRestores[p.Reference] = true
		}
		return true
	})
}
