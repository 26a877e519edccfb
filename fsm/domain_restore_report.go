package fsm

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// domainRestoreReport completes a restore. The report is kept in the domain's history.
func (r *applier) domainRestoreReport(c *fsmpb.DomainRestoreReport) (*fsmpb.Result, error) {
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
	if r.has(registry.LevelAgreedRestore) { // only then did the fee of the request cover a renewal
		expiredBy = domain.RestoreRequestedAt
	}
	var price int64
	var renewal *extension
	if !domain.ExpiresAt.After(expiredBy) {
		price = r.restoreRenewalMinor(tld, domain, domain.RestoreRequestedAt)
		r.charge(tld, domain.Sponsor, store.LedgerRenew, domain.Name, restoreRenewYears, price)
		renewal = &extension{until: policy.AddYears(domain.ExpiresAt, restoreRenewYears)}
	}
	next := r.restored(tld, domain, renewal)
	r.updated(&next.Provenance)
	r.tx.SetReport(report)
	r.setDelegation(domain, next)
	result := ok()
	result.ExpiresAtMs = next.ExpiresAt.UnixMilli()
	r.settled(result, tld, price, 0)
	return result, nil
}

// endPendingRestore is what happens when the report did not come: what remained of the
// redemption period when the restore was requested runs on.
func (r *applier) endPendingRestore(domain *registry.Domain, at time.Time) {
	next := *domain
	next.Phase = registry.PhaseRedemption
	next.PhaseEndsAt = at.Add(domain.RedemptionEndsAt.Sub(domain.RestoreRequestedAt))
	next.RedemptionEndsAt, next.RestoreRequestedAt, next.RestoreAgreed = time.Time{}, time.Time{}, registry.AgreedPrices{}
	r.touched(&next.Provenance, at)
	r.setDelegation(domain, &next)
	r.notifyDomain(domain.Sponsor, &next, registry.PollMessage{Kind: registry.PollRestoreLapsed, ExpiresAt: next.ExpiresAt, ActAt: next.PhaseEndsAt})
}
