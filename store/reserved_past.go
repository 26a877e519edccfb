package store

import (
	"bytes"
	"iter"
	"time"

	"cadastre/registry"
)

// tableReservedWas: TLD, label, midnight before a change → whether the label was on the list of
// reserved ones at that midnight.
const tableReservedWas table = 0xc3

// recordReserved keeps what held for a label when the day began, before it becomes reserved or not,
// from registry.LevelReservedHistory on.
func (tx *Tx) recordReserved(tld registry.DomainName, label string, becomes bool) {
	if tx.FeatureLevel() < registry.LevelReservedHistory || tx.IsReserved(tld, label) == becomes {
		return
	}
	k := tableReservedWas.key().str(string(tld)).str(label).uint(uint64(tx.Now().Truncate(24 * time.Hour).UnixMilli()))
	switch {
	case tx.has(k):
	case becomes:
		tx.set(k, []byte{0})
	default:
		tx.set(k, []byte{1})
	}
}

// EachReserved calls fn for the labels after the given one that were on the TLD's list, in order,
// until it returns false. The instant must be a midnight.
func (p *Past) EachReserved(tld registry.DomainName, after string, fn func(label string) bool) {
	next, stop := iter.Pull(func(yield func(string) bool) { p.tx.EachReserved(tld, after, yield) })
	defer stop()
	listed, more := next()
	for changed, was := range p.changedLabels(tld, after) {
		for ; more && listed <= changed; listed, more = next() {
			if listed != changed && !fn(listed) {
				return
			}
		}
		if was && !fn(changed) {
			return
		}
	}
	for more && fn(listed) {
		listed, more = next()
	}
}

// changedLabels yields the labels that came or went since, with whether they were reserved.
func (p *Past) changedLabels(tld registry.DomainName, after string) iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		p.tx.scan(tableReservedWas.key().str(string(tld)), nil, func(rest, value []byte) bool {
			label, day, _ := bytes.Cut(rest, []byte{separator})
			if string(label) <= after || int64(decodeUint("reserved label", day)) < p.before.UnixMilli() {
				return true
			}
			after = string(label)
			return yield(after, bytes.Equal(value, []byte{1}))
		})
	}
}
