package core

import (
	"fmt"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// ServersOf returns the names of a zone's servers: that in its SOA record, and its name servers.
func ServersOf(p *registry.TLDPolicy) []registry.DomainName {
	servers := []registry.DomainName{p.SOAMName}
	for _, server := range p.ApexServers {
		servers = append(servers, server.Name)
	}
	return servers
}

// isCustomersName reports whether the registry has not locked a domain as its own.
func isCustomersName(d *registry.Domain) bool {
	return !d.Statuses.Has(registry.StatusServerUpdateProhibited)
}

// ServerWarnings returns a warning for each customer's name in another zone of the registry under which
// one of the zone's servers lies. checkOwnNames refuses such a name in the zone itself.
func ServerWarnings(tx *store.ReadTx, zone registry.DomainName, servers []registry.DomainName) (warnings []string) {
	isWarnedOf := map[registry.DomainName]bool{}
	for _, server := range servers {
		d, found := domainAbove(tx, server)
		if !found || d.TLD == zone || !isCustomersName(d) || isWarnedOf[d.Name] {
			continue
		}
		isWarnedOf[d.Name] = true
		warnings = append(warnings, fmt.Sprintf("the name server %s lies under the customer's name %s, whose holder answers for its address. "+
			"That name then never expires, and without auto_renew it renews free of charge. "+
			"If it is the registry's own, mark it with \"cadastre domain status %[2]s --add serverUpdateProhibited\"", server, d.Name))
	}
	return warnings
}

// checkOwnNames refuses a policy that would make the TLD depend on a name that somebody else holds.
// The domain above a new name server of the TLD must not be registered, unless the registry has
// locked it as its own.
func (r *Context) checkOwnNames(old, next *registry.TLD) error {
	if !r.Has(registry.LevelOwnNames) {
		return nil
	}
	for _, name := range ServersOf(&next.Policy) {
		above := name.AncestorWithLabels(next.Name.Labels() + 1)
		if !name.IsBelow(next.Name) || (old != nil && policy.OwnName(&old.Policy, above) != "") {
			continue
		}
		if domain, found := r.tx.Domain(above); found && isCustomersName(domain) {
			return Refuse(registry.CodeAssociationForbids, "apex_servers", string(name),
				"%s is registered, and whoever has it answers for the address of this server; if the name is the registry's own, forbid its updates first: cadastre domain status %s --add serverUpdateProhibited",
				above, above)
		}
	}
	return nil
}
