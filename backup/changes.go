package backup

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"cadastre/store"
)

// MaxQuickBackups is how many backups in a row may read only the rows that have changed. The next
// backup reads all rows, which finds damage in rows that nobody has touched.
const MaxQuickBackups = 6

// addChanges adds a part with the rows that the change log lists, and reads that part back.
// Meanwhile it compares the older parts with their checksums, without reading their rows.
func addChanges(ctx context.Context, tx *store.ReadTx, cfg SaveIncrementConfig, dir string, previous, info *Info) error {
	hash, err := hex.DecodeString(previous.StateHash)
	if err != nil {
		return fmt.Errorf("%w: its state hash: %w", ErrBad, err)
	}
	checked := make(chan error, 1)
	go func() { checked <- cfg.Checker.Check(ctx, dir, previous) }()
	var written partDigest
	err = addPart(ctx, dir, info, func(old *layer, put func(store.ChangedRow) bool) error {
		add := func(row store.ChangedRow) bool {
			written.add(row.Key, row.Value, row.IsDeleted)
			return put(row)
		}
		compareRows(tx, old, store.IsLocalRow, add)
		return cfg.Changes.EachChange(tx, previous.AppliedIndex, hash, add)
	})
	if err == nil {
		err = readBackLastPart(ctx, dir, info, written)
	}
	return errors.Join(err, <-checked)
}

// partDigest is a hash of the rows of one part.
type partDigest struct{ present, deleted store.StateHash }

func (d *partDigest) add(key, value []byte, isDeleted bool) {
	if isDeleted {
		d.deleted.AddStored(key, nil)
	} else {
		d.present.AddStored(key, value)
	}
}

func readBackLastPart(ctx context.Context, dir string, info *Info, written partDigest) error {
	part, err := openPart(dir, info.Files[len(info.Files)-1])
	if err != nil {
		return err
	}
	defer part.close()
	var found partDigest
	for part.next(); len(part.key) > 0 && ctx.Err() == nil; part.next() {
		found.add(part.key, part.value, part.isDeleted)
	}
	if err := errors.Join(part.err, ctx.Err()); err != nil || found == written {
		return err
	}
	return fmt.Errorf("%w: part %s does not have the rows that were written", ErrBad, part.want.Name)
}
