package store

import "cadastre/registry"

// tableRemovedNames counts the names that left the register. The ledger has those that came, so a
// create writes nothing here. A row without a TLD marks the month in which the counting began.
const tableRemovedNames table = 0x5f // month, TLD → count

func removedNamesKey(month registry.Month) key { return tableRemovedNames.key().uint32(uint32(month)) }

// countRemoval leaves out a name that was only requested.
func (tx *Tx) countRemoval(d *registry.Domain) {
	if tx.FeatureLevel() >= registry.LevelRemovedNames && !d.Statuses.Has(registry.StatusPendingCreate) {
		tx.count(removedNamesKey(registry.MonthOf(tx.Now())).tail(string(d.TLD)), 1)
	}
}

// BeginRemovedNames records that a registry which has names already starts counting in this month.
func (tx *Tx) BeginRemovedNames() {
	if tx.anyRow(tableDomain.key()) {
		tx.count(removedNamesKey(registry.MonthOf(tx.Now())), 1)
	}
}

// RemovedNames calls fn with the number of names that left each TLD in a month. It returns false
// if nothing is counted yet, or if the counting began in this month; earlier months then have no counts.
func (tx *ReadTx) RemovedNames(month registry.Month, fn func(tld registry.DomainName, count uint64)) (isWhole bool) {
	isWhole = tx.FeatureLevel() >= registry.LevelRemovedNames
	tx.scan(removedNamesKey(month), nil, func(tld, value []byte) bool {
		if len(tld) == 0 {
			isWhole = false
		} else {
			fn(registry.DomainName(tld), decodeUint("count of removed names", value))
		}
		return true
	})
	return isWhole
}

// EachNameCount calls fn with each value of NamesOf that is not zero.
func (tx *ReadTx) EachNameCount(fn func(tld registry.DomainName, registrar registry.RegistrarID, count uint64)) {
	tx.scan(tableNameCount.key(), nil, func(rest, value []byte) bool {
		tld, registrar := cutKey("count of names", rest)
		fn(registry.DomainName(tld), registry.RegistrarID(registrar), decodeUint("count of names", value))
		return true
	})
}
