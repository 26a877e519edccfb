package core

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// markChangedDomain asks for everything to be published again that differs between two versions of
// a domain. Either is nil where there is none. Every write of a domain comes here, so that no
// command has to know what its change means for the zone.
func (r *Context) markChangedDomain(old, next *registry.Domain) {
	if old == nil || next == nil {
		r.markDelegationDirty(cmp.Or(next, old), nil)
	} else if !samePublication(old, next) {
		r.markDelegationDirty(next, old)
	}
	wasParkable := old != nil && old.IsParkable()
	isParkable := next != nil && next.IsParkable()
	if d := cmp.Or(next, old); wasParkable != isParkable && r.mayHaveParked(d.TLD) {
		r.markParkedDirty(d)
	}
}

// markChangedHost does the same for the glue of a host. A new host has no users yet, except for
// domains of other TLDs that have its name as an attribute.
func (r *Context) markChangedHost(old, next *registry.Host) {
	switch {
	case old == nil:
		if r.tx.HasAttributeUser(next.Name) {
			r.markHostDirty(next.Name)
		}
	case next == nil:
		r.markHostDirty(old.Name)
	case old.Name != next.Name || old.Superordinate != next.Superordinate ||
		!slices.Equal(old.Addresses, next.Addresses) || !slices.Equal(old.TTLs, next.TTLs):
		r.markHostDirty(old.Name)
		r.markHostDirty(next.Name)
	}
}

// samePublication reports whether two versions of a domain give the same delegation and glue.
func samePublication(old, next *registry.Domain) bool {
	return old.IsDelegated() == next.IsDelegated() && IsUngranted(old) == IsUngranted(next) &&
		sameNameServers(old, next) && sameSecurity(old, next) && slices.Equal(old.TTLs, next.TTLs) &&
		old.AutomaticDSAt.IsZero() == next.AutomaticDSAt.IsZero() && sameRedirect(old.Redirect, next.Redirect)
}

// markDelegationDirty asks for the domain to be published again, with the glue of the name servers
// that it has and that its old version, which may be nil, had.
func (r *Context) markDelegationDirty(domain, old *registry.Domain) {
	r.MarkDirty(domain.TLD, domain.Name)
	for _, d := range []*registry.Domain{domain, old} {
		if d == nil {
			continue
		}
		for _, host := range d.NameServerNames() {
			if !r.Has(registry.LevelGlueOfOtherTLDs) {
				r.markGlueAtLevel4(d.TLD, host)
				continue
			}
			r.markHostDirty(host)
		}
	}
}

// setDelegation is putDomain for the commands that are older than registry.LevelDerivedPublication. New ones call putDomain.
func (r *Context) setDelegation(old, next *registry.Domain) {
	r.putDomain(old, next)
	if !r.Has(registry.LevelDerivedPublication) {
		r.markDelegationAtLevel5(old, next)
	}
}
