package core

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// markChangedDomain marks for publication every name whose records differ between two versions of a
// domain. old is nil for a new domain, and next for a removed one. It is called for every write of
// a domain, so that no command has to know what its change means for the zone.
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

// markChangedHost marks a host for publication if its glue differs between two versions. No domain
// uses a new host yet, except domains of other TLDs that have its name as a host attribute.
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

// markDelegationDirty marks the domain for publication, together with the glue of its name servers
// and of the name servers of its old version. old may be nil.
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

// setDelegation is putDomain for the commands that are older than registry.LevelDerivedPublication.
// Newer commands call putDomain directly.
func (r *Context) setDelegation(old, next *registry.Domain) {
	r.putDomain(old, next)
	if !r.Has(registry.LevelDerivedPublication) {
		r.markDelegationAtLevel5(old, next)
	}
}
