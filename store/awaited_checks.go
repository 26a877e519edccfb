package store

import (
	"time"

	"cadastre/registry"
)

// tableAwaitedChecks leads from a contact to the verification deadlines of the names that it holds,
// from registry.LevelLargeHolders on. The index is needed because a contact may hold a million
// names, of which only one has a deadline.
const tableAwaitedChecks table = 0xe6 // contact, one bit for each field, time of the request, domain

// TaskAwaitedChecks adds the names from before registry.LevelLargeHolders to tableAwaitedChecks.
// Its cursor is the last name that it has looked at.
const TaskAwaitedChecks TaskKind = 211

// awaitedChecksStep limits the domains that one tick looks at for TaskAwaitedChecks.
const awaitedChecksStep = 1000

// awaitedChecksBytes is the length of the fields and the time in a key.
const awaitedChecksBytes = 1 + 8

func awaitedChecksPrefix(id registry.ContactID) key { return tableAwaitedChecks.key().str(id.Key()) }

func awaitedChecksKeys(d *registry.Domain) []key {
	if d == nil || d.Verification == nil {
		return nil
	}
	var bits byte
	for i, field := range registry.CheckedFields() {
		if d.Verification.Awaits(field) {
			bits |= 1 << i
		}
	}
	requestedMs := uint64(max(0, d.Verification.RequestedAt.UnixMilli()))
	return []key{append(awaitedChecksPrefix(d.Registrant), bits).uint(requestedMs).tail(string(d.Name))}
}

func objectOfAwaitedChecksRow(rest []byte) (registry.ObjectKind, string) {
	return registry.KindDomain, string(skipBytes(afterSeparator(rest), awaitedChecksBytes))
}

func (tx *Tx) moveAwaitedChecks(old, d *registry.Domain) {
	before := awaitedChecksKeys(old)
	after := awaitedChecksKeys(d)
	if len(before)+len(after) > 0 && tx.FeatureLevel() >= registry.LevelLargeHolders {
		tx.moveSearchRows(before, after)
	}
}

// KnowsAwaitedChecks reports whether AwaitedChecks and NamesWithDeadline find all names, which they
// do soon after the level was raised.
func (tx *ReadTx) KnowsAwaitedChecks() bool {
	_, isUnderway := tx.Task(TaskAwaitedChecks, "")
	return tx.FeatureLevel() >= registry.LevelLargeHolders && !isUnderway
}

// AwaitedChecks returns, for each field that a deadline of one of the contact's names asks for, the
// time of the latest such request. It reads one row for each combination of fields.
func (tx *ReadTx) AwaitedChecks(id registry.ContactID) map[registry.CheckedField]time.Time {
	latest := map[registry.CheckedField]time.Time{}
	var end key
	for found := true; found; {
		found = false
		tx.scanBack(awaitedChecksPrefix(id), end, func(rest, _ []byte) bool {
			if len(rest) < awaitedChecksBytes {
				corrupt("awaited checks", errRow)
			}
			at := decodeTime("awaited checks", rest[1:awaitedChecksBytes])
			for i, field := range registry.CheckedFields() {
				if rest[0]&(1<<i) != 0 && !at.Before(latest[field]) {
					latest[field] = at
				}
			}
			end = append(awaitedChecksPrefix(id), rest[0])
			found = true
			return false
		})
	}
	return latest
}

// HasAwaitedChecks reports whether any name has a verification deadline. It may miss names unless
// KnowsAwaitedChecks is true.
func (tx *ReadTx) HasAwaitedChecks() bool {
	return tx.anyRow(tableAwaitedChecks.key())
}

// NamesWithDeadline returns up to limit names that the contact holds and that have a deadline.
func (tx *ReadTx) NamesWithDeadline(id registry.ContactID, limit int) (names []registry.DomainName) {
	tx.scan(awaitedChecksPrefix(id), nil, func(rest, _ []byte) bool {
		names = append(names, registry.DomainName(skipBytes(rest, awaitedChecksBytes)))
		return len(names) < limit
	})
	return names
}

// BeginAwaitedChecks starts to index the names that exist when the level is raised. In a small
// registry that is done at once.
func (tx *Tx) BeginAwaitedChecks() {
	tx.PutTask(TaskAwaitedChecks, "", "")
	tx.BackfillAwaitedChecks()
}

// BackfillAwaitedChecks does one step of TaskAwaitedChecks. Names that have changed meanwhile, and
// so have their row already, get the same row again.
func (tx *Tx) BackfillAwaitedChecks() {
	cursor, found := tx.Task(TaskAwaitedChecks, "")
	if !found {
		return
	}
	var rows []key // collected first, so that the writes do not disturb the scan
	left := tx.Bound(awaitedChecksStep)
	tx.EachDomainAfter(cursor, func(d *registry.Domain) bool {
		rows = append(rows, awaitedChecksKeys(d)...)
		cursor = string(d.Name)
		left--
		return left > 0
	})
	tx.moveIndexes(nil, rows)
	if left > 0 {
		tx.EndTask(TaskAwaitedChecks, "")
		return
	}
	tx.PutTask(TaskAwaitedChecks, "", cursor)
}
