package store

import (
	"maps"
	"slices"
	"strings"

	"cadastre/registry"
)

// Names that wait for publication, the dirty names, are kept in memory (dirtyNames) up to
// maxDirtyInMemory. Further names, such as those of an import, form the backlog, which has a row on
// disk for each. A name is in only one of the two places, and stays there until it is clean.
const (
	tableBacklog      table = 0x1b // zone, owner → the index since which it is dirty
	tableBacklogCount table = 0x1c // zone → its rows in tableBacklog, if it has any
)

// maxDirtyInMemory limits the dirty names in memory. It is what registrars change in some seconds
// at full load, and takes about 10 MB. It is part of the rules of the state, because it decides
// which rows are written.
const maxDirtyInMemory = 50_000

// maxDirtyBeforeBulk is how many names may wait in memory before the names of an import begin a
// backlog. A registrar's change waits behind that many names for about a second. Like
// maxDirtyInMemory, it is part of the rules of the state.
const maxDirtyBeforeBulk = 2000

func backlogKey(tld, owner registry.DomainName) key {
	return tableBacklog.key().str(string(tld)).tail(string(owner))
}

// CountBacklog returns how many names of the zone wait on disk.
func (tx *ReadTx) CountBacklog(tld registry.DomainName) uint64 {
	return tx.uintOrZero(tableBacklogCount.key().tail(string(tld)), "size of a backlog")
}

// HasBacklog reports whether so many names of the zone wait for publication that some wait on disk.
func (tx *ReadTx) HasBacklog(tld registry.DomainName) bool { return tx.CountBacklog(tld) > 0 }

func (tx *Tx) setBacklogCount(tld registry.DomainName, count uint64) {
	k := tableBacklogCount.key().tail(string(tld))
	if count == 0 {
		tx.del(k)
	} else {
		tx.set(k, uintRow(count))
		tx.cache.dirty.hadBacklog.Store(true)
	}
}

// backlogged returns the index since which an owner in the backlog is dirty.
func (tx *ReadTx) backlogged(tld, owner registry.DomainName) (since uint64, found bool) {
	if tx.CountBacklog(tld) == 0 {
		return 0, false
	}
	value, found := tx.get(backlogKey(tld, owner))
	if !found {
		return 0, false
	}
	return decodeUint("backlog", value), true
}

// markInBacklog marks an owner as dirty in the backlog if it belongs there, and reports whether it
// does. inMemory is its key in tableDirty.
func (tx *Tx) markInBacklog(tld, owner registry.DomainName, inMemory key) bool {
	if tx.cache.dirtyCount < maxDirtyInMemory && !tx.cache.dirty.hadBacklog.Load() {
		return false
	}
	if _, found := tx.backlogged(tld, owner); found {
		tx.set(backlogKey(tld, owner), uintRow(tx.at.Index))
		return true
	}
	if tx.cache.dirtyCount < maxDirtyInMemory || tx.FeatureLevel() < registry.LevelLargeZones || tx.has(inMemory) {
		return false
	}
	tx.addToBacklog(tld, owner)
	return true
}

// MarkDirtyInBulk is MarkDirty for a name that can wait. Unless few others wait it joins the backlog,
// which is cheaper to sign, and leaves the room in memory to the changes of registrars.
func (tx *Tx) MarkDirtyInBulk(tld, owner registry.DomainName) {
	if (tx.cache.dirtyCount < maxDirtyBeforeBulk && !tx.HasBacklog(tld)) || tx.IsDirty(tld, owner) {
		tx.MarkDirty(tld, owner)
		return
	}
	tx.addToBacklog(tld, owner)
}

func (tx *Tx) addToBacklog(tld, owner registry.DomainName) {
	tx.set(backlogKey(tld, owner), uintRow(tx.at.Index))
	tx.setBacklogCount(tld, tx.CountBacklog(tld)+1)
}

// cleanBacklog takes an owner out of the backlog unless it became dirty after readIndex.
func (tx *Tx) cleanBacklog(tld, owner registry.DomainName, readIndex uint64) {
	if since, found := tx.backlogged(tld, owner); found && since <= readIndex {
		tx.del(backlogKey(tld, owner))
		tx.setBacklogCount(tld, tx.CountBacklog(tld)-1)
	}
}

// backlog returns up to limit owners of the backlog. It begins after the owner that was cleaned
// last, and wraps around. So each owner gets its turn, and the scan need not step over the deleted
// rows before that point.
func (tx *ReadTx) backlog(tld registry.DomainName, limit int) (owners []registry.DomainName) {
	limit = int(min(uint64(limit), tx.CountBacklog(tld)))
	if limit == 0 {
		return nil
	}
	prefix := tableBacklog.key().str(string(tld))
	last := tx.dirty.lastCleaned(tld)
	tx.scan(prefix, backlogKey(tld, last), func(rest, _ []byte) bool {
		owners = append(owners, registry.DomainName(rest))
		return len(owners) < limit
	})
	if len(owners) < limit {
		tx.scan(prefix, nil, func(rest, _ []byte) bool {
			if string(rest) < string(last) {
				owners = append(owners, registry.DomainName(rest))
			}
			return string(rest) < string(last) && len(owners) < limit
		})
	}
	return owners
}

// EachInBacklog calls fn for the owners of the zone's backlog, by name and beginning at from, until
// fn returns false.
func (tx *ReadTx) EachInBacklog(tld, from registry.DomainName, fn func(owner []byte) bool) {
	tx.scan(tableBacklog.key().str(string(tld)), backlogKey(tld, from), func(rest, _ []byte) bool { return fn(rest) })
}

// EachDomainInBacklog is like EachInBacklog, but also passes each owner's domain, or nil if it has
// none. Call it only on a view.
//
// The domains come from one iterator. Single reads would use each block several times, after which
// Pebble's cache treats all blocks as hot, and searches through them whenever it needs room.
func (tx *ReadTx) EachDomainInBacklog(tld, from registry.DomainName, fn func(owner registry.DomainName, d *registry.Domain) bool) {
	tx.InOrder(func(inOrder *ReadTx) {
		tx.EachInBacklog(tld, from, func(owner []byte) bool {
			d, _ := getRow(inOrder, tableDomain.key().bytes(owner), decodeDomain)
			return fn(registry.DomainName(owner), d)
		})
	})
}

// DirtyWith is like Dirty, for a caller that picks the owners of the backlog itself: pick returns
// at most as many as it is asked for. In the result these alternate with the owners from memory, so
// that both get their turn even if only the beginning of the list is published.
func (tx *ReadTx) DirtyWith(tld registry.DomainName, limit int, pick func(limit int) []registry.DomainName) []registry.DomainName {
	prefix := string(tableDirty.key().str(string(tld)))
	var owners []registry.DomainName
	for _, k := range tx.dirty.list(prefix, limit) {
		owners = append(owners, registry.DomainName(k[len(prefix):]))
	}
	more := pick(max(limit-len(owners), limit/2))
	owners = owners[:min(len(owners), limit-len(more))]
	slices.Sort(owners)
	if len(more) == 0 {
		return owners
	}
	// Memory may be newer than the view, in which the same name is still in the backlog.
	more = slices.DeleteFunc(slices.Clone(more), func(owner registry.DomainName) bool {
		_, found := slices.BinarySearch(owners, owner)
		return found
	})
	both := min(len(owners), len(more))
	all := make([]registry.DomainName, 0, len(owners)+len(more))
	for i := range both {
		all = append(all, owners[i], more[i])
	}
	return append(append(all, owners[both:]...), more[both:]...)
}

// forgetDirty removes dirty names of a zone that is gone: up to limit from the backlog, and as many
// from memory. It reports whether there may be more.
func (tx *Tx) forgetDirty(tld registry.DomainName, limit int) (more bool) {
	left := tx.CountBacklog(tld) - uint64(tx.delSome(tableBacklog.key().str(string(tld)), limit))
	tx.setBacklogCount(tld, left)
	prefix := string(tableDirty.key().str(string(tld))[1:])
	for _, index := range slices.Sorted(maps.Keys(tx.cache.dirtyEntries)) {
		for _, name := range tx.cache.dirtyEntries[index] {
			if !strings.HasPrefix(name, prefix) {
				continue
			}
			if limit--; limit < 0 {
				return true
			}
			tx.del(tableDirty.key().tail(name))
		}
	}
	return left > 0
}
