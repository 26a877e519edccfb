package backup

import (
	"cmp"
	"context"
	"encoding/hex"
	"io"
	"maps"
	"slices"

	"cadastre/store"
)

// Position is the state that a series of parts has reached. It is all that is needed to write the
// next part, so the earlier parts may be encrypted and far away.
type Position struct {
	// Info has no Files.
	Info *Info
	// localBytes has the sizes of the rows that no change log lists, by key.
	localBytes map[string]int64
}

// WriteAllRows writes the first part of a series, and checks the rows against the state hash.
func WriteAllRows(ctx context.Context, tx *store.ReadTx, to io.Writer) (*Position, error) {
	return writeRows(ctx, tx, to, Increment{}, func(put func(store.ChangedRow) bool) error {
		var hash store.StateHash
		tx.EachStoredRow(func(key, value []byte) bool {
			hash.AddStored(key, value)
			return put(store.ChangedRow{Key: key, Value: value})
		})
		index, _ := tx.Applied()
		return compareHashes(hash.Bytes(), tx.StateHash(), index)
	})
}

// WriteChanges writes the part with the changes from the position to the view, and returns the new
// position. Its error matches store.ErrChangesUnknown if the series cannot be continued, so that a
// new series must begin.
func (p *Position) WriteChanges(ctx context.Context, tx *store.ReadTx, log *store.ChangeLog, to io.Writer) (*Position, error) {
	hash, err := hex.DecodeString(p.Info.StateHash)
	if err != nil {
		return nil, err
	}
	return writeRows(ctx, tx, to, *p.Info.Increment, func(put func(store.ChangedRow) bool) error {
		local := map[string]store.ChangedRow{}
		for key, size := range p.localBytes {
			local[key] = store.ChangedRow{Key: []byte(key), IsDeleted: true, OldBytes: size}
		}
		tx.EachStoredRow(func(key, value []byte) bool {
			if !store.IsLocalRow(key) {
				return false
			}
			name := string(key)
			local[name] = store.ChangedRow{Key: []byte(name), Value: slices.Clone(value), OldBytes: p.localBytes[name]}
			return true
		})
		for _, key := range slices.Sorted(maps.Keys(local)) {
			put(local[key])
		}
		return log.EachChange(tx, p.Info.AppliedIndex, hash, put)
	})
}

func writeRows(ctx context.Context, tx *store.ReadTx, to io.Writer, counts Increment,
	find func(put func(store.ChangedRow) bool) error,
) (*Position, error) {
	out, err := newPartEncoder(to)
	if err != nil {
		return nil, err
	}
	next := &Position{Info: describeState(tx), localBytes: map[string]int64{}}
	next.Info.FormatVersion = incrementalFormat
	next.Info.Increment = &counts
	err = find(func(row store.ChangedRow) bool {
		out.put(row.Key, row.Value, row.IsDeleted)
		counts.count(row)
		if store.IsLocalRow(row.Key) && !row.IsDeleted {
			next.localBytes[string(row.Key)] = int64(len(row.Key) + len(row.Value))
		}
		return out.err == nil && ctx.Err() == nil
	})
	// find also fails when put has stopped it, so its error has the lowest priority.
	if err := cmp.Or(ctx.Err(), out.end(), err); err != nil {
		return nil, err
	}
	return next, nil
}
