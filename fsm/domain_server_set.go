package fsm

import (
	"net/netip"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// domainServerSet replaces the registrant, name servers or DS records of a domain because an operator decided so, past all locks.
func (r *applier) domainServerSet(c *fsmpb.DomainServerSet) (*fsmpb.Result, error) {
	old, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	old = r.voidUpdate(old)
	next := *old
	r.behalf = old.Sponsor // whose contacts and hosts the domain names
	if c.Registrant != nil {
		if err := r.setRegistrant(tld, &next, c.GetRegistrant()); err != nil {
			return nil, err
		}
	}
	if servers := c.GetNameServers(); servers != nil {
		if err := r.replaceNameServers(tld, &next, servers.GetNames()); err != nil {
			return nil, err
		}
	}
	if signers := c.GetDs(); signers != nil {
		next.DS, next.Keys = nil, nil
		if err := r.addSecurity(tld, &next, signers.GetRecords(), nil); err != nil {
			return nil, err
		}
	}
	r.behalf = ""
	r.serverUpdated(&next.Provenance)
	if sameNameServers(old, &next) && sameSecurity(old, &next) {
		r.putDomain(old, &next)
	} else {
		r.setDelegation(old, &next)
	}
	r.notifyChange(registry.KindDomain, &next.Provenance, string(next.Name), c.GetCase())
	return ok(), nil
}

// replaceNameServers gives a domain other name servers. Hosts outside the TLDs that nobody has made yet, such as those of a court's
// provider, are made for its sponsor.
func (r *applier) replaceNameServers(tld *registry.TLD, domain *registry.Domain, names []string) error {
	had := domain.HostAttributes
	domain.NameServers, domain.HostAttributes = nil, nil
	if tld.Policy.HostAttributes {
		var attributes []*fsmpb.HostAttribute
		for _, name := range names {
			attributes = append(attributes, &fsmpb.HostAttribute{Name: name, Addresses: AddressesToProto(addressesOf(had, registry.DomainName(name)))})
		}
		return r.addHostAttributes(tld, domain, attributes)
	}
	for _, s := range names {
		name := registry.DomainName(s)
		if _, inside := r.tx.TLDOf(name); inside || r.tx.HasHost(name) {
			continue
		}
		roid, _ := r.furtherID("H", r.repositorySuffix())
		if roid == "" {
			return refuse(registry.CodeConflict, "ns", s, "no identifier is free for the new host; send the command again")
		}
		r.putHost(nil, &registry.Host{Provenance: r.created(roid), Name: name})
	}
	return r.addNameServers(tld, domain, names)
}

// addressesOf returns the glue that a name server had.
func addressesOf(attributes []registry.HostAttribute, name registry.DomainName) []netip.Addr {
	at := slices.IndexFunc(attributes, func(a registry.HostAttribute) bool { return a.Name == name })
	if at < 0 {
		return nil
	}
	return attributes[at].Addresses
}
