package dnsedge

import (
	"crypto/rand"
	"math/bits"
)

const (
	nodesPerPage = 16  // mean fill: small enough to copy cheaply on update, large enough to spread the slice header
	pagesPerDir  = 256 // a directory of 6 KiB is what one touched page costs on top of itself
)

// dir is the second level of a table.
type dir [pagesPerDir]page

// table is an immutable hash table from keys to nodes, grown by linear hashing: the number of pages follows the number
// of nodes one by one, so no update ever rebuilds the whole table. The hash is seeded at random, since names are
// chosen by strangers.
type table struct {
	seed  tableSeed
	dirs  []*dir
	pages int // buckets in use, at least one
	nodes int
	// octets of all pages, and of those that lie on their own
	octets, loose int
	// turn counts the groups that were moved together.
	turn int
}

func newTable() *table {
	t := &table{dirs: []*dir{new(dir)}, pages: 1}
	_, _ = rand.Read(t.seed[:]) // never fails
	return t
}

// tableSeed is the key of a table's hash. Unlike a seed of hash/maphash, it can be saved with the pages.
type tableSeed [16]byte

func (s *tableSeed) hash(key []byte) uint64 { return sipHash((*[16]byte)(s), key) }

func (t *table) hash(key []byte) uint64 { return t.seed.hash(key) }

func tagOf(hash uint64) uint16 { return uint16(hash >> 48) }

// address maps a hash to its bucket among the given number of pages: the low bits, with one bit fewer where the bucket
// that they name does not exist yet.
func address(hash uint64, pages int) int {
	mask := uint64(1)<<bits.Len(uint(pages)) - 1
	a := hash & mask
	if a >= uint64(pages) {
		a = hash & (mask >> 1)
	}
	return int(a)
}

func (t *table) page(i int) page { return t.dirs[i/pagesPerDir][i%pagesPerDir] }

// find looks a key up; the node aliases the table.
func (t *table) find(key []byte) (node, bool) {
	h := t.hash(key)
	return t.page(address(h, t.pages)).find(tagOf(h), key)
}
