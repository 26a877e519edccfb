package store

import (
	"bytes"
	"slices"

	"cadastre/registry"
)

// The repair of what earlier feature levels left behind, which ticks do after the level was raised.
const (
	// TaskRepair is the repair itself. Its cursor is a stage and a place in it.
	TaskRepair TaskKind = 120
	// TaskUnreleased notes a ledger row that set money aside for something that is not pending,
	// until the repair finds the row that gave it back.
	TaskUnreleased TaskKind = 121
)

// IsRepairing reports whether the repair is under way.
func (tx *ReadTx) IsRepairing() bool {
	_, found := tx.Task(TaskRepair, "")
	return found
}

// CaseFilesAfter returns up to limit cases after the given id.
func (tx *ReadTx) CaseFilesAfter(after string, limit int) (files []*CaseFile) {
	tx.eachRowAfter(tableCase, after, func(id string, value []byte) bool {
		files = append(files, decodeCase(id, value))
		return len(files) < limit
	})
	return files
}

// ReservedRowsAfter returns up to limit ledger rows of the reserved account whose number is greater
// than number. Unlike AccountRowsAfter, it includes the rows of the log entry that is being
// applied.
func (tx *Tx) ReservedRowsAfter(number uint64, limit int) (rows []LedgerRow) {
	tx.AccountRowsAfter(AccountReserved, number, func(row *LedgerRow) bool {
		rows = append(rows, *row)
		return len(rows) < limit
	})
	for _, row := range slices.Concat(tx.cache.packed.ledger, tx.cache.packed.stagedLedger) {
		if len(rows) < limit && row.Number > number && (row.From == AccountReserved || row.To == AccountReserved) {
			rows = append(rows, row)
		}
	}
	return rows
}

// ForgetFormerParents removes the index rows that list a host under a domain which is no longer its
// parent. Below registry.LevelRepair, such rows stayed when a host got another parent.
func (tx *Tx) ForgetFormerParents(h *registry.Host) {
	for name := h.Name; name.Labels() > 1; name = name.Parent() {
		if row := tableSubordinate.key().str(string(name)).tail(string(h.Name)); name != h.Superordinate && tx.has(row) {
			tx.del(row)
		}
	}
}

// EnsureDue gives a domain its row in the due index, if it should have one.
func (tx *Tx) EnsureDue(d *registry.Domain) {
	if at := d.FirstDueAt(); !at.IsZero() {
		if row := dueKey(at, d.Name); !tx.has(row) && !tx.standsParked(row, Due{Domain: d.Name}) {
			tx.set(row, nil)
		}
	}
}

// DropStaleDue looks at up to limit rows of the due index after the cursor, and removes the rows
// whose domain is gone or is due at another time. It returns the next cursor, or "" after the last
// row.
func (tx *Tx) DropStaleDue(cursor string, limit int) string {
	var rows []string
	tx.eachRowAfter(tableDue, cursor, func(rest string, _ []byte) bool {
		rows = append(rows, rest)
		return len(rows) < limit
	})
	for _, rest := range rows {
		row := tableDue.key().tail(rest)
		name := registry.DomainName(skipBytes([]byte(rest), 8))
		if d, found := tx.Domain(name); !found || !bytes.Equal(row, dueKey(d.FirstDueAt(), name)) {
			tx.del(row)
		}
	}
	if len(rows) < limit {
		return ""
	}
	return rows[len(rows)-1]
}
