package store

import "cadastre/registry"

// EachDomain calls fn for the registered domains, by name, until it returns false.
func (tx *ReadTx) EachDomain(fn func(*registry.Domain) bool) {
	tx.scan(tableDomain.key(), nil, func(_, value []byte) bool { return fn(decodeDomain(value)) })
}

// EachHost calls fn for the host objects, by name, until it returns false.
func (tx *ReadTx) EachHost(fn func(*registry.Host) bool) {
	tx.scan(tableHost.key(), nil, func(_, value []byte) bool { return fn(decodeHost(value)) })
}
