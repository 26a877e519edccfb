package store

import (
	"encoding/binary"
	"slices"
	"strconv"
	"time"

	"cadastre/registry"
)

// tableChanges records, for each entry of the log, which existing objects the entry changed, and
// what else operators did. Together with tableVersions, which has the objects that an entry
// created, it tells who changed what, in the order of time. Entries from before
// registry.LevelAuditIndex have a row for each change instead, which BackfillAudit adds later.
const tableChanges table = 0xAB

// auditStep is the number of older versions that one tick indexes by time.
const auditStep = 500

// Change is a command's change of an object, or of the cluster itself.
type Change struct {
	Cause
	Index   uint64
	InEntry uint32
	// Kind, Key, ROID and Deleted describe the object. For a change of the cluster itself, Kind is
	// 0 and Key says what was changed, such as a node.
	Kind    registry.ObjectKind
	Key     string
	ROID    registry.ROID
	Deleted bool
	// Employer is the registrar of the person whom Key names, "" for staff.
	Employer registry.RegistrarID
	// Proposal is the number of the proposal that the command made or decided.
	Proposal uint64
	// IsFirst is set if the change created the object, and was read with its entry from
	// tableVersions.
	IsFirst bool
	// Content is the version of the object that the change made.
	Content *Version
	// previous is the row before that version in the history, if it was found on the way.
	previous *storedRow
}

// entryChanges holds the changes of one log entry, except those that created an object.
type entryChanges struct {
	at      time.Time
	changes []Change
}

const fieldEntryChange = 2

func entryChangesFields(f *fields, e *entryChanges) {
	f.time(1, &e.at)
	messages(f, fieldEntryChange, &e.changes, entryChangeFields)
}

// entryChangeFields describes a stored Change. For the change of an object, only the ROID and the
// place in the entry are set, because the object's version has the rest.
func entryChangeFields(f *fields, c *Change) {
	number(f, 1, &c.InEntry)
	text(f, 2, &c.ROID)
	text(f, 3, &c.Key)
	number(f, 4, &c.VerbNumber)
	number(f, 5, &c.ActorKind)
	text(f, 6, &c.Actor)
	text(f, 7, &c.CLTRID)
	text(f, 8, &c.Reason)
	text(f, 17, &c.Node)
	number(f, 340, &c.Proposal)
	text(f, 350, &c.Person)
	text(f, 351, &c.Employer)
}

// RecordClusterChange records that the present command changed what, which is something that has no
// versions. It records nothing if the command has already recorded a change, such as that of an
// object.
func (tx *Tx) RecordClusterChange(what string) { tx.RecordPersonChange("", what) }

// RecordPersonChange is RecordClusterChange for a person, whose name is unique only within a
// registrar or the staff.
func (tx *Tx) RecordPersonChange(employer registry.RegistrarID, name string) {
	p := &tx.cache.packed
	if len(p.stagedVersions) > 0 || len(p.stagedChanges) > 0 {
		return
	}
	p.stagedChanges = append(p.stagedChanges, Change{Cause: tx.cause, InEntry: tx.at.InEntry, Key: name, Employer: employer})
}

// RecordEffect is like RecordClusterChange, but from registry.LevelAllEffects on it records the
// change whatever else the command did, because an event follows from it.
func (tx *Tx) RecordEffect(what string) {
	if tx.FeatureLevel() < registry.LevelAllEffects {
		tx.RecordClusterChange(what)
		return
	}
	tx.RecordProposal(what, 0)
}

// RecordProposal records that the present command made or decided a proposal, whatever else the
// command did. No version has the proposal's number, or the reason that the second person gave.
func (tx *Tx) RecordProposal(what string, number uint64) {
	p := &tx.cache.packed
	p.stagedChanges = append(p.stagedChanges, Change{Cause: tx.cause, InEntry: tx.at.InEntry, Key: what, Proposal: number})
}

// putChange notes that the present command changed an object that was there before.
func (p *packed) putChange(roid registry.ROID, inEntry uint32) {
	for i := range p.stagedChanges {
		if p.stagedChanges[i].ROID == roid {
			return
		}
	}
	p.stagedChanges = append(p.stagedChanges, Change{ROID: roid, InEntry: inEntry})
}

// writeChanges writes what the entry changed, from registry.LevelAuditIndex on.
func (tx *Tx) writeChanges() {
	p := &tx.cache.packed
	if len(p.changes) == 0 || tx.FeatureLevel() < registry.LevelAuditIndex {
		return
	}
	tx.insert(tableChanges.key().uint(tx.at.Index), writeRow(&entryChanges{at: tx.Now(), changes: p.changes}, entryChangesFields))
	tx.noteReasons(tx.at.Index, p.changes)
}

// BeginAudit starts TaskAudit, which adds the versions from before the present entry to
// tableChanges, so that they can be found by time too.
func (tx *Tx) BeginAudit() {
	tx.PutTask(TaskAudit, strconv.FormatUint(tx.at.Index, 10), "")
}

// BackfillAudit does one step of TaskAudit: it indexes up to auditStep further versions.
func (tx *Tx) BackfillAudit() {
	task, found := tx.FirstTask(TaskAudit)
	if !found {
		return
	}
	before, err := strconv.ParseUint(task.Subject, 10, 64)
	if err != nil {
		corrupt("task", errRow)
	}
	prefix := tableHistory.key()
	var start key
	if task.Cursor != "" {
		start = append(tableHistory.key().tail(task.Cursor), 0)
	}
	var seen []string // collected first, so that the writes do not disturb the scan
	tx.scan(prefix, start, func(rest, _ []byte) bool {
		seen = append(seen, string(rest))
		return len(seen) < auditStep
	})
	for _, rest := range seen {
		roid, place := cutVersionKey([]byte(rest))
		if binary.BigEndian.Uint64(place) < before {
			tx.insert(tableChanges.key().bytes(place).tail(string(roid)), nil)
		}
	}
	if len(seen) < auditStep {
		tx.EndTask(TaskAudit, task.Subject)
		return
	}
	tx.PutTask(TaskAudit, task.Subject, seen[len(seen)-1])
}

// cutVersionKey splits the key of a version, without its table, into the object and the place in
// the log.
func cutVersionKey(rest []byte) (roid registry.ROID, place []byte) {
	if len(rest) < placeBytes+1 || rest[len(rest)-placeBytes-1] != separator {
		corrupt("history", errRow)
	}
	at := len(rest) - placeBytes
	return registry.ROID(rest[:at-1]), rest[at:]
}

// ChangesBack calls fn for all changes before the entry at index, the latest first, until it
// returns false. A change may have only its place and its ROID until it is given to ReadChange.
func (tx *ReadTx) ChangesBack(before uint64, fn func(*Change) bool) {
	made := &entriesBack{tx: tx, table: tableVersions, before: before}
	changed := &entriesBack{tx: tx, table: tableChanges, before: before}
	for {
		index := max(made.index(), changed.index())
		if index == 0 || !eachChangeBack(index, made.take(index), changed.take(index), fn) {
			return
		}
	}
}

// eachChangeBack is ChangesBack for one entry, with its rows in tableVersions and tableChanges.
func eachChangeBack(index uint64, made, changed []entryRow, fn func(*Change) bool) (goesOn bool) {
	var changes []*Change
	add := func(more []Change) {
		for i := range more {
			more[i].Index = index
			changes = append(changes, &more[i])
		}
	}
	for _, row := range made {
		add(firstChanges(index, row.value))
	}
	for _, row := range changed {
		add(changesOfRow(row))
	}
	slices.SortStableFunc(changes, func(a, b *Change) int { return int(b.InEntry) - int(a.InEntry) })
	return !slices.ContainsFunc(changes, func(c *Change) bool { return !fn(c) })
}

// firstChanges returns a change for each object that the entry at index created. value is the
// entry's row in tableVersions.
func firstChanges(index uint64, value []byte) (changes []Change) {
	eachFirstVersion(value, func(roid registry.ROID, v *Version) bool {
		v.Index = index
		changes = append(changes,
			Change{Cause: v.Cause, Index: index, InEntry: v.InEntry, Kind: v.Kind, Key: v.Key, ROID: roid, Deleted: v.Deleted, IsFirst: true, Content: v})
		return true
	})
	return changes
}

// changesOfRow returns the changes in a row of tableChanges, without reading their versions.
func changesOfRow(row entryRow) (changes []Change) {
	if len(row.rest) == 0 {
		entry := entryChanges{changes: make([]Change, 0, countFields(row.value, fieldEntryChange))}
		readRow("changes", row.value, &entry, entryChangesFields)
		changes = entry.changes
		for i := range changes {
			changes[i].At = entry.at
		}
	} else {
		if len(row.rest) < 5 {
			corrupt("changes", errRow)
		}
		changes = []Change{{InEntry: binary.BigEndian.Uint32(row.rest), ROID: registry.ROID(row.rest[4:])}}
	}
	return changes
}

// laterChanges returns the changes of a row of tableChanges, with their versions.
func (tx *ReadTx) laterChanges(index uint64, row entryRow) []Change {
	changes := changesOfRow(row)
	for i := range changes {
		changes[i].Index = index
		tx.ReadChange(&changes[i])
	}
	return changes
}

// ReadChange completes a change from its version, unless that has been done.
func (tx *ReadTx) ReadChange(c *Change) {
	if c.ROID == "" || c.Content != nil {
		return
	}
	v := tx.versionOfChange(c.Index, c)
	c.Cause = v.Cause
	c.Kind = v.Kind
	c.Key = v.Key
	c.Deleted = v.Deleted
	c.Content = v
}

// versionOfChange returns the version that a change in a row of tableChanges made.
func (tx *ReadTx) versionOfChange(index uint64, c *Change) *Version {
	k := historyKey(c.ROID, registry.LogPlace{Index: index, InEntry: c.InEntry})
	var value []byte
	found := false
	if tx.cache == nil && index < tx.archivedBefore() {
		row, previous := tx.archivedWithPrevious(k)
		value, found = row.value, row.key != nil
		if previous.key != nil {
			c.previous = &previous
		}
	}
	if !found {
		value, found = tx.get(k)
	}
	if !found {
		corrupt("changes", errRow)
	}
	v := decodeVersion(value)
	v.Index = index
	v.InEntry = c.InEntry
	return v
}

// VersionBefore returns the version that a change replaced, nil if the object had none.
func (tx *ReadTx) VersionBefore(c *Change) (before *Version) {
	if c.IsFirst {
		return nil
	}
	if c.previous == nil {
		tx.VersionsBack(c.ROID, c.Index, c.InEntry, func(v *Version) bool {
			before = v
			return false
		})
		return before
	}
	// The versions of an object go into blocks oldest first, so none lies between the two rows.
	if roid, place := cutVersionKey(c.previous.key[1:]); roid == c.ROID {
		return placedVersion(place, c.previous.value)
	}
	if first := tx.firstVersion(c.ROID); first != nil && first.Place().Precedes(c.Content.Place()) {
		return first
	}
	return nil
}

// entryRow is a row whose key begins with the index of an entry; rest is what follows.
type entryRow struct {
	index       uint64
	rest, value []byte
}

// entriesBack reads a table of entryRows backwards, beginning before an entry, some rows at a time.
type entriesBack struct {
	tx     *ReadTx
	table  table
	before uint64
	rows   []entryRow
	ended  bool
	// ahead is how many rows the next read takes. It grows, since many callers want one entry only.
	ahead int
}

// entriesAtOnce and bytesAtOnce bound what is read ahead.
const entriesAtOnce, bytesAtOnce = 256, 256 << 10

func (e *entriesBack) fill() {
	if len(e.rows) > 0 || e.ended {
		return
	}
	last := uint64(0)
	size := 0
	e.ahead = min(max(2, 8*e.ahead), entriesAtOnce)
	e.tx.scanBack(e.table.key(), e.table.key().uint(e.before), func(rest, value []byte) bool {
		if len(rest) < 8 {
			corrupt("changes", errRow)
		}
		index := binary.BigEndian.Uint64(rest)
		if (len(e.rows) >= e.ahead || size >= bytesAtOnce) && index != last {
			return false // an entry is read as a whole
		}
		last = index
		size = size + len(value)
		e.rows = append(e.rows, entryRow{index: index, rest: append([]byte(nil), rest[8:]...), value: append([]byte(nil), value...)})
		return true
	})
	e.ended = len(e.rows) == 0
	e.before = last
}

// index returns the latest entry that is left, 0 if there is none.
func (e *entriesBack) index() uint64 {
	e.fill()
	if len(e.rows) == 0 {
		return 0
	}
	return e.rows[0].index
}

// take returns the rows of the entry.
func (e *entriesBack) take(index uint64) (taken []entryRow) {
	for e.index() == index {
		taken = append(taken, e.rows[0])
		e.rows = e.rows[1:]
	}
	return taken
}

// EntryAfter returns the index of the first entry with changes after the instant, or an index past
// all entries. It can use a binary search, because the time of the log never goes back.
func (tx *ReadTx) EntryAfter(at time.Time) uint64 {
	applied, _ := tx.Applied()
	low := uint64(0)
	high := applied + 1
	for low < high {
		middle := low + (high-low)/2
		index, when := tx.changeFrom(middle)
		if index == 0 || index >= high || when.After(at) {
			high = middle
			continue
		}
		low = index + 1
	}
	return low
}

// changeFrom returns the first entry with changes from index on, and its time; 0 if there is none.
func (tx *ReadTx) changeFrom(index uint64) (found uint64, at time.Time) {
	tx.scan(tableVersions.key(), tableVersions.key().uint(index), func(rest, value []byte) bool {
		found = binary.BigEndian.Uint64(rest)
		eachFirstVersion(value, func(_ registry.ROID, v *Version) bool {
			at = v.At
			return false
		})
		return false
	})
	tx.scan(tableChanges.key(), tableChanges.key().uint(index), func(rest, value []byte) bool {
		here := binary.BigEndian.Uint64(rest)
		if found != 0 && here >= found {
			return false
		}
		found = here
		if len(rest) > 8 {
			at = tx.laterChanges(here, entryRow{rest: rest[8:]})[0].At
			return false
		}
		var entry entryChanges
		readRow("changes", value, &entry, entryChangesFields)
		at = entry.at
		return false
	})
	return found, at
}

// IsAuditComplete reports whether all older versions are found by time.
func (tx *ReadTx) IsAuditComplete() bool {
	_, underway := tx.FirstTask(TaskAudit)
	return !underway
}
