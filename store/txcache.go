package store

import (
	"cadastre/registry"
)

const (
	// maxHotRows bounds the rows kept in memory between transactions: some thousand
	// registrars with their balances, the TLDs, a few dozen single rows and the hosts named
	// lately. When there are as many, they are gathered anew.
	maxHotRows = 16384
	// maxReusedRows bounds what the cache of a transaction may grow to and still be used
	// again for the next; a usual one holds some hundred rows.
	maxReusedRows = 16384
	// searchedRows is up to how many staged rows or reads of a command are searched one by
	// one, which for few is faster than a map.
	searchedRows = 24
	// maxSeenBytes bounds the reads of a command that are remembered. It has room for those of the
	// largest bank statement: each row is read by the rules and again when it is written.
	maxSeenBytes = 32 << 20
)

// hotRows are rows that nearly every command reads, as of the last commit; nil stands for a
// row that is not there. Only the goroutine that applies the log uses them.
type hotRows map[string][]byte

// isHot says whether the table's rows are few, or some of them, and read all the time.
func isHot(t table) bool {
	switch t {
	case tableMeta, tableRegistrar, tableTLD, tableBalance, tableHost, tableAddGrace, tableZoneState, tablePollQueue, tableDirtyEntry, tableBacklogCount, tableJournalSpan, tableTask, tableNameCount, tablePerson:
		return true
	case tableBillingSettings: // for the tax that the credit check counts
		return true
	}
	return false
}

// appliedKey is the one local row that every transaction reads; it is kept with the hot rows.
const appliedKey = string(rune(tableLocal)) + localApplied

// isMissed says whether rows of the hot table are looked for though they are seldom there.
// Names of hosts are not among them: there is no end of those that do not exist.
func isMissed(t table) bool {
	return t == tablePollQueue || t == tableAddGrace || t == tableMeta || t == tableTask || t == tableBacklogCount || t == tablePerson
}

// txCache is what a transaction knows without asking the disk: its own writes, what the
// current command has read, and the hot rows. It is used again for the next transaction.
type txCache struct {
	retired RetentionCounts

	// view, if it is set, is the state that a trial starts from. Such a cache has no objects.
	view *ReadTx

	db      source
	hot     hotRows
	dirty   *dirtyNames
	filter  *keyFilter
	objects *rowCache
	decoded map[string]decodedRow // from hot rows
	pending map[string]int        // key of a kept write → its place in rows
	rows    []keptRow             // kept writes, in the order in which they came
	byTable [256][]int            // the same by table
	keys    [256]sortedKeys       // their keys by table
	changed []int                 // those that the state hash does not know yet
	seen    []seenRow             // reads of the current command
	// seenPlaces is used once there are more than searchedRows of them.
	seenPlaces map[string]int
	seenBytes  int
	// dirtyEntries changes as entries are applied, ahead of the commit: a transaction that is
	// not committed makes it anew.
	dirtyEntries dirtyEntries
	dirtyCount   int   // names in dirtyEntries, as of the end of the last entry
	changedDirty []int // rows of tableDirty that the entry has changed
	packed       packed
	floors       dueFloors
	// tlds are all TLDs after the commands so far, nil if nobody has asked for them.
	tlds []*registry.TLD
	// tldRules are what package policy has made of them together.
	tldRules *registry.WorkedOut
	// registrars are all registrars after the commands so far, nil if nobody has asked for them.
	registrars *registry.Directory
	work       *workCounters
	// pendingBytes is the size of rows.
	pendingBytes int
	// spareStaged and spareResults are the empty buffers that the last transaction left.
	spareStaged  staged
	spareResults []keptResult
}

// keptRow is a row that the transaction writes or deletes.
type keptRow struct {
	key     string
	value   []byte
	before  []byte
	deleted bool
	// isNew: there was no row of this key before the transaction.
	isNew bool
	// hashed: the state hash holds the row with the value before.
	hashed    bool
	isChanged bool
	// inMemory: the row is not written.
	inMemory bool
}

// seenRow is what a command has read from disk.
type seenRow struct {
	key   string
	value []byte
	found bool
}

func newTxCache(db source, dirty *dirtyNames, filter *keyFilter, objects *rowCache) *txCache {
	return &txCache{db: db, filter: filter, objects: objects, hot: hotRows{}, dirty: dirty, decoded: map[string]decodedRow{}, pending: map[string]int{}, seenPlaces: map[string]int{}}
}

// load makes anew what is ahead of the commit.
func (m *txCache) load(entries dirtyEntries) {
	m.dirtyEntries, m.floors, m.tlds, m.registrars = entries, dueFloors{}, nil, nil
	m.dirtyCount = 0
	for _, names := range entries {
		m.dirtyCount += len(names)
	}
}

// begin makes the cache ready for a transaction.
func (m *txCache) begin() {
	for i := range m.rows {
		t := m.rows[i].key[0]
		m.byTable[t] = m.byTable[t][:0]
		m.keys[t].clear()
	}
	if len(m.rows) > maxReusedRows {
		m.pending, m.rows, m.byTable = map[string]int{}, nil, [256][]int{}
		m.keys = [256]sortedKeys{}
	}
	clear(m.pending)
	clear(m.rows)
	m.rows, m.changed, m.changedDirty = m.rows[:0], m.changed[:0], m.changedDirty[:0]
	m.pendingBytes = 0
	m.packed.clear()
	m.endCommand()
}

func (m *txCache) get(k []byte) ([]byte, bool) {
	if len(m.byTable[k[0]]) > 0 {
		if at, ok := m.pending[string(k)]; ok {
			row := &m.rows[at]
			return row.value, !row.deleted
		}
	}
	return m.getCommitted(k)
}

// getCommitted is get without the writes of the transaction.
func (m *txCache) getCommitted(k []byte) ([]byte, bool) {
	if table(k[0]) == tableDirty {
		return m.dirty.get(k)
	}
	if value, ok := m.hot[string(k)]; ok {
		return value, value != nil
	}
	if row := m.findSeen(k); row != nil {
		return row.value, row.found
	}
	if m.filter.excludes(k) {
		return nil, false
	}
	value, found := m.read(k)
	switch {
	case (found && (isHot(table(k[0])) || string(k) == appliedKey)) || isMissed(table(k[0])):
		if len(m.hot) >= maxHotRows {
			clear(m.hot)
		}
		m.hot[string(k)] = value // the row as committed; pending shadows it until the commit
	case m.seenBytes < maxSeenBytes:
		m.addSeen(seenRow{key: string(k), value: value, found: found})
	}
	return value, found
}

// read asks for the row as committed.
func (m *txCache) read(k []byte) ([]byte, bool) {
	if m.view != nil {
		return m.view.getBase(k)
	}
	isKept, version := isCached(table(k[0])), m.objects.version.Load()
	if isKept {
		if value := m.objects.get(k, version); value != nil {
			return value, true
		}
	}
	value, found := read(m.db, k)
	if isKept && found {
		m.objects.keep(k, value, version)
	}
	return value, found
}

// findSeen returns what the command has read at the key, nil if it has not.
func (m *txCache) findSeen(k []byte) *seenRow {
	if len(m.seen) > searchedRows {
		if at, ok := m.seenPlaces[string(k)]; ok {
			return &m.seen[at]
		}
		return nil
	}
	for i := range m.seen {
		if m.seen[i].key == string(k) {
			return &m.seen[i]
		}
	}
	return nil
}

func (m *txCache) addSeen(row seenRow) {
	m.seen = append(m.seen, row)
	m.seenBytes += rowOverheadBytes + len(row.key) + len(row.value)
	switch {
	case len(m.seen) > searchedRows+1:
		m.seenPlaces[row.key] = len(m.seen) - 1
	case len(m.seen) == searchedRows+1:
		for i := range m.seen {
			m.seenPlaces[m.seen[i].key] = i
		}
	}
}

// put notes a write that the transaction keeps.
func (m *txCache) put(w *stagedWrite) {
	if table(w.key[0]) == tableTLD {
		m.tlds = nil
	}
	if table(w.key[0]) == tableRegistrar {
		m.registrars = nil
	}
	local := isLocal(table(w.key[0]))
	at, known := m.pending[w.key]
	if !known {
		row := keptRow{key: w.key}
		if !local {
			var found bool
			if !w.fresh {
				row.before, found = m.getCommitted([]byte(w.key))
			}
			if !found && w.deleted {
				return
			}
			row.isNew, row.hashed = !found, found
			if row.isNew && m.view == nil {
				m.filter.add([]byte(w.key))
			}
		}
		m.pendingBytes += rowOverheadBytes + len(w.key)
		at = len(m.rows)
		m.pending[w.key] = at
		m.rows = append(m.rows, row)
		m.byTable[w.key[0]] = append(m.byTable[w.key[0]], at)
		m.keys[w.key[0]].add(w.key)
	}
	row := &m.rows[at]
	m.pendingBytes += len(w.value) - len(row.value)
	row.value, row.deleted = w.value, w.deleted
	switch {
	case row.isChanged || local:
		return
	case table(w.key[0]) == tableDirty:
		m.changedDirty = append(m.changedDirty, at)
	default:
		m.changed = append(m.changed, at)
	}
	row.isChanged = true
}

// endCommand forgets what the command read, so that memory stays small in long batches.
func (m *txCache) endCommand() {
	m.seenBytes = 0
	if len(m.seen) > maxReusedRows {
		m.seen, m.seenPlaces = nil, map[string]int{}
	}
	if len(m.seen) > searchedRows {
		clear(m.seenPlaces)
	}
	clear(m.seen)
	m.seen = m.seen[:0]
}

// decodedRow is a hot row with what was decoded from it.
type decodedRow struct {
	row   *byte
	value any
}

// decoded returns what decode makes of the row, which the callers must not change; it is
// kept as long as the row stays the same.
func decoded[T any](tx *ReadTx, k key, value []byte, decode func([]byte) T) T {
	switch {
	case len(value) == 0:
		return decode(value)
	case tx.cache == nil:
		if rows := tx.viewRowsOf(k); rows != nil {
			return viewDecoded(rows, k, value, decode)
		}
		return decode(value)
	}
	known, ok := tx.cache.decoded[string(k)]
	if ok && known.row == &value[0] {
		if v, ok := known.value.(T); ok {
			return v
		}
	}
	v := decode(value)
	if len(tx.cache.decoded) >= maxHotRows {
		clear(tx.cache.decoded)
	}
	tx.cache.decoded[string(k)] = decodedRow{row: &value[0], value: v}
	return v
}

// committed brings the hot rows up to date with the transaction's writes.
func (m *txCache) committed() {
	for i := range m.rows {
		row := &m.rows[i]
		if !isHot(table(row.key[0])) && row.key != appliedKey {
			continue
		}
		_, known := m.hot[row.key]
		switch {
		case row.deleted:
			delete(m.hot, row.key)
		case known || len(m.hot) < maxHotRows:
			m.hot[row.key] = row.value
		}
	}
}
