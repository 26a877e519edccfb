package store

import (
	"encoding/binary"

	"cadastre/registry"
)

// tableRemovedNames counts the names that left the register. The names that were added are known
// from the ledger, so a create writes nothing here. A row without a TLD marks the month in which
// the counting began.
const tableRemovedNames table = 0x5f // month, TLD → count

func removedNamesKey(month registry.Month) key { return tableRemovedNames.key().uint32(uint32(month)) }

// countRemoval counts the removal of a domain, unless its name was only requested and never
// registered.
func (tx *Tx) countRemoval(d *registry.Domain) {
	if tx.FeatureLevel() >= registry.LevelRemovedNames && d.WasRegistered() {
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

// checkedRemovalMonths is the number of months whose counts are checked, which are the months that
// the overview shows. Earlier counts are not checked, so that the check does not take longer as the
// registry ages.
const checkedRemovalMonths = 12

// removedNames counts the removals again from the history of the domains that lost their names.
func (c *counterCheck) removedNames() {
	first := registry.MonthOf(c.tx.Now()).Add(1 - checkedRemovalMonths)
	actual := map[string]uint64{}
	var firstEntry uint64 // this entry is read whole, since its rows are ordered by name and not by time
	c.tx.scanBack(tableEndedName.key(), nil, func(rest, _ []byte) bool {
		entry := decodeUint("ended name", rest[:8])
		_, roid := cutKey("ended name", skipBytes(rest, 8+1))
		if registry.ObjectKind(rest[8]) != registry.KindDomain {
			return c.next()
		}
		var end *Version
		c.tx.VersionsBack(registry.ROID(roid), entry+1, 0, func(v *Version) bool {
			if v.Deleted {
				end = v
			} else if d := v.Domain(); end != nil && registry.MonthOf(end.At) >= first && d.WasRegistered() {
				actual[string(removedNamesKey(registry.MonthOf(end.At)).tail(string(d.TLD)))]++
			}
			return v.Deleted
		})
		if end != nil && registry.MonthOf(end.At) < first {
			firstEntry = max(firstEntry, entry)
		}
		return c.next() && entry >= firstEntry
	})
	c.tx.scan(tableRemovedNames.key(), removedNamesKey(first), func(rest, _ []byte) bool {
		if len(rest) > 4 { // skip the row that marks the beginning of the counting
			// so that a stored count without any removals is compared too
			actual[string(tableRemovedNames.key().bytes(rest))] += 0
		}
		return c.next()
	})
	c.compareTables(actual, func(k string) string {
		return "names deleted under ." + k[1+4:] + " in " + registry.Month(binary.BigEndian.Uint32([]byte(k[1:]))).String()
	})
}
