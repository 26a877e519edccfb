package house

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// warningTime is the least time that a holder gets to pay a new amount before the name is lost. It is
	// enough for a bank transfer.
	warningTime = 7 * core.Day
	// maxWarnings bounds how often a new amount moves a name's deadline, so that paying cents does not keep the name.
	maxWarnings = 4
	// booksDays is how long a name waits for the books before its deletion. It covers a holiday of the bookkeeper.
	booksDays = 14
	// A name that waits is looked at daily for dailyLookDays, and then every rareLookDays, since
	// each look adds a version to its history.
	dailyLookDays = 70
	rareLookDays  = 7
	// maxLateHolders bounds the new holders of an expired name who get time to pay, so that handing the name on
	// does not keep it.
	maxLateHolders = 3
	// maxPastRequests bounds the requests for a name that are looked at.
	maxPastRequests = 50
)

// keepBilledName is called before time deletes a name or ends its redemption period. It returns a function that
// keeps the name for now, or nil if the name is to go. A billed name goes only if its holder was asked in time,
// the holder's money does not cover it, and the books show this. Money and books keep it only for a limited time.
//
// For example, the last day to pay 12.10 is 30 January 2027, and the imported statements reach only to 11 January.
// The name is kept from day to day, and is deleted on 13 February at the latest. If staff book on 12 February a
// payment that the bank had on 30 January, the name is renewed.
func keepBilledName(ctx *core.Context, tld *registry.TLD, d *registry.Domain) (keep func()) {
	tx := ctx.Read()
	house, hasHouse := tx.HouseRegistrar()
	switch {
	case !hasHouse || house.ID != d.Sponsor || !ctx.Has(registry.LevelDirectSales):
		return nil
	case !ctx.Has(registry.LevelCustomers):
		return keepByRequests(ctx, tld, d)
	case lacksRequest(ctx, d):
		// Moving the deadline changes the name, so onDomainChanged asks the holder to pay.
		return func() { ctx.MoveDeadline(d, ctx.Now().Add(warningTime)) }
	}
	open := RequestsOfName(tx, d)
	if len(open) == 0 {
		return nil
	}
	tomorrow := ctx.Now().Add(core.Day)
	s := spend(tx, open)
	mayHaveMoney := s.findPaid(d.Name) != nil || s.couldBuyName(tx, d.Name) // other requests can only take money away
	if mayHaveMoney || !ctx.Has(registry.LevelLapsesTogether) {
		s = spendingFor(tx, open...)
	}
	ctx.AddWork(len(s.lines) / reminderWork)
	if isFinal(tx, d) && awaitsRepricing(tx, s) {
		return func() {
			p, _ := tx.PaymentRequest(open[0].Reference)
			checkSoon(ctx, p)
			ctx.MoveDeadline(d, tomorrow)
		}
	}

	paid := s.findPaid(d.Name)
	p := cmp.Or(firstStanding(open), open[0])
	item := itemFor(p, d.Name)
	lastDay := cmp.Or(item.LastDay, Deadline(d))
	switch {
	case paid != nil && paid.Refusal == 0:
		return func() {
			// If the money covers the whole request, all its names are bought together and get one invoice.
			isCovered := s.standing(tx, paid.request).IsCovered()
			for _, l := range s.of[paid.request.Reference] {
				if l == paid || isCovered {
					l.Want = registry.WantPaid
				}
			}
			checkSoon(ctx, paid.request)
			ctx.MoveDeadline(d, tomorrow)
		}
	case d.Phase == registry.PhaseNone && isNoLongerBilled(tx, tld, d):
		return func() { ctx.AutoRenew(tld, d, ctx.Now()) }
	case countLateHolders(tx, d, item) > maxLateHolders:
		// The holder gets no more time, but the end of redemption still waits for the books.
		if !isFinal(tx, d) {
			return nil
		}
	case warnedUntil(p, item).After(ctx.Now()) && !isGivenUp(tx, item):
		return func() {
			warning := delay{until: p.AskedAt.Add(warningTime)}
			if s.waitOf(tx, p, d, lastDay).isForMoney() { // a new last day needs new statements, but the money is the same
				warning.daysWaited = item.DaysWaited
			}
			item.Warnings++
			putOff(ctx, p, d, warning)
		}
	}

	wait := s.waitOf(tx, p, d, lastDay)
	hasWaitedEnough := item.DaysWaited >= wait.mostDays() && !wait.IsFinal
	if hasWaitedEnough || !wait.HasReason() {
		return nil
	}
	days := uint32(1)
	endsSoon := !wait.IsFinal && item.DaysWaited+rareLookDays > wait.mostDays()
	if item.DaysWaited >= dailyLookDays && !endsSoon {
		days = rareLookDays
	}
	return func() {
		if wait.HasCredit {
			awaitChoiceAtDeadline(ctx, open, p, d)
		}
		putOff(ctx, p, d, delay{until: policy.AddDays(ctx.Now(), days), lastDay: lastDay, daysWaited: item.DaysWaited + days})
	}
}

// warnedUntil returns the end of the customer's time to pay the latest amount, or zero if the name gets no such time.
func warnedUntil(p *registry.PaymentRequest, item *registry.PaymentItem) time.Time {
	if !p.EndsAt.IsZero() || item.Warnings >= maxWarnings {
		return time.Time{}
	}
	return p.AskedAt.Add(warningTime)
}

// countLateHolders counts the standing requests for an item that were made after its name had expired.
// It counts no further than maxLateHolders+1.
func countLateHolders(tx *store.ReadTx, d *registry.Domain, item *registry.PaymentItem) int {
	isLate := func(p *registry.PaymentRequest) bool {
		other := itemFor(p, d.Name)
		isSameTerm := other.Operation == item.Operation && other.ExpiresAt.Equal(item.ExpiresAt)
		return isSameTerm && p.EndsAt.IsZero() && p.CreatedAt.After(d.ExpiresAt)
	}
	return len(tx.PaymentRequestsIf(store.PastRequestsFor(d.ROID), maxLateHolders+1, isLate))
}

// delay describes a move of a name's deadline.
type delay struct {
	// until is the new deadline.
	until time.Time
	// lastDay is the last day for payment, or zero if the delay gives the customer more time to pay. daysWaited is
	// how much of its wait for the books the name has used up.
	lastDay    time.Time
	daysWaited uint32
}

// putOff moves the deadline of a name, and records the delay in the name's request.
func putOff(ctx *core.Context, p *registry.PaymentRequest, d *registry.Domain, by delay) {
	item := itemFor(p, d.Name)
	item.LastDay = by.lastDay
	item.DaysWaited = by.daysWaited
	ctx.Tx().PutPaymentRequest(p)
	ctx.MoveDeadline(d, by.until)
}

// findPaid returns the line for a name that is bought, or that has its money but is refused by the rules. It may return nil.
func (s *spending) findPaid(name registry.DomainName) (refused *line) {
	if !s.holderChooses {
		return s.affordableAtLevel12(name)
	}
	for _, l := range s.lines {
		switch {
		case l.Name != name:
		case l.hasItsPrice():
			return l
		case l.Refusal != 0 && !s.left.Less(l.price()):
			refused = l
		}
	}
	return refused
}

// canLapse reports whether a request has a last day of its own, and no name that waits in redemption.
func canLapse(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	if p.EndsAt.IsZero() {
		return false
	}
	waits := func(i registry.PaymentItem) bool {
		return i.State == registry.ItemOpen && i.Operation == registry.OperationRestore && !i.LastDay.IsZero()
	}
	return tx.FeatureLevel() < registry.LevelRedemptionAwaitsBooks || !slices.ContainsFunc(p.Items, waits)
}

// lapseOf returns when a request with a last day of its own lapses. Like a name, the request first waits for the books.
func lapseOf(p *registry.PaymentRequest) time.Time { return policy.AddDays(p.EndsAt, booksDays) }

// Deadline returns when an unpaid name next loses something: it expires, is deleted, or can no longer be restored.
func Deadline(d *registry.Domain) time.Time {
	return cmp.Or(d.PhaseEndsAt, d.ExpiryGraceEndsAt, d.ExpiresAt)
}

// LastDayOf returns by when the bank must have the money for a name of a request. All requests for the name have
// the same day, and waiting for the books does not move that day.
func LastDayOf(tx *store.ReadTx, p *registry.PaymentRequest, d *registry.Domain) time.Time {
	if !p.EndsAt.IsZero() { // a standing request can be long, and need not be read again for each name
		p = cmp.Or(OpenRequestOf(tx, d), p)
	}
	item := itemFor(p, d.Name)
	lastDay := cmp.Or(item.LastDay, Deadline(d))
	if lastDay.Equal(d.ExpiresAt) {
		return lastDay
	}
	return core.Later(lastDay, warnedUntil(p, item))
}

// LastDay returns by when a name must be renewed or restored: the day of its requests, or its deadline if it has none.
func LastDay(tx *store.ReadTx, d *registry.Domain) time.Time {
	if p := OpenRequestOf(tx, d); p != nil {
		return LastDayOf(tx, p, d)
	}
	return Deadline(d)
}
