package console

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// The parts of a domain that are lists.
const (
	partServers = iota
	partContacts
	partSigners
	partStatuses
	partCount
)

// domainParts has each list as people write it, in one spelling.
type domainParts [partCount][]string

func domainUpdateOrders() []order {
	const kind = registry.KindDomain
	return []order{{
		kind: kind, verb: "update", title: "Change a name", subtitle: "Edit what is to be different.", action: "Change", done: "Changed", line: "update", isEdit: true,
		fields: func(_ *ordering, i *orderItem) []field {
			return append([]field{{Name: "registrant", Label: "Registrant", Hint: "The id of a contact.", Value: string(i.domain.Registrant)}}, domainPartFields("", i.domain)...)
		},
		compose: func(o *ordering, i *orderItem) error {
			want, err := o.parseParts("", i.tld)
			o.composeUpdate(i, want, o.value("registrant"))
			return err
		},
	}, {
		kind: kind, verb: "change", title: "Change many names", subtitle: "What you leave empty stays as it is.", action: "Change", done: "Changed", line: "update",
		fields: func(*ordering, *orderItem) []field {
			holder := field{Name: "registrant", Label: "New registrant", Hint: "The id of a contact."}
			return slices.Concat([]field{holder}, domainPartFields("add", &registry.Domain{}), domainPartFields("remove", &registry.Domain{}))
		},
		compose: composeChangeOfMany,
	}, {
		kind: kind, verb: "replace-ns", title: "Replace a name server", subtitle: "On all your names that use it. You can untick some.",
		action: "Change", done: "Changed", line: "update", find: findUsersOfServer, compose: composeReplacement,
		fields: func(*ordering, *orderItem) []field {
			return []field{{Name: "old", Label: "Old name server", Required: true, Mono: true}, {Name: "new", Label: "New name server", Required: true, Mono: true}}
		},
	}}
}

// domainPartFields returns a field for each part, named as its flag; how is "add", "remove", or ""
// for the whole.
func domainPartFields(how string, d *registry.Domain) []field {
	have := partsOfDomain(d)
	fields := []field{
		partServers:  {Name: "ns", Label: "Name servers", Hint: "With spaces between them.", Value: strings.Join(have[partServers], " ")},
		partContacts: {Name: "contact", Label: "Contacts", Hint: "Such as admin:jd1 tech:jd2.", Value: strings.Join(have[partContacts], " ")},
		partSigners: {
			Name: "ds", Label: "DS records", Hint: "Only for DNSSEC. One a line, such as 12345 13 2 49FD…; DNSKEY records where the TLD takes keys.", Kind: fieldLines,
			Value: strings.Join(have[partSigners], "\n"),
		},
		partStatuses: clientStatusField(registry.KindDomain, d.Statuses),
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
	return field{Name: "status", Label: "Locks", Kind: fieldTicks, Options: options, Values: clientStatuses(kind, have)}
}

func clientStatuses(kind registry.ObjectKind, all registry.Statuses) []string {
	return slices.DeleteFunc(asTexts(all), func(s string) bool { return !registry.IsClientStatus(kind, registry.Status(s)) })
}

func partsOfDomain(d *registry.Domain) (p domainParts) {
	p[partServers], p[partStatuses] = asTexts(d.NameServers), clientStatuses(registry.KindDomain, d.Statuses)
	for _, server := range d.HostAttributes {
		p[partServers] = append(p[partServers], strings.Join(append([]string{string(server.Name)}, asTexts(server.Addresses)...), " "))
	}
	for _, c := range d.Contacts {
		p[partContacts] = append(p[partContacts], string(c.Role)+":"+string(c.ID))
	}
	for _, ds := range d.DS {
		p[partSigners] = append(p[partSigners], eppxml.FormatDS(&eppxml.DSData{KeyTag: ds.KeyTag, Alg: ds.Algorithm, DigestType: ds.DigestType, Digest: ds.Digest}))
	}
	for _, k := range d.Keys {
		p[partSigners] = append(p[partSigners], eppxml.FormatKey(&eppxml.KeyData{Flags: k.Flags, Protocol: k.Protocol, Alg: k.Algorithm, PublicKey: k.Data}))
	}
	return p
}

// parseServers reads names, each with its addresses behind it where name servers are attributes.
func (o *ordering) parseServers(fieldName string, tld *registry.TLD) (servers []string, err error) {
	for _, word := range splitWords(o.value(fieldName)) {
		if addr, err := netip.ParseAddr(word); err == nil {
			if len(servers) == 0 || !tld.Policy.HostAttributes {
				return nil, invalid(fieldName, "Name a host here, and give "+word+" to that host")
			}
			servers[len(servers)-1] += " " + addr.String()
			continue
		}
		name, err := listing.ParseName(strings.TrimSuffix(word, "."))
		if err != nil {
			return nil, invalid(fieldName, err.Error())
		}
		servers = append(servers, string(name))
	}
	return servers, nil
}

func (o *ordering) parseParts(subtitle string, tld *registry.TLD) (p domainParts, err error) {
	p[partContacts], p[partStatuses] = splitWords(o.value(subtitle+"contact")), o.values(subtitle+"status")
	for _, text := range p[partContacts] {
		if role, id, _ := strings.Cut(text, ":"); id == "" || !slices.Contains([]string{"admin", "tech", "billing"}, role) {
			return p, invalid(subtitle+"contact", "A contact is written as admin:ID, tech:ID or billing:ID")
		}
	}
	for _, line := range splitLines(o.value(subtitle + "ds")) {
		if key, ok := eppxml.ParseKey(line); ok && tld.Policy.KeyDataInterface {
			p[partSigners] = append(p[partSigners], eppxml.FormatKey(&key))
		} else if ds, ok := eppxml.ParseDS(line); ok && !tld.Policy.KeyDataInterface {
			p[partSigners] = append(p[partSigners], eppxml.FormatDS(&ds))
		} else {
			return p, invalid(subtitle+"ds", "A record has three numbers and then its digest or key, unlike “"+line+"”")
		}
	}
	p[partServers], err = o.parseServers(subtitle+"ns", tld)
	return p, err
}

// partElements turns parts that were checked into elements, and into flags that begin with the
// prefix.
func (o *ordering) partElements(i *orderItem, p domainParts, prefix string) (*eppxml.DomainAddRem, *eppxml.SecDNS) {
	for part, f := range domainPartFields("", &registry.Domain{}) {
		i.flags = append(i.flags, flagEach(prefix+f.Name, p[part])...)
	}
	out := &eppxml.DomainAddRem{Statuses: eppxml.StatusesOf(p[partStatuses]), NS: o.serverElement(i, p[partServers])}
	for _, text := range p[partContacts] {
		role, id, _ := strings.Cut(text, ":")
		out.Contacts = append(out.Contacts, eppxml.DomainContact{Type: role, ID: id})
	}
	var security *eppxml.SecDNS
	for _, text := range p[partSigners] {
		security = cmp.Or(security, &eppxml.SecDNS{})
		if ds, isDS := eppxml.ParseDS(text); isDS { // no key is made of hexadecimal digits alone
			security.DS = append(security.DS, ds)
		} else if key, isKey := eppxml.ParseKey(text); isKey {
			security.Keys = append(security.Keys, key)
		}
	}
	return out, security
}

// serverElement also notes the hosts that have to be created.
func (o *ordering) serverElement(i *orderItem, servers []string) (ns *eppxml.NameServers) {
	for _, server := range servers {
		ns = cmp.Or(ns, &eppxml.NameServers{})
		if words := strings.Fields(server); i.tld.Policy.HostAttributes {
			ns.HostAttrs = append(ns.HostAttrs, eppxml.HostAttr{Name: words[0], Addrs: addressElements(words[1:])})
			continue
		}
		ns.HostObjs = append(ns.HostObjs, server)
		if o.tx.HasHost(registry.DomainName(server)) || slices.Contains(o.newHosts, server) {
			continue
		}
		if _, needsGlue := o.tx.TLDOf(registry.DomainName(server)); needsGlue {
			i.problem = "Create the host " + server + " with its addresses first; its domain must be registered by then"
		} else {
			o.newHosts = append(o.newHosts, server)
		}
	}
	return ns
}

// showsList returns what is to be added and removed; the order means nothing.
func (i *orderItem) showsList(what string, have, want []string) (added, removed []string) {
	if added, removed = missingItems(have, want), missingItems(want, have); len(added)+len(removed) > 0 {
		i.shows(what, strings.Join(have, ", "), strings.Join(want, ", "))
	}
	return added, removed
}

func (i *orderItem) showParts(have, want domainParts) (added, removed domainParts) {
	for part, f := range domainPartFields("", &registry.Domain{}) {
		added[part], removed[part] = i.showsList(f.Label, have[part], want[part])
	}
	return added, removed
}

// foretell finds the commonest refusals before hosts are created for nothing.
func (o *ordering) foretell(i *orderItem, servers []string, holder string) {
	if err := policy.CheckNameServerCount(i.tld, len(servers)); err != nil {
		i.problem = o.explain(err)
	}
	if holder != "" && !o.tx.HasContact(registry.ContactID(holder)) {
		i.problem = "There is no contact " + holder + ": create it first"
	}
}

func (o *ordering) composeUpdate(i *orderItem, want domainParts, holder string) {
	added, removed := i.showParts(partsOfDomain(i.domain), want)
	i.unless(registry.StatusServerUpdateProhibited, registry.StatusPendingDelete)
	if slices.Contains(want[partStatuses], string(registry.StatusClientUpdateProhibited)) {
		i.unless(registry.StatusClientUpdateProhibited)
	}
	if len(added[partServers])+len(removed[partServers]) > 0 {
		o.foretell(i, want[partServers], holder)
	}
	update, security := &eppxml.DomainUpdate{Name: i.name}, &eppxml.SecDNSUpdate{}
	var toRemove *eppxml.SecDNS
	update.Add, security.Add = o.partElements(i, added, "--add-")
	if update.Rem, toRemove = o.partElements(i, removed, "--rem-"); toRemove != nil {
		security.Rem = &eppxml.SecDNSRem{DS: toRemove.DS, Keys: toRemove.Keys}
	}
	if security.Add != nil || toRemove != nil {
		i.extensions = append(i.extensions, eppxml.AppendSecDNSUpdate(nil, security))
	}
	if before := string(i.domain.Registrant); holder != before {
		update.Chg, i.flags = &eppxml.DomainChg{Registrant: &holder}, append(i.flags, "--registrant", holder)
		i.shows("Registrant", before, holder)
	}
	i.body = update
}

// withoutItems takes items out of a list. A name server goes by its name, with whatever addresses.
func withoutItems(have, removed []string) []string {
	return slices.DeleteFunc(have, func(item string) bool {
		first, _, _ := strings.Cut(item, " ")
		return slices.Contains(removed, item) || slices.Contains(removed, first)
	})
}

func (o *ordering) composeDifference(i *orderItem, add, remove domainParts) {
	want := partsOfDomain(i.domain)
	for part := range want {
		want[part] = withoutItems(want[part], remove[part])
		want[part] = append(want[part], missingItems(want[part], add[part])...)
	}
	o.composeUpdate(i, want, cmp.Or(o.entry("registrant"), string(i.domain.Registrant)))
}

func composeChangeOfMany(o *ordering, i *orderItem) error {
	add, errAdd := o.parseParts("add", i.tld)
	remove, errRemove := o.parseParts("remove", i.tld)
	o.composeDifference(i, add, remove)
	return cmp.Or(errAdd, errRemove)
}

func composeReplacement(o *ordering, i *orderItem) error {
	old, errOld := o.parseServers("old", i.tld)
	next, errNew := o.parseServers("new", i.tld)
	o.composeDifference(i, domainParts{partServers: next}, domainParts{partServers: old})
	return cmp.Or(errOld, errNew)
}

func findUsersOfServer(o *ordering) (names []listing.NamedDomain, err error) {
	old, err := listing.ParseName(strings.TrimSuffix(o.value("old"), "."))
	if err != nil {
		return nil, invalid("old", err.Error())
	}
	read := 0
	take := func(name registry.DomainName) bool {
		if read++; len(names) == maxOrderNames || read > maxDueScan {
			o.notes = []string{"More names may use it. Repeat this afterwards, or export them from the list of domains and use “Change many names”."}
			return false
		}
		if d, found := o.tx.Domain(name); found && d.Sponsor == o.Registrar {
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
