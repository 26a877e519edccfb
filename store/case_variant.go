package store

import (
	"cadastre/registry"
	"cadastre/registry/idn"
)

// tableCaseVariant is the variantIndex of the names in open cases.
const tableCaseVariant table = 0x59

// CaseVariantKey returns the variant key under which a name of an open case is indexed, or "".
func (tx *ReadTx) CaseVariantKey(name registry.DomainName) string {
	return variantIndex(tableCaseVariant).get(tx, name.Parent(), name.FirstLabel())
}

// PutCaseVariantKey sets what CaseVariantKey returns until the name leaves its last case.
func (tx *Tx) PutCaseVariantKey(name registry.DomainName, common string) {
	variantIndex(tableCaseVariant).put(tx, name.Parent(), name.FirstLabel(), common)
}

// VariantsInCases returns up to limit internationalised names of open cases that have the variant key.
func (tx *ReadTx) VariantsInCases(tld registry.DomainName, common string, limit int) (names []registry.DomainName) {
	tx.scan(variantIndex(tableCaseVariant).labelsOfKey(tld, common), nil, func(label, _ []byte) bool {
		names = append(names, registry.DomainName(label)+"."+tld)
		return len(names) < limit
	})
	return names
}

// EachCaseVariant is EachReservedVariant for the names in open cases.
func (tx *ReadTx) EachCaseVariant(tld registry.DomainName, fn func(label string, isPaired bool) bool) {
	variantIndex(tableCaseVariant).each(tx, tld, fn)
}

// EachIDNInCases calls fn for the internationalised names of all TLDs that are in open cases, once
// for each case of a name, until fn returns false. It begins after the name after.
func (tx *ReadTx) EachIDNInCases(after registry.DomainName, fn func(registry.DomainName) bool) {
	var start key
	if after != "" {
		start = append(tableNameCase.key().tail(string(after)), separator+1)
	}
	tx.scan(tableNameCase.key().tail(idn.Prefix), start, func(rest, _ []byte) bool {
		end, _ := cutKey("name in a case", rest)
		return fn(registry.DomainName(idn.Prefix + end))
	})
}

// HasIDNsInCases reports whether EachIDNInCases finds any.
func (tx *ReadTx) HasIDNsInCases() bool { return tx.anyRow(tableNameCase.key().tail(idn.Prefix)) }

// forgetCaseVariant takes a name out of the index if it has left its last case.
func (tx *Tx) forgetCaseVariant(name registry.DomainName) {
	if idn.HasPrefix(name.FirstLabel()) && !tx.anyRow(tableNameCase.key().str(string(name))) {
		tx.PutCaseVariantKey(name, "")
	}
}
