package store

import "cadastre/registry"

// walk is walkFrom for a whole table.
func (tx *ReadTx) walk(t table, fn func(rest, value []byte) bool) { tx.walkFrom(t.key(), t.key(), fn) }

// walkFrom is like scan, but makes no copies where it can: the arguments of fn are valid only until
// fn returns.
func (tx *ReadTx) walkFrom(prefix, start key, fn func(rest, value []byte) bool) {
	switch {
	case tx.cache != nil || isArchived(table(prefix[0])):
		tx.scan(prefix, start, fn)
	case !tx.hasNoRows(prefix):
		tx.eachStoredRowIn(start, prefixEnd(prefix), func(k, value []byte) bool { return fn(k[len(prefix):], value) })
	}
}

// WalkDomains is like EachDomain, but reuses the domain and its slices for the next call of fn, so
// the caller must keep neither.
func (tx *ReadTx) WalkDomains(fn func(*registry.Domain) bool) {
	d := &registry.Domain{}
	tx.walk(tableDomain, func(_, value []byte) bool { return fn(decodeDomainInto(d, value)) })
}

func decodeDomainInto(d *registry.Domain, value []byte) *registry.Domain {
	*d = registry.Domain{Contacts: d.Contacts[:0], NameServers: d.NameServers[:0], Graces: d.Graces[:0], DS: d.DS[:0]}
	readTextRow("domain", value, d, domainFields)
	return d
}
