package console

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/registry"
)

func hostOrders() []order {
	const kind = registry.KindHost
	addresses := field{Name: "addresses", Label: "IP addresses", Hint: "Only if its name ends in one of your domains here. With spaces between them.", Mono: true}
	return []order{{
		kind: kind, verb: "create", title: "Create a host", subtitle: "A name server that names can use.",
		action: "Create", done: "Created", line: "create", isForeign: true, compose: composeNewHost,
		fields: func(*ordering, *orderItem) []field { return []field{addresses} },
	}, {
		kind: kind, verb: "update", title: "Change a host", subtitle: "It changes for every name that uses it.",
		action: "Change", done: "Changed", line: "update", isEdit: true, compose: composeHostUpdate,
		fields: func(o *ordering, i *orderItem) []field {
			have := addresses
			have.Value = strings.Join(asTexts(i.host.Addresses), " ")
			name := field{Name: "new", Label: "Host name", Kind: fieldHost, Value: i.name, Required: true, Mono: true}
			return slices.Concat([]field{name, have}, o.dsChoiceFieldsOfHost(i.host), []field{clientStatusField(kind, i.statuses)})
		},
	}, {
		kind: kind, verb: "delete", title: "Delete a host",
		subtitle: "It can be deleted only when no name uses it.", action: "Delete", done: "Deleted", line: "delete",
		compose: func(o *ordering, i *orderItem) error {
			o.composeRemoval(i, &eppxml.HostDelete{Name: i.name})
			return nil
		},
	}}
}

// composeRemoval gives the item the command that deletes a host or a contact.
func (o *ordering) composeRemoval(i *orderItem, body eppxml.Body) {
	i.body, o.next = body, pathTo(o.kind.String()+"s")
	i.identity = string(i.roid)
	i.shows(stateRow, "Exists", "Deleted")
}

func (o *ordering) parseAddresses() ([]string, error) {
	words := splitWords(o.value("addresses"))
	for i, word := range words {
		addr, err := netip.ParseAddr(word)
		if err != nil {
			return nil, invalid("addresses", "“"+word+"” is no IP address. Write one such as 192.0.2.1 or 2001:db8::1")
		}
		words[i] = addr.String()
	}
	return words, nil
}

func composeNewHost(o *ordering, i *orderItem) error {
	addresses, err := o.parseAddresses()
	if i.tld == nil && len(addresses) > 0 {
		return invalid("addresses", "Leave the addresses empty: "+i.name+" is outside this registry, so the DNS finds them elsewhere")
	}
	i.body, i.flags = &eppxml.HostCreate{Name: i.name, Addrs: orders.Addresses(addresses)}, flagEach("--ip", addresses)
	i.shows("Host", "", i.name)
	i.showsList("Addresses", nil, addresses)
	return err
}

// changeLocks compares the client statuses of a host or a contact with those ticked in the form,
// and returns the statuses to add and to remove. It also records them in the item's preview and
// flags.
func (o *ordering) changeLocks(i *orderItem) (add, remove []eppxml.Status) {
	added, removed := i.showsList("Locks", orders.ClientStatuses(o.kind, i.statuses), o.values("status"))
	i.flags = slices.Concat(i.flags, flagEach("--add-status", added), flagEach("--rem-status", removed))
	return eppxml.StatusesOf(added), eppxml.StatusesOf(removed)
}

func composeHostUpdate(o *ordering, i *orderItem) error {
	name := registry.DomainName(o.value("new"))
	want, err := o.parseAddresses()
	added, removed := i.showsList("Addresses", asTexts(i.host.Addresses), want)
	update := &eppxml.HostUpdate{Name: i.name, Add: &eppxml.HostAddRem{Addrs: orders.Addresses(added)}, Rem: &eppxml.HostAddRem{Addrs: orders.Addresses(removed)}}
	i.body, i.flags = update, append(flagEach("--add-addr", added), flagEach("--rem-addr", removed)...)
	update.Add.Statuses, update.Rem.Statuses = o.changeLocks(i)
	if name != i.host.Name {
		update.NewName, i.flags, o.next = string(name), append(i.flags, "--new-name", string(name)), pathTo("hosts", string(name))
		i.shows("Host name", i.name, string(name))
	}
	if len(added) > 0 || update.NewName != "" {
		return cmp.Or(err, o.requireDSChoiceOfHost(i.host))
	}
	return err
}
