package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// hostServerUpdate sets and removes server statuses of a host on behalf of an operator.
func (r *Context) hostServerUpdate(c *fsmpb.HostServerUpdate) (*fsmpb.Result, error) {
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	old, found := r.tx.Host(registry.DomainName(c.GetName()))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", c.GetName(), "there is no such host")
	}
	old = r.withInheritedSponsor(old)
	next := *old
	var err error
	if next.Statuses, err = changeServerStatuses(registry.KindHost, old.Statuses, c.GetAddStatuses(), c.GetRemoveStatuses()); err != nil {
		return nil, err
	}
	r.ServerUpdated(&next.Provenance)
	r.putHost(old, &next)
	r.notifyChange(registry.KindHost, &next.Provenance, string(next.Name), c.GetCase())
	return OK(), nil
}
