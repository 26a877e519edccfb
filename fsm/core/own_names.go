package core

import (
	"cadastre/registry"
	"cadastre/registry/policy"
)

// checkOwnNames refuses a policy that would make the TLD depend on a name that somebody else holds.
// The domain above a new name server of the TLD must not be registered, unless the registry has
// locked it as its own.
func (r *Context) checkOwnNames(old, next *registry.TLD) error {
	if !r.Has(registry.LevelOwnNames) {
		return nil
	}
	own := []registry.DomainName{next.Policy.SOAMName}
	for _, server := range next.Policy.ApexServers {
		own = append(own, server.Name)
	}
	for _, name := range own {
		above := name.AncestorWithLabels(next.Name.Labels() + 1)
		if !name.IsBelow(next.Name) || old != nil && policy.OwnName(&old.Policy, above) != "" {
			continue
		}
		if domain, found := r.tx.Domain(above); found && !domain.Statuses.Has(registry.StatusServerUpdateProhibited) {
			return Refuse(registry.CodeAssociationForbids, "apex_servers", string(name),
				"%s is registered, and whoever has it answers for the address of this server; if the name is the registry's own, forbid its updates first: cadastre domain status %s --add serverUpdateProhibited",
				above, above)
		}
	}
	return nil
}
