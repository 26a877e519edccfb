package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// reservedLoad puts labels on the list of reserved ones of a TLD. Names that are registered stay so.
func (r *applier) reservedLoad(c *fsmpb.ReservedLoad) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	for _, label := range c.GetLabels() {
		r.tx.PutReserved(tld.Name, label)
	}
	if !tld.HasReservedList {
		next := *tld
		next.HasReservedList = true
		r.tx.PutTLD(&next)
	}
	return ok(), nil
}

// reservedRemove takes labels off the list of reserved ones of a TLD.
func (r *applier) reservedRemove(c *fsmpb.ReservedRemove) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	for _, label := range c.GetLabels() {
		if !r.tx.IsReserved(tld.Name, label) {
			return nil, refuse(registry.CodeObjectDoesNotExist, "label", label, "the label is not on the list of reserved ones; those of the policy document are changed with it")
		}
		r.tx.DeleteReserved(tld.Name, label)
	}
	return ok(), nil
}
