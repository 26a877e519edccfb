package store

import (
	"bytes"
	"slices"
)

// The tables of the past only grow, and their rows differ little from their neighbours: a version
// from the version before it, a posting from the previous posting. From registry.LevelArchive on,
// ticks move these rows into compressed blocks in tableArchive (archive_pass.go). A row is stored
// either by itself or in one block.
//
// get, set, del, scan and scanBack find a row wherever it is, so that no other code knows of
// blocks.
const tableArchive table = 0x15 // key of the last row of a block → the block

// archivedTables are in the order of their keys.
var archivedTables = []table{tableHistory, tableVersions, tablePostings, tablePostingsByAcc, tableChanges}

// isArchived reports whether the table is one of archivedTables. It must be fast, because every
// read and write calls it.
func isArchived(t table) bool { return t == tableHistory || (tableVersions <= t && t <= tableChanges) }

// blockBytes is about the most that the rows of a block have before they are compressed. Larger
// blocks take less room, and more time for each row that is read or added.
const blockBytes = 16 << 10

func blockKey(last []byte) key { return tableArchive.key().bytes(last) }

// keyAfter returns the first key after k.
func keyAfter(k []byte) key { return append(slices.Clip(k), 0) }

// rowsOfBlock decodes a block as decodeBlock does, and keeps the result. So the rows are shared and
// must not be changed.
func (tx *ReadTx) rowsOfBlock(last, block []byte) []storedRow {
	if tx.changesPast() {
		return decodeBlock(last, block)
	}
	rows, found := tx.blocks.find(string(last))
	if !found {
		const bytesOfSlices = 48
		rows = decodeBlock(last, block)
		tx.blocks.keep(string(rows[0].key), string(last), rows, sizeOfRows(rows)+bytesOfSlices*cap(rows))
	}
	return rows
}

// blockFrom returns the rows of the table's first block that ends at or after the key from, or nil
// if there is none. They must not be changed.
func (tx *ReadTx) blockFrom(t table, from []byte) (rows []storedRow) {
	if kept, found := tx.blocks.find(string(from)); found && table(from[0]) == t && !tx.changesPast() {
		tx.recordRead()
		return kept
	}
	prefix := blockKey(t.key())
	tx.scanStored(prefix[:1], blockKey(from), prefixEnd(prefix), func(last, block []byte) bool {
		rows = tx.rowsOfBlock(last, block)
		return false
	})
	return rows
}

// blockBefore returns the table's last block that ends before the key before. The result's key is
// that of the block's last row, and its value is the encoded block. The key is nil if there is no
// such block.
func (tx *ReadTx) blockBefore(t table, before []byte) (found storedRow) {
	prefix := blockKey(t.key())
	tx.scanStoredBack(prefix[:1], prefix, blockKey(before), func(last, block []byte) bool {
		found = storedRow{key: bytes.Clone(last), value: bytes.Clone(block)}
		return false
	})
	return found
}

// placeOfRow returns where a key is or belongs among rows.
func placeOfRow(rows []storedRow, k []byte) (at int, found bool) {
	return slices.BinarySearchFunc(rows, k, func(row storedRow, k []byte) int { return bytes.Compare(row.key, k) })
}

func rowsBetween(rows []storedRow, lower, upper []byte) []storedRow {
	from, _ := placeOfRow(rows, lower)
	to, _ := placeOfRow(rows, upper)
	return rows[from:max(from, to)]
}

// getArchived returns the value of a row from its block. It takes the key as a string, like
// changeArchived, so that the keys in get and set do not escape to the heap.
func (tx *ReadTx) getArchived(k string) ([]byte, bool) {
	rows := tx.blockFrom(table(k[0]), []byte(k))
	if at, found := placeOfRow(rows, []byte(k)); found {
		return rows[at].value, true
	}
	return nil, false
}

// changeArchived replaces or removes a row in its block, and reports whether it was in one.
func (tx *Tx) changeArchived(k string, value []byte, isDeleted bool) bool {
	rows := tx.blockFrom(table(k[0]), []byte(k))
	at, found := placeOfRow(rows, []byte(k))
	if !found {
		return false
	}
	tx.del(blockKey(rows[len(rows)-1].key))
	rows = slices.Clone(rows)
	rows[at].value = value
	if isDeleted {
		rows = slices.Delete(rows, at, at+1)
	}
	tx.putBlocks(rows)
	return true
}

// putBlocks writes rows as few blocks of about equal size.
func (tx *Tx) putBlocks(rows []storedRow) {
	for left := sizeOfRows(rows); len(rows) > 0; {
		share := left / ((left + blockBytes - 1) / blockBytes)
		count := 0
		size := 0
		for ; size < share; count++ {
			size += rows[count].size()
		}
		tx.set(blockKey(rows[count-1].key), encodeBlock(rows[:count]))
		rows = rows[count:]
		left = left - size
	}
}

// scanArchived is scan for one of archivedTables: it merges the rows in blocks with the rows that
// are stored by themselves. It covers the key range of one block at a time. The rows that went into
// blocks are deleted, and a search for the next row that is stored by itself would otherwise step
// over all these deletions.
func (tx *ReadTx) scanArchived(prefix, lower, upper key, fn func(rest, value []byte) bool) {
	for goesOn := true; goesOn && bytes.Compare(lower, upper) < 0; {
		rows := tx.blockFrom(table(prefix[0]), lower)
		end := upper
		if len(rows) > 0 && bytes.Compare(rows[len(rows)-1].key, upper) < 0 {
			end = keyAfter(rows[len(rows)-1].key)
		}
		rows = rowsBetween(rows, lower, end)
		tx.scanStored(prefix, lower, end, func(rest, value []byte) bool {
			for ; goesOn && len(rows) > 0 && bytes.Compare(rows[0].key[len(prefix):], rest) < 0; rows = rows[1:] {
				goesOn = tx.yieldArchived(prefix, rows[0], fn)
			}
			goesOn = goesOn && fn(rest, value)
			return goesOn
		})
		for ; goesOn && len(rows) > 0; rows = rows[1:] {
			goesOn = tx.yieldArchived(prefix, rows[0], fn)
		}
		lower = end
	}
}

// scanArchivedBack is scanArchived from the last row to the first.
func (tx *ReadTx) scanArchivedBack(prefix, upper key, fn func(rest, value []byte) bool) {
	t := table(prefix[0])
	rows := tx.blockFrom(t, upper)
	before := upper
	for goesOn := true; ; {
		var previous storedRow
		if len(rows) == 0 || bytes.Compare(rows[0].key, prefix) > 0 { // else no earlier block reaches the prefix
			previous = tx.blockBefore(t, before)
		}
		lower := prefix
		hasMore := bytes.Compare(previous.key, prefix) >= 0
		if hasMore {
			lower = keyAfter(previous.key)
		}
		rows = slices.Clone(rowsBetween(rows, lower, upper))
		slices.Reverse(rows)
		tx.scanStoredBack(prefix, lower, upper, func(rest, value []byte) bool {
			for ; goesOn && len(rows) > 0 && bytes.Compare(rows[0].key[len(prefix):], rest) > 0; rows = rows[1:] {
				goesOn = tx.yieldArchived(prefix, rows[0], fn)
			}
			goesOn = goesOn && fn(rest, value)
			return goesOn
		})
		for ; goesOn && len(rows) > 0; rows = rows[1:] {
			goesOn = tx.yieldArchived(prefix, rows[0], fn)
		}
		if !goesOn || !hasMore {
			return
		}
		rows = tx.rowsOfBlock(previous.key, previous.value)
		upper = lower
		before = previous.key
	}
}

func (tx *ReadTx) yieldArchived(prefix key, row storedRow, fn func(rest, value []byte) bool) bool {
	tx.recordRead()
	return fn(row.key[len(prefix):], row.value)
}

// VerifyArchive reads every block, and panics with a *Fault if one is damaged, overlaps another or
// has a row that is also stored by itself. It calls next for each row, and stops when that returns
// false.
func (tx *ReadTx) VerifyArchive(next func() bool) {
	var previous []byte
	tx.scan(tableArchive.key(), nil, func(last, block []byte) bool {
		rows := decodeBlock(last, block)
		if bytes.Compare(rows[0].key, previous) <= 0 || rows[0].key[0] != last[0] || !isArchived(table(last[0])) {
			corrupt("block of the archive", errRow)
		}
		previous = last
		tx.scanStored(last[:1], rows[0].key, keyAfter(last), func(rest, _ []byte) bool {
			if _, isTwice := placeOfRow(rows, table(last[0]).key().bytes(rest)); isTwice {
				corrupt("block of the archive", errRow)
			}
			return true
		})
		return !slices.ContainsFunc(rows, func(storedRow) bool { return !next() })
	})
}

// openBlock is the block in which a view last looked for a version.
type openBlock struct {
	last []byte
	expansion
}

// archivedWithPrevious returns copies of a row of the archive and of the row before it in its
// block. The key of either is nil if there is no such row. It is for a view that reads rows in no
// order, and so expands a block only up to the row.
func (tx *ReadTx) archivedWithPrevious(k key) (row, previous storedRow) {
	open := tx.openBlock.Swap(nil)
	if open == nil {
		open = &openBlock{}
	}
	if tx.turnTo(open, k) {
		for at := 0; bytes.Compare(row.key, k) < 0; {
			previous = row
			row.key, at = open.counted(at)
			row.value, at = open.counted(at)
		}
	}
	defer tx.openBlock.Store(open)
	if !bytes.Equal(row.key, k) {
		return storedRow{}, storedRow{}
	}
	return storedRow{key: k, value: bytes.Clone(row.value)}, storedRow{key: bytes.Clone(previous.key), value: bytes.Clone(previous.value)}
}

// turnTo opens the block that covers a key, and reports whether there is one. Unlike a scan, it does
// not read ahead to the next block.
func (tx *ReadTx) turnTo(open *openBlock, k key) (found bool) {
	iter, err := newIter(tx.source, blockKey(k), prefixEnd(blockKey(k[:1])))
	if err != nil {
		panic(fault("read", err))
	}
	var last, block []byte
	if found = iter.First(); found && !bytes.Equal(open.last, iter.Key()[1:]) {
		last, block = bytes.Clone(iter.Key()[1:]), bytes.Clone(iter.Value())
	}
	if err := iter.Close(); err != nil {
		panic(fault("read", err))
	}
	if last != nil {
		open.last = last
		if !open.begin(block) {
			corrupt("block of the archive", errRow)
		}
	}
	return found
}
