package core

import (
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// This file has the steps in the life of a domain: renewal, change of sponsor, deletion and
// restore. Registrars, staff, cases, ticks and imports all use these functions.

// extension describes a period that is added to a registration.
type extension struct {
	until time.Time
	years uint32
	// row is the ledger row that paid for it, 0 if it was free.
	row uint64
	// grace is the kind of grace period, starting at the time at, in which a deletion undoes the
	// extension. It is 0 if there is none.
	grace registry.GraceKind
	at    time.Time
	paid  *Paid
}

// extendTerm gives the new version of a domain a later expiry. If the name had expired, it normally
// stops counting as expired.
func (r *Context) extendTerm(tld *registry.TLD, next *registry.Domain, by extension) {
	if by.grace != 0 && by.paid == nil {
		next.Graces = append(runningGraces(next.Graces, by.at), registry.Grace{
			Kind: by.grace, EndsAt: policy.AddDays(by.at, graceDays(tld, by.grace)), ChargeRow: by.row,
			RevertsTo: r.revertsTo(next.ExpiresAt, by.until, by.years),
		})
	}
	next.ExpiresAt = by.until
	if by.grace == registry.GraceRenew && !by.until.After(r.now) && r.Has(registry.LevelPausedPeriods) {
		r.leaveWeekAfterRenewal(next)
		return // the name expired long ago, under a lock or while it waited, and is still expired
	}
	next.ExpiryGraceEndsAt = time.Time{}
	next.ExpiryWaits = false
	if by.grace == registry.GraceTransfer && !by.until.After(by.at) && r.Has(registry.LevelPausedPeriods) {
		r.giveTimeToRenew(tld, next, by.at)
	}
}

// giveTimeToRenew gives the registrar time to renew a name that has been restored or transferred
// although its term has ended.
func (r *Context) giveTimeToRenew(tld *registry.TLD, next *registry.Domain, at time.Time) {
	if ExpiryOf(&r.tx.ReadTx, tld, next).Action == ExpiryRenews {
		next.PeriodsAsOf = at // the grace period of the next tick's renewal begins then
		return
	}
	next.ExpiryGraceEndsAt = Later(policy.AddDays(at, tld.Policy.ExpiryGraceDays), at.Add(timeToRenew))
}

func graceDays(tld *registry.TLD, kind registry.GraceKind) uint32 {
	switch kind {
	case registry.GraceAdd:
		return tld.Policy.AddGraceDays
	case registry.GraceRenew:
		return tld.Policy.RenewGraceDays
	case registry.GraceAutoRenew:
		return tld.Policy.AutoRenewGraceDays
	default:
		return tld.Policy.TransferGraceDays
	}
}

// renew charges the sponsor for further years and returns the new version of the domain.
func (r *Context) renew(tld *registry.TLD, d *registry.Domain, until time.Time, years uint32, price money.Amount, paid *Paid) *registry.Domain {
	row := r.charge(tld, d.Sponsor, store.LedgerRenew, d, years, price, paid)
	term := extension{until: until, years: years, row: row, grace: registry.GraceRenew, at: r.now, paid: paid}
	if RenewalRestores(&r.tx.ReadTx, d) {
		return r.restored(tld, d, &term)
	}
	next := *d
	r.extendTerm(tld, &next, term)
	return &next
}

// changeSponsor gives a domain and the hosts below it to another registrar. The former registrar's
// pending requests end, and the transfer code is cleared. finish makes the caller's own changes to
// the new version before it is written. announce sends the messages about the transfer, which come
// before those about the name's deadlines.
func (r *Context) changeSponsor(
	old *registry.Domain, to registry.RegistrarID, at time.Time, finish, announce func(next *registry.Domain),
) *registry.Domain {
	old = r.voidUpdate(old)
	if r.Has(registry.LevelWeekToRenew) {
		old = r.WithStoppedTime(old)
	}
	r.tellHolderOfEvent(old, registry.NoticeTransferred, registry.NoticeEvent{Losing: old.Sponsor, Gaining: to, Date: at})
	next := *old
	next.Sponsor = to
	next.TransferredAt = at
	next.AuthInfo = registry.AuthInfo{}
	if r.Has(registry.LevelRequestLife) {
		next.UnlockAsk = nil
	}
	finish(&next)
	mustTellLastDay := r.decideExpiryAgain(&next, at)
	r.leaveWeekToRestore(old, &next, at)
	r.touched(&next.Provenance, at)
	r.putDomain(old, &next)
	r.moveSubordinateHosts(&next, at)
	announce(&next)
	if mustTellLastDay {
		r.tellOfLastDay(&next)
	}
	// A deadline that has changed on the way has been told already.
	if next.Verification != nil && next.Verification == old.Verification && r.Has(registry.LevelDeadlineOnArrival) {
		r.tellSponsorOfDeadline(&next)
	}
	return &next
}

// ending holds the options of endName.
type ending struct {
	at time.Time
	// refunds refunds the charges whose grace periods are still running. If the add grace period is
	// among them, the name is also purged.
	refunds bool
	// purges skips the redemption period.
	purges bool
	// atOnce purges the name in this command if no hosts lie below it. Otherwise the next ticks
	// purge it.
	atOnce bool
	// isByStaff keeps the redemption period from waiting for the name's registrar.
	isByStaff bool
}

// endName deletes a domain, together with all that is pending for it. It returns the refunds in
// minor units, and whether the name is free already.
func (r *Context) endName(tld *registry.TLD, d *registry.Domain, how ending) (refunded money.Amount, isGone bool) {
	if d.Transfer.IsPending() {
		d = r.failTransfer(d, registry.TransferServerCancelled, how.at, leaveNoWeek)
	}
	if d.Pending != nil && r.Has(registry.LevelRequestLife) {
		d = r.closeRequest(d, registry.ProposalVoid, registry.CodeObjectDoesNotExist)
	}
	if IsUngranted(d) && r.Has(registry.LevelRequestLife) {
		if r.hasOnlyWaitingHosts(d) {
			r.putDomain(d, nil)
			return money.Amount{}, true
		}
		how = ending{at: how.at, purges: true}
	}
	if d.Phase == registry.PhaseNone {
		expiresAt := d.ExpiresAt
		var inAddGrace bool
		if how.refunds {
			expiresAt = r.expiryWithoutRefunds(d)
			refunded, inAddGrace = r.refundForDeletion(d)
			how.purges = how.purges || inAddGrace
		}
		if !inAddGrace && !IsUngranted(d) {
			r.countEndedTerm(d.TLD, expiresAt, 1)
		}
		if how.purges && how.atOnce && !r.hasServersBelow(d) {
			r.purgeDomain(d)
			return refunded, true
		}
		r.redeem(tld, d, expiresAt, how)
	}
	if how.purges {
		r.purgeSoon(d.Name)
	}
	return refunded, false
}

// countEndedTerm keeps the count from which the renewal rate is computed.
func (r *Context) countEndedTerm(tld registry.DomainName, endsAt time.Time, by int64) {
	if r.Has(registry.LevelRenewalRate) {
		r.tx.CountEndedTerm(tld, registry.MonthOf(endsAt), by)
	}
}

// hasServersBelow reports whether hosts lie below the domain, or other domains use name servers
// below it. A purge has to deal with both.
func (r *Context) hasServersBelow(d *registry.Domain) bool {
	return len(r.tx.SubordinateHosts(d.Name, 1)) > 0 || (r.Has(registry.LevelGate) && len(r.usersBelow(d, 1)) > 0)
}

// hasOnlyWaitingHosts reports whether nothing depends on a name whose registration was never
// granted. Hosts without addresses that existed before the name do not count: they go on waiting
// for the name's next holder.
func (r *Context) hasOnlyWaitingHosts(d *registry.Domain) bool {
	hosts := r.tx.SubordinateHosts(d.Name, purgeSubordinateLimit)
	if len(hosts) == 0 {
		return len(r.usersBelow(d, 1)) == 0
	}
	for _, name := range hosts {
		if host, found := r.tx.Host(name); found && len(host.Addresses) > 0 {
			return false
		}
	}
	_, waits := r.tx.Task(store.TaskHostsWait, string(d.Name))
	return waits
}

// redeem starts the redemption period of a deleted domain, which takes the domain out of the zone.
// It can be restored until that period ends.
func (r *Context) redeem(tld *registry.TLD, domain *registry.Domain, expiresAt time.Time, how ending) {
	at := how.at
	next := *domain
	next.IsDeletedByStaff = how.isByStaff && r.Has(registry.LevelWaitsUnchanged)
	next.ExpiresAt = expiresAt
	next.Statuses = domain.Statuses.With(registry.StatusPendingDelete)
	if r.Has(registry.LevelRequestLife) {
		next.Statuses = next.Statuses.Without(registry.StatusPendingCreate)
		next.ExpiryWaits = false
		next.EndedUngranted = IsUngranted(domain)
	}
	next.Phase = registry.PhaseRedemption
	next.PhaseEndsAt = policy.AddDays(at, tld.Policy.RedemptionDays)
	next.Graces = nil
	next.ExpiryGraceEndsAt = time.Time{}
	r.touched(&next.Provenance, at)
	r.setDelegation(domain, &next)
}

// restored returns the new version of a deleted domain that is being restored. renewal may be nil.
// If the domain has expired, the next tick renews it where its TLD renews automatically. Elsewhere
// the registrar gets some days to renew it.
func (r *Context) restored(tld *registry.TLD, d *registry.Domain, renewal *extension) *registry.Domain {
	next := *d
	r.countEndedTerm(d.TLD, d.ExpiresAt, -1)
	next.Phase = registry.PhaseNone
	next.PhaseEndsAt = time.Time{}
	next.RedemptionEndsAt = time.Time{}
	next.RestoreRequestedAt = time.Time{}
	next.RestoreAgreed = registry.AgreedPrices{}
	next.Statuses = d.Statuses.Without(registry.StatusPendingDelete)
	if renewal != nil {
		r.extendTerm(tld, &next, *renewal)
	}
	if r.Has(registry.LevelAgreedRestore) && !next.ExpiresAt.After(r.now) {
		r.giveTimeToRenew(tld, &next, r.now)
	}
	return &next
}
