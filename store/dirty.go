package store

import (
	"strings"
	"sync"
	"sync/atomic"

	"cadastre/registry"
)

// staleOrderSlack is how many keys of clean names may stay in the order beyond as many as
// are dirty, before it is made anew.
const staleOrderSlack = 1024

// dirtyNames holds the rows of tableDirty in memory. The table is a queue: its rows come
// and go, and what is deleted lies in the way of every scan until it is compacted. It is as
// long as what was changed since the last publication; see maxDirtyInMemory for a long one.
type dirtyNames struct {
	mu    sync.RWMutex
	since map[string]uint64 // row key → the index since which the name is dirty
	order []string          // the keys, oldest first; may hold some that are clean by now
	// cleaned is the owner that left each zone's backlog last; a hint that a restart forgets.
	cleaned map[registry.DomainName]registry.DomainName
	// hadBacklog is false only if no zone has a backlog, which spares every change a look for one.
	hadBacklog atomic.Bool
}

func newDirtyNames() *dirtyNames {
	return &dirtyNames{since: map[string]uint64{}, cleaned: map[registry.DomainName]registry.DomainName{}}
}

func (d *dirtyNames) lastCleaned(tld registry.DomainName) registry.DomainName {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.cleaned[tld]
}

// get returns the row.
func (d *dirtyNames) get(k []byte) ([]byte, bool) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	index, ok := d.since[string(k)]
	if !ok {
		return nil, false
	}
	return uintRow(index), true
}

// list returns up to limit keys that begin with prefix, oldest first.
func (d *dirtyNames) list(prefix string, limit int) []string {
	d.mu.RLock()
	defer d.mu.RUnlock()
	var keys []string
	listed := map[string]bool{}
	for _, k := range d.order {
		if len(keys) == limit {
			break
		}
		if _, ok := d.since[k]; ok && strings.HasPrefix(k, prefix) && !listed[k] {
			listed[k] = true
			keys = append(keys, k)
		}
	}
	return keys
}

// count returns how many keys begin with prefix.
func (d *dirtyNames) count(prefix string) (n uint64) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	for k := range d.since {
		if strings.HasPrefix(k, prefix) {
			n++
		}
	}
	return n
}

// committed notes what a transaction has written.
func (d *dirtyNames) committed(rows []keptRow) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for i := range rows {
		row := &rows[i]
		if table(row.key[0]) == tableBacklog && row.deleted {
			tld, owner, _ := strings.Cut(row.key[1:], string(rune(separator)))
			d.cleaned[registry.DomainName(tld)] = registry.DomainName(owner)
		}
		if table(row.key[0]) != tableDirty {
			continue
		}
		if row.deleted {
			delete(d.since, row.key)
			continue
		}
		if _, known := d.since[row.key]; !known {
			d.order = append(d.order, row.key)
		}
		d.since[row.key] = decodeUint("dirty name", row.value)
	}
	// The oldest are published first, so that what is clean lies in front, in the way of list.
	for len(d.order) > 0 {
		if _, ok := d.since[d.order[0]]; ok {
			break
		}
		d.order[0] = ""
		d.order = d.order[1:]
	}
	if len(d.order) > 2*len(d.since)+staleOrderSlack {
		kept := d.order[:0]
		seen := make(map[string]bool, len(d.since))
		for _, k := range d.order {
			if _, ok := d.since[k]; ok && !seen[k] {
				seen[k] = true
				kept = append(kept, k)
			}
		}
		clear(d.order[len(kept):])
		d.order = kept
	}
}
