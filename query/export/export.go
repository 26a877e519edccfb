// Package export writes one state of the registry as CSV tables, with the SQL that loads them.
//
// Start with export.go.
package export

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"

	"cadastre/query/events"
	"cadastre/store"
)

// ManifestFile is the last file of an export.
const ManifestFile = "manifest.json"

// chunkBytes is about how much of a table is in memory at a time.
const chunkBytes = 256 << 10

// Manifest says which state an export has.
type Manifest struct {
	ClusterID    string `json:"cluster_id"`
	AppliedIndex uint64 `json:"applied_index"`
	StateAt      string `json:"state_at"`
	Personal     bool   `json:"personal"`
	// EventsCursor is where the feed of events continues after the last one of the export.
	EventsCursor string `json:"events_cursor"`
	// Rows counts the rows of each table, without the header.
	Rows map[string]uint64 `json:"rows"`
}

// Output receives the next chunk of a file, which it may keep, and the number of the file's rows so
// far. The files come one after another.
type Output func(file string, data []byte, rows uint64) error

// Write exports the state. A caller that asks for personal data has to record that first.
func Write(ctx context.Context, tx *store.ReadTx, personal bool, out Output) error {
	end, err := events.PlaceOf(tx, events.Now)
	if err != nil {
		return err
	}
	last, err := readEvents(tx, end) // a state without a feed is refused before the work
	if err != nil {
		return err
	}
	manifest := Manifest{ClusterID: tx.ClusterID(), StateAt: timeCell(tx.Now()), Personal: personal, EventsCursor: last.Cursor, Rows: map[string]uint64{}}
	manifest.AppliedIndex, _ = tx.Applied()
	tables := []table{
		domainsTable(tx), statusesTable(tx), domainContactsTable(tx), nameServersTable(tx), dsTable(tx), hostsTable(tx),
		contactsTable(tx, personal), registrarsTable(tx), ledgerTable(tx, personal), eventsTable(tx),
	}
	for _, t := range tables {
		if manifest.Rows[t.name], err = t.write(ctx, out); err != nil {
			return err
		}
	}
	if err := writeScripts(tables, out); err != nil {
		return err
	}
	data, err := json.MarshalIndent(manifest, "", "  ")
	if err != nil {
		return err
	}
	return out(ManifestFile, append(data, '\n'), 0)
}

func (t table) write(ctx context.Context, out Output) (rows uint64, err error) {
	var chunk bytes.Buffer
	w := csv.NewWriter(&chunk)
	flush := func() error {
		if err := ctx.Err(); err != nil {
			return err
		}
		w.Flush() // into memory, which does not fail
		defer chunk.Reset()
		return out(t.name+".csv", bytes.Clone(chunk.Bytes()), rows)
	}
	if err := w.Write(t.columns); err != nil {
		return 0, err
	}
	for cells, err := range t.rows {
		if err == nil {
			err = w.Write(cells)
		}
		rows++
		if err == nil && chunk.Len() >= chunkBytes {
			err = flush()
		}
		if err != nil {
			return 0, err
		}
	}
	return rows, flush()
}
