package store

import (
	"hash/crc32"

	"cadastre/registry"
)

// changedBits is the size of Past.changed: after a day with 100 000 changes, one in forty of the
// other objects is looked up in vain.
const changedBits = 1 << 22

// isUnchanged reports whether an existing object was certainly the same at the instant. A walk over
// all objects would otherwise spend four fifths of its time in the histories of such ones.
func (p *Past) isUnchanged(roid registry.ROID) bool {
	if p.changed == nil {
		p.findChanged()
	}
	word, bit := p.bitOf(roid)
	return p.knowsChanged && *word&bit == 0
}

func (p *Past) bitOf(roid registry.ROID) (word *uint64, bit uint64) {
	at := crc32.ChecksumIEEE([]byte(roid)) % changedBits
	return &p.changed[at/64], 1 << (at % 64)
}

func (p *Past) findChanged() {
	p.changed = make([]uint64, changedBits/64)
	mark := func(roid registry.ROID, _ *Version) bool {
		word, bit := p.bitOf(roid)
		*word |= bit
		return true
	}
	// Only an entry from before the instant shows that changes were noted all the time since.
	p.tx.scanBack(tableChanges.key(), nil, func(_, value []byte) bool {
		if len(value) == 0 { // from before registry.LevelAuditIndex
			return false
		}
		var entry entryChanges
		readRow("changes", value, &entry, entryChangesFields)
		if p.knowsChanged = entry.at.Before(p.before); p.knowsChanged {
			return false
		}
		for i := range entry.changes {
			mark(entry.changes[i].ROID, nil)
		}
		return true
	})
	p.tx.scan(tableVersions.key(), tableVersions.key().uint(p.sure+1), func(_, value []byte) bool {
		eachFirstVersion(value, mark)
		return p.knowsChanged
	})
}
