package dnsedge

import "bytes"

// Pages are made one by one, each its own object of the heap. Those of a zone that is loaded lie together in large
// blocks that the kernel maps with huge pages: random look-ups then seldom miss the processor's address cache. Pages
// that updates make later lie on their own again, and a block stays as long as a page in it is in use. So pages are
// moved together anew when there are many on their own, one group at a time: a large zone then takes about a quarter
// more than its content, and no update copies all of it.
const (
	compactBlock = 64 << 20 // octets of a block
	// groupOctets is the least size of a group, so that little of its block is left without huge pages.
	groupOctets = 32 << 20
	maxGroups   = 64
	// Smaller tables stay in the caches wherever they lie. One that is being updated is not moved before it is larger: of a
	// small one each publication makes half the pages anew.
	compactLoaded, compactUpdated = 1 << 20, 16 << 20
)

// groupsOf returns into how many groups of at least so many octets the pages or directories of a
// table are divided: a power of two.
func groupsOf(octets, pages, groupOctets int) int {
	groups := 1
	for 2*groups <= min(maxGroups, pages, octets/groupOctets) {
		groups *= 2
	}
	return groups
}

// isTooLoose reports whether the next group is to be moved. The groups take turns, so that by then
// about half of its pages lie on their own, and fewer of the others'.
func isTooLoose(loose, octets, groups int) bool {
	return octets >= compactUpdated && 4*groups*loose > (groups+1)*octets
}

// blocks hands out memory from large blocks for a known number of octets in all.
type blocks struct {
	left  int // octets still to be asked for
	block []byte
	all   [][]byte
}

// room returns room for so many octets, at least one, none of them in use yet.
func (b *blocks) room(octets int) []byte {
	if len(b.block)+octets > cap(b.block) {
		b.block = make([]byte, 0, max(min(b.left, compactBlock), octets))
		b.all = append(b.all, b.block[:cap(b.block)])
	}
	at := len(b.block)
	b.block = b.block[:at+octets]
	b.left -= octets
	return b.block[at : at : at+octets]
}

// finish asks the kernel for huge pages.
func (b *blocks) finish() {
	for _, block := range b.all {
		useHugePages(block)
	}
}

// together replaces pages by copies that lie in large blocks. bytes.Join spares clearing the memory first.
func together(pages [][]byte) {
	for len(pages) > 0 {
		n, octets := 1, len(pages[0])
		for n < len(pages) && octets+len(pages[n]) <= compactBlock {
			octets += len(pages[n])
			n++
		}
		block := bytes.Join(pages[:n], nil)
		useHugePages(block)
		for i, p := range pages[:n] {
			if end := len(p); end > 0 {
				pages[i], block = block[:end:end], block[end:]
			}
		}
		pages = pages[n:]
	}
}

// compactGroup moves together the pages whose numbers end in the bits of the group. Nobody reads the
// table yet, but it may share directories with others.
func (t *table) compactGroup(group, groups int) {
	var pages [][]byte
	for i := group; i < t.pages; i += groups {
		pages = append(pages, t.page(i))
		t.loose -= t.page(i).loose()
	}
	together(pages)
	dirs := make([]*dir, len(t.dirs))
	for i, d := range t.dirs {
		dirs[i] = new(*d)
	}
	for j, p := range pages {
		i := group + j*groups
		dirs[i/pagesPerDir][i%pagesPerDir] = p
	}
	t.dirs = dirs
}

// compactGroup moves together the pages of a range of directories. Nobody reads the chain yet.
func (c *chain) compactGroup(group, groups int) {
	dirs := c.dirs[group*chainDirs/groups : (group+1)*chainDirs/groups]
	var pages [][]byte
	for _, d := range dirs {
		if d != nil {
			for _, p := range d.pages {
				pages = append(pages, p)
			}
		}
	}
	together(pages)
	for i, d := range dirs {
		if d == nil {
			continue
		}
		moved := &chainDir{pages: make([]chainPage, len(d.pages)), records: d.records}
		for j := range moved.pages {
			moved.pages[j] = pages[j]
		}
		c.loose -= d.loose
		dirs[i], pages = moved, pages[len(d.pages):]
	}
}

// compact moves the next group of pages of a zone that nobody reads yet, where too many lie on their own.
func (z *Zone) compact() {
	if groups := groupsOf(z.names.octets, z.names.pages, groupOctets); isTooLoose(z.names.loose, z.names.octets, groups) {
		z.names = new(*z.names)
		z.names.compactGroup(z.names.turn%groups, groups)
		z.names.turn++
	}
	if groups := groupsOf(z.chain.octets, chainDirs, groupOctets); isTooLoose(z.chain.loose, z.chain.octets, groups) {
		z.chain = new(*z.chain)
		z.chain.compactGroup(z.chain.turn%groups, groups)
		z.chain.turn++
	}
}
