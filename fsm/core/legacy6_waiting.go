package core

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

// Below registry.LevelBindings, a waiting command was bound to only a few selected objects and
// fields. The functions in this file replay old logs, and serve the commands that were waiting when
// the level was raised.

// digestOfLinks hashes the identity of the registrant, and the identity and addresses of the name
// servers, that a request names. No domain uses these objects yet, so nothing else keeps them from
// changing after staff have reviewed them.
func (r *Context) digestOfLinks(command Command) []byte {
	if !r.Has(registry.LevelRequestLife) || r.party == ByImport {
		return nil
	}
	create := command.GetDomainCreate()
	update := command.GetDomainUpdate()
	sum := sha256.New()
	if c, found := r.tx.Contact(registry.ContactID(cmp.Or(create.GetRegistrant(), update.GetRegistrant()))); found {
		sum.Write([]byte(c.ROID))
		sum.Write([]byte(string(c.Kind) + c.Identity.Key()))
		for _, postal := range c.Postal {
			sum.Write([]byte("\x00" + postal.Name + "\x00" + postal.Organization))
		}
	}
	for _, name := range slices.Concat(create.GetNameServers(), update.GetAddNameServers()) {
		if host, found := r.tx.Host(registry.DomainName(name)); found {
			sum.Write([]byte("\x00" + host.ROID))
			for _, address := range host.Addresses {
				sum.Write(address.AsSlice())
			}
		}
	}
	// not for a create, which loses an attribute when the domain above it is purged
	for _, attribute := range update.GetAddHostAttributes() {
		if above, found := domainAbove(&r.tx.ReadTx, registry.DomainName(attribute.GetName())); found {
			sum.Write([]byte("\x00" + above.ROID))
		}
	}
	return sum.Sum(nil)
}

// requireLinksAtLevel6 is requireLinksOf below registry.LevelBindings.
func (r *Context) requireLinksAtLevel6(tld *registry.TLD, a *registry.Application, d *registry.Domain) error {
	for _, link := range append([]registry.DomainContact{{ID: d.Registrant}}, d.Contacts...) {
		if link.ID == "" {
			continue
		}
		if contact, found := r.tx.Contact(link.ID); !found || contact.Sponsor != d.Sponsor || !r.isSameObject(a, contactLink(contact)) {
			return errContactLost(string(link.ID))
		}
	}
	for _, name := range d.NameServers {
		if !r.isSameObject(a, registry.ObjectLink{Kind: registry.KindHost, ID: string(name)}) {
			return errHostLost(string(name))
		}
	}
	for i := range d.HostAttributes {
		if err := r.checkHostAttribute(tld, d, &d.HostAttributes[i]); err != nil {
			return Refuse(registry.CodeAssociationForbids, "hostAttr", string(d.HostAttributes[i].Name),
				"the name server that the application names is no longer possible: %v; the applicant must change the application", err)
		}
	}
	for _, server := range d.NameServerNames() {
		above, found := domainAbove(&r.tx.ReadTx, server)
		if found && !r.isSameObject(a, registry.ObjectLink{Kind: registry.KindDomain, ID: string(server)}) {
			return errRegisteredAgain(string(server), above.Name)
		}
	}
	for _, link := range d.Orgs {
		org, found := r.tx.Org(link.ID)
		if found {
			_, found = org.Role(link.Role)
		}
		if !found || org.Sponsor != d.Sponsor || org.Statuses.Has(registry.StatusTerminated) ||
			!r.isSameObject(a, registry.ObjectLink{Kind: registry.KindOrg, ID: link.ID.Key()}) {
			return errOrgLost(string(link.ID))
		}
	}
	return nil
}

// orderNeededSecondPersonAtLevel6 is the rule for the orders of staff below registry.LevelOrdersAtGate.
func (r *Context) orderNeededSecondPersonAtLevel6(c change) bool {
	const controlEffects = effectEnd | effectDelegation | effectDS | effectRegistrant | effectTransferCode
	rules := r.tx.ApprovalRules()
	e := c.effects()
	if e == 0 {
		return false
	}
	asksNames := rules.Asks(registry.ApproveNames)
	switch c := c.(type) {
	case *domainChange:
		// a transfer is authorised by the holder's code
		if c.old == nil || IsUngranted(c.old) || e.has(effectSponsor) {
			return false
		}
		return (rules.Asks(registry.ApproveHold) && e.has(effectHold)) ||
			(asksNames && (e.has(controlEffects) || !slices.Equal(c.old.Contacts, c.next.Contacts)))
	case *hostChange:
		return asksNames && e.has(controlEffects) && r.hasUser(registry.ObjectLink{Kind: registry.KindHost, ID: string(c.old.Name)})
	case *contactChange:
		return asksNames && (e.has(controlEffects) || r.tx.AddressKey(c.old) != r.tx.AddressKey(c.next)) && r.hasUser(contactLink(c.old))
	}
	return false
}

// identitiesAtLevel6 returns the suffix that the version of a proposal had at level 6. It consists
// of the ROIDs of the registrant that the command sets and of the domains above the name servers
// that it sets, each after a space.
func identitiesAtLevel6(tx *store.ReadTx, command Command) string {
	set := command.GetDomainServerSet()
	var roids strings.Builder
	if id := set.GetRegistrant(); id != "" {
		if c, found := tx.Contact(registry.ContactID(id)); found {
			roids.WriteString(" " + string(c.ROID))
		}
	}
	for _, server := range slices.Concat(set.GetNameServers().GetNames(), command.GetCaseAct().GetRedirect().GetNames()) {
		if above, found := domainAbove(tx, registry.DomainName(server)); found {
			roids.WriteString(" " + string(above.ROID))
		}
	}
	return roids.String()
}
