package store

import (
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/VictoriaMetrics/fastcache"
)

const (
	// versionOctets stand before each row.
	versionOctets = 8
	// rowStripes is in how many parts changes are told apart.
	rowStripes = 1 << 12
)

// cachedTables are those whose rows are asked for one by one, in no order: objects by whoever looks up a
// name, and revisitedTables.
var cachedTables = [...]table{tableContact, tableHost, tableDomain, tableBillingLine, tableBacklog}

// revisitedTables have rows that Apply reads soon after it wrote them: a closing reads a billing line
// for each row of the ledger, and a publication takes names out of the backlog in the order of their hashes.
var revisitedTables = [...]table{tableBillingLine, tableBacklog}

func isCached(t table) bool { return slices.Contains(cachedTables[:], t) }

func isObjectTable(t table) bool { return t == tableContact || t == tableHost || t == tableDomain }

// rowCache keeps rows of cachedTables in memory. Finding a block of a table file, and a row in it, costs ten times
// as much, even if the block is in memory; a create among many names takes about an eighth less processor time with it.
//
// Every commit that changes such rows has a version. A row is kept with that of a state which has it, and is removed
// before the commit that changes it: a view may use every row that it finds with a version up to its own.
type rowCache struct {
	rows *fastcache.Cache
	seed maphash.Seed
	// version is that of the last commit, and odd while one is under way.
	version atomic.Uint64
	// mu guards changed; who keeps what a view has read holds it for reading.
	mu sync.RWMutex
	// changed is the version of the last change among the rows of each stripe.
	changed [rowStripes]uint64
}

func newRowCache(bytes int64) *rowCache {
	c := &rowCache{rows: fastcache.New(int(bytes)), seed: maphash.MakeSeed()}
	c.version.Store(2)
	return c
}

// snapshot runs take, which takes a snapshot of the database, and returns the version of what it took, zero if
// that cannot be told.
func (c *rowCache) snapshot(take func()) (version uint64) {
	before := c.version.Load()
	take()
	if before%2 == 1 || c.version.Load() != before {
		return 0
	}
	return before
}

// get returns the row as the state of the version has it, nil if it is not kept.
func (c *rowCache) get(k []byte, version uint64) []byte {
	row := c.rows.Get(nil, k)
	if len(row) < versionOctets || binary.LittleEndian.Uint64(row) > version {
		return nil
	}
	return row[versionOctets:]
}

// keep adds a row that was read from the state of the version, unless it may have changed since. It panics with a *Fault if
// there is no memory, which leaves the cache locked.
func (c *rowCache) keep(k, value []byte, version uint64) {
	defer func() {
		if failed := recover(); failed != nil {
			panic(fault("keep a row in memory", fmt.Errorf("%v", failed)))
		}
	}()
	c.mu.RLock()
	defer c.mu.RUnlock()
	if c.changed[c.stripe(k)] <= version {
		row := make([]byte, 0, versionOctets+len(value))
		c.rows.Set(k, append(binary.LittleEndian.AppendUint64(row, version), value...))
	}
}

func (c *rowCache) stripe(k []byte) uint64 { return maphash.Bytes(c.seed, k) % rowStripes }

// commit runs the commit of a transaction. What it changes is no longer kept; new rows never were, and come when
// somebody asks for them. Only those of revisitedTables are kept at once.
func (c *rowCache) commit(m *txCache, commit func() error) error {
	if !slices.ContainsFunc(cachedTables[:], func(t table) bool { return len(m.byTable[t]) > 0 }) {
		return commit()
	}
	next := c.version.Load() + 2
	c.version.Store(next - 1)
	defer c.version.Store(next)
	c.forget(m, next)
	err := commit()
	if err != nil {
		return err
	}
	for _, t := range revisitedTables {
		for _, at := range m.byTable[t] {
			row := &m.rows[at]
			if !row.deleted {
				c.keep([]byte(row.key), row.value, next)
			}
		}
	}
	return nil
}

// forget removes the rows that the transaction changes to those of the version.
func (c *rowCache) forget(m *txCache, version uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range cachedTables {
		for _, at := range m.byTable[t] {
			if row := &m.rows[at]; !row.isNew {
				k := []byte(row.key)
				c.changed[c.stripe(k)] = version
				c.rows.Del(k)
			}
		}
	}
}

// reset forgets all rows, because another database takes the place of the one that they are from, or none.
func (c *rowCache) reset() {
	c.rows.Reset()
	c.version.Add(2)
}
