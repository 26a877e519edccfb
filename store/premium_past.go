package store

import (
	"time"

	"cadastre/registry"
)

// tablePremiumChanges maps a TLD and a day, given as the midnight at its start, to the number of
// entries by which the list of premium names grew on that day. A negative number is stored in two's
// complement.
const tablePremiumChanges table = 0x45

func premiumChangesKey(tld registry.DomainName, at time.Time) key {
	return tablePremiumChanges.key().str(string(tld)).uint(uint64(at.Truncate(24 * time.Hour).UnixMilli()))
}

// recordPremium counts a label that is about to enter or leave the list, from
// registry.LevelWholeDeposits on.
func (tx *Tx) recordPremium(tld registry.DomainName, label string, isListed bool) {
	if tx.FeatureLevel() < registry.LevelWholeDeposits || tx.has(tablePremium.key().str(string(tld)).tail(label)) == isListed {
		return
	}
	k := premiumChangesKey(tld, tx.Now())
	growth := int64(-1)
	if isListed {
		growth = 1
	}
	if value, found := tx.get(k); found {
		growth += int64(decodeUint("changes of premium names", value))
	}
	tx.set(k, key{}.uint(uint64(growth)))
}

// CountPremiumNames returns how many entries the TLD's list had at a midnight, or has now for the zero
// time.
func (tx *ReadTx) CountPremiumNames(tld registry.DomainName, midnight time.Time) uint64 {
	var count int64
	tx.scan(tablePremium.key().str(string(tld)), nil, func(_, _ []byte) bool { count++; return true })
	if !midnight.IsZero() {
		tx.scan(tablePremiumChanges.key().str(string(tld)), premiumChangesKey(tld, midnight), func(_, value []byte) bool {
			count -= int64(decodeUint("changes of premium names", value))
			return true
		})
	}
	return uint64(max(count, 0))
}
