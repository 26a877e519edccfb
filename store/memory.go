package store

// defaultMemoryBytes is the memory that Open sizes the caches for.
const defaultMemoryBytes = 4 << 30

// Sizes are those of the store's parts in memory, in bytes. Each is taken as it fills.
type Sizes struct {
	// Rows holds those of cachedTables as they are stored. A million domains take 320 MB.
	Rows int64
	// Blocks is the least that holds blocks of the database's files, and MemTable is each of its write buffers.
	Blocks, MemTable int64
	// Filter bounds the filter of keys, which takes 2 to 4 bytes for each key.
	Filter int64
	// Summaries bounds those of contacts, and Changes the index of changes.
	Summaries, Changes int64
}

// These are divisors of a node's memory. They are chosen so that 3 GB are enough for a million names.
const (
	// summariesShare has room for 1.5 million contacts of up to 260 bytes.
	summariesShare = 8
	// changesShare has room for a year's 5 million changes of up to 50 bytes.
	changesShare = 12
)

// SizesFor shares out the memory of a node. From 2 GB on, the store takes about half at most.
func SizesFor(memoryBytes int64) Sizes {
	const mb = 1 << 20
	return Sizes{
		Rows:      max(32*mb, memoryBytes/12), // the row cache has no smaller size
		Blocks:    max(8*mb, memoryBytes/32),
		MemTable:  min(memTableBytes, max(8*mb, memoryBytes/32)),
		Filter:    memoryBytes / 32,
		Summaries: memoryBytes / summariesShare,
		Changes:   memoryBytes / changesShare,
	}
}

// cache returns the size of Pebble's cache, from which Pebble subtracts its write buffers, of which it keeps two.
func (s Sizes) cache() int64 { return s.Blocks + 2*s.MemTable }

// OutsideHeap returns how much of it the garbage collector does not see.
func (s Sizes) OutsideHeap() int64 {
	if !isPebbleOutsideHeap {
		return s.Rows
	}
	// The C library keeps the memory of blocks that made room for a write buffer. While one buffer
	// fills, a second is written to disk and a third may still have readers.
	const memTables = 3
	return s.Rows + s.cache() + memTables*s.MemTable
}
