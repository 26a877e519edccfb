package core

import (
	"cmp"

	"cadastre/registry"
	"cadastre/store"
)

// This file has the changes that pass the gate without changing a registered name: launch
// applications and organisations.

// putApplication writes a launch application. old is nil for a new one, and next is nil for one that
// is removed.
func (r *Context) putApplication(old, next *registry.Application) {
	r.gate(&applicationChange{old: old, next: next})
}

type applicationChange struct{ old, next *registry.Application }

// effects returns the same as for a registration that waits: no name is granted, and no delegation
// changes.
func (*applicationChange) effects() Effect { return effectDetails }

// validate applies the rules on registrants to a registrar's change of an application. Staff may
// decide on an application that breaks these rules, because its allocation passes the gate again as
// a new domain.
func (c *applicationChange) validate(r *Context) error {
	switch {
	case c.next == nil || r.party != byRegistrar:
		return nil
	case c.old == nil:
		return r.requireEligible(nil, &c.next.Domain)
	default:
		return r.requireEligible(&c.old.Domain, &c.next.Domain)
	}
}

func (c *applicationChange) reach(r *Context, e Effect) reach {
	if !r.Has(registry.LevelWholeFreeze) {
		return reach{}
	}
	return reach{domain: &cmp.Or(c.old, c.next).Domain, effects: e}
}

func (c *applicationChange) write(tx *store.Tx) {
	if c.next == nil {
		tx.DeleteApplication(c.old)
		return
	}
	tx.PutApplication(c.next)
}

// putOrg writes an organisation. old is nil for a new one, and next is nil for one that is deleted.
func (r *Context) putOrg(old, next *registry.Org) { r.gate(&orgChange{old: old, next: next}) }

// orgChange has no effect on the names that are linked to the organisation, so only a freeze stops it.
type orgChange struct{ old, next *registry.Org }

func (*orgChange) effects() Effect { return 0 }

func (*orgChange) validate(*Context) error { return nil }

func (*orgChange) reach(*Context, Effect) reach { return reach{} }

func (c *orgChange) write(tx *store.Tx) {
	if c.next == nil {
		tx.DeleteOrg(c.old)
		return
	}
	tx.PutOrg(c.old, c.next)
}
