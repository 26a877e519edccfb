package store

import (
	"bytes"
	"slices"

	"cadastre/registry"
)

// attributeUseMark begins the names in tableHostUse that stand for the superordinate domain
// of host attributes; no name of a host begins with it.
const attributeUseMark = "@"

func attributeUseKey(superordinate registry.DomainName) key {
	return tableHostUse.key().str(attributeUseMark + string(superordinate))
}

// appendNewKey appends k unless it is there.
func appendNewKey(keys []key, k key) []key {
	if slices.ContainsFunc(keys, func(have key) bool { return bytes.Equal(have, k) }) {
		return keys
	}
	return append(keys, k)
}

// EachAttributeUser calls fn for every domain that has the name server as an attribute, by name, until it returns false.
func (tx *ReadTx) EachAttributeUser(server registry.DomainName, fn func(registry.DomainName) bool) {
	tx.eachServerUser(tableAttributeOf, server, "", fn)
}

// HasAttributeUser reports whether a domain has the name server as an attribute.
func (tx *ReadTx) HasAttributeUser(server registry.DomainName) bool {
	return tx.anyRow(tableAttributeOf.key().str(string(server)))
}

// EachAttributeUserBelow calls fn for every other domain of the TLD that has a host attribute in or below
// superordinate, by name, until it returns false.
func (tx *ReadTx) EachAttributeUserBelow(superordinate registry.DomainName, fn func(registry.DomainName) bool) {
	tx.scan(attributeUseKey(superordinate), nil, func(rest, _ []byte) bool {
		return fn(registry.DomainName(rest))
	})
}
