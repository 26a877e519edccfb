package core

import (
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Whoever has to renew a name gets a week in which they can. A registrar cannot renew a name before
// it has it, nor while its transfer is pending, so the week begins when a transfer ends.
//
// A name that counts as expired has the end of the week as the end of its grace period. While its
// term runs, nothing is stored: the week follows from the time of its last transfer, and endTerm
// begins a grace period that lasts that long.

// lastTransferEnd returns when the name last changed its registrar, or its transfer failed. It is
// zero if neither has happened.
func lastTransferEnd(tx *store.ReadTx, d *registry.Domain) time.Time {
	if tx.FeatureLevel() < registry.LevelWeekToRenew {
		return time.Time{}
	}
	end := d.TransferredAt
	if d.Transfer != nil && !d.Transfer.IsPending() {
		end = Later(end, d.Transfer.ActAt)
	}
	return Earlier(end, tx.Now()) // an import may bring any time
}

// weekAfterTransfer returns the end of the week that follows lastTransferEnd, without the time in
// which the TLD was frozen.
func (r *Context) weekAfterTransfer(d *registry.Domain) time.Time {
	from := lastTransferEnd(&r.tx.ReadTx, d)
	if from.IsZero() {
		return from
	}
	return store.Postpone(from.Add(timeToRenew), r.FrozenTimes(d.TLD, from))
}

// countsAsExpired reports whether a tick has found the term of a name over.
func countsAsExpired(d *registry.Domain) bool {
	return d.ExpiryWaits || !d.ExpiryGraceEndsAt.IsZero()
}

// decideExpiryAgain decides what the end of its term does to a name that has got a new sponsor. What
// the former sponsor was told does not bind the new one. It reports whether the new sponsor has to
// be told the last day.
func (r *Context) decideExpiryAgain(next *registry.Domain, at time.Time) (mustTell bool) {
	tld, found := r.tx.TLD(next.TLD)
	if !found || next.Phase != registry.PhaseNone || !r.Has(registry.LevelWeekToRenew) {
		return false
	}
	wasExpired := countsAsExpired(next)
	formerDay := next.ExpiryGraceEndsAt
	next.ExpiryGraceEndsAt = time.Time{}
	next.ExpiryWaits = false
	next.WeekGivenFor = time.Time{}
	if !next.ExpiresAt.After(at) { // no later period begins before the move, such as the grace period of a renewal
		next.PeriodsAsOf = Later(next.PeriodsAsOf, at)
	}
	action := ExpiryOf(&r.tx.ReadTx, tld, next).Action
	if action == ExpiryRenews {
		return false
	}
	weekEnd := at.Add(timeToRenew)
	if wasExpired {
		next.ExpiryGraceEndsAt = Later(formerDay, weekEnd)
	}
	return action == ExpiryDeletes && (wasExpired || weekEnd.After(policyLastDay(tld, next)))
}

// leaveWeekAfterFailure gives the new version of a name whose transfer has failed at least a week, and
// reports whether that moves its last day. After the policy's last day it does so once in a term, so
// that requests for a transfer do not keep an unpaid name.
func (r *Context) leaveWeekAfterFailure(old, next *registry.Domain, at time.Time) (hasMoved bool) {
	tld, found := r.tx.TLD(old.TLD)
	if !found {
		return false
	}
	expiry := ExpiryOf(&r.tx.ReadTx, tld, old)
	if expiry.Action == ExpiryRenews { // a last day would turn the renewal into a deletion
		next.ExpiryGraceEndsAt = old.ExpiryGraceEndsAt
		return false
	}
	weekEnd := at.Add(timeToRenew)
	if !old.ExpiryWaits && !weekEnd.After(expiry.At) {
		return false
	}
	if !policyLastDay(tld, old).After(at) {
		if old.WeekGivenFor.Equal(old.ExpiresAt) {
			return false
		}
		next.WeekGivenFor = old.ExpiresAt
	}
	if countsAsExpired(old) {
		next.ExpiryGraceEndsAt = Later(expiry.At, weekEnd)
	}
	return true
}

// leaveWeekAfterRenewal gives a name at least a week for the next renewal, if one has left it expired. A name that
// is locked or waits for its registrar gets its week when that ends.
func (r *Context) leaveWeekAfterRenewal(next *registry.Domain) {
	if r.Has(registry.LevelStillExpiredIsTold) && hasRunningLastDay(next) {
		next.ExpiryGraceEndsAt = Later(next.ExpiryGraceEndsAt, r.now.Add(timeToRenew))
	}
}

// hasRunningLastDay reports whether a name has expired, and its time to be renewed is running.
func hasRunningLastDay(d *registry.Domain) bool {
	return d.Phase == registry.PhaseNone && !d.ExpiryGraceEndsAt.IsZero() && d.PausedAt.IsZero() && !d.WaitsForRegistrar
}

// tellIfStillExpired tells the sponsor the last day of a name whose renewal or restore has added years, but not enough.
//
// For example, a name expires on 1 March 2027 and waits for its registrar until June 2028. A renewal for one year
// ends on 1 March 2028, so the name needs another.
func (r *Context) tellIfStillExpired(old, next *registry.Domain) {
	if old == nil || next == nil || r.party == ByImport || !r.Has(registry.LevelStillExpiredIsTold) {
		return
	}
	isRenewed := next.ExpiresAt.After(old.ExpiresAt) && next.Sponsor == old.Sponsor // a transfer tells the new sponsor itself
	if isRenewed && !next.ExpiresAt.After(r.now) && hasRunningLastDay(next) {
		r.tellOfLastDay(next)
	}
}

// policyLastDay returns until when the policy alone lets a name be renewed.
func policyLastDay(tld *registry.TLD, d *registry.Domain) time.Time {
	return policy.AddDays(d.ExpiresAt, tld.Policy.ExpiryGraceDays)
}

// tellOfLastDay tells the sponsor until when it can renew a name. If the term has only just ended,
// the next tick does that.
func (r *Context) tellOfLastDay(d *registry.Domain) {
	message := registry.PollMessage{Kind: registry.PollExpired, ExpiresAt: d.ExpiresAt, ActAt: d.ExpiryGraceEndsAt}
	if !countsAsExpired(d) {
		if !d.ExpiresAt.After(r.now) {
			return
		}
		message.Kind = registry.PollExpiryNotice
		message.ActAt = r.weekAfterTransfer(d)
	}
	r.notifyDomain(d.Sponsor, d, message)
}

// requireNotDue refuses the transfer of a name that the next tick deletes. A pending transfer would
// put that off.
func (r *Context) requireNotDue(tld *registry.TLD, d *registry.Domain) error {
	if !r.Has(registry.LevelWeekToRenew) || ExpiryOf(&r.tx.ReadTx, tld, d).Action != ExpiryDeletes {
		return nil
	}
	lastDay := d.ExpiryGraceEndsAt
	if lastDay.IsZero() {
		lastDay, _ = r.expiryGrace(tld, d, d.ExpiresAt, Later(d.ExpiresAt, d.PeriodsAsOf))
	}
	if lastDay.After(r.now) || r.StandsStill(AllPeriods|gracePeriods, d) || r.tx.AwaitsRegistrar(d) {
		return nil
	}
	return Refuse(registry.CodeStatusProhibits, "status", string(registry.StatusPendingDelete),
		"the time to renew the name has ended, and it is due for deletion")
}
