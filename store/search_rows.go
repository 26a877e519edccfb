package store

import (
	"bytes"
	"net/netip"
	"slices"
	"strings"

	"cadastre/registry"
)

// Indexes for searches.
const (
	tableAddress     table = 0x35 // address → hosts and domains whose glue it is
	tableAttributeOf table = 0x36 // name server that is an attribute → domains
	tableContactName table = 0x37 // whose contact, folded name → contact
)

// What has an address: marks before the name in tableAddress.
const (
	addressOfHost   = 'h'
	addressOfDomain = 'd' // by a host attribute
)

// ContactNames are the names or ids of some contacts, among which one searches.
type ContactNames string

// NamesWithConsent are those of all contacts that say the same about showing them.
func NamesWithConsent(c registry.Consent) ContactNames { return ContactNames(rune(c)) }

// NamesSponsoredBy are those of a registrar's contacts.
func NamesSponsoredBy(id registry.RegistrarID) ContactNames {
	return ContactNames(id) + ContactNames(rune(separator))
}

// IDsSponsoredBy are the ids of a registrar's contacts, in the place of their names.
func IDsSponsoredBy(id registry.RegistrarID) ContactNames {
	return ContactNames(id) + ContactNames(rune(separator+1))
}

// EachHostOfAddress calls fn for the host objects that have the address and come after the given one, by
// name, until it returns false.
func (tx *ReadTx) EachHostOfAddress(addr netip.Addr, after string, fn func(registry.DomainName) bool) {
	tx.eachNameIn(addressKey(addr, addressOfHost, ""), after, fn)
}

// EachDomainOfAddress is EachHostOfAddress for domains with a host attribute that has the address.
func (tx *ReadTx) EachDomainOfAddress(addr netip.Addr, after string, fn func(registry.DomainName) bool) {
	tx.eachNameIn(addressKey(addr, addressOfDomain, ""), after, fn)
}

// EachDelegatedTo calls fn for the domains that are delegated to the name server and come after the given
// one: first those that name the host object, then those that have it as an attribute, each by name and
// until fn returns false.
func (tx *ReadTx) EachDelegatedTo(server registry.DomainName, after string, fn func(registry.DomainName) bool) {
	tx.eachServerUser(tableHostUse, server, after, fn)
	tx.eachServerUser(tableAttributeOf, server, after, fn)
}

// eachNameIn calls fn for what follows the prefix in keys.
func (tx *ReadTx) eachNameIn(prefix key, after string, fn func(registry.DomainName) bool) {
	var start key
	if after != "" {
		start = append(slices.Clone(prefix).tail(after), 0)
	}
	tx.scan(prefix, start, func(rest, _ []byte) bool { return fn(registry.DomainName(rest)) })
}

// EachNameServerFrom calls fn for the name servers that domains are delegated to and whose names begin
// with prefix, by name, until it returns false: first those that are objects, then attributes.
func (tx *ReadTx) EachNameServerFrom(prefix string, fn func(registry.DomainName) bool) {
	for _, t := range []table{tableHostUse, tableAttributeOf} {
		var start key
		for {
			server, found := "", false
			tx.scan(t.key().tail(prefix), start, func(rest, _ []byte) bool {
				name, _, _ := bytes.Cut(rest, []byte{separator})
				server, found = prefix+string(name), true
				return false
			})
			if !found {
				break
			}
			if !fn(registry.DomainName(server)) {
				return
			}
			start = t.key().tail(server).bytes([]byte{separator + 1}) // past all domains of this one
		}
	}
}

// EachContactNamed calls fn for the contacts whose folded names begin with prefix and come after the
// given place, by name, until it returns false. A place is a name, a zero octet and an id.
func (tx *ReadTx) EachContactNamed(among ContactNames, prefix, after string, fn func(place string, id registry.ContactID) bool) {
	var start key
	if after >= prefix && after != "" {
		start = append(tableContactName.key().tail(string(among)).tail(after), 0)
	}
	tx.scan(tableContactName.key().tail(string(among)).tail(prefix), start, func(rest, _ []byte) bool {
		place := prefix + string(rest)
		return fn(place, registry.ContactID(place[strings.LastIndexByte(place, separator)+1:]))
	})
}

// EachContactFrom calls fn for the contacts whose ids begin with prefix and come after the given one, by
// id, until it returns false. Ids are in the form in which they are compared.
func (tx *ReadTx) EachContactFrom(prefix, after string, fn func(*registry.Contact) bool) {
	var start key
	if after >= prefix && after != "" {
		start = append(tableContact.key().tail(after), 0)
	}
	tx.scan(tableContact.key().tail(prefix), start, func(_, value []byte) bool { return fn(decodeContact(value)) })
}

func addressKey(addr netip.Addr, mark byte, name string) key {
	octets := addr.As16()
	return tableAddress.key().bytes(octets[:]).bytes([]byte{mark}).tail(name)
}

// hostSearchKeys returns the rows by which searches find a host.
func hostSearchKeys(h *registry.Host) []key {
	if h == nil {
		return nil
	}
	keys := make([]key, 0, len(h.Addresses))
	for _, addr := range h.Addresses {
		keys = append(keys, addressKey(addr, addressOfHost, string(h.Name)))
	}
	return keys
}

// domainSearchKeys returns the rows by which searches find a domain whose name servers are attributes;
// others are found by their hosts.
func domainSearchKeys(d *registry.Domain) []key {
	if d == nil {
		return nil
	}
	var keys []key
	for i := range d.HostAttributes {
		keys = append(keys, tableAttributeOf.key().str(string(d.HostAttributes[i].Name)).tail(string(d.Name)))
		for _, addr := range d.HostAttributes[i].Addresses {
			keys = appendNewKey(keys, addressKey(addr, addressOfDomain, string(d.Name)))
		}
	}
	return keys
}

// contactSearchKeys returns the rows by which searches find a contact.
func (tx *ReadTx) contactSearchKeys(c *registry.Contact) []key {
	if c == nil {
		return nil
	}
	keys := []key{tableContactName.key().tail(string(IDsSponsoredBy(c.Sponsor))).tail(c.ID.Key())}
	return slices.Concat(keys, contactNameKeys(c, tx.SearchNamesOf(c)), tx.contactAddressKeys(c), tx.contactValueKeys(c))
}

// moveSearchRows replaces the rows by which searches find an object, where they differ.
func (tx *Tx) moveSearchRows(before, after []key) {
	if len(before)+len(after) == 0 {
		return
	}
	for _, k := range before {
		if !slices.ContainsFunc(after, func(other key) bool { return bytes.Equal(k, other) }) {
			tx.del(k)
		}
	}
	for _, k := range after {
		if !slices.ContainsFunc(before, func(other key) bool { return bytes.Equal(k, other) }) {
			tx.set(k, nil)
		}
	}
}
