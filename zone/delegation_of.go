package zone

import (
	"net/netip"
	"slices"

	"cadastre/registry"
)

// DelegationOf returns the name servers and DS records that the zone has for a version of a domain,
// or would have if the domain were delegated.
func DelegationOf(objects Objects, domain *registry.Domain) *registry.Delegation {
	domain = domain.Shown()
	d := &registry.Delegation{Name: domain.Name, DS: DelegationSigners(domain)}
	for _, name := range domain.NameServers {
		d.Servers = append(d.Servers, registry.HostAttribute{Name: name, Addresses: Glue(objects, name)})
	}
	for _, server := range domain.HostAttributes {
		if server.Name != domain.Name && !server.Name.IsBelow(domain.Name) {
			server.Addresses = Glue(objects, server.Name)
		}
		d.Servers = append(d.Servers, server)
	}
	return d
}

// Glue returns the addresses that the registry has for a name server: those of the host object, or
// else those that the domain above the server gives in a host attribute.
func Glue(objects Objects, server registry.DomainName) []netip.Addr {
	if host, found := objects.Host(server); found && len(host.Addresses) > 0 {
		return host.Addresses
	}
	for above := server; above != ""; above = above.Parent() {
		if domain, found := objects.Domain(above); found {
			if at := slices.IndexFunc(domain.HostAttributes, func(a registry.HostAttribute) bool { return a.Name == server }); at >= 0 {
				return domain.HostAttributes[at].Addresses
			}
			break
		}
	}
	return nil
}
