package core

import (
	"net/netip"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// A host can exist before its TLD is served here, and before the domain above it is registered. It
// is then an external host without addresses. From registry.LevelHostAdoption on, the domain adopts
// the host as soon as both the TLD and the domain exist: the host becomes subordinate to the
// domain, belongs to its sponsor and can have addresses (RFC 5732 section 1.1).

// adoptStep bounds the hosts that one tick looks at.
const adoptStep = 500

// isExternal reports whether a host is treated as external to the registry's TLDs. A host inside
// them is treated so until it has an address.
func (r *Context) isExternal(h *registry.Host) bool {
	return h.Superordinate == "" || (len(h.Addresses) == 0 && r.Has(registry.LevelHostAdoption))
}

// seekAdoption makes the following ticks look for external hosts that have come to lie in one of
// the registry's TLDs.
func (r *Context) seekAdoption() { r.tx.PutTask(store.TaskHostsAdopt, "", "") }

// continueAdoption examines the next batch of hosts for seekAdoption.
func (r *Context) continueAdoption() {
	continueWalk(r, store.TaskHostsAdopt, r.Bound(adoptStep), r.allHosts, func(host *registry.Host) bool {
		if _, isTLD := r.tx.TLD(host.Superordinate); isTLD || host.Superordinate == "" {
			r.place(host)
		}
		return true
	})
}

// place makes a host subordinate to the domain above it, if the host lies in a TLD with host
// objects. If that domain is not granted yet, the host waits for it.
func (r *Context) place(host *registry.Host) {
	tld, inside := r.tx.TLDOf(host.Name)
	if !inside || tld.Policy.HostAttributes || r.tx.IsBeingRemoved(tld.Name) {
		return
	}
	next := *host
	next.Superordinate = host.Name.AncestorWithLabels(tld.Name.Labels() + 1)
	r.putHost(host, &next)
	domain, found := r.tx.Domain(next.Superordinate)
	if !found || (IsUngranted(domain) && r.Has(registry.LevelGate)) {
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

// adopt returns the new version of a host with its addresses, its superordinate domain, and the
// acting registrar as sponsor. The host keeps its ROID.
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

// adoptByCreate handles the create of a host that already exists from before its domain did. To the
// domain's sponsor it looks like the create of a new host.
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

// requireResolvable refuses to delegate a domain of the TLD to a host that lies inside the
// registry's TLDs and has no address. A host that existed before its own TLD may go on serving
// domains of other TLDs.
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
