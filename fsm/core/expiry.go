package core

import (
	"cmp"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// staffLookInterval is how often ticks look at an expired name that waits for staff. Each look adds
// a version to its history.
const staffLookInterval = 30 * Day

// ExpiryAction is what the end of its term does to a name.
type ExpiryAction uint8

// The actions.
const (
	// ExpiryDeletes happens whatever the statuses and the registrar's credit are. It is put off while a
	// transfer is pending, a case locks the name, a direct customer's payment may be under way, or its
	// registrar cannot renew it.
	ExpiryDeletes ExpiryAction = iota
	// ExpiryRenews adds a year.
	ExpiryRenews
	// ExpiryAwaitsStaff leaves the name as it is, until staff give it a holder, renew it or delete it.
	ExpiryAwaitsStaff
)

// Expiry is what becomes of a name that nobody renews.
type Expiry struct {
	Action ExpiryAction
	// At is when that happens, not counting the time that the name gets back after a freeze or a lock.
	At time.Time
	// IsFree is set for a renewal that its registrar does not pay for.
	IsFree bool
}

// ExpiryOf is the one function that decides whether expiry may delete a name.
func ExpiryOf(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) Expiry {
	renewsAt := cmp.Or(d.ExpiryGraceEndsAt, d.ExpiresAt)
	lastDay := cmp.Or(d.ExpiryGraceEndsAt, Later(policyLastDay(tld, d), lastTransferEnd(tx, d).Add(timeToRenew)))
	switch {
	case tx.FeatureLevel() >= registry.LevelOwnNamesRenew && isOwnName(tx, d.Name):
		return Expiry{Action: ExpiryRenews, At: renewsAt, IsFree: !tld.Policy.AutoRenew}
	case lacksHolder(tx, tld, d):
		return Expiry{Action: ExpiryAwaitsStaff, At: lastDay}
	case !tld.Policy.AutoRenew, IsBilledDirectly(tx, tld, d), wasToldOfDeletion(tx, d):
		return Expiry{Action: ExpiryDeletes, At: lastDay}
	default:
		return Expiry{Action: ExpiryRenews, At: renewsAt}
	}
}

// RenewalPrice returns what a registrar pays for the year that the expiry adds.
func (e Expiry) RenewalPrice(tx *store.ReadTx, tld *registry.TLD, sale policy.Sale) money.Amount {
	if e.IsFree {
		return money.Amount{}
	}
	return policy.Price(tx, tld, sale).Amount
}

// isOwnName reports whether one of the registry's zones depends on a name.
func isOwnName(tx *store.ReadTx, name registry.DomainName) bool {
	return slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return policy.OwnName(&tld.Policy, name) != "" })
}

// lacksHolder reports whether a name would be billed directly if there were somebody to ask.
func lacksHolder(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) bool {
	return tld.Policy.DirectEnabled && d.Registrant == "" &&
		tx.FeatureLevel() >= registry.LevelNoHolderWaits && isOfHouse(tx, d)
}

// wasToldOfDeletion reports whether a registrar has been given the day on which its expired name goes.
// That holds whatever the policy is by then. The house registrar is the registry, whose policy counts.
func wasToldOfDeletion(tx *store.ReadTx, d *registry.Domain) bool {
	return !d.ExpiryGraceEndsAt.IsZero() && (tx.FeatureLevel() < registry.LevelNoHolderWaits || !isOfHouse(tx, d))
}

// endTerm acts on a name whose term, or the grace period after it, has ended at dueAt. A period that
// follows begins at next.
func (r *Context) endTerm(tld *registry.TLD, d *registry.Domain, dueAt, next time.Time) {
	action := ExpiryOf(&r.tx.ReadTx, tld, d).Action
	if action == ExpiryRenews {
		r.AutoRenew(tld, d, dueAt)
		return
	}
	if d.ExpiryGraceEndsAt.IsZero() {
		if until, hasGrace := r.expiryGrace(tld, d, dueAt, next); hasGrace {
			r.beginExpiryGrace(d, until)
			return
		}
	}
	switch {
	case d.Transfer.IsPending() && r.Has(registry.LevelExpiryAwaitsTransfer), r.StandsStill(gracePeriods, d):
		r.deferExpiry(d)
	case action == ExpiryAwaitsStaff:
		r.MoveDeadline(d, r.now.Add(staffLookInterval))
	case r.hasInheritedLastDay(tld, d):
		r.completeOlderMove(d)
	default:
		r.expire(tld, d, next)
	}
}

// AutoRenew extends an expired registration. The charge is made whatever the registrar's credit is: it has
// the auto-renew grace period to delete the domain and get it back.
func (r *Context) AutoRenew(tld *registry.TLD, d *registry.Domain, at time.Time) {
	next := *d
	price := ExpiryOf(&r.tx.ReadTx, tld, d).RenewalPrice(&r.tx.ReadTx, tld, policy.Renewal(d, autoRenewYears, at))
	row := r.charge(tld, d.Sponsor, store.LedgerAutoRen, d, autoRenewYears, price, nil)
	r.extendTerm(tld, &next, extension{
		until: policy.AddYears(d.ExpiresAt, autoRenewYears), years: autoRenewYears, row: row, grace: registry.GraceAutoRenew, at: Later(at, d.PeriodsAsOf),
	})
	r.touched(&next.Provenance, at)
	r.putDomain(d, &next)
	r.notifyDomain(d.Sponsor, &next, registry.PollMessage{Kind: registry.PollAutoRenew, ExpiresAt: next.ExpiresAt, ActAt: at})
}

// expiryGrace returns until when a name whose term has ended at dueAt can be renewed, and whether that
// leaves it any time. The policy's days begin at next.
func (r *Context) expiryGrace(tld *registry.TLD, d *registry.Domain, dueAt, next time.Time) (until time.Time, hasGrace bool) {
	renewableUntil := r.RenewableUntil(d.TLD, dueAt)
	weekEnd := r.weekAfterTransfer(d)
	until = Later(policy.AddDays(Later(next, renewableUntil), tld.Policy.ExpiryGraceDays), weekEnd)
	return until, tld.Policy.ExpiryGraceDays > 0 || renewableUntil.After(dueAt) || weekEnd.After(dueAt)
}

// beginExpiryGrace leaves an expired domain as it is for a while, in which it can be renewed.
func (r *Context) beginExpiryGrace(d *registry.Domain, until time.Time) {
	next := *d
	next.ExpiryGraceEndsAt = until
	r.putDomain(d, &next)
	r.tellOfLastDay(&next)
}

// expire deletes a domain unless a subject keeps it, or it waits for its registrar. Below
// registry.LevelExpiryAwaitsTransfer that ends its transfer, which has nothing left to transfer.
func (r *Context) expire(tld *registry.TLD, d *registry.Domain, at time.Time) {
	if keep := r.keepName(tld, d); keep != nil {
		keep()
		return
	}
	if r.keepForRegistrar(d) {
		return
	}
	r.endName(tld, d, ending{at: at})
	r.notifyDomain(d.Sponsor, d, registry.PollMessage{
		Kind: registry.PollRedemption, ExpiresAt: d.ExpiresAt, ActAt: policy.AddDays(at, tld.Policy.RedemptionDays),
	})
}
