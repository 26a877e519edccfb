package fsm

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Preview is what a registrar's command would make of a delegation, so that it can be tested before
// the command is proposed. It is no part of Apply, and judges nothing.
type Preview struct {
	// Old has nothing but the name if the command registers it. Of Next, only the name servers and DS
	// records count.
	Old, Next *registry.Domain
	// Host is, for the update of a host, that name server of Next as it would be.
	Host *registry.HostAttribute
}

// PreviewDelegation returns nil if the command is not about a delegation, or is bound to be refused
// because an object is missing, exists already or is another registrar's. The update of a host is
// about the domain above it, if that is delegated to it.
func PreviewDelegation(tx *store.ReadTx, command *fsmpb.Command) *Preview {
	registrar := registry.RegistrarID(command.GetActor().GetId())
	if c := command.GetHostUpdate(); c != nil {
		return previewHost(tx, registrar, c)
	}
	var old *registry.Domain
	c := command.GetDomainUpdate()
	if create := command.GetDomainCreate(); create != nil {
		if old = (&registry.Domain{Name: registry.DomainName(create.GetName())}); tx.HasDomain(old.Name) {
			return nil
		}
		c = &fsmpb.DomainUpdate{AddNameServers: create.GetNameServers(), AddHostAttributes: create.GetHostAttributes(), AddDs: create.GetDs(), AddKeys: create.GetKeys()}
	} else if old, _ = tx.Domain(registry.DomainName(c.GetName())); old == nil || old.Sponsor != registrar {
		return nil
	}
	own := *old
	own.Redirect = nil // a case's servers are not the registrar's to test or to know
	next := previewSecurity(&own, c)
	next.NameServers = slices.DeleteFunc(slices.Clone(own.NameServers), func(name registry.DomainName) bool { return slices.Contains(c.GetRemoveNameServers(), string(name)) })
	next.HostAttributes = slices.DeleteFunc(slices.Clone(own.HostAttributes), func(a registry.HostAttribute) bool {
		return slices.Contains(c.GetRemoveHostAttributes(), string(a.Name))
	})
	for _, name := range c.GetAddNameServers() {
		if _, found := tx.Host(registry.DomainName(name)); !found || slices.Contains(next.NameServers, registry.DomainName(name)) {
			return nil
		}
		next.NameServers = append(next.NameServers, registry.DomainName(name))
	}
	for _, a := range c.GetAddHostAttributes() {
		next.HostAttributes = append(next.HostAttributes, registry.HostAttribute{Name: registry.DomainName(a.GetName()), Addresses: addressesFromProto(a.GetAddresses())})
	}
	return &Preview{Old: &own, Next: next}
}

func previewSecurity(old *registry.Domain, c *fsmpb.DomainUpdate) *registry.Domain {
	next := *old
	next.DS = slices.DeleteFunc(slices.Clone(old.DS), func(have registry.DelegationSigner) bool {
		return c.GetRemoveAllDs() || slices.ContainsFunc(c.GetRemoveDs(), func(ds *fsmpb.DelegationSigner) bool { return have.SameAs(new(delegationSignerFromProto(ds))) })
	})
	next.Keys = slices.DeleteFunc(slices.Clone(old.Keys), func(have registry.PublicKey) bool {
		return c.GetRemoveAllDs() || slices.ContainsFunc(c.GetRemoveKeys(), func(key *fsmpb.PublicKey) bool { return have.SameAs(new(publicKeyFromProto(key))) })
	})
	for _, ds := range c.GetAddDs() {
		next.DS = append(next.DS, delegationSignerFromProto(ds))
	}
	for _, key := range c.GetAddKeys() {
		next.Keys = append(next.Keys, publicKeyFromProto(key))
	}
	return &next
}

func previewHost(tx *store.ReadTx, registrar registry.RegistrarID, c *fsmpb.HostUpdate) *Preview {
	host, found := tx.Host(registry.DomainName(c.GetName()))
	if !found || host.Superordinate == "" {
		return nil
	}
	old, found := tx.Domain(host.Superordinate)
	if !found || old.Sponsor != registrar || !slices.Contains(old.NameServers, host.Name) {
		return nil
	}
	addresses, err := changeAddresses(host.Addresses, addressesFromProto(c.GetAddAddresses()), addressesFromProto(c.GetRemoveAddresses()))
	if err != nil {
		return nil
	}
	own := *old
	own.Redirect = nil
	next, server := own, &registry.HostAttribute{Name: host.Name, Addresses: addresses}
	if c.GetNewName() != "" {
		server.Name = registry.DomainName(c.GetNewName())
	}
	next.NameServers = slices.Clone(own.NameServers)
	next.NameServers[slices.Index(next.NameServers, host.Name)] = server.Name
	return &Preview{Old: &own, Next: &next, Host: server}
}
