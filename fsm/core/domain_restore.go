package core

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// RestoreRenewYears is by how much a registrar's restore extends a registration that has expired
// meanwhile. A direct customer gets the years that she has paid for.
const RestoreRenewYears = 1

// domainRestoreRequest calls a domain back from its redemption period: it is published again
// at once, and deleted after all unless the report follows in time (RFC 3915 section 2).
func (r *Context) domainRestoreRequest(c *fsmpb.DomainRestoreRequest, paid *Paid) (*fsmpb.Result, error) {
	domain, tld, err := r.restorableDomain(c.GetName(), registry.PhaseRedemption)
	if err != nil {
		return nil, err
	}
	registrar, err := r.requireAccredited(tld.Name)
	if err != nil {
		return nil, err
	}
	quote := r.price(tld, policy.Sale{Operation: registry.OperationRestore, Domain: domain, Registrar: registrar.ID, At: r.now}, paid)
	prices, price := quote.List, quote.Amount
	// The renewal of an expired domain is charged when the restore is complete; that it is
	// agreed to and can be paid is asked now.
	if err := r.requirePayment(tld, registrar, &prices, c.GetFee(), price.Plus(r.restoreRenewalPrice(tld, domain, r.now, paid))); err != nil {
		return nil, err
	}
	r.charge(tld, registrar.ID, store.LedgerRestore, domain, 0, price, paid)
	next := *domain
	next.Phase = registry.PhasePendingRestore
	next.RedemptionEndsAt, next.RestoreRequestedAt = domain.PhaseEndsAt, r.now
	next.PhaseEndsAt = policy.AddDays(r.now, policy.RestoreReportDays(tld))
	if r.Has(registry.LevelAgreedPrices) {
		renewal := r.price(tld, policy.Renewal(domain, 1, r.now), paid)
		next.RestoreAgreed = registry.AgreedPrices{RenewMinor: renewal.Amount.Minor(), RestoreMinor: price.Minor(), At: r.now}
	}
	r.updated(&next.Provenance)
	r.setDelegation(domain, &next)
	result := OK()
	result.IsGift = r.isGift(tld, domain, paid)
	r.settled(result, tld, price, 0)
	return result, nil
}

// restorableDomain returns a domain of the acting registrar that is in the given phase. Of
// the statuses only serverUpdateProhibited forbids a restore: pendingDelete is what it ends,
// and clientUpdateProhibited could not be lifted before.
func (r *Context) restorableDomain(name string, phase registry.DeletionPhase) (*registry.Domain, *registry.TLD, error) {
	domain, tld, err := r.ownDomain(name)
	if err != nil {
		return nil, nil, err
	}
	isOnlyReport := phase == registry.PhasePendingRestore && !domain.IsLockInForce() && r.Has(registry.LevelAgreedRestore)
	if domain.Statuses.Has(registry.StatusServerUpdateProhibited) && !isOnlyReport { // the client's own cannot be removed from a deleted domain
		return nil, nil, Refuse(registry.CodeStatusProhibits, "status", string(registry.StatusServerUpdateProhibited), "the status forbids updates")
	}
	if domain.Phase != phase {
		wanted := registry.RGPRedemptionPeriod
		if phase == registry.PhasePendingRestore {
			wanted = registry.RGPPendingRestore
		}
		return nil, nil, Refuse(registry.CodeStatusProhibits, "restore", "", "the domain is not in status %s (RFC 3915 section 4.2.5)", wanted)
	}
	return domain, tld, nil
}

// isRenewedByRestore reports whether a restore at that time brings a year. A direct customer gets what she was offered.
func isRenewedByRestore(domain *registry.Domain, at time.Time, paid *Paid) bool {
	if paid != nil {
		return paid.Years > 0
	}
	return !domain.ExpiresAt.After(at)
}

// restoreRenewalPrice is the price of the renewal that a restore brings, 0 if the
// registration has not expired. It is that of the time at which the restore was requested,
// when the registrar agreed to it.
func (r *Context) restoreRenewalPrice(tld *registry.TLD, domain *registry.Domain, requestedAt time.Time, paid *Paid) money.Amount {
	if !isRenewedByRestore(domain, r.now, paid) {
		return money.Amount{}
	}
	if agreed := domain.RestoreAgreed; !agreed.At.IsZero() { // whatever the policy says by now
		return money.Of(agreed.RenewMinor).Times(RestoreRenewYears)
	}
	return r.price(tld, policy.Renewal(domain, RestoreRenewYears, requestedAt), paid).Amount
}

// domainRestoreReport completes a restore. The report is kept in the domain's history.
func (r *Context) domainRestoreReport(c *fsmpb.DomainRestoreReport, paid *Paid) (*fsmpb.Result, error) {
	domain, tld, err := r.restorableDomain(c.GetName(), registry.PhasePendingRestore)
	if err != nil {
		return nil, err
	}
	report := &registry.RestoreReport{
		PreData: c.GetPreData(), PostData: c.GetPostData(), Reason: c.GetReason(), Statements: c.GetStatements(), Other: c.GetOther(),
		DeletedAt: time.UnixMilli(c.GetDeletedAtMs()).UTC(), RestoredAt: time.UnixMilli(c.GetRestoredAtMs()).UTC(),
	}
	if err := policy.CheckRestoreReport(r.now, report); err != nil {
		return nil, err
	}
	expiredBy := r.now
	if r.Has(registry.LevelAgreedRestore) { // only then did the fee of the request cover a renewal
		expiredBy = domain.RestoreRequestedAt
	}
	var price money.Amount
	var renewal *extension
	if isRenewedByRestore(domain, expiredBy, paid) {
		price = r.restoreRenewalPrice(tld, domain, domain.RestoreRequestedAt, paid)
		years := uint32(RestoreRenewYears)
		if paid != nil {
			years = paid.Years
		}
		r.charge(tld, domain.Sponsor, store.LedgerRenew, domain, years, price, paid)
		renewal = &extension{until: policy.AddYears(domain.ExpiresAt, years)}
	}
	next := r.restored(tld, domain, renewal)
	r.updated(&next.Provenance)
	r.tx.SetReport(report)
	if paid != nil {
		r.putDomainOn(OnPaidRestore, domain, next)
	} else {
		r.setDelegation(domain, next)
	}
	result := OK()
	result.ExpiresAtMs = next.ExpiresAt.UnixMilli()
	r.settled(result, tld, price, 0)
	return result, nil
}

// endPendingRestore is what happens when the report did not come: what remained of the
// redemption period when the restore was requested runs on.
func (r *Context) endPendingRestore(domain *registry.Domain, at time.Time) {
	next := *domain
	next.Phase = registry.PhaseRedemption
	next.PhaseEndsAt = at.Add(domain.RedemptionEndsAt.Sub(domain.RestoreRequestedAt))
	next.RedemptionEndsAt, next.RestoreRequestedAt, next.RestoreAgreed = time.Time{}, time.Time{}, registry.AgreedPrices{}
	r.touched(&next.Provenance, at)
	r.setDelegation(domain, &next)
	r.notifyDomain(domain.Sponsor, &next, registry.PollMessage{Kind: registry.PollRestoreLapsed, ExpiresAt: next.ExpiresAt, ActAt: next.PhaseEndsAt})
}
