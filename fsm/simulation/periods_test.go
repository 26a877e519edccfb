package simulation_test

import (
	"cmp"
	"math"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// periodKind is something that a registrar has a time for.
type periodKind int

const (
	toAnswer periodKind = iota // a request for transfer
	toRenew                    // an expired name
	toRestore
	toReport // a restore
	periodKinds
)

func (k periodKind) String() string { return [...]string{"answer", "renew", "restore", "report"}[k] }

// period is what is left of such a time.
type period struct {
	// hasMetWaitingMoney is set once a payment has waited for staff during it.
	hasMetWaitingMoney bool
	runs               bool
	// left goes down whenever the registrar can act, most only while nothing pauses the period.
	// They differ for the time to renew, since a locked name can be renewed.
	left, most time.Duration
	// askedAt is when the holder was last asked to pay for the name, if she is a direct customer.
	askedAt time.Time
	// endsAt is when left reaches zero, or did. An outage after that does not move it.
	endsAt time.Time
}

// mostOverdue is by how much a period may be longer than it has to be: it gets up to a week after a
// freeze or a lock.
const mostOverdue = 8 * day

// runPeriods takes the time that has passed off the periods whose owners could act.
func (b *books) runPeriods(e *event) {
	passed := e.is.now.Sub(e.was.now)
	if passed == 0 {
		return
	}
	for _, d := range e.was.domains.rows {
		r := b.names[d.ROID]
		for kind := range periodKinds {
			p := &r.periods[kind]
			if p.runs && (kind == toRenew || kind == toRestore) {
				p.noteRequests(e, d)
			}
			if unable := b.lastUnable(e, d); p.runs && kind != toAnswer && !unable.IsZero() { // at level 12, the week begins with the next daily look
				p.most = max(p.most, unable.Add(day).Sub(e.was.now))
			}
			if !p.runs || e.was.isTimeStopped(d.TLD) {
				continue
			}
			isPaused := e.was.isCaseLocked(d.Name) || (kind >= toRestore && e.was.isLocked(d))
			if !isPaused || kind == toRenew {
				if p.left > 0 {
					p.endsAt = e.was.now.Add(p.left)
				}
				p.left -= passed
			}
			if !isPaused && !e.isPaidAndHeldUp(d) { // time stops wherever something falls due, so that it is late only if it was before
				waits := allowed("period waits for staff", d.Pending != nil) ||
					allowed("expiry waits for a transfer", d.ExpiryWaits)
				if kind == toRenew && allowed("name waits for a holder", e.hasNobodyToAsk(d)) {
					p.most = d.ExpiryGraceEndsAt.Sub(e.was.now)
				}
				if kind == toRestore && p.most < 0 && allowed("redemption waits for the books", e.waitingRestore(d) != nil) {
					p.most = 0
				}
				b.require(e, p.most > -mostOverdue || waits || p.waitsForBooks(), periods, "the time to %v for %s does not end", kind, d.Name)
				p.most -= passed
				isBilled := kind == toRenew && e.was.isHouse(d.Sponsor) && e.was.policyOf(d.Name).DirectEnabled
				if allowed("customer is asked after a wait", waits && isBilled) {
					p.most = max(p.most, 0)
				}
			}
		}
	}
}

// periods begins and ends the periods of a name, and sees that time ends none too soon.
func (b *books) periods(e *event, t *touch) {
	if t.old == t.next {
		return
	}
	d := t.domain()
	r := b.names[d.ROID]
	if e.verb == "tick" && t.effects.has(ends) && !r.isPurgeOrdered && !d.Statuses.Has(registry.StatusPendingCreate) {
		b.require(e, !e.was.isCaseLocked(d.Name), periods, "%s is locked by a case, and time has deleted or purged it", d.Name)
	}
	if t.next == nil {
		return
	}
	d = t.next
	policy := e.is.policyOf(d.Name)
	b.follow(e, t, toAnswer, isAskedFor(d), t.effects.has(sponsor) && b.isRequested(e, t.old, d) && !r.request.isAnswered, func() (time.Time, uint32) {
		return d.Transfer.ActAt, cmp.Or(policy.TransferPendingDays, 5)
	})
	isRenewed := t.effects.has(term) && e.tx.FeatureLevel() >= registry.LevelStillExpiredIsTold
	if isRenewed { // a name that is still expired gets a week for the next renewal
		r.periods[toRenew].most = max(0, r.periods[toRenew].most)
	}
	if t.effects.has(sponsor) && t.effects.has(term) { // the new registrar of a name that is still expired gets its own time
		r.periods[toRenew].runs = false
	}
	standsStill := e.is.isCaseLocked(d.Name) || e.is.isTimeStopped(d.TLD)
	isFirstFailure := e.keepsNames() && t.old != nil && isAskedFor(t.old) && !isAskedFor(d) &&
		!r.failed.term.Equal(d.ExpiresAt) && !r.week.lateTerm.Equal(d.ExpiresAt)
	isAfterMove := e.leavesWeeks() && t.effects.has(sponsor)
	if allowed("standstill after a waiting expiry", t.old != nil && t.old.ExpiryWaits && !d.ExpiryWaits && standsStill) || isFirstFailure || isAfterMove ||
		allowed("renewed name is billed anew", t.effects.has(term) && e.is.isHouse(d.Sponsor) && policy.DirectEnabled) {
		r.periods[toRenew].most = max(0, r.periods[toRenew].most)
	}
	if t.effects.has(sponsor) && !b.lastUnable(e, t.old).IsZero() {
		r.periods[toRestore].most = max(0, r.periods[toRestore].most)
		r.periods[toReport].most = max(0, r.periods[toReport].most)
	}
	b.follow(e, t, toRenew, !d.ExpiryGraceEndsAt.IsZero(), e.verb == "tick" && t.effects.has(ends) && !isDeletedUnverified(e, t.old), func() (time.Time, uint32) {
		return d.ExpiryGraceEndsAt, 0
	})
	b.follow(e, t, toRestore, d.Phase == registry.PhaseRedemption, e.verb == "tick" && e.saleOf(d.Name) == nil, func() (time.Time, uint32) {
		if t.effects.has(ends) {
			return d.PhaseEndsAt, policy.RedemptionDays
		}
		return d.PhaseEndsAt, 0 // what a lapsed restore has left
	})
	b.follow(e, t, toReport, d.Phase == registry.PhasePendingRestore, e.verb == "tick", func() (time.Time, uint32) {
		return d.PhaseEndsAt, cmp.Or(policy.RestoreReportDays, 7)
	})
}

// follow keeps up with one period. told returns until when a new one runs, and how many days the
// policy gives at least.
func (b *books) follow(e *event, t *touch, kind periodKind, runs, hasRunOut bool, told func() (time.Time, uint32)) {
	p := &b.names[t.next.ROID].periods[kind]
	switch {
	case runs && !p.runs:
		until, days := told()
		p.left = max(0, until.Sub(e.is.now))
		p.most = p.left
		p.endsAt = e.is.now.Add(p.left)
		b.require(e, p.left >= time.Duration(days)*day || e.isImport(), periods, "%s has %v to %v, not %d days", t.next.Name, p.left, kind, days)
	case !runs && p.runs && hasRunOut:
		b.require(e, p.left <= 0, periods, "the time to %v for %s has ended, though its registrar could not use %v of it", kind, t.next.Name, p.left)
	}
	p.runs = runs
}

// noteRequests counts the time by which a period is overdue from when the holder was last asked to pay.
func (p *period) noteRequests(e *event, d *registry.Domain) {
	if e.tx.FeatureLevel() >= registry.LevelMoneyKeepsName && e.tx.CountWaitingPayments() > 0 {
		p.hasMetWaitingMoney = true
	}
	for _, request := range e.tx.PaymentRequests(store.PastRequestsFor(d.ROID), math.MaxInt) {
		if request.AskedAt.After(p.askedAt) {
			p.askedAt, p.most = request.AskedAt, max(p.most, request.AskedAt.Sub(e.was.now))
		}
	}
}

// waitsForBooks reports whether an overdue period is that of a name which its holder is asked to pay
// for. It lasts two weeks longer, or half a year if a payment has waited for staff.
func (p *period) waitsForBooks() bool {
	longest := 14 * day
	if p.hasMetWaitingMoney {
		longest = 180 * day
	}
	return allowed("name waits for the books", !p.askedAt.IsZero() && p.most > -mostOverdue-longest)
}
