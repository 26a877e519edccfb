package core

import (
	"math"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// A period does not run while whoever has to act within it cannot act. This file says when that is
// so. periods.go and the files of the individual periods extend the periods by that time.

// period is a set of the kinds of periods and deadlines that a domain can have.
type period uint8

const (
	// AllPeriods stands for every period of a name at once. A tick checks it before anything falls
	// due, so a standstill that stops AllPeriods need not list the other kinds.
	AllPeriods period = 1 << iota
	// gracePeriods are the grace periods, the time to renew, and the phases of a deletion.
	gracePeriods
	// reviewPeriod is the time for staff to decide a registration.
	reviewPeriod
	// checkPeriod is the time to verify a registrant, up to the hold and then up to the deletion.
	checkPeriod
	// unverifiedDeletion is the deletion at the end of checkPeriod.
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

// StandsStill reports whether a period of the domain is stopped now. For AllPeriods, d needs no
// field but TLD.
func (r *Context) StandsStill(p period, d *registry.Domain) bool {
	for _, s := range standstills {
		if s.stops&p != 0 && r.Has(s.since) && s.applies(r, d) {
			return true
		}
	}
	return false
}

func (r *Context) isFrozenOrRestored(d *registry.Domain) bool { return r.tx.IsTimeStopped(d.TLD) }

// isLockedAgainstLoss reports whether a case locks the domain, or the domain is deleted and has any
// lock. A name under a registry lock, which lasts for years, still expires. A purge that has fallen
// due goes on.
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

// mayHaveFrozenRegistrant reports whether the freeze of another TLD may block the report of a check
// of the registrant. That is so if a name in a frozen TLD uses the registrant, or too many names
// use it to tell.
func (r *Context) mayHaveFrozenRegistrant(d *registry.Domain) bool {
	frozen := r.tx.Frozen()
	if len(frozen) == 0 {
		return false
	}
	users := r.tx.ContactUsers(d.Registrant, r.Bound(verificationWindow))
	return len(users) == r.Bound(verificationWindow) ||
		slices.ContainsFunc(users, func(name registry.DomainName) bool { return slices.Contains(frozen, name.Parent()) })
}

// isHeldAtSuspendedRegistrar reports whether the name is on hold for verification, so that its
// deletion is next, while its registrar is not active or has been active for less than a week. An
// inactive registrar cannot report a check.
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

// isInReview reports whether a request waits for staff, during which the registrar cannot send
// another. Only one request counts for each deadline, because a registrar could otherwise resend a
// refused request for ever.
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
