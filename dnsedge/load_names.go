package dnsedge

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/bits"
)

const (
	// A bin's chunks double in size from binChunkMin to binChunkMax, so that a small zone takes little.
	binChunkMin, binChunkMax = 1 << 10, 256 << 10
	// binHead is the size of the header before each name in a bin: hash(8) length of the records(4)
	// length of the key(1).
	binHead = 13
)

// bin is a buffer that holds names, one after the other, until all names of a zone are loaded. The
// hashes of the names in one bin end in the same bits, and so do the numbers of their pages. A
// group of pages can therefore be built from its own bins alone, which are then dropped. So the
// groups are built in parallel, and a zone is never in memory twice.
type bin struct {
	chunks        [][]byte
	names, octets int
}

func (b *bin) add(hash uint64, key []byte, rrs records) {
	size := binHead + len(key) + len(rrs)
	last := len(b.chunks) - 1
	if last < 0 || cap(b.chunks[last])-len(b.chunks[last]) < size {
		b.chunks = append(b.chunks, make([]byte, 0, max(size, min(max(binChunkMin, b.octets), binChunkMax))))
		last++
	}
	c := binary.LittleEndian.AppendUint64(b.chunks[last], hash)
	c = append(binary.LittleEndian.AppendUint32(c, uint32(len(rrs))), byte(len(key)))
	b.chunks[last] = append(append(c, key...), rrs...)
	b.names++
	b.octets += size
}

// binned is one entry of a bin: the header, the name's key and its records.
type binned []byte

func (n binned) hash() uint64 { return binary.LittleEndian.Uint64(n) }
func (n binned) key() []byte  { return n[binHead : binHead+int(n[binHead-1])] }
func (n binned) rrs() records { return records(n[binHead+int(n[binHead-1]):]) }

func (b *bin) each(fn func(n binned)) {
	for _, c := range b.chunks {
		for len(c) > 0 {
			end := binHead + int(c[binHead-1]) + int(binary.LittleEndian.Uint32(c[8:]))
			fn(c[:end:end])
			c = c[end:]
		}
	}
}

// namesPart has the names that one goroutine has loaded.
type namesPart struct {
	seed tableSeed
	bins [maxGroups]bin
	// belowApex counts the names directly below the apex. children counts the names directly below
	// each other name, by that name's key.
	belowApex uint32
	children  map[string]uint32
}

func (p *namesPart) add(key []byte, rrs records) {
	hash := p.seed.hash(key)
	p.bins[hash%maxGroups].add(hash, key, rrs)
	if len(key) == 0 {
		return
	}
	if above := key[1+int(key[0]):]; len(above) == 0 {
		p.belowApex++
	} else {
		p.children[string(above)]++
	}
}

// parent is a name that has other names below it. It is an empty non-terminal unless it has records
// of its own (isOwner).
type parent struct {
	children uint32
	isOwner  bool
}

// tableLoad builds a table from loaded names. Each name must occur only once.
type tableLoad struct {
	table *table
	parts []*namesPart
	// parents has the apex and all names between it and others, by key.
	parents map[string]*parent
}

// buildTable builds a table from the names in the parts, and empties the parts. It builds the pages
// in groups of about groupOctets octets each.
func buildTable(seed tableSeed, parts []*namesPart, groupOctets int) (*table, error) {
	l := &tableLoad{table: &table{seed: seed}, parts: parts, parents: map[string]*parent{"": {}}}
	if err := l.join(); err != nil {
		return nil, err
	}
	t := l.table
	octets := 0
	for _, p := range l.parts {
		for i := range p.bins {
			t.nodes, octets = t.nodes+p.bins[i].names, octets+p.bins[i].octets
		}
	}
	t.pages = max(1, (t.nodes+nodesPerPage-1)/nodesPerPage)
	t.dirs = make([]*dir, (t.pages+pagesPerDir-1)/pagesPerDir)
	for i := range t.dirs {
		t.dirs[i] = new(dir)
	}
	groups := groupsOf(octets, t.pages, groupOctets)
	if err := inParallel(groups, func(group int) error { return l.buildGroup(group, groups) }); err != nil {
		return nil, err
	}
	for i := range t.pages {
		t.octets += len(t.page(i))
	}
	return t, nil
}

// parent returns the entry of l.parents for a key. If there is none, it creates entries for the key
// and for all its ancestors.
func (l *tableLoad) parent(key string) *parent {
	p := l.parents[key]
	if p == nil {
		p = new(parent)
		l.parents[key] = p
		l.parent(key[1+int(key[0]):])
	}
	return p
}

// join merges the parts' counts of children, and adds the empty non-terminals: the names that exist
// only because other names lie below them.
func (l *tableLoad) join() error {
	for _, p := range l.parts {
		l.parents[""].children += p.belowApex
		for key, children := range p.children {
			l.parent(key).children += children
		}
	}
	err := inParallel(maxGroups, func(group int) error {
		l.eachIn(group, maxGroups, func(n binned) {
			if p := l.parents[string(n.key())]; p != nil {
				p.isOwner = true
			}
		})
		return nil
	})
	empty := new(namesPart)
	for key, p := range l.parents {
		if p.isOwner {
			continue
		}
		hash := l.table.hash([]byte(key))
		empty.bins[hash%maxGroups].add(hash, []byte(key), nil)
		if key != "" {
			l.parents[key[1+int(key[0]):]].children++
		}
	}
	l.parts = append(l.parts[:len(l.parts):len(l.parts)], empty)
	return err
}

// eachIn calls fn for the names in one group, when the bins are divided into the given number of
// groups.
func (l *tableLoad) eachIn(group, groups int, fn func(n binned)) {
	for _, p := range l.parts {
		for i := group; i < maxGroups; i += groups {
			p.bins[i].each(fn)
		}
	}
}

// byPage returns the names of a group sorted by page, and empties the group's bins. The names of
// the group's i-th page end at index ends[i].
func (l *tableLoad) byPage(group, groups int) (names []binned, ends []int) {
	pages, shift := l.table.pages, bits.TrailingZeros(uint(groups))
	own := (pages - group + groups - 1) / groups
	// a counting sort: next[i+1] first counts the names of page i, and next[i] is later where its
	// next name goes
	next := make([]int, own+1)
	l.eachIn(group, groups, func(n binned) { next[address(n.hash(), pages)>>shift+1]++ })
	for i := range own {
		next[i+1] += next[i]
	}
	names = make([]binned, next[own])
	l.eachIn(group, groups, func(n binned) {
		at := &next[address(n.hash(), pages)>>shift]
		names[*at] = n
		*at++
	})
	for _, p := range l.parts {
		for i := group; i < maxGroups; i += groups {
			p.bins[i] = bin{}
		}
	}
	return names, next[:own]
}

// buildGroup makes the pages of a group.
func (l *tableLoad) buildGroup(group, groups int) error {
	names, ends := l.byPage(group, groups)
	// A name takes no more in a page than in a bin: tag(2) offset(4) children(1 to 5) length of the key(1).
	const saved, manyChildren = binHead - pageTag - pageOffset - 2, binary.MaxVarintLen32 - 1
	b := &blocks{left: pageHead*len(ends) + manyChildren*min(len(names), len(l.parents))}
	for _, n := range names {
		b.left += len(n) - saved
	}
	var items []item
	start := 0
	for i, end := range ends {
		items = items[:0]
		for _, n := range names[start:end] {
			it := item{tag: tagOf(n.hash()), key: n.key(), node: node{rrs: n.rrs()}}
			for j := range items {
				if items[j].tag == it.tag && bytes.Equal(items[j].key, it.key) {
					return fmt.Errorf("the name %q came twice", it.key)
				}
			}
			if p := l.parents[string(it.key)]; p != nil {
				it.children = p.children
			}
			items = append(items, it)
		}
		start = end
		if len(items) > 0 {
			at := group + i*groups
			l.table.dirs[at/pagesPerDir][at%pagesPerDir] = appendPage(b.room(pageSize(items)), items)
		}
	}
	b.finish()
	return nil
}
