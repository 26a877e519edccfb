package core

import (
	"net/netip"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// A name server can be known before its TLD is served here, and before the domain above it is
// registered: as a host outside the TLDs, without addresses. From registry.LevelHostAdoption on it
// lies below that domain as soon as both are there, belongs to its sponsor and takes addresses (RFC
// 5732 section 1.1).

// adoptStep bounds the hosts that one tick looks at.
const adoptStep = 500

// isExternal reports whether a host counts as one outside the TLDs: it does until it has an
// address.
func (r *Context) isExternal(h *registry.Host) bool {
	return h.Superordinate == "" || len(h.Addresses) == 0 && r.Has(registry.LevelHostAdoption)
}

// seekAdoption has the following ticks look for hosts that lie in a TLD by now.
func (r *Context) seekAdoption() { r.tx.PutTask(store.TaskHostsAdopt, "", "") }

// continueAdoption looks at further hosts.
func (r *Context) continueAdoption() {
	continueWalk(r, store.TaskHostsAdopt, r.Bound(adoptStep), r.allHosts, func(host *registry.Host) bool {
		if _, isTLD := r.tx.TLD(host.Superordinate); isTLD || host.Superordinate == "" {
			r.place(host)
		}
		return true
	})
}

// place has a host lie below its domain, or wait for it, if it is in a TLD with host objects.
func (r *Context) place(host *registry.Host) {
	tld, inside := r.tx.TLDOf(host.Name)
	if !inside || tld.Policy.HostAttributes || r.tx.IsBeingRemoved(tld.Name) {
		return
	}
	next := *host
	next.Superordinate = host.Name.AncestorWithLabels(tld.Name.Labels() + 1)
	r.putHost(host, &next)
	domain, found := r.tx.Domain(next.Superordinate)
	if !found || IsUngranted(domain) && r.Has(registry.LevelGate) {
		r.tx.PutTask(store.TaskHostsWait, string(next.Superordinate), "")
		return
	}
	r.inheritSponsor(domain, &next)
}

// adoptHosts gives the hosts that waited for a domain to its sponsor.
func (r *Context) adoptHosts(d *registry.Domain) {
	if !r.Has(registry.LevelHostAdoption) {
		return
	}
	if _, found := r.tx.Task(store.TaskHostsWait, string(d.Name)); found {
		r.tx.EndTask(store.TaskHostsWait, string(d.Name))
		r.passSponsorToHosts(d, "")
	}
}

// adoptable returns the host of the name if it has no address yet, though it lies in the TLD.
func (r *Context) adoptable(tld *registry.TLD, name registry.DomainName) (*registry.Host, bool) {
	if !r.Has(registry.LevelHostAdoption) || tld.Policy.HostAttributes {
		return nil, false
	}
	host, found := r.tx.Host(name)
	return host, found && len(host.Addresses) == 0
}

// adopt gives a host its addresses, its domain and the acting registrar, and leaves it its
// identifier.
func (r *Context) adopt(host *registry.Host, superordinate registry.DomainName, addresses []netip.Addr) *registry.Host {
	next := *host
	slices.SortFunc(addresses, netip.Addr.Compare)
	next.Superordinate = superordinate
	next.Addresses = addresses
	if next.Sponsor != r.RegistrarID() {
		next.Sponsor = r.RegistrarID()
		next.TransferredAt = r.now
		next.Orgs = nil
	}
	r.updated(&next.Provenance)
	return &next
}

// adoptByCreate is the create of a host that was known before its domain: for the domain's sponsor
// it is a new one.
func (r *Context) adoptByCreate(c *fsmpb.HostCreate) (*fsmpb.Result, error) {
	name := registry.DomainName(c.GetName())
	exists := Refuse(registry.CodeObjectExists, "name", c.GetName(), "there is a host of this name")
	tld, inside := r.tx.TLDOf(name)
	if !inside {
		return nil, exists
	}
	host, found := r.adoptable(tld, name)
	if !found {
		return nil, exists
	}
	if domain, found := r.tx.Domain(name.AncestorWithLabels(tld.Name.Labels() + 1)); !found || domain.Sponsor != r.RegistrarID() {
		return nil, exists
	}
	addresses := addressesFromProto(c.GetAddresses())
	superordinate, err := r.hostPlace(name, addresses)
	if err != nil {
		return nil, err
	}
	next := r.adopt(host, superordinate, addresses)
	if next.TTLs, err = r.changeHostTTLs(name, next, c.GetTtls()); err != nil {
		return nil, err
	}
	if next.Orgs, err = r.addOrgs(next.Orgs, c.GetOrgs()); err != nil {
		return nil, err
	}
	r.putHost(host, next)
	r.markHostDirty(name)
	result := r.createdResult(next.ROID)
	result.CreatedAtMs = next.CreatedAt.UnixMilli()
	return result, nil
}

// requireResolvable reports whether a domain of the TLD can be delegated to the host: to one inside
// the TLDs only if it has an address. A host that was known before its own TLD goes on serving
// domains of others.
func (r *Context) requireResolvable(tld *registry.TLD, host *registry.Host) error {
	if !r.Has(registry.LevelHostAdoption) || len(host.Addresses) > 0 {
		return nil
	}
	if home, inside := r.tx.TLDOf(host.Name); !inside || home.Name != tld.Name {
		if host.Superordinate == "" {
			return nil
		}
		if _, placed := r.tx.Domain(host.Superordinate); !placed || len(r.tx.HostUsers(host.Name, 1)) > 0 {
			return nil
		}
	}
	return Refuse(registry.CodeAssociationForbids, "ns", string(host.Name),
		"the host has no address yet, which it needs inside a TLD of this registry; the registrar of its parent domain must add one")
}
