package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// domainServerUpdate sets and removes server statuses of a domain on behalf of an operator.
func (r *applier) domainServerUpdate(c *fsmpb.DomainServerUpdate) (*fsmpb.Result, error) {
	old, _, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	for _, s := range c.GetRemoveStatuses() {
		if status := registry.Status(s); old.CaseStatuses.Has(status) && !old.OwnStatuses().Has(status) {
			return nil, refuse(registry.CodeStatusProhibits, "status", s, "a case or the registry lock has set it, and takes it away: see \"cadastre domain status\"")
		}
	}
	own, err := changeServerStatuses(registry.KindDomain, old.OwnStatuses(), c.GetAddStatuses(), c.GetRemoveStatuses())
	if err != nil {
		return nil, err
	}
	if old.Transfer.IsPending() && locksTransfer(old.Statuses, own) {
		old = r.failDomainTransfer(old, registry.TransferServerCancelled, r.now)
		own = own.Without(registry.StatusPendingTransfer)
	}
	next := *old
	next.SetStatuses(own, old.CaseStatuses)
	r.serverUpdated(&next.Provenance)
	if old.IsDelegated() == next.IsDelegated() {
		r.putDomain(old, &next)
	} else {
		r.setDelegation(old, &next)
	}
	r.notifyChange(registry.KindDomain, &next.Provenance, string(next.Name), c.GetCase())
	return ok(), nil
}
