package store

import "cadastre/registry"

// tableEndedTerms counts the names that were deleted and not restored, by the month in which their
// last term ends. The ledger has the renewals; together they give the renewal rate.
const tableEndedTerms table = 0xd7 // month, TLD → count

// CountEndedTerm adds by to the count of a TLD and a month. The count never goes below zero, as it
// otherwise would for the restore of a name whose deletion was never counted.
func (tx *Tx) CountEndedTerm(tld registry.DomainName, month registry.Month, by int64) {
	k := tableEndedTerms.key().uint32(uint32(month)).tail(string(tld))
	if value, found := tx.get(k); found {
		by += int64(decodeUint("count of ended terms", value))
	}
	tx.set(k, uintRow(uint64(max(0, by))))
}

// EachEndedTerms calls fn with the count of each TLD in a month.
func (tx *ReadTx) EachEndedTerms(month registry.Month, fn func(tld registry.DomainName, count int64)) {
	tx.scan(tableEndedTerms.key().uint32(uint32(month)), nil, func(rest, value []byte) bool {
		fn(registry.DomainName(rest), int64(decodeUint("count of ended terms", value)))
		return true
	})
}
