package fsm

import (
	"cmp"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// domainServerRestore takes back the deletion of a domain because an operator decided so, past all
// locks and free of charge.
func (r *applier) domainServerRestore(c *fsmpb.DomainServerRestore) (*fsmpb.Result, error) {
	old, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	switch due := old.NextDueAt(); {
	case old.Phase == registry.PhaseNone:
		return nil, refuse(registry.CodeStatusProhibits, "name", c.GetName(), "the name is not being deleted")
	case old.Phase == registry.PhasePendingDelete && !due.IsZero() && !due.After(r.now):
		return nil, refuse(registry.CodeStatusProhibits, "name", c.GetName(), "its purge has begun; a registrar can register the name anew afterwards")
	}
	next := r.restored(tld, old, nil)
	r.serverUpdated(&next.Provenance)
	r.setDelegation(old, next)
	r.notifyChangeBy(registry.KindDomain, &next.Provenance, string(next.Name), r.changeBy(registry.ChangeRestore, c.GetCase()))
	result := ok()
	result.ExpiresAtMs = next.ExpiresAt.UnixMilli()
	return result, nil
}

// domainServerRenew extends a registration because an operator decided so, past all locks. Unless it
// is free, the registrar pays its usual price.
func (r *applier) domainServerRenew(c *fsmpb.DomainServerRenew) (*fsmpb.Result, error) {
	old, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(r.requireCase(c.GetCase()), r.requireDecided(old)); err != nil {
		return nil, err
	}
	if forbidding := firstOf(old.Statuses, registry.StatusPendingDelete, registry.StatusPendingTransfer); forbidding != "" {
		return nil, refuse(registry.CodeStatusProhibits, "status", string(forbidding), "the status forbids renewal: restore a deleted name first, and let a transfer end")
	}
	years, err := policy.PeriodYears(tld, c.GetPeriodYears())
	if err != nil {
		return nil, err
	}
	until := policy.AddYears(old.ExpiresAt, years)
	if err := policy.CheckTerm(r.now, until); err != nil {
		return nil, err
	}
	var price int64
	if sponsor, found := r.tx.Registrar(old.Sponsor); found && !c.GetFree() {
		prices := policy.PricesOf(r.tx, tld, old, r.now)
		price = prices.RenewMinor(years)
		if err := r.requireCredit(tld, sponsor, price); err != nil {
			return nil, err
		}
	}
	next := r.renew(tld, old, until, years, price)
	r.serverUpdated(&next.Provenance)
	r.putDomain(old, next)
	r.notifyChangeBy(registry.KindDomain, &next.Provenance, string(next.Name), r.changeBy(registry.ChangeRenew, c.GetCase()))
	result := ok()
	result.ExpiresAtMs, result.ChargedMinor, result.Currency, result.PeriodYears = until.UnixMilli(), price, tld.Policy.Currency, years
	return result, nil
}

func (k *checker) domainServerRestore(c *fsmpb.DomainServerRestore) {
	k.name("name", c.GetName())
	k.decisionInCase(c.GetCase())
}

func (k *checker) domainServerRenew(c *fsmpb.DomainServerRenew) {
	k.name("name", c.GetName())
	k.decisionInCase(c.GetCase())
}
