package core

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// An application does not protect the objects that it names. Contacts, hosts and organisations can
// be deleted meanwhile and created again, even by somebody else. From
// registry.LevelApplicationLinks on, an application therefore stores the ROIDs of the objects that
// were meant. It is not bound to their versions, since the applicant may change the application
// itself at any time.

// linksOf returns the links to store for wish, the domain that an application asks for. An object
// that input, the applicant's command, names is linked as it exists now. The other links keep
// pointing to the objects that they meant before. So does the link to the domain above a name
// server, until that server is removed from the application.
func (r *Context) linksOf(a *registry.Application, wish *registry.Domain, input proto.Message) (links []registry.ObjectLink) {
	if !r.Has(registry.LevelApplicationLinks) {
		return nil
	}
	chosen := objectsNamedBy(&r.tx.ReadTx, input)
	var above []registry.ObjectLink
	for _, b := range r.objectsOfWish(wish) {
		link := b.ObjectLink
		if link.Kind == registry.KindDomain {
			if known, isKnown := knownLink(a, link); isKnown {
				link = known
			}
			if link.ROID != "" && r.Has(registry.LevelGate) {
				above = append(above, link)
			}
			continue
		}
		isChosen := slices.ContainsFunc(chosen, func(other registry.Binding) bool { return other.ObjectLink == link })
		if isChosen && link.Kind == registry.KindContact {
			r.keepCopy(registry.ContactID(link.ID))
		}
		if !isChosen && !r.isSameObject(a, link) {
			link.ROID = ""
		}
		links = append(links, link)
	}
	return append(links, above...)
}

// objectsOfWish returns what the domain of an application names, other than its own name and TLD.
func (r *Context) objectsOfWish(wish *registry.Domain) []registry.Binding {
	return slices.DeleteFunc(objectsNamedBy(&r.tx.ReadTx, createOf(wish)), func(b registry.Binding) bool {
		return b.Kind == registry.KindTLD || (b.Kind == registry.KindDomain && isInOrBelow(registry.DomainName(b.ID), wish.Name))
	})
}

// knownLink returns the application's stored link with the same kind and name as link.
func knownLink(a *registry.Application, link registry.ObjectLink) (registry.ObjectLink, bool) {
	for _, known := range a.Links {
		if known.Kind == link.Kind && known.ID == link.ID {
			return known, true
		}
	}
	return registry.ObjectLink{}, false
}

// isSameObject reports whether the object that currently has the link's name is the object that the
// application meant. An application from below registry.LevelApplicationLinks has no stored links,
// so the object's creation time decides.
func (r *Context) isSameObject(a *registry.Application, link registry.ObjectLink) bool {
	p, found := provenanceOf(&r.tx.ReadTx, link)
	if !found || !r.Has(registry.LevelApplicationLinks) {
		return found
	}
	if known, isKnown := knownLink(a, link); isKnown {
		return known.ROID == p.ROID
	}
	return link.Kind == registry.KindDomain || !p.CreatedAt.After(a.Domain.CreatedAt) || !p.CreatedAt.After(a.Domain.UpdatedAt)
}

// requireLinksOf refuses an allocation if an object that the application names has been deleted or
// replaced, or if the applicant could not make the same request now. Otherwise the delegation might
// point to a name that somebody else registers next (RFC 9874).
func (r *Context) requireLinksOf(tld *registry.TLD, a *registry.Application, d *registry.Domain) error {
	if !r.Has(registry.LevelBindings) {
		return r.requireLinksAtLevel6(tld, a, d)
	}
	for _, b := range r.objectsOfWish(d) {
		switch {
		case r.isSameObject(a, b.ObjectLink):
		case b.Kind == registry.KindContact:
			return errContactLost(b.ID)
		case b.Kind == registry.KindHost:
			return errHostLost(b.ID)
		case b.Kind == registry.KindOrg:
			return errOrgLost(b.ID)
		case b.ROID != "":
			above, _ := NameAbove(&r.tx.ReadTx, registry.DomainName(b.ID))
			return errRegisteredAgain(b.ID, above)
		}
	}
	if err := r.requireStillAllowed(tld, d.Sponsor, createOf(d), a.PeriodYears); err != nil {
		return Refuse(registry.CodeAssociationForbids, "applicationID", a.ID,
			"what the application asks for is no longer possible: %v; the applicant must change the application, or you reject it", err)
	}
	return nil
}

func errContactLost(id string) error {
	return Refuse(registry.CodeAssociationForbids, "contact", id,
		"the applicant no longer has the contact that the application names; it must change the application")
}

func errHostLost(name string) error {
	return Refuse(registry.CodeAssociationForbids, "ns", name, "the host that the application names is gone; the applicant must change the application")
}

func errOrgLost(id string) error {
	return Refuse(registry.CodeAssociationForbids, orgExtField, id,
		"the organisation that the application names is gone, is terminated or has its role no more; the applicant must change the application")
}

func errRegisteredAgain(server string, above registry.DomainName) error {
	return Refuse(registry.CodeAssociationForbids, "ns", server, "%s has been registered again since the applicant chose this name server; "+
		"the applicant must remove it from the application, and may then add it again", above)
}

// createOf returns the command that asks for the domain with all that fillDomainLinks sets.
func createOf(d *registry.Domain) *fsmpb.DomainCreate {
	c := &fsmpb.DomainCreate{Name: string(d.Name), Registrant: string(d.Registrant), MaxSigLifeSeconds: d.MaxSigLifeSeconds}
	for _, link := range d.Contacts {
		c.Contacts = append(c.Contacts, &fsmpb.DomainContact{Role: string(link.Role), Id: string(link.ID)})
	}
	for _, name := range d.NameServers {
		c.NameServers = append(c.NameServers, string(name))
	}
	for _, attribute := range d.HostAttributes {
		c.HostAttributes = append(c.HostAttributes, &fsmpb.HostAttribute{Name: string(attribute.Name), Addresses: AddressesToProto(attribute.Addresses)})
	}
	for _, link := range d.Orgs {
		c.Orgs = append(c.Orgs, &fsmpb.OrgLink{Role: string(link.Role), Id: string(link.ID)})
	}
	for _, ttl := range d.TTLs {
		c.Ttls = append(c.Ttls, &fsmpb.TTL{Type: string(ttl.Type), Seconds: new(ttl.Seconds)})
	}
	keyOf := func(k *registry.PublicKey) *fsmpb.PublicKey {
		return &fsmpb.PublicKey{Flags: uint32(k.Flags), Protocol: uint32(k.Protocol), Algorithm: uint32(k.Algorithm), Data: k.Data}
	}
	for _, ds := range d.DS {
		record := &fsmpb.DelegationSigner{KeyTag: uint32(ds.KeyTag), Algorithm: uint32(ds.Algorithm), DigestType: uint32(ds.DigestType), Digest: ds.Digest}
		if ds.Key != nil {
			record.Key = keyOf(ds.Key)
		}
		c.Ds = append(c.Ds, record)
	}
	for i := range d.Keys {
		c.Keys = append(c.Keys, keyOf(&d.Keys[i]))
	}
	return c
}
