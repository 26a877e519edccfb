package store

import "cadastre/registry"

// variantKey is the prefix of the names under a TLD that are variants of each other.
func variantKey(tld registry.DomainName, common string) key {
	return tableVariant.key().str(string(tld)).str(common)
}

// RegisteredVariants returns up to limit other names registered under the TLD that have the
// same key as the name.
func (tx *ReadTx) RegisteredVariants(tld, name registry.DomainName, common string, limit int) []registry.DomainName {
	var names []registry.DomainName
	// An ASCII label is its own key, so that it has no row.
	if plain := registry.DomainName(common) + "." + tld; plain != name && tx.HasDomain(plain) {
		names = append(names, plain)
	}
	tx.scan(variantKey(tld, common), nil, func(rest, _ []byte) bool {
		if other := registry.DomainName(rest); other != name {
			names = append(names, other)
		}
		return len(names) < limit
	})
	return names
}

// HasAppliedIDNs says whether an application for an internationalised name under the TLD is not decided.
func (tx *ReadTx) HasAppliedIDNs(tld registry.DomainName) bool {
	return tx.counted(appliedIDNsKey(tld)) > 0
}

// HasIDNs says whether any internationalised name is registered under the TLD.
func (tx *ReadTx) HasIDNs(tld registry.DomainName) bool {
	return tx.anyRow(tableVariant.key().str(string(tld)))
}
