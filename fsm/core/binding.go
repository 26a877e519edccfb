package core

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/netip"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A command that waits, for example for approval, is bound to the objects that it names. No domain
// uses these objects yet, so the gate does not keep them from changing after somebody has reviewed
// them. A binding records the parts of an object that could not be changed without approval once a
// domain uses the object. All other parts may be corrected while the command waits.

// objectsNamedBy returns a binding, with ROID and digest, for every object that a command or a part
// of a command refers to. The binding of an object that does not exist has no ROID.
func objectsNamedBy(tx *store.ReadTx, command proto.Message) (bindings []registry.Binding) {
	places := map[registry.ObjectLink]int{}
	for _, named := range referencesOf(command) {
		for _, b := range objectsOf(tx, named) {
			if at, isKnown := places[b.ObjectLink]; isKnown {
				bindings[at].Covers |= b.Covers
				continue
			}
			places[b.ObjectLink] = len(bindings)
			bindings = append(bindings, b)
		}
	}
	for i := range bindings {
		b := &bindings[i]
		if p, found := provenanceOf(tx, b.ObjectLink); found {
			b.ROID, b.Digest = p.ROID, digestOf(tx, b)
		}
	}
	return bindings
}

// Bind returns the bindings for a command that begins to wait. Objects that do not exist yet, such
// as a host that the approval would create, get no binding. The usual rules check them when the
// command takes effect.
func (r *Context) Bind(command proto.Message) []registry.Binding {
	if !r.Has(registry.LevelBindings) || r.party == ByImport {
		return nil
	}
	return slices.DeleteFunc(objectsNamedBy(&r.tx.ReadTx, command), func(b registry.Binding) bool { return b.ROID == "" })
}

// RequireUnchanged refuses a command that has waited if one of the objects that it is bound to has
// been changed, deleted or replaced.
func RequireUnchanged(tx *store.ReadTx, bindings []registry.Binding) error {
	for i := range bindings {
		b := &bindings[i]
		what := ""
		switch p, found := provenanceOf(tx, b.ObjectLink); {
		case !found && !b.Covers.Has(registry.PartExistence):
			continue
		case !found:
			what = "has been deleted"
		case p.ROID != b.ROID:
			what = "has been deleted and created again"
		case !bytes.Equal(b.Digest, digestOf(tx, b)):
			what = "has changed"
		default:
			continue
		}
		name := b.ID
		if above, isInside := NameAbove(tx, registry.DomainName(b.ID)); isInside && b.Kind == registry.KindDomain {
			name = string(above)
		}
		return Refuse(registry.CodeConflict, b.Kind.String(), b.ID,
			"the %s %s, which it names, %s since it began to wait, so the command must be sent again", b.Kind, name, what)
	}
	return nil
}

// requireStillAllowed checks the period and the content of a registration that has waited, by the
// rules for a new registration. It writes nothing. The gate checks the label and the registrant
// when the name is granted.
func (r *Context) requireStillAllowed(tld *registry.TLD, registrar registry.RegistrarID, c *fsmpb.DomainCreate, years uint32) error {
	if _, err := policy.PeriodYears(tld, years); err != nil {
		return err
	}
	behalf := r.behalf
	defer func() { r.behalf = behalf }()
	r.behalf = registrar
	return r.fillDomainLinks(tld, &registry.Domain{Name: registry.DomainName(c.GetName()), TLD: tld.Name}, c)
}

// objectsOf returns the bindings for one reference in a command: the objects that it refers to, and
// the parts of each that must not change.
func objectsOf(tx *store.ReadTx, named reference) []registry.Binding {
	one := func(kind registry.ObjectKind, id string, covers registry.ObjectParts) []registry.Binding {
		return []registry.Binding{{ObjectLink: registry.ObjectLink{Kind: kind, ID: id}, Covers: registry.PartExistence | covers}}
	}
	name := registry.DomainName(named.name)
	switch named.to {
	case aRegistrant, aContact:
		id := registry.ContactID(named.name)
		return one(registry.KindContact, id.Key(), partsOfContact(tx, id, named.to == aRegistrant))
	case anOrg:
		return one(registry.KindOrg, registry.OrgID(named.name).Key(), 0)
	case aRegistrar:
		return one(registry.KindRegistrar, named.name, 0)
	case aTLD:
		return one(registry.KindTLD, named.name, 0)
	case aNewName:
		return one(registry.KindTLD, string(name.Parent()), 0)
	case aHost:
		return append(one(registry.KindHost, named.name, registry.PartAddresses), one(registry.KindDomain, named.name, registry.PartAddresses)...)
	case aServer:
		return one(registry.KindDomain, named.name, registry.PartAddresses)
	case aDomain:
		return []registry.Binding{{ObjectLink: registry.ObjectLink{Kind: registry.KindDomain, ID: named.name}}}
	case aReturningHost:
		if host, found := tx.SharedHost(name); found && host.FormerName != "" {
			return one(registry.KindDomain, string(host.FormerName), 0)
		}
	case aNameOnSite:
		bindings := one(registry.KindTLD, string(name.Parent()), 0)
		if d, found := tx.Domain(name); found {
			ofHolder := partsOfContact(tx, d.Registrant, true)&^registry.PartCode | registry.PartSponsor | registry.PartMailAddress
			bindings = append(bindings, one(registry.KindDomain, named.name, registry.PartSponsor|registry.PartHolder)...)
			return append(bindings, one(registry.KindContact, d.Registrant.Key(), ofHolder)...)
		}
		return bindings
	}
	return nil
}

// partsOfContact returns the parts of a contact that a binding covers. For a registrant these are
// the parts that identify them, except that a missing kind may be filled in. Under the approval
// rule "names", a contact of the house registrar is bound in all parts that one member of staff
// could not change alone if the contact were in use.
func partsOfContact(tx *store.ReadTx, id registry.ContactID, isRegistrant bool) (parts registry.ObjectParts) {
	c, found := tx.Contact(id)
	if !found {
		return 0
	}
	rules := tx.ApprovalRules()
	if sponsor, found := tx.Registrar(c.Sponsor); found && sponsor.House && rules.Asks(registry.ApproveNames) {
		parts = registry.PartMailAddress | registry.PartCode
	} else if !isRegistrant {
		return 0
	}
	if c.Kind != "" {
		parts |= registry.PartKind
	}
	return parts | registry.PartNames | registry.PartNumber
}

// provenanceOf returns the Provenance, including the ROID, of the object that currently has the
// link's name.
func provenanceOf(tx *store.ReadTx, link registry.ObjectLink) (*registry.Provenance, bool) {
	switch link.Kind {
	case registry.KindContact:
		if contact, found := tx.Contact(registry.ContactID(link.ID)); found {
			return &contact.Provenance, true
		}
	case registry.KindHost:
		if host, found := tx.SharedHost(registry.DomainName(link.ID)); found {
			return &host.Provenance, true
		}
	case registry.KindOrg:
		if org, found := tx.Org(registry.OrgID(link.ID)); found {
			return &org.Provenance, true
		}
	case registry.KindDomain:
		if d, found := domainAbove(tx, registry.DomainName(link.ID)); found {
			return &d.Provenance, true
		}
	case registry.KindRegistrar:
		if registrar, found := tx.Registrar(registry.RegistrarID(link.ID)); found {
			return &registry.Provenance{ROID: registrar.ROID}, true
		}
	case registry.KindTLD:
		if tld, found := tx.TLD(registry.DomainName(link.ID)); found {
			return &registry.Provenance{ROID: tld.ROID}, true
		}
	}
	return nil, false
}

// digestOf hashes the current values of the parts that a binding covers. It returns nil if the
// binding covers only the identity of the object. Digests are stored, so their form must not
// change.
func digestOf(tx *store.ReadTx, b *registry.Binding) []byte {
	var text []byte
	add := func(part registry.ObjectParts, values ...string) {
		if b.Covers.Has(part) {
			text = fmt.Appendf(text, "%d %d\n", part, len(values))
			for _, value := range values {
				text = fmt.Appendf(text, "%d %s\n", len(value), value)
			}
		}
	}
	name := registry.DomainName(b.ID)
	switch b.Kind {
	case registry.KindContact:
		if c, found := tx.Contact(registry.ContactID(b.ID)); found {
			for _, postal := range c.Postal {
				add(registry.PartNames, postal.Name, postal.Organization)
			}
			address := c.AddressKey()
			add(registry.PartKind, string(c.Kind))
			add(registry.PartNumber, c.Identity.Key())
			add(registry.PartMailAddress, fmt.Sprintf("%x", address[:]))
			add(registry.PartCode, fmt.Sprintf("%x", c.AuthInfo.Hash))
			add(registry.PartSponsor, string(c.Sponsor))
		}
	case registry.KindHost, registry.KindDomain:
		add(registry.PartAddresses, addressesOfServer(tx, name)...)
		if d, found := tx.Domain(name); found {
			add(registry.PartSponsor, string(d.Sponsor))
			add(registry.PartHolder, d.Registrant.Key(), fmt.Sprint(d.Phase == registry.PhaseNone))
		}
	}
	if len(text) == 0 {
		return nil
	}
	sum := sha256.Sum256(text)
	return sum[:]
}

// addressesOfServer returns the glue that this registry has for a name server, whether it is a host
// object or an attribute of the domain above it.
func addressesOfServer(tx *store.ReadTx, server registry.DomainName) (addresses []string) {
	var glue []netip.Addr
	if host, found := tx.SharedHost(server); found {
		glue = host.Addresses
	} else if above, found := domainAbove(tx, server); found {
		glue = attributeAddresses(above.HostAttributes, server)
	}
	for _, address := range glue {
		addresses = append(addresses, address.String())
	}
	return addresses
}
