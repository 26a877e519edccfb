package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
)

// domainDelete purges a domain within its add grace period and gives the money back, unless
// the registrar has done so too often in the month;
// later it starts the redemption grace period (RFC 3915 section 2).
func (r *Context) domainDelete(c *fsmpb.DomainDelete) (*fsmpb.Result, error) {
	domain, tld, err := r.ownDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := requireDeletable(domain.Statuses); err != nil {
		return nil, err
	}
	if err := r.requireNoVariantInTransfer(domain); err != nil {
		return nil, err
	}
	if err := r.requireReleasable(tld, domain); err != nil {
		return nil, err
	}
	result := OK()
	before := r.balance(tld)
	refunded, isGone := r.endName(tld, domain, ending{at: r.now, refunds: true, atOnce: true})
	if r.Has(registry.LevelAccountInResults) {
		refunded = r.balance(tld).Minus(before) // a former sponsor may have paid
	}
	r.settled(result, tld, refunded.Neg(), 0)
	if !isGone {
		result.Code = uint32(registry.CodeOKPending)
	}
	return result, nil
}

// refundForDeletion gives back what the running grace periods allow when the domain is deleted now. It returns the sum in minor units, and
// whether the domain is in its add grace period, after which it is purged at once.
func (r *Context) refundForDeletion(domain *registry.Domain) (refunded money.Amount, inAddGrace bool) {
	for _, g := range runningGraces(domain.Graces, r.now) {
		inAddGrace = inAddGrace || g.Kind == registry.GraceAdd
	}
	if inAddGrace {
		return r.refundAddGrace(domain), true
	}
	return r.refundGraces(domain, r.now), false
}

// expiryWithoutRefunds is when the registration would end without the years that a deletion
// now gives the money back for, so that a restore does not give them for nothing.
func (r *Context) expiryWithoutRefunds(domain *registry.Domain) time.Time {
	return r.undoneTerm(domain.ExpiresAt, runningGraces(domain.Graces, r.now))
}

// undoneTerm is when a registration that ends at expiresAt would end without what was charged
// in the grace periods.
func (r *Context) undoneTerm(expiresAt time.Time, graces []registry.Grace) time.Time {
	for _, g := range slices.Backward(graces) { // the latest is undone first
		row, found := r.tx.LedgerRow(g.ChargeRow)
		switch {
		case !found:
		case !g.RevertsTo.IsZero() && !policy.AddYears(g.RevertsTo, row.Years).Before(expiresAt): // nothing came after it that stays
			expiresAt = g.RevertsTo
		default:
			expiresAt = policy.WithdrawYears(expiresAt, row.Years)
		}
	}
	return expiresAt
}

// revertsTo is what a grace period has to remember of the end of the registration before, so
// that a deletion finds it again: nothing where taking the years off the new end gives it.
func (r *Context) revertsTo(before, after time.Time, years uint32) time.Time {
	if policy.WithdrawYears(after, years).Equal(before) {
		return time.Time{}
	}
	return before
}
