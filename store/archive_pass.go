package store

import (
	"bytes"
	"encoding/binary"
	"slices"
	"time"

	"cadastre/registry"
)

// TaskArchive is the task whose cursor holds the current archivePass.
const TaskArchive TaskKind = 181

const (
	// archiveStepBytes limits the bytes of the rows that one tick looks at, and of those that it
	// compresses, to some milliseconds of work. Each row counts as archiveRowBytes larger than it
	// is, for its deletion.
	archiveStepBytes = 256 << 10
	archiveRowBytes  = 128
)

// archivePass is one pass over the archivedTables, which moves into blocks what was written before
// it began. A pass begins each day. It reads only rows that are in no block, so the first pass
// converts what earlier feature levels wrote, and each later pass has the rows of one day.
type archivePass struct {
	day time.Time
	// entry is the log index at which the pass began, and posting the last number of the ledger at
	// that time.
	entry, posting uint64
	// next is the key at which the pass goes on, "" once it has ended.
	next string
}

func archivePassFields(f *fields, p *archivePass) {
	f.time(1, &p.day)
	number(f, 2, &p.entry)
	number(f, 3, &p.posting)
	text(f, 4, &p.next)
}

func (tx *ReadTx) lastArchivePass() archivePass {
	cursor, _ := tx.Task(TaskArchive, "")
	return readValue("pass of the archive", []byte(cursor), archivePassFields)
}

// archivedBefore returns the entry before which a view's versions are in blocks, or soon will be.
func (tx *ReadTx) archivedBefore() uint64 {
	if tx.passEntry.Load() == 0 {
		tx.passEntry.Store(max(1, tx.lastArchivePass().entry))
	}
	return tx.passEntry.Load()
}

// IsArchiving reports whether ticks are moving rows of the past into compressed blocks.
func (tx *ReadTx) IsArchiving() bool { return tx.lastArchivePass().next != "" }

// ContinueArchive does a step of the pass that is under way, or begins today's pass if that has not
// begun. No pass begins until the index of changes by time is complete, because filling that index
// adds rows under old keys.
func (tx *Tx) ContinueArchive() {
	if tx.FeatureLevel() < registry.LevelArchive {
		return
	}
	pass := tx.lastArchivePass()
	today := tx.Now().UTC().Truncate(24 * time.Hour)
	if pass.next == "" {
		if !pass.day.Before(today) || !tx.IsAuditComplete() {
			return
		}
		pass = archivePass{day: today, entry: tx.at.Index, posting: tx.lastNumber(counterLedger), next: string(archivedTables[0].key())}
	}
	for budget := archiveStepBytes; budget > 0 && pass.next != ""; {
		pass.next = tx.archiveRows(&pass, &budget)
	}
	tx.PutTask(TaskArchive, "", string(writeRow(&pass, archivePassFields)))
}

// takes reports whether a row was written before the pass began.
func (p *archivePass) takes(k []byte) bool {
	switch table(k[0]) {
	case tableHistory:
		_, place := cutVersionKey(k[1:])
		return binary.BigEndian.Uint64(place) < p.entry
	case tablePostings, tablePostingsByAcc:
		return decodeUint("postings of an entry", k[max(0, len(k)-8):]) <= p.posting
	default:
		return decodeUint("changes", k[1:min(len(k), 9)]) < p.entry
	}
}

// archiveRows moves rows of the table that the pass has reached into blocks, within the budget. It
// returns the key at which the pass goes on, or "" after the last table.
func (tx *Tx) archiveRows(pass *archivePass, budget *int) (next string) {
	t := table(pass.next[0])
	if at := slices.Index(archivedTables, t) + 1; at < len(archivedTables) {
		next = string(archivedTables[at].key())
	}
	var rows []storedRow // collected first, so that the writes do not disturb the scan
	left := *budget
	tx.scanStored(t.key(), key(pass.next), prefixEnd(t.key()), func(rest, value []byte) bool {
		row := storedRow{key: t.key().bytes(rest), value: value}
		if left <= 0 {
			next = string(row.key)
			return false
		}
		left -= row.size() + archiveRowBytes
		if pass.takes(row.key) {
			rows = append(rows, row)
			return true
		}
		*budget -= row.size() + archiveRowBytes
		return t == tableHistory || t == tablePostingsByAcc // in the other tables, only later rows follow
	})
	for len(rows) > 0 {
		if rows = tx.addToBlock(rows, budget); len(rows) > 0 && *budget <= 0 {
			return string(rows[0].key)
		}
	}
	return next
}

// addToBlock moves the first of the rows into the block that covers its key, together with all rows
// that belong there too, and returns the remaining rows. Rows that come after all blocks join the
// last block if it has room.
func (tx *Tx) addToBlock(rows []storedRow, budget *int) (others []storedRow) {
	t := table(rows[0].key[0])
	block := tx.blockFrom(t, rows[0].key)
	if len(block) > 0 {
		count, _ := placeOfRow(rows, keyAfter(block[len(block)-1].key))
		rows, others = rows[:count], rows[count:]
	} else if last := tx.blockBefore(t, rows[0].key); last.key != nil {
		if block = decodeBlock(last.key, last.value); sizeOfRows(block)+rows[0].size() > blockBytes {
			block = nil
		}
	}
	if len(block) > 0 {
		tx.del(blockKey(block[len(block)-1].key))
	}
	for _, row := range rows {
		tx.staged.put(row.key, nil, stagedWrite{deleted: true})
	}
	block = slices.Concat(block, rows)
	slices.SortFunc(block, func(a, b storedRow) int { return bytes.Compare(a.key, b.key) })
	*budget -= sizeOfRows(block) + len(rows)*archiveRowBytes
	tx.putBlocks(block)
	return others
}
