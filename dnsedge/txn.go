package dnsedge

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
)

// pending is a node as it will be after the transaction.
type pending struct {
	key  []byte
	hash uint64
	had  bool // it is in the base table
	node
	next *pending // another of the same hash
}

func (p *pending) exists() bool { return len(p.rrs) > 0 || p.children > 0 }

// txn gathers changes to a table. The base stays as it is; commit makes a new table that shares every page that no
// change touched.
type txn struct {
	base   *table
	byHash map[uint64]*pending
	all    []*pending
	room   []pending // not in use yet
}

// pendingRoom is how many nodes are allocated at a time.
const pendingRoom = 64

// newTxn expects changes of about so many names.
func newTxn(base *table, names int) *txn {
	return &txn{base: base, byHash: make(map[uint64]*pending, names+1), all: make([]*pending, 0, names+1)}
}

// node returns the node to change at a key, which it keeps.
func (x *txn) node(key []byte) *pending {
	h := x.base.hash(key)
	first := x.byHash[h]
	for p := first; p != nil; p = p.next {
		if bytes.Equal(p.key, key) {
			return p
		}
	}
	if len(x.room) == 0 {
		x.room = make([]pending, pendingRoom)
	}
	p := &x.room[0]
	x.room = x.room[1:]
	*p = pending{key: key, hash: h, next: first}
	p.node, p.had = x.base.page(address(h, x.base.pages)).find(tagOf(h), key)
	x.byHash[h] = p
	x.all = append(x.all, p)
	return p
}

// set replaces the records at a key, which it keeps; none removes the owner. Names between the key and the apex come and go as empty
// non-terminals, by the count of their children.
func (x *txn) set(key []byte, rrs records) {
	p := x.node(key)
	was := p.exists()
	p.rrs = rrs
	for len(p.key) > 0 && was != p.exists() {
		parent := x.node(p.key[1+int(p.key[0]):])
		parentWas := parent.exists()
		if was {
			parent.children--
		} else {
			parent.children++
		}
		p, was = parent, parentWas
	}
}

// work is a piece of work for commit: a page of the base in the upper half, in the lower the index of a change, or
// splitPage where the page must be split. Sorted, all that concerns a page stands together.
type work uint64

const splitPage = 1<<32 - 1

func (w work) page() int   { return int(w >> 32) }
func (w work) change() int { return int(w & splitPage) }

// commit builds the next table.
func (x *txn) commit() *table {
	base := x.base
	next := &table{seed: base.seed, nodes: base.nodes, pages: base.pages, octets: base.octets, loose: base.loose, turn: base.turn}
	todo := make([]work, 0, len(x.all)+len(x.all)/nodesPerPage+1)
	for i, p := range x.all {
		todo = append(todo, work(address(p.hash, base.pages))<<32|work(i))
		if p.exists() {
			next.nodes++
		}
		if p.had {
			next.nodes--
		}
	}
	next.pages = max(base.pages, (next.nodes+nodesPerPage-1)/nodesPerPage)
	for i := base.pages; i < next.pages; i++ {
		todo = append(todo, work(address(uint64(i), base.pages))<<32|splitPage)
	}
	slices.Sort(todo)

	w := newTableWriter(base, next)
	for len(todo) > 0 {
		n, at := 1, todo[0].page()
		for n < len(todo) && todo[n].page() == at {
			n++
		}
		w.changes = w.changes[:0]
		splits := todo[n-1].change() == splitPage
		for _, t := range todo[:n] {
			if t.change() != splitPage {
				w.changes = append(w.changes, x.all[t.change()])
			}
		}
		w.rebuild(at, splits)
		todo = todo[n:]
	}
	return next
}

// tableWriter fills a table that nobody reads yet.
type tableWriter struct {
	base, next *table
	owned      []bool     // per directory: it is a copy that may be written
	changes    []*pending // of the page at hand
	items      []item     // scratch of rebuild
	head, tail page       // scratch of extend
}

func newTableWriter(base, next *table) *tableWriter {
	dirs := (next.pages + pagesPerDir - 1) / pagesPerDir
	next.dirs = make([]*dir, dirs)
	w := &tableWriter{base: base, next: next, owned: make([]bool, dirs)}
	for i := copy(next.dirs, base.dirs); i < dirs; i++ {
		next.dirs[i], w.owned[i] = new(dir), true
	}
	return w
}

func (w *tableWriter) put(i int, p page) {
	d := i / pagesPerDir
	if !w.owned[d] {
		clone := *w.next.dirs[d]
		w.next.dirs[d], w.owned[d] = &clone, true
	}
	old := &w.next.dirs[d][i%pagesPerDir]
	w.next.octets += len(p) - len(*old)
	w.next.loose += p.loose() - old.loose()
	*old = p
}

// rebuild writes anew the page at index i of the base, with its changes, and those split off from it.
func (w *tableWriter) rebuild(i int, splits bool) {
	old := w.base.page(i)
	w.items = w.items[:0]
	if !splits && !slices.ContainsFunc(w.changes, func(p *pending) bool { return p.had }) {
		if w.addChanges(); len(w.items) > 0 {
			w.put(i, w.extend(old))
		}
		return
	}
	count := old.count()
	for j := range count {
		key, n := old.entry(j, count)
		if slices.ContainsFunc(w.changes, func(p *pending) bool { return p.had && string(p.key) == string(key) }) {
			continue
		}
		dest := i
		if splits { // names leave a page only then
			dest = address(w.base.hash(key), w.next.pages)
		}
		w.items = append(w.items, item{dest: dest, tag: old.tag(j), key: key, node: n})
	}
	w.addChanges()
	w.put(i, nil)
	if splits {
		slices.SortFunc(w.items, func(a, b item) int { return cmp.Compare(a.dest, b.dest) })
	}
	for rest := w.items; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].dest == rest[0].dest {
			n++
		}
		w.put(rest[0].dest, makePage(rest[:n]))
		rest = rest[n:]
	}
}

// extend makes a page of an old one with the items behind those that it has, which are copied as they lie there.
func (w *tableWriter) extend(old page) page {
	if len(old) == 0 {
		return makePage(w.items)
	}
	count := old.count()
	offsets, nodes := pageHead+pageTag*count, pageHead+(pageTag+pageOffset)*count
	moved := (pageTag + pageOffset) * len(w.items) // how much further back the nodes begin
	head, tail := w.head[:0], w.tail[:0]
	head = binary.BigEndian.AppendUint16(head, uint16(count+len(w.items)))
	head = append(head, old[pageHead:offsets]...)
	for i := range w.items {
		head = binary.BigEndian.AppendUint16(head, w.items[i].tag)
	}
	for at := offsets; at < nodes; at += pageOffset {
		head = binary.BigEndian.AppendUint32(head, binary.BigEndian.Uint32(old[at:])+uint32(moved))
	}
	for i := range w.items {
		head = binary.BigEndian.AppendUint32(head, uint32(len(old)+moved+len(tail)))
		tail = w.items[i].append(tail)
	}
	w.head, w.tail = head, tail
	return joinPage(head, old[nodes:], tail)
}

// addChanges makes items of the nodes that are there after the transaction.
func (w *tableWriter) addChanges() {
	for _, p := range w.changes {
		if p.exists() {
			w.items = append(w.items, item{dest: address(p.hash, w.next.pages), tag: tagOf(p.hash), key: p.key, node: p.node})
		}
	}
}
