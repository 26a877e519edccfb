package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// Whoever holds the domain above a name server decides where that server points. So a waiting
// command that names a server also records the registration above it, and compares that
// registration when the command takes effect.

// NameAbove returns the registrable name that a name server is in or below. It reports false for a
// server outside the TLDs of this registry.
func NameAbove(tx *store.ReadTx, server registry.DomainName) (registry.DomainName, bool) {
	tld, inside := tx.TLDOf(server)
	if !inside {
		return "", false
	}
	return server.AncestorWithLabels(tld.Name.Labels() + 1), true
}

// domainAbove returns the domain that a name server is in or below.
func domainAbove(tx *store.ReadTx, server registry.DomainName) (*registry.Domain, bool) {
	name, inside := NameAbove(tx, server)
	if !inside {
		return nil, false
	}
	return tx.Domain(name)
}
