package fsm

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// An application holds nothing of what it names: contacts, hosts and organisations can be deleted meanwhile, and be made
// anew, also by somebody else. From registry.LevelApplicationLinks on it keeps which objects were meant.

// linksOf returns the objects that the wish of an application names by now. The given ones are those that have the names
// today; the others stay what they were.
func (r *applier) linksOf(a *registry.Application, wish *registry.Domain, given []registry.ObjectLink) []registry.ObjectLink {
	if !r.has(registry.LevelApplicationLinks) {
		return nil
	}
	links := namedBy(wish)
	for i := range links {
		link := &links[i]
		if link.Kind == registry.KindContact && slices.Contains(given, *link) {
			r.keepCopy(registry.ContactID(link.ID))
		}
		if p, found := r.provenanceOf(*link); found && (slices.Contains(given, *link) || r.isMeant(a, *link, p)) {
			link.ROID = p.ROID
		}
	}
	return links
}

// namedBy returns what a domain names, without ROIDs.
func namedBy(d *registry.Domain) []registry.ObjectLink {
	var links []registry.ObjectLink
	add := func(kind registry.ObjectKind, id string) {
		if link := (registry.ObjectLink{Kind: kind, ID: id}); id != "" && !slices.Contains(links, link) {
			links = append(links, link)
		}
	}
	add(registry.KindContact, d.Registrant.Key())
	for _, contact := range d.Contacts {
		add(registry.KindContact, contact.ID.Key())
	}
	for _, host := range d.NameServers {
		add(registry.KindHost, string(host))
	}
	for _, org := range d.Orgs {
		add(registry.KindOrg, org.ID.Key())
	}
	return links
}

// givenBy returns what a change names.
func givenBy(c *fsmpb.DomainUpdate) []registry.ObjectLink {
	d := registry.Domain{Registrant: registry.ContactID(c.GetRegistrant())}
	for _, contact := range c.GetAddContacts() {
		d.Contacts = append(d.Contacts, registry.DomainContact{ID: registry.ContactID(contact.GetId())})
	}
	for _, host := range c.GetAddNameServers() {
		d.NameServers = append(d.NameServers, registry.DomainName(host))
	}
	for _, org := range slices.Concat(c.GetAddOrgs(), c.GetChangeOrgs()) {
		d.Orgs = append(d.Orgs, registry.OrgLink{ID: registry.OrgID(org.GetId())})
	}
	return namedBy(&d)
}

// provenanceOf returns the past of the object that has the name of the link today.
func (r *applier) provenanceOf(link registry.ObjectLink) (*registry.Provenance, bool) {
	switch link.Kind {
	case registry.KindContact:
		if contact, found := r.tx.Contact(registry.ContactID(link.ID)); found {
			return &contact.Provenance, true
		}
	case registry.KindHost:
		if host, found := r.tx.SharedHost(registry.DomainName(link.ID)); found {
			return &host.Provenance, true
		}
	case registry.KindOrg:
		if org, found := r.tx.Org(registry.OrgID(link.ID)); found {
			return &org.Provenance, true
		}
	}
	return nil, false
}

// isMeant says whether an object is the one that the application names, and not another that has taken over its name. Of
// an application from below registry.LevelApplicationLinks only the time can tell.
func (r *applier) isMeant(a *registry.Application, link registry.ObjectLink, p *registry.Provenance) bool {
	if !r.has(registry.LevelApplicationLinks) {
		return true
	}
	for _, known := range a.Links {
		if known.Kind == link.Kind && known.ID == link.ID {
			return known.ROID == p.ROID
		}
	}
	return !p.CreatedAt.After(a.Domain.CreatedAt) || !p.CreatedAt.After(a.Domain.UpdatedAt)
}
