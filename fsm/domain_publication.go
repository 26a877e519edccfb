package fsm

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// markChangedDomain asks for everything to be published again that differs between two versions of
// a domain. Either is nil where there is none. Every write of a domain comes here, so that no
// command has to know what its change means for the zone.
func (r *applier) markChangedDomain(old, next *registry.Domain) {
	if old == nil || next == nil {
		r.markDelegationDirty(cmp.Or(next, old), nil)
	} else if !samePublication(old, next) {
		r.markDelegationDirty(next, old)
	}
	wasParkable, isParkable := old != nil && old.IsParkable(), next != nil && next.IsParkable()
	if d := cmp.Or(next, old); wasParkable != isParkable && r.mayHaveParked(d.TLD) {
		r.markParkedDirty(d)
	}
}

// samePublication reports whether two versions of a domain give the same delegation and glue.
func samePublication(old, next *registry.Domain) bool {
	return old.IsDelegated() == next.IsDelegated() && isUngranted(old) == isUngranted(next) &&
		sameNameServers(old, next) && sameSecurity(old, next) && slices.Equal(old.TTLs, next.TTLs) &&
		old.AutomaticDSAt.IsZero() == next.AutomaticDSAt.IsZero() && sameRedirect(old.Redirect, next.Redirect)
}

// markDelegationDirty asks for the domain to be published again, with the glue of the name servers
// that it has and that its old version, which may be nil, had.
func (r *applier) markDelegationDirty(domain, old *registry.Domain) {
	r.markDirty(domain.TLD, domain.Name)
	for _, d := range []*registry.Domain{domain, old} {
		if d == nil {
			continue
		}
		for _, host := range d.NameServerNames() {
			if r.has(registry.LevelGlueOfOtherTLDs) {
				r.markHostDirty(host)
			} else if host.IsBelow(d.TLD) {
				r.markDirty(d.TLD, host)
			}
		}
	}
}
