package store

import (
	"time"

	"cadastre/registry"
)

// tableUnusedNotice has the contacts whose registrars were told that they will be deleted.
const tableUnusedNotice table = 0x78 // contact → the time that the message gave

const metaRetention = "retention"

// Retention returns how long personal data is kept.
func (tx *ReadTx) Retention() registry.Retention {
	return valueOrZero(tx, tableMeta.key().tail(metaRetention), "retention", retentionFields)
}

// PutRetention replaces the retention periods. The next tick begins a new walk with them.
func (tx *Tx) PutRetention(r *registry.Retention) {
	tx.set(tableMeta.key().tail(metaRetention), writeRow(r, retentionFields))
	tx.EndTask(TaskRetention, "")
}

func retentionFields(f *fields, r *registry.Retention) {
	period := func(f *fields, p *registry.RetentionPeriod) {
		number(f, 1, &p.Years)
		number(f, 2, &p.Days)
	}
	message(f, 1, &r.UnusedContacts, r.UnusedContacts.IsSet(), period)
	message(f, 2, &r.History, r.History.IsSet(), period)
	message(f, 3, &r.DisclosureLog, r.DisclosureLog.IsSet(), period)
	message(f, 4, &r.Messages, r.Messages.IsSet(), period)
}

// retentionWalk is the cursor of TaskRetention. A walk is the daily pass that deletes what is older
// than the retention periods allow. The cursor holds the day on which the walk began, and how far
// it has come.
type retentionWalk struct {
	day   time.Time
	stage uint8
	row   string
	// history is carried over from one day's walk to the next.
	history historyWalk
}

// The stages of a walk.
const (
	walkMessages = iota
	walkDisclosures
	walkUnused
	walkHistory
	walkDataRequests
	walkAbuseReports
	walkKeptHistory
	walkEnd
)

func retentionWalkFields(f *fields, w *retentionWalk) {
	f.time(1, &w.day)
	number(f, 2, &w.stage)
	text(f, 3, &w.row)
	message(f, 1200, &w.history, w.history.row != "", historyWalkFields)
}

// IsRetentionDue reports whether the daily walk is to begin or to go on.
func (tx *ReadTx) IsRetentionDue() bool {
	_, isDue := tx.dueRetentionWalk()
	return isDue
}

// dueRetentionWalk returns the walk that has to continue or to begin. A new walk begins each day,
// unless the last one is still under way.
func (tx *ReadTx) dueRetentionWalk() (walk retentionWalk, isDue bool) {
	if tx.Retention() == (registry.Retention{}) {
		return walk, false
	}
	today := tx.Now().UTC().Truncate(24 * time.Hour)
	if cursor, found := tx.Task(TaskRetention, ""); found {
		if walk = readValue("retention walk", []byte(cursor), retentionWalkFields); walk.stage < walkEnd || !walk.day.Before(today) {
			return walk, walk.stage < walkEnd
		}
	}
	return retentionWalk{day: today, history: walk.history}, true
}

// ContinueRetention continues today's walk with about as much work as reading budget rows. It calls
// unused for each contact, and unused returns the cost of what it did.
func (tx *Tx) ContinueRetention(budget int, unused func(*registry.Contact) (cost int)) {
	walk, isDue := tx.dueRetentionWalk()
	if !isDue || !tx.KnowsFormerUses() || tx.IsIndexingForErasures() || tx.IsErasing() {
		return
	}
	periods := tx.Retention()
	for ; walk.stage < walkEnd; walk.stage++ {
		isDone := true
		switch {
		case walk.stage == walkMessages && periods.Messages.IsSet():
			walk.row, isDone = tx.walkRows(tablePollQueue.key(), walk.row, &budget, func(rest, _ []byte) bool {
				return tx.dropOldMessages(registry.RegistrarID(rest), periods.Messages, &budget)
			})
		case walk.stage == walkDisclosures && periods.DisclosureLog.IsSet():
			isDone = tx.dropOldDisclosures(periods.DisclosureLog, &budget)
		case walk.stage == walkDataRequests && periods.DisclosureLog.IsSet():
			walk.row, isDone = tx.dropOldDataRequests(periods.DisclosureLog, walk.row, &budget)
		case walk.stage == walkAbuseReports && periods.DisclosureLog.IsSet():
			walk.row, isDone = tx.dropOldAbuseReports(periods.DisclosureLog, walk.row, &budget)
		case walk.stage == walkUnused && periods.UnusedContacts.IsSet():
			walk.row, isDone = tx.walkRows(tableContact.key(), walk.row, &budget, func(_, value []byte) bool {
				budget -= unused(decodeContact(value))
				return true
			})
		case walk.stage == walkHistory && periods.History.IsSet():
			isDone = tx.eraseOldHistory(&walk, periods.History, &budget)
		case walk.stage == walkKeptHistory && periods.History.IsSet():
			walk.row, isDone = tx.walkRows(taskKey(taskKeptHistory, ""), walk.row, &budget, func(roid, _ []byte) bool {
				return tx.eraseOldVersions(registry.ROID(roid), periods.History, &budget)
			})
		}
		if !isDone {
			break
		}
	}
	tx.PutTask(TaskRetention, "", string(writeRow(&walk, retentionWalkFields)))
}

// contactROIDsPrefix returns the key prefix under which there is a row for each contact that ever
// existed. The value of the row is the contact's ROID.
func contactROIDsPrefix() key { return append(tableNameROID.key(), byte(registry.KindContact)) }

// walkRows calls fn for the rows from a position on, until the budget ends or fn reports that it
// has not finished a row. It then returns false and the position of that row.
func (tx *Tx) walkRows(prefix key, from string, budget *int, fn func(rest, value []byte) bool) (next string, isDone bool) {
	isDone = true
	tx.scan(prefix, append(prefix[:len(prefix):len(prefix)], from...), func(rest, value []byte) bool {
		if *budget--; *budget < 0 || !fn(rest, value) {
			next = string(rest)
			isDone = false
		}
		return isDone
	})
	return next, isDone
}

func (tx *Tx) dropOldMessages(id registry.RegistrarID, period registry.RetentionPeriod, budget *int) (isDone bool) {
	for ; *budget > 0; *budget -= costScan {
		m, found := tx.PollMessage(id, tx.PollQueue(id).Head)
		if !found || !period.IsOver(m.At, tx.Now()) {
			return true
		}
		tx.DeletePollHead(id)
		tx.cache.retired.Messages++
		tx.NoteErased(tx.Now())
	}
	return false
}

func (tx *Tx) dropOldDisclosures(period registry.RetentionPeriod, budget *int) (isDone bool) {
	isDone = true
	tx.scan(tableDisclosure.key(), nil, func(rest, value []byte) bool {
		if !period.IsOver(decodeDisclosure(0, value).At, tx.Now()) {
			return false
		}
		if isDone = *budget > 0; isDone {
			*budget -= costScan
			tx.del(tableDisclosure.key().bytes(rest))
			tx.cache.retired.Disclosures++
			tx.NoteErased(tx.Now())
		}
		return isDone
	})
	return isDone
}

// oldVersion returns the latest version of a contact that is older than the period, among the next
// maxComparedVersions versions that have not been dealt with. The versions before it are due for
// erasure. old is nil if there is no such version, or if an open case keeps the history. seen
// counts the versions that were found to be older than the period.
func (tx *ReadTx) oldVersion(roid registry.ROID, period registry.RetentionPeriod, now time.Time) (old *Version, seen int) {
	from := tx.erasedMark(roid).through
	from.InEntry++
	tx.scan(tableHistory.key().str(string(roid)), historyKey(roid, from), func(rest, value []byte) bool {
		v := placedVersion(rest, value)
		if !period.IsOver(v.At, now) {
			return false
		}
		old = v
		seen = seen + 1
		return seen < maxComparedVersions
	})
	if old != nil {
		if _, isHeld := tx.NameInOpenCase(roid); isHeld {
			return nil, seen
		}
	}
	return old, seen
}

// eraseOldVersions erases the former values from the versions of a contact that are due according
// to oldVersion. It reports false if the contact has to be looked at again.
func (tx *Tx) eraseOldVersions(roid registry.ROID, period registry.RetentionPeriod, budget *int) (isDone bool) {
	old, seen := tx.oldVersion(roid, period, tx.Now())
	*budget -= 1 + costScan + seen
	if old == nil {
		tx.noteKeptHistory(roid, seen > 0)
		return true
	}
	*budget -= 2 * costWrite
	tx.markErased(roid, old.Place(), false)
	job := &erasureJob{Erasure: registry.Erasure{ROID: roid, At: tx.Now(), Fields: tx.FormerFields(roid, old)}, ordered: old.Place()}
	if len(job.Fields) > 0 {
		tx.cache.retired.Histories++
	}
	if len(job.Fields) > 0 && !tx.erase(job, budget, nil) {
		tx.putErasureJob(job)
		return false
	}
	if seen == maxComparedVersions {
		return false
	}
	tx.noteKeptHistory(roid, false)
	return true
}

// UnusedNotice returns the time of deletion that was announced to the registrar of an unused
// contact.
func (tx *ReadTx) UnusedNotice(id registry.ContactID) (deletedAt time.Time, found bool) {
	return tx.getTime(tableUnusedNotice.key().tail(id.Key()), "notice about an unused contact")
}

// PutUnusedNotice records the time that UnusedNotice returns. The row is deleted together with the
// contact.
func (tx *Tx) PutUnusedNotice(id registry.ContactID, deletedAt time.Time) {
	tx.set(tableUnusedNotice.key().tail(id.Key()), timeRow(deletedAt))
}

// OldData counts what is older than the retention periods allow, except for unused contacts.
type OldData struct{ ContactsWithOldVersions, Disclosures, Messages uint64 }

// CountOldData counts what a walk under the periods would remove now. It calls next for each row
// that it reads, and stops when that returns false.
func (tx *ReadTx) CountOldData(periods *registry.Retention, next func() bool) (old OldData) {
	now := tx.Now()
	count := func(n *uint64, period registry.RetentionPeriod, at time.Time) bool {
		isOver := period.IsOver(at, now)
		if isOver {
			*n++
		}
		return isOver && next()
	}
	tx.PollQueues(func(id registry.RegistrarID, _ registry.PollQueue) {
		tx.scan(tablePollMessage.key().str(string(id)), nil, func(_, value []byte) bool {
			return count(&old.Messages, periods.Messages, readValue("poll message", value, pollMessageFields).At)
		})
	})
	tx.scan(tableDisclosure.key(), nil, func(_, value []byte) bool {
		return count(&old.Disclosures, periods.DisclosureLog, decodeDisclosure(0, value).At)
	})
	if !periods.History.IsSet() {
		return old
	}
	tx.scan(contactROIDsPrefix(), nil, func(_, value []byte) bool {
		roid := registry.ROID(value)
		if v, _ := tx.oldVersion(roid, periods.History, now); v != nil && len(tx.FormerFields(roid, v)) > 0 {
			old.ContactsWithOldVersions++
		}
		return next()
	})
	return old
}
