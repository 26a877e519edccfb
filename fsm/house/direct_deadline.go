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
	// warningTime is how long a holder has known an amount, at least, before her name is lost. A transfer arrives within it.
	warningTime = 7 * core.Day
	// maxWarnings is how often a name outlasts its deadline for a new amount, so that paying cents does not keep it.
	maxWarnings = 4
	// booksDays is how long a name waits for the books before its deletion. It covers a holiday of the bookkeeper.
	booksDays = 14
	// A name that waits in redemption is looked at daily for dailyLookDays, and then every rareLookDays, since
	// each look adds a version to its history.
	dailyLookDays = 70
	rareLookDays  = 7
	// maxLateHolders is how many new holders of an expired name get time to pay, so that handing it on does not keep it.
	maxLateHolders = 3
	// maxPastRequests bounds the requests for a name that are looked at.
	maxPastRequests = 50
)

// keepBilledName is asked before time deletes a name or ends its redemption period. It returns nil if
// the name is to go. That takes a holder who was asked in time, an account that does not cover the
// name, and books that show this or have had their time.
func keepBilledName(ctx *core.Context, tld *registry.TLD, d *registry.Domain) (keep func()) {
	tx := ctx.Read()
	switch house, found := tx.HouseRegistrar(); {
	case !found || house.ID != d.Sponsor || !ctx.Has(registry.LevelDirectSales):
		return nil
	case !ctx.Has(registry.LevelCustomers):
		return keepByRequests(ctx, tld, d)
	case lacksRequest(ctx, d):
		return func() { ctx.MoveDeadline(d, ctx.Now().Add(warningTime)) } // which has her asked
	}
	open := RequestsOfName(tx, d)
	if len(open) == 0 {
		return nil
	}
	s := spendingFor(tx, open...)
	ctx.AddWork(len(s.lines) / reminderWork)
	if isFinal(tx, d) && len(repriceTimely(tx, s)) > 0 { // its payment was booked before registry.LevelBankDay
		return func() {
			p, _ := tx.PaymentRequest(open[0].Reference)
			checkSoon(ctx, p)
			ctx.MoveDeadline(d, ctx.Now().Add(core.Day))
		}
	}
	paid, p := s.affordable(d.Name), cmp.Or(standingOne(open), open[0])
	item, tomorrow := itemFor(p, d.Name), ctx.Now().Add(core.Day)
	switch {
	case paid != nil && paid.Refusal == 0:
		return func() {
			isCovered := s.standing(tx, paid.request).IsCovered() // then its names get one invoice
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
		if !isFinal(tx, d) {
			return nil
		}
	case warnedUntil(p, item).After(ctx.Now()):
		return func() {
			item.Warnings++
			putOff(ctx, p, d, time.Time{}, 0, p.AskedAt.Add(warningTime))
		}
	}
	lastDay := cmp.Or(item.LastDay, Deadline(d))
	if wait := waitOf(tx, p, d, lastDay, paid); item.DaysWaited >= booksDays && !wait.IsFinal || !wait.HasReason() {
		return nil
	}
	if item.DaysWaited >= dailyLookDays {
		return func() {
			putOff(ctx, p, d, lastDay, item.DaysWaited+rareLookDays, policy.AddDays(ctx.Now(), rareLookDays))
		}
	}
	return func() { putOff(ctx, p, d, lastDay, item.DaysWaited+1, tomorrow) }
}

// warnedUntil returns when the customer has had her time for the latest amount. It is zero if the name gets no such time.
func warnedUntil(p *registry.PaymentRequest, item *registry.PaymentItem) time.Time {
	if !p.EndsAt.IsZero() || item.Warnings >= maxWarnings {
		return time.Time{}
	}
	return p.AskedAt.Add(warningTime)
}

// countLateHolders counts the standing requests for an item that were made after its name had expired.
func countLateHolders(tx *store.ReadTx, d *registry.Domain, item *registry.PaymentItem) int {
	return len(tx.PaymentRequestsIf(store.PastRequestsFor(d.ROID), maxLateHolders+1, func(p *registry.PaymentRequest) bool {
		other := itemFor(p, d.Name)
		return p.EndsAt.IsZero() && p.CreatedAt.After(d.ExpiresAt) && other.Operation == item.Operation && other.ExpiresAt.Equal(item.ExpiresAt)
	}))
}

func putOff(ctx *core.Context, p *registry.PaymentRequest, d *registry.Domain, lastDay time.Time, daysWaited uint32, to time.Time) {
	item := itemFor(p, d.Name)
	item.LastDay, item.DaysWaited = lastDay, daysWaited
	ctx.Tx().PutPaymentRequest(p)
	ctx.MoveDeadline(d, to)
}

// affordable returns the cheapest line for a name that the account can buy at the name's deadline, or nil.
func (s *spending) affordable(name registry.DomainName) (cheapest *line) {
	available := s.spare
	for _, l := range s.lines {
		switch {
		case l.Name != name:
			continue
		case l.isBought, l.isSetAside:
			return l
		case l.isWanted(registry.WantQuoted):
			available = s.left
		case l.lacksFee(s.spare):
			continue
		}
		if cheapest == nil || l.price().Less(cheapest.price()) {
			cheapest = l
		}
	}
	if cheapest == nil || available.Less(cheapest.price()) {
		return nil
	}
	return cheapest
}

// canLapse reports whether a request has a last day of its own, and no name that waits in redemption.
func canLapse(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	waits := func(i registry.PaymentItem) bool {
		return i.State == registry.ItemOpen && i.Operation == registry.OperationRestore && !i.LastDay.IsZero()
	}
	return !p.EndsAt.IsZero() &&
		(tx.FeatureLevel() < registry.LevelRedemptionAwaitsBooks || !slices.ContainsFunc(p.Items, waits))
}

// lapseOf returns when a request ends that has a last day of its own. It too waits for the books.
func lapseOf(p *registry.PaymentRequest) time.Time { return policy.AddDays(p.EndsAt, booksDays) }

// Deadline returns when an unpaid name next loses something: it expires, is deleted, or can no longer be restored.
func Deadline(d *registry.Domain) time.Time {
	return cmp.Or(d.PhaseEndsAt, d.ExpiryGraceEndsAt, d.ExpiresAt)
}

// LastDayOf returns by when the bank must have the money for a name of a request. All its requests have the same day,
// and waiting for the books does not move it.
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
