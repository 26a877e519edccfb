package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// domainServerDelete deletes a domain because an operator decided so, past all locks: as its registrar would, with the refunds of
// its grace periods. What the hosts below it serve goes on as after an expiry. A deleted domain can only be purged sooner.
func (r *applier) domainServerDelete(c *fsmpb.DomainServerDelete) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	if domain.Phase != registry.PhaseNone && !c.GetNow() {
		return nil, refuse(registry.CodeStatusProhibits, "status", string(registry.StatusPendingDelete), "the domain is being deleted already; it can be purged now (--now)")
	}
	if _, isGone := r.endName(tld, domain, ending{at: r.now, refunds: true, purges: c.GetNow()}); isGone {
		return ok(), nil // it was never granted, which its registrar is told
	}
	r.notifyChangeBy(registry.KindDomain, &domain.Provenance, string(domain.Name), r.changeBy(registry.ChangeDelete, c.GetCase()))
	result := ok()
	result.Code = uint32(registry.CodeOKPending)
	return result, nil
}
