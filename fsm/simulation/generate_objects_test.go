package simulation_test

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// objectGenerators make what registrars send about hosts, contacts, organisations and themselves.
func objectGenerators() []generator {
	r := byRegistrar()
	return []generator{
		{"host_create", "", 16, r, (*dice).hostCreate},
		{"host_update", "", 12, r, (*dice).hostUpdate},
		{"host_delete", "", 4, r, func(g *dice) proto.Message {
			return &fsmpb.HostDelete{Name: string(g.ownHost().Name)}
		}},
		{"contact_create", "", 30, r, (*dice).contactCreate},
		{"contact_update", "", 10, r, (*dice).contactUpdate},
		{"contact_delete", "", 2, r, func(g *dice) proto.Message { return &fsmpb.ContactDelete{Id: string(g.ownContact(false).ID)} }},
		{"contact_transfer_request", "transfers", 4, r, func(g *dice) proto.Message {
			c := g.ownContact(false)
			if !c.AuthInfo.IsSet(g.now) && !g.oneIn(8) {
				return nil
			}
			g.by = g.someRegistrar()
			return &fsmpb.ContactTransferRequest{Id: string(c.ID), AuthProof: g.proof(c.AuthInfo)}
		}},
		{"contact_transfer_approve", "transfers", 2, r, func(g *dice) proto.Message {
			return &fsmpb.ContactTransferApprove{Id: string(g.ownContact(true).ID)}
		}},
		{"contact_transfer_reject", "transfers", 1, r, func(g *dice) proto.Message {
			return &fsmpb.ContactTransferReject{Id: string(g.ownContact(true).ID)}
		}},
		{"contact_transfer_cancel", "transfers", 1, r, func(g *dice) proto.Message {
			c := g.ownContact(true)
			if c.Transfer != nil {
				g.by = c.Transfer.Requester
			}
			return &fsmpb.ContactTransferCancel{Id: string(c.ID)}
		}},
		{"org_create", "organisations", 2, r, func(g *dice) proto.Message {
			return &fsmpb.OrgCreate{Id: pick(g, "org-1", "org-2"), Roid: g.unique("O"), Roles: []*fsmpb.OrgRole{{Type: "reseller"}}}
		}},
		{"org_update", "organisations", 1, r, func(g *dice) proto.Message {
			return &fsmpb.OrgUpdate{Id: g.ownOrg(), Email: new(g.email()), AddContacts: some(g, 3, &fsmpb.OrgContact{Type: "admin", Id: g.contactOf(g.by)})}
		}},
		{"org_delete", "organisations", 1, r, func(g *dice) proto.Message { return &fsmpb.OrgDelete{Id: g.ownOrg()} }},
		{"registrar_password", "", 1, r, func(g *dice) proto.Message { return &fsmpb.RegistrarPassword{PasswordHash: g.unique("$argon2id$")} }},
		{"poll_ack", "", 2, r, func(g *dice) proto.Message {
			c := &fsmpb.PollAck{}
			g.w.view(func(tx *store.ReadTx) {
				if c.Sequence = tx.PollQueue(g.by).Head; tx.FeatureLevel() >= registry.LevelAckThrough && c.Sequence%2 == 0 {
					c.Sequence, c.WithOlder = c.Sequence+2, true
				}
			})
			return c
		}},
	}
}

func (g *dice) address() []byte { return []byte{193, 0, 2, byte(1 + g.IntN(5))} }

func (g *dice) email() string { return pick(g, "a@example.net", "b@example.net", "c@example.net") }

// ownHost picks a host, or makes one up, and has its sponsor send the command.
func (g *dice) ownHost() *registry.Host {
	h := pick(g, g.hosts.rows...)
	if h == nil {
		return &registry.Host{Name: "ns1.else.test"}
	}
	g.by = h.Sponsor
	return h
}

// newHostName returns a name below a domain of the sender, or outside the registry.
func (g *dice) newHostName() registry.DomainName {
	above := pick[registry.DomainName](g, "else.test", "other.test", "host.late")
	if d := find(g, g.domains.rows, func(d *registry.Domain) bool { return isLiving(d) && d.Sponsor == g.by }); d != nil && !g.oneIn(3) {
		above = d.Name
	}
	return pick[registry.DomainName](g, "ns1.", "ns2.") + above
}

func (g *dice) hostCreate() proto.Message {
	name := g.newHostName()
	if known := g.host(name); known != nil && !g.oneIn(10) {
		return nil
	}
	c := &fsmpb.HostCreate{Name: string(name), Roid: "X", Orgs: g.orgLinks()}
	if g.tldOf(name) != nil {
		c.Addresses = [][]byte{g.address()}
	}
	return c
}

func (g *dice) hostUpdate() proto.Message {
	h := g.ownHost()
	c := &fsmpb.HostUpdate{Name: string(h.Name)}
	if c.RemoveStatuses = texts(withPrefix(h.Statuses, "client")); len(c.RemoveStatuses) > 0 {
		return c
	}
	name := h.Name
	switch g.IntN(8) {
	case 0:
		c.AddStatuses = []string{pick(g, "clientUpdateProhibited", "clientDeleteProhibited")}
		return c
	case 1, 2, 3, 4:
		name = g.newHostName()
		c.NewName = string(name)
	}
	for _, address := range h.Addresses {
		c.RemoveAddresses = append(c.RemoveAddresses, address.AsSlice())
	}
	if g.tldOf(name) != nil {
		c.AddAddresses = [][]byte{g.address()}
	}
	return c
}

// contactOf returns a contact of the registrar, "" if it has none.
func (g *dice) contactOf(id registry.RegistrarID) string {
	if c := find(g, g.contacts.rows, func(c *registry.Contact) bool { return c.Sponsor == id }); c != nil {
		return string(c.ID)
	}
	return ""
}

// ownContact picks a contact, or makes one up, and has its sponsor send the command.
func (g *dice) ownContact(isAskedFor bool) *registry.Contact {
	c := find(g, g.contacts.rows, func(c *registry.Contact) bool { return c.Transfer.IsPending() == isAskedFor })
	if c == nil {
		return &registry.Contact{ID: "con-0"}
	}
	g.by = c.Sponsor
	return c
}

func (g *dice) contactID() string { return fmt.Sprint("con-", g.IntN(8)) }

func (g *dice) newContact() *fsmpb.ContactCreate {
	c := &fsmpb.ContactCreate{Email: g.email(), Postal: []*fsmpb.PostalInfo{{Type: "int", Name: "A", Street: []string{"S"}, City: "B", CountryCode: "CH"}}}
	if g.features[personsFeature] {
		p := g.newPerson()
		c.Email, c.Postal[0].Name, c.Postal[0].Street = p.email("e"), p.name("a"), p.street()
	}
	return c
}

// contactCreate gives each registrar one or two contacts, so that names share them.
func (g *dice) contactCreate() proto.Message {
	c := g.describe(g.newContact())
	c.Id, c.Roid, c.AuthInfo, c.Orgs = g.contactID(), "X", g.secret(), g.orgLinks()
	if (g.contactOf(g.by) != "" || g.contacts.get(c.Id) != nil) && !g.oneIn(30) {
		return nil
	}
	return c
}

func (g *dice) contactUpdate() proto.Message {
	old := g.ownContact(false)
	c := &fsmpb.ContactUpdate{Id: string(old.ID)}
	if report := g.checkReport(); report != nil && g.oneIn(2) {
		if c.Checks = []*fsmpb.CheckReport{report}; !g.oneIn(3) {
			return c
		}
	}
	if c.RemoveStatuses = texts(withPrefix(old.Statuses, "client")); len(c.RemoveStatuses) > 0 {
		return c
	}
	switch n := g.IntN(8); {
	case n == 0:
		c.AddStatuses = []string{pick(g, "clientUpdateProhibited", "clientTransferProhibited")}
	case n <= 3 && g.features[personsFeature]:
		return g.personUpdate()
	case n <= 2:
		c.Email = new(g.email())
	case n == 3:
		c.Postal = []*fsmpb.PostalInfoChange{{Type: "int", Name: new(pick(g, "A", "B", "C"))}}
	default:
		c.AuthInfo = g.secret()
	}
	return c
}

func (g *dice) ownOrg() string {
	o := pick(g, g.orgs.rows...)
	if o == nil {
		return "org-1"
	}
	g.by = o.Sponsor
	return string(o.ID)
}

// orgLinks returns a link to an organisation of the sender, now and then.
func (g *dice) orgLinks() []*fsmpb.OrgLink {
	if o := pick(g, g.orgs.rows...); o != nil && o.Sponsor == g.by && g.oneIn(4) {
		return []*fsmpb.OrgLink{{Role: "reseller", Id: string(o.ID)}}
	}
	return nil
}
