package core

import (
	"cmp"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// domainRenew extends a registration. The expiry date that the registrar believes in must
// be right, so that a repeated command does not renew twice (RFC 5731 section 3.2.3).
func (r *Context) domainRenew(c *fsmpb.DomainRenew, paid *Paid) (*fsmpb.Result, error) {
	domain, tld, err := r.ownDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	registrar, err := r.requireAccredited(tld.Name)
	if err != nil {
		return nil, err
	}
	if forbidding := RenewalForbiddenBy(&r.tx.ReadTx, domain); forbidding != "" {
		if forbidding == registry.StatusClientRenewProhibited && RenewalRestores(&r.tx.ReadTx, domain) {
			return nil, Refuse(registry.CodeStatusProhibits, "status", string(forbidding),
				"the status forbids renewal, and stays on a deleted domain: request a restore, or ask the registry to renew it")
		}
		return nil, Refuse(registry.CodeStatusProhibits, "status", string(forbidding), "the status forbids renewal")
	}
	if current := domain.ExpiresAt.Format(time.DateOnly); current != c.GetCurrentExpiryDate() {
		return nil, Refuse(registry.CodeParameterPolicy, "curExpDate", c.GetCurrentExpiryDate(), "the registration expires on another date (RFC 5731 section 3.2.3)")
	}
	years, err := r.renewalYears(tld, domain, c, paid)
	if err != nil {
		return nil, err
	}
	until := policy.AddYears(domain.ExpiresAt, years)
	if err := policy.CheckTerm(r.now, until); err != nil {
		return nil, err
	}
	quote := r.price(tld, policy.Renewal(domain, years, r.now), paid)
	prices, price := quote.List, quote.Amount
	if err := r.requirePayment(tld, registrar, &prices, c.GetFee(), price); err != nil {
		return nil, err
	}
	next := r.renew(tld, domain, until, years, price, paid)
	r.updated(&next.Provenance)
	r.putDomain(domain, next)
	result := OK()
	result.ExpiresAtMs, result.IsGift = next.ExpiresAt.UnixMilli(), r.isGift(tld, next, paid)
	r.settled(result, tld, price, years)
	return result, nil
}

// renewalYears returns the period of a renewal. The years that a direct customer owes for an expired name
// may be more than the TLD sells at once.
func (r *Context) renewalYears(tld *registry.TLD, d *registry.Domain, c *fsmpb.DomainRenew, paid *Paid) (uint32, error) {
	if paid != nil && !d.ExpiresAt.After(r.now) && r.Has(registry.LevelYearsOwed) {
		return paid.Years, nil
	}
	return policy.PeriodYears(tld, c.GetPeriodYears())
}

// RenewalForbiddenBy returns the status that keeps its registrar from renewing a name, "" if none does.
// A renewal that restores has to pass the statuses of both.
func RenewalForbiddenBy(tx *store.ReadTx, d *registry.Domain) registry.Status {
	status := cmp.Or(
		FirstOf(d.Statuses, registry.StatusClientRenewProhibited, registry.StatusServerRenewProhibited),
		deletionBar(tx, d),
		FirstOf(d.Statuses, registry.StatusPendingTransfer, registry.StatusPendingCreate),
	)
	if status == "" && d.Phase == registry.PhaseRedemption {
		return FirstOf(d.Statuses, registry.StatusServerUpdateProhibited)
	}
	return status
}
