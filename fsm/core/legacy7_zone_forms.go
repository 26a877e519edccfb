package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// A zone file says what is delegated, but not in which form registrars send it. So from
// registry.LevelLenientImport on, an import is not refused for breaking a TLD's rules on the form
// of registrars' commands. Name servers become host objects or host attributes, whichever the TLD
// uses, and may be fewer than it requires. DS records stay DS records, and the IDN table is
// deduced.

// importedForm converts create, the command that an import is turned into, to the form that the TLD
// requires. It returns a copy of the TLD without the rules that apply only to registrars.
func importedForm(tld *registry.TLD, c *fsmpb.DomainImport, create *fsmpb.DomainCreate) *registry.TLD {
	lenient := lenientForm(tld)
	// If IDNOf fails, the offer reports the error.
	if named, err := policy.IDNOf(lenient, registry.DomainName(c.GetName()), "", ""); err == nil {
		create.IdnTable = named.Table
	}
	if tld.Policy.HostAttributes {
		create.NameServers, create.HostAttributes = nil, importedAttributes(c)
	}
	return lenient
}

// completeImport adds the missing parts of its delegation to a domain: hosts below it, name servers
// and DS records. It refuses a domain that has values that the import lacks.
func (r *Context) completeImport(tld *registry.TLD, domain *registry.Domain, c *fsmpb.DomainImport) (*fsmpb.Result, error) {
	exists := func(reason string) error { return Refuse(registry.CodeObjectExists, "name", c.GetName(), "%s", reason) }
	var hosts []*fsmpb.ImportedHost
	for _, h := range c.GetHosts() {
		host, found := r.tx.Host(registry.DomainName(h.GetName()))
		switch {
		case !found || len(host.Addresses) == 0:
			hosts = append(hosts, h)
		case !sameAddresses(host.Addresses, addressesFromProto(h.GetAddresses())):
			return nil, exists("the name is registered, but its hosts differ")
		}
	}
	signers := slices.DeleteFunc(slices.Clone(c.GetDs()), func(g *fsmpb.DelegationSigner) bool { return hasSigner(domain.DS, g) })
	servers := slices.DeleteFunc(slices.Clone(c.GetNameServers()), func(ns string) bool {
		return slices.Contains(domain.NameServers, registry.DomainName(ns))
	})
	switch {
	case len(domain.DS)+len(signers) > len(c.GetDs()):
		return nil, exists("the name is registered with other DS records")
	case len(domain.NameServers)+len(servers) > len(c.GetNameServers()):
		return nil, exists("the name is registered with other name servers")
	case len(hosts)+len(signers)+len(servers) == 0:
		return OK(), nil
	}
	if err := r.importHosts(tld, domain.Name, hosts); err != nil {
		return nil, err
	}
	changed := *domain
	if err := r.addNameServers(tld, &changed, servers); err != nil {
		return nil, err
	}
	if err := r.addSecurity(tld, &changed, signers, nil); err != nil {
		return nil, err
	}
	r.updated(&changed.Provenance)
	r.setDelegation(domain, &changed)
	return OK(), nil
}

// importedAttributes returns the name servers of an import as host attributes. If the import lists
// no name servers, it returns the hosts below the domain instead.
func importedAttributes(c *fsmpb.DomainImport) []*fsmpb.HostAttribute {
	var attributes []*fsmpb.HostAttribute
	for _, ns := range c.GetNameServers() {
		attribute := &fsmpb.HostAttribute{Name: ns}
		if at := slices.IndexFunc(c.GetHosts(), func(h *fsmpb.ImportedHost) bool { return h.GetName() == ns }); at >= 0 {
			attribute.Addresses = c.GetHosts()[at].GetAddresses()
		}
		attributes = append(attributes, attribute)
	}
	if len(attributes) > 0 {
		return attributes
	}
	for _, h := range c.GetHosts() {
		attributes = append(attributes, &fsmpb.HostAttribute{Name: h.GetName(), Addresses: h.GetAddresses()})
	}
	return attributes
}

// holdUndelegated sets clientHold on an undelegated name that has host attributes only because
// other names need their addresses. It lifts the hold once a file delegates the name. The caller
// ensures that only imports have touched the name.
func holdUndelegated(d *registry.Domain, c *fsmpb.DomainImport) {
	if c.GetUndelegated() && len(d.HostAttributes) > 0 {
		d.Statuses = d.Statuses.With(registry.StatusClientHold)
	} else if d.Statuses.Has(registry.StatusClientHold) && (c.GetUndelegated() || len(c.GetNameServers()) > 0) {
		d.Statuses = d.Statuses.Without(registry.StatusClientHold)
	}
}

// importAttributesAgain completes a domain whose name servers are attributes, or finds that it has
// them already.
func (r *Context) importAttributesAgain(tld *registry.TLD, domain *registry.Domain, c *fsmpb.DomainImport) (*fsmpb.Result, error) {
	input := importedAttributes(c)
	isGiven := func(have registry.HostAttribute) bool {
		return slices.ContainsFunc(input, func(g *fsmpb.HostAttribute) bool {
			return g.GetName() == string(have.Name) && sameAddresses(have.Addresses, addressesFromProto(g.GetAddresses()))
		})
	}
	missing := len(input)
	others := 0
	for _, have := range domain.HostAttributes {
		switch {
		case isGiven(have):
			missing--
		case !isInOrBelow(have.Name, domain.Name):
			// Only servers outside the domain count. One below it may have been there for other names.
			others++
		case r.Has(registry.LevelWholeCorrections) &&
			!slices.ContainsFunc(c.GetHosts(), func(h *fsmpb.ImportedHost) bool { return h.GetName() == string(have.Name) }):
			others++ // the file lacks its addresses
		}
	}
	if missing == 0 && (!c.GetComplete() || len(input) == len(domain.HostAttributes)) {
		return OK(), nil
	}
	if !c.GetComplete() || others > 0 || len(r.glueLeftOut(domain, c)) > 0 {
		return nil, Refuse(registry.CodeObjectExists, "name", c.GetName(), "the name is registered with other name servers")
	}
	changed := *domain
	changed.HostAttributes = nil
	if err := r.addHostAttributes(tld, &changed, input); err != nil {
		return nil, err
	}
	r.updated(&changed.Provenance)
	r.setDelegation(domain, &changed)
	return OK(), nil
}

// isOtherRegistrant reports whether an import names another registrant than the domain has. Contact
// ids are case-insensitive.
func (r *Context) isOtherRegistrant(domain *registry.Domain, input string) bool {
	if !r.Has(registry.LevelLenientImport) {
		return string(domain.Registrant) != input
	}
	return domain.Registrant.Key() != registry.ContactID(input).Key()
}
