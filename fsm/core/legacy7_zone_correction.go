package core

import (
	"net/netip"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// isFromZoneFile reports whether nothing but imports of zone files made the object what it is.
func (r *Context) isFromZoneFile(roid registry.ROID) (is bool) {
	r.tx.History(roid, func(v *store.Version) bool {
		is = CauseVerb(&v.Cause) == "domain_import"
		return is
	})
	return is
}

// correctImport gives a domain the delegation from a corrected zone file. If the command has no
// name servers and does not mark the domain as undelegated, the domain keeps its name servers,
// because servers below other domains arrive in a later command. The result has ImportCorrected if
// anything was replaced.
func (r *Context) correctImport(tld *registry.TLD, domain *registry.Domain, c *fsmpb.DomainImport) (*fsmpb.Result, error) {
	// The DS records change only together with the name servers and their addresses, which the
	// later command may fail to bring.
	keepsDS := len(c.GetNameServers()) == 0 && !c.GetUndelegated() && (len(c.GetDs()) == 0 || domain.HasNameServers()) && r.Has(registry.LevelWholeCorrections)
	hosts := slices.DeleteFunc(slices.Clone(c.GetHosts()), func(h *fsmpb.ImportedHost) bool {
		return keepsDS && !sameSigners(domain.DS, c.GetDs()) && slices.Contains(domain.NameServers, registry.DomainName(h.GetName()))
	})
	isCorrected, err := r.correctImportedHosts(tld, domain.Name, hosts)
	if err != nil {
		return nil, err
	}
	next := *domain
	switch {
	case len(c.GetNameServers()) == 0 && !c.GetUndelegated():
	case tld.Policy.HostAttributes:
		if next.HostAttributes = r.glueLeftOut(domain, c); len(next.HostAttributes) > 0 && !c.GetUndelegated() {
			return nil, Refuse(registry.CodeAssociationForbids, "name", c.GetName(),
				"other names use its name server %s; keep the NS record and the address of that in the file until they have other servers", next.HostAttributes[0].Name)
		}
		err = r.addHostAttributes(tld, &next, importedAttributes(c))
	default:
		next.NameServers = nil
		err = r.addNameServers(tld, &next, c.GetNameServers())
	}
	if err == nil && !keepsDS && !sameSigners(domain.DS, c.GetDs()) {
		next.DS = nil
		isCorrected = true
		err = r.addSecurity(tld, &next, c.GetDs(), nil)
	}
	if err != nil {
		return nil, err
	}
	if hasSameServers(domain, &next) {
		next.NameServers = domain.NameServers
		next.HostAttributes = domain.HostAttributes
	} else {
		isCorrected = isCorrected || domain.HasNameServers()
		if tld.Policy.HostAttributes {
			if err := checkGlueMayChange(&r.tx.ReadTx, domain, &next); err != nil {
				return nil, err
			}
		}
	}
	holdUndelegated(&next, c)
	isHoldChanged := !slices.Equal(domain.Statuses, next.Statuses)
	if isHoldChanged || !sameNameServers(domain, &next) || !sameSecurity(domain, &next) {
		r.updated(&next.Provenance)
		r.setDelegation(domain, &next)
	}
	result := OK()
	if isCorrected || isHoldChanged {
		result.Imported = []byte{byte(ImportCorrected)}
	}
	return result, nil
}

// glueLeftOut returns the host attributes of a domain whose addresses other names need, and which
// the command would remove. The imported file may be only a part of the zone.
func (r *Context) glueLeftOut(domain *registry.Domain, c *fsmpb.DomainImport) []registry.HostAttribute {
	if !r.Has(registry.LevelWholeCorrections) {
		return nil
	}
	given := importedAttributes(c)
	return slices.DeleteFunc(slices.Clone(domain.HostAttributes), func(have registry.HostAttribute) bool {
		isUsed := false
		r.tx.EachAttributeUser(have.Name, func(user registry.DomainName) bool {
			isUsed = user != domain.Name
			return !isUsed
		})
		return !isUsed || len(have.Addresses) == 0 || slices.ContainsFunc(given, func(g *fsmpb.HostAttribute) bool {
			return g.GetName() == string(have.Name) && len(g.GetAddresses()) > 0
		})
	})
}

// hasSameServers is like sameNameServers, but ignores the order.
func hasSameServers(a, b *registry.Domain) bool {
	names := a.NameServerNames()
	return len(names) == len(b.NameServerNames()) && containsAll(b.NameServerNames(), names) && !slices.ContainsFunc(names, func(name registry.DomainName) bool {
		return !slices.Equal(attributeAddresses(a.HostAttributes, name), attributeAddresses(b.HostAttributes, name))
	})
}

// correctImportedHosts creates the hosts below a domain that are missing, and corrects the
// addresses of existing hosts. It reports whether it corrected any.
func (r *Context) correctImportedHosts(tld *registry.TLD, domain registry.DomainName, hosts []*fsmpb.ImportedHost) (isCorrected bool, _ error) {
	var missing []*fsmpb.ImportedHost
	for _, h := range hosts {
		host, found := r.tx.Host(registry.DomainName(h.GetName()))
		addresses := addressesFromProto(h.GetAddresses())
		switch {
		case !found || len(host.Addresses) == 0:
			missing = append(missing, h)
			continue
		case sameAddresses(host.Addresses, addresses):
			continue
		case !r.isFromZoneFile(host.ROID):
			return false, Refuse(registry.CodeObjectExists, "name", string(domain),
				"the name is registered, and its host %s has been given other addresses here", host.Name)
		}
		if err := r.checkAddresses(tld, addresses); err != nil {
			return false, err
		}
		if err := checkUsersMayChange(&r.tx.ReadTx, registry.ObjectLink{Kind: registry.KindHost, ID: h.GetName()}); err != nil {
			return false, err
		}
		next := *host
		next.Addresses = slices.SortedFunc(slices.Values(addresses), netip.Addr.Compare)
		isCorrected = true
		r.updated(&next.Provenance)
		r.putHost(host, &next)
	}
	return isCorrected, r.importHosts(tld, domain, missing)
}
