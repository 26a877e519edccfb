package fsm

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// From registry.LevelNestedTLDs on a TLD can lie directly below another, such as com.xx below xx: it owns its names, and the other delegates it.

// checkNesting says whether a new TLD can stand beside those that are served.
func (r *applier) checkNesting(tld *registry.TLD) error {
	name := string(tld.Name)
	var below []*registry.TLD
	for _, other := range r.tx.TLDs() {
		overlaps := tld.Name.IsBelow(other.Name) || other.Name.IsBelow(tld.Name)
		if overlaps && !r.has(registry.LevelNestedTLDs) {
			return refuse(registry.CodeObjectExists, "name", name, "it overlaps with .%s, which is served here", other.Name)
		}
		if other.Name.IsBelow(tld.Name) {
			below = append(below, other)
		}
	}
	if !r.has(registry.LevelNestedTLDs) {
		return nil
	}
	if parent, found := r.tx.TLDOf(tld.Name); found {
		if err := r.checkBelow(parent, tld.Name); err != nil {
			return err
		}
	}
	for _, other := range below {
		if _, found := r.tx.TLDOf(other.Name); !found && other.Name.Parent() != tld.Name {
			return refuse(registry.CodeParameterPolicy, "name", name, "it cannot delegate .%s, which is served here and lies deeper: first make .%s a TLD",
				other.Name, other.Name.AncestorWithLabels(tld.Name.Labels()+1))
		}
	}
	if host, found := r.tx.Host(tld.Name); found {
		return refuse(registry.CodeObjectExists, "name", name, "a host object of registrar %s has this name, which a TLD cannot share: have it renamed or deleted first", host.Sponsor)
	}
	return nil
}

// checkBelow says whether a name can leave a TLD and become one itself: nobody has it, or the name above it, nor may get it.
func (r *applier) checkBelow(parent *registry.TLD, name registry.DomainName) error {
	above := name.AncestorWithLabels(parent.Name.Labels() + 1)
	if domain, found := r.tx.Domain(above); found {
		return refuse(registry.CodeObjectExists, "name", string(name), "%s is registered under .%s by registrar %s: it has to be deleted and purged first", above, parent.Name, domain.Sponsor)
	}
	switch {
	case above != name:
		return refuse(registry.CodeParameterPolicy, "name", string(name), "a TLD lies directly below the one that delegates it, which is .%s: first make .%s a TLD", parent.Name, above)
	case parent.Policy.SacrificialDomain == name:
		return refuse(registry.CodeObjectExists, "name", string(name), "it is the sacrificial domain of .%s: give that TLD another one first", parent.Name)
	}
	var open *registry.Application
	r.tx.EachApplicationFor(name, func(a *registry.Application) bool {
		if !a.Status.IsFinal() {
			open = a
		}
		return open == nil
	})
	if open != nil {
		return refuse(registry.CodeObjectExists, "name", string(name), "registrar %s has applied for the name under .%s: decide on application %s first", open.Domain.Sponsor, parent.Name, open.ID)
	}
	return nil
}

// neighbours returns the other TLDs that lie in the zone of a new one or have a name server there. It is asked before that one is
// written: afterwards all are read again.
func (r *applier) neighbours(tld *registry.TLD) []*registry.TLD {
	isInside := func(s registry.ApexServer) bool { return s.Name.IsBelow(tld.Name) }
	return slices.DeleteFunc(slices.Clone(r.tx.TLDs()), func(other *registry.TLD) bool {
		return !other.Name.IsBelow(tld.Name) && !slices.ContainsFunc(other.Policy.ApexServers, isInside)
	})
}

// takePlace has what was known before a new TLD follow it: its neighbours, of which its zone and the one above tell something else now,
// and hosts that were known by names in it, or waited for a domain of its name.
func (r *applier) takePlace(tld *registry.TLD, neighbours []*registry.TLD) {
	if !r.has(registry.LevelNestedTLDs) {
		return
	}
	for _, other := range neighbours {
		r.markApexDirty(other)
	}
	if _, found := r.tx.Task(store.TaskHostsWait, string(tld.Name)); found {
		r.tx.EndTask(store.TaskHostsWait, string(tld.Name))
	}
	r.seekAdoption()
}

// markApexDirty asks for the apex to be published, with the delegation to it, and the addresses of its name servers, which may lie
// in other zones.
func (r *applier) markApexDirty(tld *registry.TLD) {
	r.markDirty(tld.Name, tld.Name)
	for _, server := range tld.Policy.ApexServers {
		if !r.has(registry.LevelGlueOfOtherTLDs) {
			if server.Name.IsBelow(tld.Name) {
				r.markDirty(tld.Name, server.Name)
			}
			continue
		}
		for zone, found := r.tx.TLDOf(server.Name); found; zone, found = r.tx.TLDOf(zone.Name) {
			r.markDirty(zone.Name, server.Name)
		}
	}
}

// markDirty asks for what a zone has at a name to be published anew. With an apex goes what the zone above says of it: its name
// servers and keys.
func (r *applier) markDirty(tld, owner registry.DomainName) {
	r.tx.MarkDirty(tld, owner)
	if owner == tld {
		if parent, found := r.tx.TLDOf(tld); found {
			r.tx.MarkDirty(parent.Name, tld)
		}
	}
	r.effects.Dirty = true
}
