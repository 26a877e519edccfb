package check_test

import (
	"testing"

	"cadastre/store"
)

// rowsOfThePast returns the versions, postings and changes of a state, wherever they are stored, and
// how many of them are in compressed blocks.
func (w *world) rowsOfThePast() (rows map[string]string, archived int) {
	rows = map[string]string{}
	w.View(func(tx *store.ReadTx) {
		tx.EachRow(func(key string, value []byte) {
			if key[0] == 0x40 || (0xA8 <= key[0] && key[0] <= 0xAB) {
				rows[key] = string(value)
			}
		})
		tx.VerifyArchive(func() bool { archived++; return true })
	})
	return rows, archived
}

// expectArchived ticks until the past is converted, and compares it with what it was. At least
// inBlocks rows must be in blocks then.
func (w *world) expectArchived(t *testing.T, name string, before map[string]string, inBlocks int) {
	w.tickWhile(func(tx *store.ReadTx) bool { return !tx.IsAuditComplete() || tx.IsArchiving() })
	after, archived := w.rowsOfThePast()
	if archived < inBlocks {
		t.Errorf("%s: %d rows are in blocks after the level was raised, want %d", name, archived, inBlocks)
	}
	for key, value := range before {
		if now, found := after[key]; !found || now != value {
			t.Errorf("%s: the row %q was lost or changed", name, key)
		}
	}
}
