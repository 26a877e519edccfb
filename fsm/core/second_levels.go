package core

import (
	"slices"

	"cadastre/registry"
)

// listLevelsInReach returns the zones below a TLD that the actor may change.
func (r *Context) listLevelsInReach(tld registry.DomainName) (levels []registry.DomainName) {
	var own []registry.DomainName
	if person, found := r.tx.StaffPerson(r.actor.GetId()); found {
		own = person.TLDs
	}
	for _, zone := range r.tx.TLDs() {
		isAllowed := len(own) == 0 || slices.Contains(own, zone.Name)
		if zone.Name.IsBelow(tld) && isAllowed && !r.tx.IsBeingRemoved(zone.Name) {
			levels = append(levels, zone.Name)
		}
	}
	return levels
}
