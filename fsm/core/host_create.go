package core

import (
	"net/netip"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (r *Context) hostCreate(c *fsmpb.HostCreate) (*fsmpb.Result, error) {
	name := registry.DomainName(c.GetName())
	if r.tx.HasHost(name) {
		return r.adoptByCreate(c)
	}
	addresses := addressesFromProto(c.GetAddresses())
	superordinate, err := r.hostPlace(name, addresses)
	if err != nil {
		return nil, err
	}
	suffix := r.repositorySuffix()
	if tld, inside := r.tx.TLDOf(name); inside {
		suffix = tld.Policy.ROIDSuffix
	}
	roid := r.objectROID("H", suffix, nil)
	slices.SortFunc(addresses, netip.Addr.Compare)
	host := &registry.Host{Provenance: r.created(roid), Name: name, Addresses: addresses, Superordinate: superordinate}
	if host.TTLs, err = r.changeHostTTLs(name, host, c.GetTtls()); err != nil {
		return nil, err
	}
	if host.Orgs, err = r.addOrgs(nil, c.GetOrgs()); err != nil {
		return nil, err
	}
	r.putHost(nil, host)
	return r.createdResult(roid), nil
}

// hostPlace checks where a host of that name may stand: inside a TLD served here only
// below a domain of the acting registrar and with addresses, outside without any
// (RFC 5732 section 1.1). It returns the superordinate domain, "" for an external host.
func (r *Context) hostPlace(name registry.DomainName, addresses []netip.Addr) (registry.DomainName, error) {
	return r.hostPlaceOf(name, addresses, false)
}

// hostPlaceOf is hostPlace for a host that may be without an address inside a TLD.
func (r *Context) hostPlaceOf(name registry.DomainName, addresses []netip.Addr, mayLackAddress bool) (registry.DomainName, error) {
	if _, isTLD := r.tx.TLD(name); isTLD {
		return "", Refuse(registry.CodeParameterPolicy, "name", string(name), "a TLD is not a host name")
	}
	tld, inside := r.tx.TLDOf(name)
	if !inside {
		if len(addresses) > 0 {
			return "", Refuse(registry.CodeParameterPolicy, "addr", addresses[0].String(), "a host outside the TLDs of this registry has no addresses here (RFC 5732 section 1.1)")
		}
		return "", nil
	}
	if tld.Policy.HostAttributes {
		return "", Refuse(registry.CodeParameterPolicy, "name", string(name), "name servers are attributes of domains under .%s (RFC 5731 section 1.1)", tld.Name)
	}
	superordinate := name.AncestorWithLabels(tld.Name.Labels() + 1)
	domain, found := r.tx.Domain(superordinate)
	if !found {
		return "", Refuse(registry.CodeObjectDoesNotExist, "name", string(name), "the superordinate domain %s is not registered", superordinate)
	}
	if err := r.requireSponsor(&domain.Provenance, "name", string(superordinate)); err != nil {
		return "", err
	}
	if err := r.requireHostUnlocked(name); err != nil {
		return "", err
	}
	if domain.Phase != registry.PhaseNone {
		return "", Refuse(registry.CodeStatusProhibits, "name", string(superordinate), "the superordinate domain is being deleted")
	}
	if len(addresses) == 0 && !mayLackAddress {
		return "", Refuse(registry.CodeParameterMissing, "addr", "", "a host inside .%s needs an address", tld.Name)
	}
	return superordinate, r.checkAddresses(tld, addresses)
}

func (r *Context) checkAddresses(tld *registry.TLD, addresses []netip.Addr) error {
	seen := map[netip.Addr]bool{}
	for _, addr := range addresses {
		if err := policy.CheckAddress(tld, addr); err != nil {
			return err
		}
		if err := policy.CheckSpecialAddress(tld, addr); err != nil {
			return err
		}
		if seen[addr] {
			return Refuse(registry.CodeParameterPolicy, "addr", addr.String(), "the address is given twice")
		}
		seen[addr] = true
	}
	return nil
}
