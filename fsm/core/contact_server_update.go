package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactServerUpdate sets and removes server statuses of a contact on behalf of an operator.
func (r *Context) contactServerUpdate(c *fsmpb.ContactServerUpdate) (*fsmpb.Result, error) {
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	old, err := r.pendingContact(c.GetId())
	if err != nil {
		return nil, err
	}
	statuses, err := changeServerStatuses(registry.KindContact, old.Statuses, c.GetAddStatuses(), c.GetRemoveStatuses())
	if err != nil {
		return nil, err
	}
	if old.Transfer.IsPending() && locksTransfer(old.Statuses, statuses) {
		old = r.failContactTransfer(old, registry.TransferServerCancelled, r.now)
		statuses = statuses.Without(registry.StatusPendingTransfer)
	}
	next := *old
	next.Statuses = statuses
	r.ServerUpdated(&next.Provenance)
	r.PutContact(old, &next)
	r.notifyChange(registry.KindContact, &next.Provenance, string(next.ID), c.GetCase())
	return OK(), nil
}
