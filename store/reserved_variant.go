package store

import "cadastre/registry"

// tableReservedVariant is the variantIndex of reserved lists.
const tableReservedVariant table = 0x5d

// ReservedVariantKey returns the variant key under which a label of the TLD's list is indexed, or "".
func (tx *ReadTx) ReservedVariantKey(tld registry.DomainName, label string) string {
	return variantIndex(tableReservedVariant).get(tx, tld, label)
}

// PutReservedVariantKey sets what ReservedVariantKey returns.
func (tx *Tx) PutReservedVariantKey(tld registry.DomainName, label, common string) {
	variantIndex(tableReservedVariant).put(tx, tld, label, common)
}

// ReservedVariantClass returns the strictest class of the internationalised labels on the TLD's list
// that have the variant key.
func (tx *ReadTx) ReservedVariantClass(tld registry.DomainName, common string) (class registry.ReservedClass) {
	tx.scan(variantIndex(tableReservedVariant).labelsOfKey(tld, common), nil, func(label, _ []byte) bool {
		class = max(class, tx.ReservedClass(tld, string(label)))
		return class != registry.ClassBlocked
	})
	return class
}

// EachReservedVariant calls fn for the rows of both directions of a TLD's index, until it returns false.
// isPaired reports whether the other direction says the same.
func (tx *ReadTx) EachReservedVariant(tld registry.DomainName, fn func(label string, isPaired bool) bool) {
	variantIndex(tableReservedVariant).each(tx, tld, fn)
}
