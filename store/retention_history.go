package store

import "cadastre/registry"

// taskKeptHistory has a row for each contact whose old versions an open case keeps. Its subject is the
// ROID.
const taskKeptHistory TaskKind = 184

// historyWalk records how far the retention period for history has been applied. The first walk
// after the periods were set looks at all contacts that ever existed. Later walks follow
// tableChanges, as the versions listed there grow old.
type historyWalk struct {
	// row is the first key in tableChanges, without the byte of the table, whose versions may not
	// have been dealt with. It is empty if that key is not known. done is the number of that row's
	// changes that have been dealt with.
	row  string
	done uint32
	// isCaughtUp is set once all versions before row have been dealt with.
	isCaughtUp bool
}

func historyWalkFields(f *fields, w *historyWalk) {
	text(f, 1, &w.row)
	number(f, 2, &w.done)
	f.flag(3, &w.isCaughtUp)
}

// eraseOldHistory does the stage walkHistory, and reports whether it is done for today.
func (tx *Tx) eraseOldHistory(walk *retentionWalk, period registry.RetentionPeriod, budget *int) (isDone bool) {
	if walk.history.isCaughtUp {
		return tx.visitOldChanges(&walk.history, period, budget)
	}
	if walk.row == "" && tx.IsAuditComplete() {
		// The walk deals with every version that is old when the walk begins. Two more days allow
		// for the days that some years lack, and one more entry allows for a tick that covered a
		// span of time.
		surelyOld := tx.Now().AddDate(-int(period.Years), 0, -int(period.Days)-2)
		walk.history.row = string(uintRow(max(tx.EntryAfter(surelyOld), 1) - 1))
	}
	walk.row, isDone = tx.walkRows(contactROIDsPrefix(), walk.row, budget, func(_, value []byte) bool {
		return tx.eraseOldVersions(registry.ROID(value), period, budget)
	})
	walk.history.isCaughtUp = isDone && walk.history.row != ""
	return isDone
}

// visitOldChanges follows tableChanges, and calls eraseOldVersions for the contacts whose versions
// have become older than the period. isDone is false if it has to be called again.
func (tx *Tx) visitOldChanges(walk *historyWalk, period registry.RetentionPeriod, budget *int) (isDone bool) {
	for ; *budget > 0; walk.row, walk.done = walk.row+"\x00", 0 {
		*budget -= costScan
		// copied out, because an erasure rewrites such rows and must not disturb the scan
		row, changes := "", []Change(nil)
		tx.scan(tableChanges.key(), tableChanges.key().tail(walk.row), func(rest, value []byte) bool {
			row, changes = string(rest), changesOfRow(entryRow{rest: skipBytes(rest, 8), value: value})
			return false
		})
		if row == "" {
			return true
		}
		for walk.row = row; int(walk.done) < len(changes); walk.done++ {
			c := &changes[walk.done]
			if c.ROID == "" {
				continue
			}
			if *budget -= costScan; *budget < 0 {
				return false
			}
			v := tx.versionOfChange(decodeUint("changes", []byte(row[:8])), c)
			if !period.IsOver(v.At, tx.Now()) {
				return true
			}
			if v.Kind == registry.KindContact && !tx.eraseOldVersions(c.ROID, period, budget) {
				return false
			}
		}
	}
	return false
}

// noteKeptHistory records whether an open case keeps the old versions of a contact. Such a contact
// has to be looked at each day.
func (tx *Tx) noteKeptHistory(roid registry.ROID, isHeld bool) {
	switch _, wasHeld := tx.Task(taskKeptHistory, string(roid)); {
	case isHeld && !wasHeld:
		tx.PutTask(taskKeptHistory, string(roid), "")
	case wasHeld && !isHeld:
		tx.EndTask(taskKeptHistory, string(roid))
	}
}
