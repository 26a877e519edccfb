package store

import (
	"hash/crc32"

	"cadastre/registry"
)

// changedBits is the number of bits in Past.changed. After a day with 100 000 changes, one in forty
// unchanged objects shares a bit with a changed object, and has its history read in vain.
const changedBits = 1 << 22

// isUnchanged reports whether an existing object was certainly the same at the instant. Without
// this shortcut, a walk over all objects would spend four fifths of its time in the histories of
// unchanged objects.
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
	p.knowsChanged = p.eachEntrySince(func(_ uint64, changes []Change) bool {
		for i := range changes {
			mark(changes[i].ROID, nil)
		}
		return true
	})
	if p.knowsChanged {
		p.eachMadeSince(mark)
	}
}

// eachEntrySince calls fn with the changes of each log entry since the instant, the latest entry
// first. The changes have only their ROID and place. isComplete is false if fn returned false, or
// if some changes since the instant may not have been recorded.
func (p *Past) eachEntrySince(fn func(index uint64, changes []Change) bool) (isComplete bool) {
	// Only an entry from before the instant shows that changes were noted all the time since.
	p.tx.scanBack(tableChanges.key(), nil, func(rest, value []byte) bool {
		if len(value) == 0 { // from before registry.LevelAuditIndex
			return false
		}
		var entry entryChanges
		readRow("changes", value, &entry, entryChangesFields)
		isComplete = entry.at.Before(p.before)
		return !isComplete && fn(decodeUint("changes", rest), entry.changes)
	})
	return isComplete
}

// eachMadeSince calls fn with the first version of each object that may have been made since the
// instant, until fn returns false.
func (p *Past) eachMadeSince(fn func(registry.ROID, *Version) bool) {
	goesOn := true
	p.tx.scan(tableVersions.key(), tableVersions.key().uint(p.sure+1), func(_, value []byte) bool {
		eachFirstVersion(value, func(roid registry.ROID, v *Version) bool {
			goesOn = fn(roid, v)
			return goesOn
		})
		return goesOn
	})
}
