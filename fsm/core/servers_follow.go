package core

import (
	"net/netip"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (k *Checker) serversFollow(c *fsmpb.ServersFollow) {
	k.Name("name", c.GetName())
	k.SHA256("digest", c.GetDigest())
	k.TimeInRange("signed_at", c.GetSignedAtMs())
	k.Require(len(c.GetServers()) > 0, "ns", "", "a zone has at least one name server")
	k.hostAttributes(c.GetServers())
	for i, server := range c.GetServers() {
		isInside := isInOrBelow(registry.DomainName(server.GetName()), registry.DomainName(c.GetName()))
		k.Require(isInside == (len(server.GetAddresses()) > 0), "ns", server.GetName(), "the name servers in the domain have addresses, and no others")
		isSame := func(other *fsmpb.HostAttribute) bool { return other.GetName() == server.GetName() }
		k.Require(!slices.ContainsFunc(c.GetServers()[:i], isSame), "ns", server.GetName(), "the name server is listed twice")
	}
}

// serversFollow gives a domain the name servers and glue that its zone asks for (RFC 7477).
func (r *Context) serversFollow(c *fsmpb.ServersFollow) (*fsmpb.Result, error) {
	old, tld, sponsor, err := r.scannedDomain(c.GetName(), c.GetDigest())
	if err != nil {
		return nil, err
	}
	next := *old
	next.CSYNCSignedAt = time.UnixMilli(c.GetSignedAtMs()).UTC()
	if err := policy.CheckFollowServers(r.level, tld, sponsor, old); err != nil {
		return nil, err
	}
	if r.hasServers(old, c.GetServers()) {
		return OK(), nil
	}
	if err := r.requireTimely(old, next.CSYNCSignedAt, old.CSYNCSignedAt); err != nil {
		return nil, err
	}
	defer r.As(byAutomation)()
	r.behalf = old.Sponsor // the hosts belong to this registrar
	if tld.Policy.HostAttributes {
		next.HostAttributes = nil
		err = r.addHostAttributes(tld, &next, c.GetServers())
	} else {
		err = r.syncHosts(tld, &next, c.GetServers())
	}
	r.behalf = ""
	if err != nil {
		return nil, err
	}
	r.putAutomaticChange(old, &next, registry.CauseServersFollowed)
	return OK(), nil
}

// hasServers reports whether the domain has just these name servers, with this glue.
func (r *Context) hasServers(d *registry.Domain, servers []*fsmpb.HostAttribute) bool {
	names := d.NameServerNames()
	return len(names) == len(servers) && !slices.ContainsFunc(servers, func(server *fsmpb.HostAttribute) bool {
		name := registry.DomainName(server.GetName())
		want := glueOf(server)
		have := attributeAddresses(d.HostAttributes, name)
		if host, found := r.tx.Host(name); found {
			have = host.Addresses
		}
		return !slices.Contains(names, name) || (len(want) > 0 && !slices.Equal(have, want))
	})
}

// glueOf returns the addresses of a name server in the order in which they are stored.
func glueOf(server *fsmpb.HostAttribute) []netip.Addr {
	return slices.Compact(slices.SortedFunc(slices.Values(addressesFromProto(server.GetAddresses())), netip.Addr.Compare))
}

// syncHosts sets the addresses of the hosts inside a domain, and then sets the domain's name
// servers.
func (r *Context) syncHosts(tld *registry.TLD, domain *registry.Domain, servers []*fsmpb.HostAttribute) error {
	var names []string
	for _, server := range servers {
		names = append(names, server.GetName())
		addresses := glueOf(server)
		if len(addresses) == 0 {
			continue
		}
		if err := r.syncGlue(tld, registry.DomainName(server.GetName()), addresses); err != nil {
			return err
		}
	}
	return r.replaceNameServers(tld, domain, names)
}

// syncGlue creates or updates a host of the sponsor.
func (r *Context) syncGlue(tld *registry.TLD, name registry.DomainName, addresses []netip.Addr) error {
	old, found := r.tx.Host(name)
	if found && slices.Equal(old.Addresses, addresses) {
		return nil
	}
	superordinate, err := r.hostPlace(name, addresses)
	if err != nil {
		return err
	}
	if !found {
		roid, _ := r.furtherID("H", tld.Policy.ROIDSuffix)
		if roid == "" {
			return Refuse(registry.CodeConflict, "ns", string(name), "no identifier is free for the new host; send the command again")
		}
		r.putHost(nil, &registry.Host{Provenance: r.created(roid), Name: name, Addresses: addresses, Superordinate: superordinate})
		return nil
	}
	if old.Sponsor != r.RegistrarID() || old.Superordinate != superordinate {
		return Refuse(registry.CodeStatusProhibits, "ns", string(name), "the host does not belong to the domain's registrar yet")
	}
	if err := policy.CheckFollowGlue(r.level, tld, old); err != nil {
		return err
	}
	next := *old
	next.Addresses = addresses
	r.ServerUpdated(&next.Provenance)
	r.putHost(old, &next)
	r.notifyRegistryChange(registry.KindHost, &next.Provenance, string(name), registry.CauseServersFollowed)
	return nil
}
