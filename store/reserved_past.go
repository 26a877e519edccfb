package store

import (
	"bytes"
	"iter"
	"time"

	"cadastre/registry"
)

// tableReservedWas: TLD, label, midnight before a change → the registry.ReservedClass that the label
// had on the list at that midnight.
const tableReservedWas table = 0xc3

// recordReserved records the class that a label had when the day began. It is called before the
// label gets the class becomes, and does nothing below registry.LevelReservedHistory.
func (tx *Tx) recordReserved(tld registry.DomainName, label string, becomes registry.ReservedClass) {
	if tx.FeatureLevel() < registry.LevelReservedHistory {
		return
	}
	k := tableReservedWas.key().str(string(tld)).str(label).uint(uint64(tx.Now().Truncate(24 * time.Hour).UnixMilli()))
	if was := tx.ReservedClass(tld, label); was != becomes && !tx.has(k) {
		tx.set(k, []byte{byte(was)})
	}
}

// EachReserved calls fn for the labels after the given one that were on the TLD's list, in order,
// until it returns false. The instant must be a midnight.
func (p *Past) EachReserved(tld registry.DomainName, after string, fn func(registry.ReservedLabel) bool) {
	next, stop := iter.Pull(func(yield func(registry.ReservedLabel) bool) { p.tx.EachReserved(tld, after, yield) })
	defer stop()
	listed, more := next()
	for was := range p.changedLabels(tld, after) {
		for ; more && listed.Label <= was.Label; listed, more = next() {
			if listed.Label != was.Label && !fn(listed) {
				return
			}
		}
		if was.Class != registry.NotReserved && !fn(was) {
			return
		}
	}
	for more && fn(listed) {
		listed, more = next()
	}
}

// changedLabels yields the labels whose class has changed since the instant, with the class that
// they had at the instant.
func (p *Past) changedLabels(tld registry.DomainName, after string) iter.Seq[registry.ReservedLabel] {
	return func(yield func(registry.ReservedLabel) bool) {
		p.tx.scan(tableReservedWas.key().str(string(tld)), nil, func(rest, value []byte) bool {
			label, day, _ := bytes.Cut(rest, []byte{separator})
			if string(label) <= after || int64(decodeUint("reserved label", day)) < p.before.UnixMilli() {
				return true
			}
			after = string(label)
			return yield(registry.ReservedLabel{Label: after, Class: decodeReservedClass(value)})
		})
	}
}
