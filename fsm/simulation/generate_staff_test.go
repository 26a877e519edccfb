package simulation_test

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// staffGenerators make what operators do to registrars' objects.
func staffGenerators() []generator {
	support, keeper := byStaff(registry.SupportRole), byStaff(registry.KeeperRole)
	return []generator{
		{"domain_server_update", "statuses", 6, support, (*dice).domainServerUpdate},
		{"host_server_update", "statuses", 1, support, func(g *dice) proto.Message {
			h := g.ownHost()
			add, remove := g.serverStatuses(h.Statuses, "serverUpdateProhibited", "serverDeleteProhibited")
			return &fsmpb.HostServerUpdate{Name: string(h.Name), AddStatuses: add, RemoveStatuses: remove}
		}},
		{"contact_server_update", "statuses", 1, support, func(g *dice) proto.Message {
			c := g.ownContact(g.oneIn(4))
			add, remove := g.serverStatuses(c.Statuses, "serverUpdateProhibited", "serverTransferProhibited")
			return &fsmpb.ContactServerUpdate{Id: string(c.ID), AddStatuses: add, RemoveStatuses: remove}
		}},
		{"org_server_update", "organisations", 1, support, func(g *dice) proto.Message {
			c := &fsmpb.OrgServerUpdate{Id: g.ownOrg()}
			if o := g.orgs.get(c.Id); o != nil {
				c.AddStatuses, c.RemoveStatuses = g.serverStatuses(o.Statuses, "serverUpdateProhibited", "serverLinkProhibited")
			}
			return c
		}},
		{"domain_server_transfer", "decisions", 4, support, (*dice).domainServerTransfer},
		{"domain_server_delete", "decisions", 3, support, func(g *dice) proto.Message {
			return about(g.busyDomain(), func(name string) proto.Message {
				return &fsmpb.DomainServerDelete{Name: name, Now: g.oneIn(2), Case: g.caseReference()}
			})
		}},
		{"domain_server_set", "decisions", 3, support, (*dice).domainServerSet},
		{"domain_server_restore", "decisions", 2, support, func(g *dice) proto.Message {
			return about(g.own(func(d *registry.Domain) bool { return !isLiving(d) }), func(name string) proto.Message {
				return &fsmpb.DomainServerRestore{Name: name, Case: g.caseReference()}
			})
		}},
		{"domain_server_renew", "decisions", 2, support, func(g *dice) proto.Message {
			return about(g.busyDomain(), func(name string) proto.Message {
				return &fsmpb.DomainServerRenew{Name: name, PeriodYears: pick[uint32](g, 0, 0, 2), Free: g.oneIn(2), Case: g.caseReference()}
			})
		}},
		{"domain_lock", "locks", 3, support, func(g *dice) proto.Message {
			return about(g.busyDomain(), func(name string) proto.Message { return &fsmpb.DomainLock{Name: name} })
		}},
		{"domain_unlock", "locks", 8, support, (*dice).domainUnlock},
		{"case_open", "cases", 4, support, (*dice).caseOpen},
		{"case_act", "cases", 6, support, (*dice).caseAct},
		{"case_release", "cases", 2, support, (*dice).caseRelease},
		{"case_close", "cases", 2, support, func(g *dice) proto.Message { return &fsmpb.CaseClose{Id: g.caseID()} }},
		{"freeze", "freezes", 6, keeper, (*dice).freeze},
		{"contact_verify", "review", 1, support, func(g *dice) proto.Message {
			if report := g.checkReport(); report != nil && g.oneIn(2) {
				return &fsmpb.ContactVerify{Id: string(g.ownContact(false).ID), Check: report}
			}
			return &fsmpb.ContactVerify{Id: string(g.ownContact(false).ID), UntilMs: g.inDays(1 + g.IntN(60)), EvidenceSha256: g.sum(1)}
		}},
		{"contact_disclose", "records", 1, support, func(g *dice) proto.Message { return &fsmpb.ContactDisclose{Id: string(g.ownContact(false).ID)} }},
		{"note_add", "records", 1, support, func(g *dice) proto.Message { return &fsmpb.NoteAdd{Name: string(pick(g, g.names...)), Text: "a note"} }},
		{"host_return", "", 3, keeper, func(g *dice) proto.Message {
			if h := find(g, g.hosts.rows, func(h *registry.Host) bool { return h.FormerName != "" }); h != nil {
				return &fsmpb.HostReturn{Name: string(h.Name)}
			}
			return nil
		}},
		{"host_import", "imports", 1, keeper, func(g *dice) proto.Message {
			return &fsmpb.HostImport{Registrar: string(g.by), Name: string(g.newHostName()), Roid: g.unique("H")}
		}},
		{"domain_import", "imports", 4, keeper, (*dice).domainImport},
		{"import_follow", "imports", 1, keeper, (*dice).importFollow},
		{"import_run", "imports", 1, keeper, func(g *dice) proto.Message { return &fsmpb.ImportRun{Tld: g.tld(), Run: 1, AsOfMs: 1} }},
		{"import_finish", "imports", 1, keeper, func(g *dice) proto.Message { return &fsmpb.ImportFinish{Tld: g.tld()} }},
		{"object_import", "imports", 4, keeper, (*dice).objectImport},
	}
}

// busyDomain prefers a name for which something waits or runs, since that is where rules meet.
func (g *dice) busyDomain() *registry.Domain {
	d := find(g, g.domains.rows, func(d *registry.Domain) bool {
		return d.Pending != nil || isAskedFor(d) || d.Phase == registry.PhasePendingRestore || d.HasRegistryLock || d.ExpiresAt.Before(g.now.Add(5*day))
	})
	if d == nil || g.oneIn(2) {
		return pick(g, g.domains.rows...)
	}
	return d
}

// serverStatuses lifts those that are set, or else sets one.
func (g *dice) serverStatuses(have registry.Statuses, choice ...string) (add, remove []string) {
	if remove = texts(withPrefix(have, "server")); len(remove) > 0 {
		return nil, remove
	}
	return []string{pick(g, choice...)}, nil
}

func (g *dice) domainServerUpdate() proto.Message {
	d := find(g, g.domains.rows, func(d *registry.Domain) bool { return len(withPrefix(d.OwnStatuses(), "server")) > 0 })
	if d == nil || g.oneIn(2) {
		d = g.busyDomain()
	}
	return about(d, func(name string) proto.Message {
		have := pick(g, d.OwnStatuses(), d.OwnStatuses(), d.Statuses)
		add, remove := g.serverStatuses(have, "serverUpdateProhibited", "serverTransferProhibited", "serverHold", "serverDeleteProhibited", "serverRenewProhibited")
		return &fsmpb.DomainServerUpdate{Name: name, AddStatuses: add, RemoveStatuses: remove, Case: pick(g, nil, &fsmpb.Case{Type: "udrp", Id: "elsewhere"})}
	})
}

func (g *dice) domainServerTransfer() proto.Message {
	return about(g.busyDomain(), func(name string) proto.Message {
		return &fsmpb.DomainServerTransfer{Name: name, To: string(g.by), Registrant: pick(g, "", "", g.contactOf(g.by)), Case: g.caseReference()}
	})
}

// levelOtherContacts is the first level whose language lets staff replace a contact other than the registrant.
const levelOtherContacts = 12

func (g *dice) domainServerSet() proto.Message {
	d := g.busyDomain()
	return about(d, func(name string) proto.Message {
		c := &fsmpb.DomainServerSet{Name: name, Case: g.caseReference()}
		switch g.IntN(5) {
		case 4:
			c.PriceClass = g.priceClass(d.Name)
		case 0:
			g.by = d.Sponsor
			c.Registrant = new(g.registrantFor(d.Name))
		case 1:
			c.Ds = &fsmpb.DelegationSignerSet{Records: g.dsRecords()}
		default:
			c.NameServers = g.serverSet(d.Name)
		}
		if g.level >= levelOtherContacts && g.oneIn(4) {
			c.Contacts = []*fsmpb.RoleContacts{{Role: pick(g, "admin", "tech"), Ids: some(g, 2, g.contactOf(d.Sponsor))}}
		}
		return c
	})
}

func (g *dice) serverSet(domain registry.DomainName) *fsmpb.NameServerSet {
	second := g.serverName(domain)
	if h := pick(g, g.hosts.rows...); h != nil && g.oneIn(3) {
		second = string(h.Name)
	}
	return &fsmpb.NameServerSet{Names: []string{"ns.court.test", second}}
}

// domainUnlock comes from staff or from people of the registrar.
func (g *dice) domainUnlock() proto.Message {
	d := find(g, g.domains.rows, func(d *registry.Domain) bool { return d.HasRegistryLock })
	return about(d, func(name string) proto.Message {
		if g.features["people"] && (d.UnlockAsk != nil || g.oneIn(2)) {
			g.actor = g.personOf(d.Sponsor)
			return &fsmpb.DomainUnlock{Name: name, Seconds: 7200}
		}
		return &fsmpb.DomainUnlock{Name: name, Seconds: pick[uint32](g, 0, 0, 7200)}
	})
}

// caseID picks an open case, and gives the command a reason that only this case has.
func (g *dice) caseID() string {
	id := g.unique("C-")
	if c := pick(g, g.cases.rows...); c != nil {
		id = c.ID
	}
	g.reason = reasonOfCase(id)
	return id
}

func reasonOfCase(id string) string { return "because of " + id }

func (g *dice) caseReference() *fsmpb.Case {
	if len(g.cases.rows) == 0 || g.oneIn(2) {
		return nil
	}
	return &fsmpb.Case{Id: g.caseID()}
}

func (g *dice) caseOpen() proto.Message {
	c := &fsmpb.CaseOpen{Id: g.caseID(), Secret: g.oneIn(3), Check: g.oneIn(20), Names: some(g, 3, string(pick(g, g.names...)))}
	if len(g.cases.rows) < 1+g.IntN(3) {
		c.Id, c.Type = g.unique("C-"), pick(g, registry.CaseUDRP, registry.CaseURS, registry.CaseDispute, registry.CaseCourt, registry.CaseAbuse)
		g.reason = g.aboutAnybody(reasonOfCase(c.Id))
	} else {
		c.Secret = g.oneIn(10)
	}
	for range 1 + g.IntN(2) {
		if d := g.busyDomain(); d != nil {
			c.Names = append(c.Names, string(d.Name))
		}
	}
	return c
}

func (g *dice) caseAct() proto.Message {
	if len(g.cases.rows) == 0 {
		return nil
	}
	c := &fsmpb.CaseAct{Id: g.caseID()}
	switch g.IntN(5) {
	case 0, 1:
		c.Lock = true
	case 2:
		c.Renew = true
	case 3:
		c.Hold = true
	default:
		c.Redirect = g.serverSet(pick(g, slices.Concat(g.cases.get(c.Id).names, g.names[:1])...))
		if g.oneIn(2) {
			c.Ds = g.dsRecords()
		}
	}
	return c
}

func (g *dice) caseRelease() proto.Message {
	c := &fsmpb.CaseRelease{Id: g.caseID()}
	file := g.cases.get(c.Id)
	switch {
	case file == nil:
		return nil
	case g.oneIn(2):
		c.Names = []string{string(pick(g, file.names...))}
	case file.Redirect != nil && g.oneIn(2):
		c.Redirect = true
	case file.Holds && g.oneIn(2):
		c.Hold = true
	default:
		c.Lock = true
	}
	return c
}

// freeze mostly lifts one, so that registrars get something done.
func (g *dice) freeze() proto.Message {
	if len(g.frozen) > 0 && !g.oneIn(6) {
		return &fsmpb.Freeze{Tld: string(pick(g, g.frozen...))}
	}
	if !g.oneIn(3) {
		return nil
	}
	return &fsmpb.Freeze{Tld: pick(g, "one", "one", "two", "two", "late", ""), On: true}
}

// domainImport brings a new name, or a stale file is run again over one that is there.
func (g *dice) domainImport() proto.Message {
	c := &fsmpb.DomainImport{Roid: g.unique("D"), Charged: g.oneIn(3), Premium: g.oneIn(2), Corrects: g.oneIn(2)}
	if d := g.busyDomain(); d != nil && g.oneIn(2) {
		hosts, _ := g.servers(d.Name)
		c.Name, c.Registrar, c.Registrant, c.Complete = string(d.Name), string(d.Sponsor), string(d.Registrant), !g.oneIn(4)
		c.NameServers = slices.Compact(slices.Sorted(slices.Values(append(texts(d.NameServerNames()), hosts...))))
		c.Undelegated = len(c.NameServers) == 0
		return c
	}
	name := g.freeName(g.oneIn(8))
	if name == "" {
		return nil
	}
	c.Name, c.Registrar, c.Registrant = string(name), string(g.by), g.registrantFor(name)
	if c.NameServers, _ = g.servers(name); g.oneIn(3) {
		c.Hosts = []*fsmpb.ImportedHost{{Name: "ns1." + c.Name, Roid: g.unique("H"), Addresses: [][]byte{g.address()}}}
		c.NameServers = append(c.NameServers, "ns1."+c.Name)
	}
	if g.oneIn(4) {
		c.Ds = g.dsRecords()
	}
	return c
}

func (g *dice) objectImport() proto.Message {
	o := &fsmpb.ImportedObject{Sponsor: string(g.by), CreatedAtMs: g.inDays(-400)}
	switch g.IntN(8) {
	case 0:
		o.Kind, o.Key, o.Contact = uint32(registry.KindContact), g.contactID(), g.newContact()
	case 1:
		o.Kind, o.Key, o.Host = uint32(registry.KindHost), string(g.newHostName()), &fsmpb.HostCreate{}
		if g.tldOf(registry.DomainName(o.Key)) != nil {
			o.Host.Addresses = [][]byte{g.address()}
		}
	case 2, 3:
		return g.correctedFile()
	default:
		if !g.importedDomain(o) {
			return nil
		}
	}
	return &fsmpb.ObjectImport{Objects: []*fsmpb.ImportedObject{o}}
}

// importedDomain fills in a domain at any point of its life, and reports whether it found a name.
func (g *dice) importedDomain(o *fsmpb.ImportedObject) bool {
	name := g.freeName(g.oneIn(8))
	if d := g.busyDomain(); d != nil && g.oneIn(4) {
		name, g.by, o.Sponsor = d.Name, d.Sponsor, string(d.Sponsor)
	}
	if name == "" {
		return false
	}
	g.describeImported(o, name)
	return true
}

func (g *dice) describeImported(o *fsmpb.ImportedObject, name registry.DomainName) {
	o.Kind, o.Key, o.ExpiresAtMs, o.Premium = uint32(registry.KindDomain), string(name), g.inDays(pick(g, -390, -2, 1, 3, 10, 30, 200)), g.oneIn(2)
	o.Domain = &fsmpb.DomainCreate{Registrant: g.registrantFor(name)}
	o.Domain.NameServers, _ = g.servers(name)
	switch g.IntN(10) {
	case 0:
		o.HasRegistryLock = true
	case 1:
		o.Statuses = []string{string(registry.StatusPendingDelete)}
		o.Periods = []*fsmpb.ImportedPeriod{{Status: string(registry.RGPRedemptionPeriod), EndsAtMs: g.inDays(pick(g, 10, 10, -50))}}
	case 2:
		o.Statuses = []string{string(registry.StatusPendingTransfer)}
		o.Transfer = &fsmpb.Transfer{
			Status: uint32(registry.TransferPending), Requester: string(g.someRegistrar()), Losing: o.Sponsor, RequestedAtMs: g.inDays(-1), ActAtMs: g.inDays(4),
		}
	case 3:
		o.Domain.Ds = g.dsRecords()
	}
}
