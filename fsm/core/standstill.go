package core

import (
	"math"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// A period does not run while its owner cannot act. This file says when that is so. periods.go and
// the files of the single periods give the time back.

// period is a set of the kinds of time that run against somebody.
type period uint8

const (
	// AllPeriods stands for every period of a name at once. A tick asks about it before anything falls
	// due, so what stops it need not name the others.
	AllPeriods period = 1 << iota
	// gracePeriods are the grace periods, the time to renew, and the phases of a deletion.
	gracePeriods
	// reviewPeriod is the time for staff to decide a registration.
	reviewPeriod
	// checkPeriod is the time to verify a registrant, up to the hold and then up to the deletion.
	checkPeriod
	// unverifiedDeletion is the deletion at the end of that time.
	unverifiedDeletion
)

// standstill is a state of a name in which periods stand still.
type standstill struct {
	stops   period
	since   uint32 // feature level
	applies func(*Context, *registry.Domain) bool
}

var standstills = []standstill{
	{AllPeriods, registry.LevelPausedPeriods, (*Context).isFrozenOrRestored},
	{gracePeriods, registry.LevelPausedPeriods, (*Context).isLockedAgainstLoss},
	{reviewPeriod, registry.LevelPausedPeriods, (*Context).isLockedBeforeGrant},
	{checkPeriod, registry.LevelVerification, (*Context).mayHaveFrozenRegistrant},
	{checkPeriod, registry.LevelReviewStopsDeadline, (*Context).hasVerifiedRegistrantInReview},
	{checkPeriod, registry.LevelOutages, (*Context).isHeldAtSuspendedRegistrar},
	{unverifiedDeletion, registry.LevelVerification, (*Context).isProtectedFromDeletion},
	{unverifiedDeletion, registry.LevelReviewStopsDeadline, (*Context).isInReview},
}

// StandsStill reports whether a period of the domain does not run now. For AllPeriods, a domain
// with nothing but its TLD will do.
func (r *Context) StandsStill(p period, d *registry.Domain) bool {
	for _, s := range standstills {
		if s.stops&p != 0 && r.Has(s.since) && s.applies(r, d) {
			return true
		}
	}
	return false
}

func (r *Context) isFrozenOrRestored(d *registry.Domain) bool { return r.tx.IsTimeStopped(d.TLD) }

// isLockedAgainstLoss reports whether a case locks the domain, or any lock a deleted one. Under a
// registry lock, which lasts for years, a name still expires. A purge that has fallen due goes on.
func (r *Context) isLockedAgainstLoss(d *registry.Domain) bool {
	switch {
	case !d.IsLockInForce():
		return false
	case d.Phase == registry.PhasePendingDelete:
		return !d.PausedAt.IsZero() || d.PhaseEndsAt.After(r.now)
	default:
		return d.Phase != registry.PhaseNone ||
			slices.ContainsFunc(r.tx.CasesOf(d.Name), func(file *store.CaseFile) bool { return file.Locks })
	}
}

// isLockedBeforeGrant reports whether a lock keeps staff from approving the registration.
func (r *Context) isLockedBeforeGrant(d *registry.Domain) bool {
	return d.Pending != nil && IsUngranted(d) && d.IsLockInForce()
}

// mayHaveFrozenRegistrant reports whether the freeze of another TLD may refuse the report of a
// check: the registrant is used there, or by too many names to tell.
func (r *Context) mayHaveFrozenRegistrant(d *registry.Domain) bool {
	frozen := r.tx.Frozen()
	if len(frozen) == 0 {
		return false
	}
	users := r.tx.ContactUsers(d.Registrant, r.Bound(verificationWindow))
	return len(users) == r.Bound(verificationWindow) ||
		slices.ContainsFunc(users, func(name registry.DomainName) bool { return slices.Contains(frozen, name.Parent()) })
}

// isHeldAtSuspendedRegistrar reports whether the name's deletion is next, and its registrar cannot
// report a check, or has been able to for less than a week.
func (r *Context) isHeldAtSuspendedRegistrar(d *registry.Domain) (wasSuspended bool) {
	registrar, found := r.tx.Registrar(d.Sponsor)
	if !found || d.Verification == nil || !d.Verification.IsHeld {
		return false
	}
	seen := 0
	r.tx.VersionsBack(registrar.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		wasSuspended = v.Registrar().State != registry.RegistrarActive
		seen++
		return !wasSuspended && r.now.Sub(v.At) < timeToRenew && seen < MaxLaterVersions
	})
	return wasSuspended
}

// isProtectedFromDeletion reports whether the domain is locked, in a case, deleted or not granted.
func (r *Context) isProtectedFromDeletion(d *registry.Domain) bool {
	return d.Phase != registry.PhaseNone || IsUngranted(d) || d.IsLocked() ||
		d.Statuses.Has(registry.StatusServerDeleteProhibited) || len(r.tx.CasesOf(d.Name)) > 0
}

// isInReview reports whether a request waits for staff. The registrar cannot send another meanwhile.
// Only one request counts for each deadline, or a registrar could send a refused one again for ever.
func (*Context) isInReview(d *registry.Domain) bool {
	return d.Pending != nil && (d.Verification == nil || d.Verification.PutOffFor == 0 || d.Verification.PutOffFor == d.Pending.Proposal)
}

// hasVerifiedRegistrantInReview reports whether nothing but the consent of staff to a new registrant
// is missing to end the domain's deadline.
func (r *Context) hasVerifiedRegistrantInReview(d *registry.Domain) bool {
	if !d.Pending.IsUpdate() || !r.isInReview(d) {
		return false
	}
	registrant, found := r.tx.Contact(registry.ContactID(pendingUpdate(d).GetRegistrant()))
	if !found {
		return false
	}
	approved := *d
	approved.Verification = pastWithdrawals(d.Verification, registrant.Checks, r.now)
	return r.deadlineWith(&approved, registrant.Checks) == nil
}
