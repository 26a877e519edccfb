package store

import (
	"bytes"
	"hash/maphash"
	"slices"

	"cadastre/registry"
)

// IndexMismatch is an index row that should be there and is not, or that no object accounts for.
type IndexMismatch struct {
	// Index says what the index is for, such as "due domains".
	Index string
	// Kind and Key name the object of the row. Kind is zero for an allocation token.
	Kind      registry.ObjectKind
	Key       string
	IsMissing bool
}

// IndexOfSubordinateHosts is the name of the index that leads from a domain to the hosts below it.
const IndexOfSubordinateHosts = "hosts by parent domain"

// index describes a table whose rows follow from objects.
type index struct {
	table table
	name  string
	// object returns the object that a row, given without its table, belongs to.
	object func(rest []byte) (registry.ObjectKind, string)
}

// indexes lists the tables that VerifyIndexes compares with their objects.
func indexes() []index {
	last := func(kind registry.ObjectKind) func([]byte) (registry.ObjectKind, string) {
		return func(rest []byte) (registry.ObjectKind, string) {
			return kind, string(rest[bytes.LastIndexAny(rest, "\x00\x01")+1:])
		}
	}
	afterTime := func(kind registry.ObjectKind) func([]byte) (registry.ObjectKind, string) {
		return func(rest []byte) (registry.ObjectKind, string) { return kind, string(skipBytes(rest, 8)) }
	}
	return []index{
		{tableContactUse, "domains by contact", last(registry.KindDomain)},
		{tableHostUse, "domains by name server", last(registry.KindDomain)},
		{tableAttributeOf, "domains by host attribute", last(registry.KindDomain)},
		{tableVariant, "variants of names", last(registry.KindDomain)},
		{tableSubordinate, IndexOfSubordinateHosts, last(registry.KindHost)},
		{tableContactName, "contacts by name", last(registry.KindContact)},
		{tableOrgContact, "organisations by contact", last(registry.KindOrg)},
		{tableApplicationName, "applications by name", last(registry.KindApplication)},
		{tableLockedUse, "locked domains by host and contact", last(registry.KindDomain)},
		{tableDue, "due domains", afterTime(registry.KindDomain)},
		{tableDueContact, "due contacts", afterTime(registry.KindContact)},
		{tableDueMaint, "due maintenance", afterTime(registry.KindMaintenance)},
		{tableSponsored, "domains by registrar", func(rest []byte) (registry.ObjectKind, string) {
			return registry.KindDomain, string(skipBytes(afterSeparator(rest), placeOctets))
		}},
		{tableAddress, "name servers by address", objectOfAddressRow},
		{tableOrgUse, "objects by organisation", func(rest []byte) (registry.ObjectKind, string) {
			if rest = afterSeparator(afterSeparator(rest)); len(rest) > 0 {
				return registry.ObjectKind(rest[0]), string(rest[1:])
			}
			return registry.KindOrg, ""
		}},
		{tableAllocationTokenName, "allocation tokens by name", func(rest []byte) (registry.ObjectKind, string) {
			return 0, string(afterSeparator(rest))
		}},
	}
}

func objectOfAddressRow(rest []byte) (registry.ObjectKind, string) {
	const addressBytes = 16
	kind := registry.KindHost
	if len(rest) > addressBytes && rest[addressBytes] == addressOfDomain {
		kind = registry.KindDomain
	}
	return kind, string(skipBytes(rest, addressBytes+1))
}

func skipBytes(b []byte, n int) []byte { return b[min(n, len(b)):] }

func afterSeparator(b []byte) []byte {
	_, after, _ := bytes.Cut(b, []byte{separator})
	return after
}

// indexedTable is a table of objects, with the index rows that one of its rows accounts for.
type indexedTable struct {
	table table
	kind  registry.ObjectKind
	keys  func(rest, value []byte) []key
}

func (tx *ReadTx) indexedTables() []indexedTable {
	return []indexedTable{
		{tableDomain, registry.KindDomain, func(_, value []byte) []key {
			d := decodeDomain(value)
			keys := slices.Concat(domainIndexKeys(d), domainSearchKeys(d), lockedUseKeys(d), []key{sponsoredKey(d)})
			return slices.DeleteFunc(keys, func(k key) bool { return table(k[0]) == tableDue && tx.standsParked(k, Due{Domain: d.Name}) })
		}},
		{tableHost, registry.KindHost, func(_, value []byte) []key {
			h := decodeHost(value)
			keys := append(hostOrgKeys(h), hostSearchKeys(h)...)
			if h.Superordinate != "" {
				keys = append(keys, tableSubordinate.key().str(string(h.Superordinate)).tail(string(h.Name)))
			}
			return keys
		}},
		{tableContact, registry.KindContact, func(_, value []byte) []key {
			c := decodeContact(value)
			keys := append(contactOrgKeys(c), tx.contactSearchKeys(c)...)
			if at := c.NextDueAt(); !at.IsZero() && !tx.standsParked(dueContactKey(at, c.ID), Due{Contact: c.ID}) {
				keys = append(keys, dueContactKey(at, c.ID))
			}
			return keys
		}},
		{tableOrg, registry.KindOrg, func(_, value []byte) []key { return orgIndexKeys(decodeOrg(value)) }},
		{tableApplication, registry.KindApplication, func(id, value []byte) []key {
			a := decodeApplication(string(id), value)
			return []key{tableApplicationName.key().str(string(a.Domain.Name)).tail(a.ID)}
		}},
		{tableMaintenance, registry.KindMaintenance, func(_, value []byte) []key {
			m := decodeMaintenance(value)
			return []key{dueMaintenanceKey(m.NextDueAt(), m.ID)}
		}},
		{tableAllocationToken, 0, func(sha256, value []byte) []key {
			if t := decodeAllocationToken(sha256, value); t.Name != "" {
				return []key{tableAllocationTokenName.key().str(string(t.Name)).bytes(t.SHA256)}
			}
			return nil
		}},
	}
}

// VerifyIndexes compares the indexes with the objects in both directions. It calls next for each
// row that it reads, and stops when that returns false.
//
// It needs no memory for rows, and on a sound state no look-ups: it sums up hashes of the keys that
// the objects account for and of those that are there. Only an index whose sums differ is searched.
func (tx *ReadTx) VerifyIndexes(next func() bool, report func(IndexMismatch)) {
	seed, objects := maphash.MakeSeed(), tx.indexedTables()
	var sums [lastTable + 1]uint64
	tx.eachExpectedIndexRow(objects, next, func(k key) { sums[k[0]] += maphash.Bytes(seed, k[1:]) })
	for _, in := range indexes() {
		if in.table == tableSponsored && !tx.HasNamesByRegistrar() || in.table == tableLockedUse && !tx.hasLockedUses() {
			continue
		}
		tx.scan(in.table.key(), nil, func(rest, _ []byte) bool {
			sums[in.table] -= maphash.Bytes(seed, rest)
			return next()
		})
		if sums[in.table] != 0 && next() {
			tx.searchIndex(in, objects, next, report)
		}
	}
}

// eachExpectedIndexRow calls fn once for each index row that an object accounts for.
func (tx *ReadTx) eachExpectedIndexRow(objects []indexedTable, next func() bool, fn func(key)) {
	for _, o := range objects {
		tx.scan(o.table.key(), nil, func(rest, value []byte) bool {
			keys := o.keys(rest, value)
			for i, k := range keys {
				if !containsKey(keys[:i], k) { // a contact can have several roles
					fn(k)
				}
			}
			return next()
		})
	}
}

func containsKey(keys []key, k key) bool {
	return slices.ContainsFunc(keys, func(other key) bool { return bytes.Equal(other, k) })
}

// searchIndex reports the rows in which an index differs from the objects.
func (tx *ReadTx) searchIndex(in index, objects []indexedTable, next func() bool, report func(IndexMismatch)) {
	tx.eachExpectedIndexRow(objects, next, func(k key) {
		if table(k[0]) == in.table && !tx.has(k) {
			kind, name := in.object(k[1:])
			report(IndexMismatch{Index: in.name, Kind: kind, Key: name, IsMissing: true})
		}
	})
	tx.scan(in.table.key(), nil, func(rest, _ []byte) bool {
		kind, name := in.object(rest)
		isExpected := slices.ContainsFunc(objects, func(o indexedTable) bool {
			if o.kind != kind {
				return false
			}
			value, found := tx.get(o.table.key().tail(name))
			return found && containsKey(o.keys([]byte(name), value), in.table.key().bytes(rest))
		})
		if !isExpected {
			report(IndexMismatch{Index: in.name, Kind: kind, Key: name})
		}
		return next()
	})
}
