package console

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/query/listing"
	"cadastre/query/typed"
	"cadastre/registry"
)

func domainUpdateOrders() []order {
	const kind = registry.KindDomain
	return []order{{
		kind: kind, verb: "update", title: "Change a name", subtitle: "Edit what is to be different.",
		action: "Change", done: "Changed", line: "update", isEdit: true,
		fields: func(_ *ordering, i *orderItem) []field {
			holder := field{Name: "registrant", Label: "Registrant", Hint: "The id of a contact.", Value: string(i.domain.Registrant)}
			parts := slices.Insert(domainPartFields("", i.domain), orders.Signers+1, dsChoiceFields(i.domain)...)
			return append([]field{holder}, parts...)
		},
		compose: func(o *ordering, i *orderItem) error {
			want, err := o.parseParts("", i)
			want, errChoice := o.withDSChoice(i, want, keepRemoveOrReplaceDS)
			o.composeUpdate(i, want, o.value("registrant"))
			return cmp.Or(err, errChoice)
		},
	}, {
		kind: kind, verb: "change", title: "Change many names", subtitle: "What you leave empty stays as it is.", action: "Change", done: "Changed", line: "update",
		fields: func(*ordering, *orderItem) []field {
			holder := field{Name: "registrant", Label: "New registrant", Hint: "The id of a contact."}
			none := &registry.Domain{}
			return slices.Concat([]field{holder}, domainPartFields("add", none), domainPartFields("remove", none), []field{dsChoiceField()})
		},
		compose: composeChangeOfMany,
	}, {
		kind: kind, verb: "replace-ns", title: "Replace a name server", subtitle: "On all your names that use it. You can untick some.",
		action: "Change", done: "Changed", line: "update", find: findUsersOfServer, compose: composeReplacement,
		fields: func(*ordering, *orderItem) []field {
			return []field{
				{Name: "old", Label: "Old name server", Kind: fieldHost, Required: true, Mono: true},
				{Name: "new", Label: "New name server", Required: true, Mono: true},
				dsChoiceField(),
			}
		},
	}}
}

// domainPartFields returns a form field for each part of a domain (name servers, contacts, DS
// records and statuses), filled in from d. Each field is named like its command-line flag. how is
// "add" or "remove" for fields that list what to add or remove, and "" for fields that hold the
// complete list.
func domainPartFields(how string, d *registry.Domain) []field {
	have := orders.PartsOf(d)
	fields := []field{
		orders.Servers:  {Name: "ns", Label: "Name servers", Hint: "One on each line.", Kind: fieldServers, Value: strings.Join(have[orders.Servers], "\n")},
		orders.Contacts: {Name: "contact", Label: "Contacts", Hint: "Such as admin:jd1 tech:jd2.", Value: strings.Join(have[orders.Contacts], " ")},
		orders.Signers: {
			Name: "ds", Label: "DS records", Hint: "Only for DNSSEC. One a line, such as 12345 13 2 49FD…; DNSKEY records where the TLD takes keys.", Kind: fieldSigners,
			Value: strings.Join(have[orders.Signers], "\n"),
		},
		orders.Statuses: clientStatusField(registry.KindDomain, d.Statuses),
	}
	for i := range fields {
		if how != "" {
			fields[i].Name, fields[i].Label = how+fields[i].Name, fields[i].Label+" to "+how
		}
	}
	return fields
}

func clientStatusField(kind registry.ObjectKind, have registry.Statuses) field {
	options := slices.DeleteFunc([]option{
		{string(registry.StatusClientDeleteProhibited), "Cannot be deleted"}, {string(registry.StatusClientHold), "Taken out of the DNS"},
		{string(registry.StatusClientRenewProhibited), "Cannot be renewed"}, {string(registry.StatusClientTransferProhibited), "Cannot change registrar"},
		{string(registry.StatusClientUpdateProhibited), "Cannot be changed"},
	}, func(o option) bool { return !registry.IsClientStatus(kind, registry.Status(o.Value)) })
	return field{Name: "status", Label: "Locks", Kind: fieldTicks, Options: options, Values: orders.ClientStatuses(kind, have)}
}

// parseServers reads the name servers in a form field. In a TLD that stores name servers as host
// attributes, a name may be followed by its IP addresses, which are returned in the same string as
// the name.
func (o *ordering) parseServers(fieldName string, tld *registry.TLD) (servers []string, err error) {
	listed, err := typed.Servers(o.value(fieldName))
	if err != nil {
		return nil, invalid(fieldName, err.Error())
	}
	for _, s := range listed {
		if len(s.Addresses) > 0 && !tld.Policy.HostAttributes {
			return nil, invalid(fieldName, "Name a host here, and give "+s.Addresses[0].String()+" to that host")
		}
		servers = append(servers, orders.Server(s.Name, s.Addresses))
	}
	return servers, nil
}

// parseParts reads the fields that domainPartFields made. subtitle is the prefix of their names:
// "add", "remove" or "".
func (o *ordering) parseParts(subtitle string, i *orderItem) (p orders.Parts, err error) {
	p[orders.Contacts], p[orders.Statuses] = splitWords(o.value(subtitle+"contact")), o.values(subtitle+"status")
	for _, text := range p[orders.Contacts] {
		if role, id, _ := strings.Cut(text, ":"); id == "" || !slices.Contains([]string{"admin", "tech", "billing"}, role) {
			return p, invalid(subtitle+"contact", "A contact is written as admin:ID, tech:ID or billing:ID")
		}
	}
	if text := o.value(subtitle + "ds"); text != "" {
		if p[orders.Signers], err = orders.ParseSigners(i.tld, registry.DomainName(i.name), typed.Signers(text, i.tld.Policy.KeyDataInterface)); err != nil {
			return p, invalidEntry(subtitle+"ds", err)
		}
	}
	p[orders.Servers], err = o.parseServers(subtitle+"ns", i.tld)
	return p, err
}

// addFlags turns parts into flags that begin with the prefix.
func (i *orderItem) addFlags(p orders.Parts, prefix string) {
	for part, f := range domainPartFields("", &registry.Domain{}) {
		i.flags = append(i.flags, flagEach(prefix+f.Name, p[part])...)
	}
}

// noteNewHosts adds to o.newHosts the name servers outside the registry that have no host object
// yet, so that they are created first. A missing host inside the registry needs addresses, so it
// becomes the item's problem instead.
func (o *ordering) noteNewHosts(i *orderItem, servers []string) {
	outside, inside := orders.MissingHosts(o.tx, i.tld, servers)
	for _, server := range outside {
		if !slices.Contains(o.newHosts, server) {
			o.newHosts = append(o.newHosts, server)
		}
	}
	if len(inside) > 0 {
		i.problem = "Create the host " + inside[0] + " with its addresses first; its domain must be registered by then"
	}
}

// showsList adds a row to the item's preview if the two lists differ, and returns the elements to
// add and to remove. The order of the elements is ignored.
func (i *orderItem) showsList(what string, have, want []string) (added, removed []string) {
	if added, removed = orders.Missing(have, want), orders.Missing(want, have); len(added)+len(removed) > 0 {
		i.shows(what, strings.Join(have, ", "), strings.Join(want, ", "))
	}
	return added, removed
}

func (i *orderItem) showParts(have, want orders.Parts) (added, removed orders.Parts) {
	for part, f := range domainPartFields("", &registry.Domain{}) {
		added[part], removed[part] = i.showsList(f.Label, have[part], want[part])
	}
	return added, removed
}

// composeUpdate gives the item the EPP update command that leaves the domain with the parts in want
// and with holder as its registrant.
func (o *ordering) composeUpdate(i *orderItem, want orders.Parts, holder string) {
	added, removed := i.showParts(orders.PartsOf(i.domain), want)
	o.noteNewHosts(i, added[orders.Servers])
	i.addFlags(added, "--add-")
	i.addFlags(removed, "--rem-")
	if before := string(i.domain.Registrant); holder != before {
		i.flags = append(i.flags, "--registrant", holder)
		i.shows("Registrant", before, holder)
		if core.GetsNewHolder(o.tx, i.domain, registry.ContactID(holder)) {
			kept := orders.Missing(added[orders.Contacts], want[orders.Contacts])
			i.changes = append(i.changes, replacedContacts(kept, holder)...)
		}
	}
	i.body, i.extensions = orders.Update(i.tld, i.domain, &want, holder)
}

// withoutItems returns have without the items in removed. The name of a name server is enough to
// remove it, whatever addresses follow the name in have.
func withoutItems(have, removed []string) []string {
	return slices.DeleteFunc(have, func(item string) bool {
		first, _, _ := strings.Cut(item, " ")
		return slices.Contains(removed, item) || slices.Contains(removed, first)
	})
}

func (o *ordering) composeDifference(i *orderItem, add, remove orders.Parts) error {
	want := orders.PartsOf(i.domain)
	for part := range want {
		want[part] = withoutItems(want[part], remove[part])
		want[part] = append(want[part], orders.Missing(want[part], add[part])...)
	}
	want, err := o.withDSChoice(i, want, keepOrRemoveDS)
	o.composeUpdate(i, want, cmp.Or(o.entry("registrant"), string(i.domain.Registrant)))
	return err
}

func composeChangeOfMany(o *ordering, i *orderItem) error {
	add, errAdd := o.parseParts("add", i)
	remove, errRemove := o.parseParts("remove", i)
	return cmp.Or(errAdd, errRemove, o.composeDifference(i, add, remove))
}

func composeReplacement(o *ordering, i *orderItem) error {
	old, errOld := o.parseServers("old", i.tld)
	next, errNew := o.parseServers("new", i.tld)
	return cmp.Or(errOld, errNew, o.composeDifference(i, orders.Parts{orders.Servers: next}, orders.Parts{orders.Servers: old}))
}

func findUsersOfServer(o *ordering) (names []listing.NamedDomain, err error) {
	old := registry.DomainName(o.value("old"))
	read := 0
	take := func(name registry.DomainName) bool {
		if read++; len(names) == maxOrderNames || read > maxDueScan {
			o.notes = []string{"More names may use it. Repeat this afterwards, or export them from the list of domains and use “Change many names”."}
			return false
		}
		if d, found := o.tx.Domain(name); found && d.Sponsor == o.registrar.ID && o.seesTLD(d.TLD) {
			names = append(names, listing.NamedDomain{Name: name})
		}
		return true
	}
	o.tx.EachHostUser(old, take)
	o.tx.EachAttributeUser(old, take)
	if len(names)+len(o.notes) == 0 {
		return nil, invalid("old", "None of your names uses "+string(old))
	}
	return names, nil
}
