package escrow

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"cadastre/registry"
)

// The name servers to which a case redirects a domain need not be host objects of the registry. But
// a deposit must have a host for every hostObj. So it gets a made-up host object, a stand-in, for
// each such server.

// shown returns the domain as the zone has it, with the name servers in the form of its TLD.
func (c *content) shown(own *registry.Domain) *registry.Domain {
	d := own.Shown()
	if own.Redirect == nil || !c.tld.Policy.HostAttributes {
		return d
	}
	for _, name := range d.NameServers {
		d.HostAttributes = append(d.HostAttributes, registry.HostAttribute{Name: name})
	}
	d.NameServers = nil
	return d
}

// addRedirectServers makes stand-ins for the name servers of a redirected domain. The ROID of each
// stand-in is derived from its name.
func (c *content) addRedirectServers(d *registry.Domain) {
	if d.Redirect == nil {
		return
	}
	for _, name := range d.Redirect.NameServers {
		at, found := slices.BinarySearchFunc(c.standIns, name, func(h *registry.Host, name registry.DomainName) int { return cmp.Compare(h.Name, name) })
		if found {
			continue
		}
		sum := sha256.Sum256([]byte(name))
		roid := registry.ROID(fmt.Sprintf("R%X-%s", sum[:12], c.tld.Policy.ROIDSuffix))
		sponsor := c.standInSponsor(name, d)
		provenance := registry.Provenance{ROID: roid, Sponsor: sponsor, Creator: sponsor, CreatedAt: d.Redirect.At}
		c.standIns = slices.Insert(c.standIns, at, &registry.Host{Provenance: provenance, Name: name})
	}
}

// standInSponsor returns the sponsor for a stand-in: the registrar of the server's superordinate
// domain (RFC 5732 section 2), or otherwise the registrar of user, the first domain that uses the
// server.
func (c *content) standInSponsor(server registry.DomainName, user *registry.Domain) registry.RegistrarID {
	for name := server; name.Labels() > 1; name = name.Parent() {
		if above, found := c.register.Domain(name); found {
			return above.Sponsor
		}
	}
	return user.Sponsor
}

// eachHostOrStandIn calls fn for all hosts and for the stand-ins of names that no host has, by
// name, until it returns false.
func (c *content) eachHostOrStandIn(fn func(*registry.Host) bool) {
	rest := c.standIns
	canContinue := true
	c.register.EachHost(func(h *registry.Host) bool {
		for ; canContinue && len(rest) > 0 && rest[0].Name <= h.Name; rest = rest[1:] {
			canContinue = rest[0].Name == h.Name || fn(rest[0])
		}
		canContinue = canContinue && fn(h)
		return canContinue
	})
	for ; canContinue && len(rest) > 0; rest = rest[1:] {
		canContinue = fn(rest[0])
	}
}
