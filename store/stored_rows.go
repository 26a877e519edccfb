package store

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// EachStoredRow calls fn with all rows of a view as they are stored, by key, until fn returns
// false. The rows of the node's own bookkeeping are included. The key and the value are valid only
// until fn returns.
func (tx *ReadTx) EachStoredRow(fn func(key, value []byte) bool) {
	tx.eachStoredRowIn(nil, nil, fn)
}

func (tx *ReadTx) eachStoredRowIn(lower, upper key, fn func(key, value []byte) bool) {
	rows, err := newIter(tx.source, lower, upper)
	if err != nil {
		panic(fault("scan", err))
	}
	defer func() {
		if err := rows.Close(); err != nil {
			panic(fault("scan", err))
		}
	}()
	for valid := rows.First(); valid && fn(rows.Key(), rows.Value()); {
		valid = rows.Next()
	}
}

// AddStored adds a row of EachStoredRow, if the state hash covers it.
func (h *StateHash) AddStored(key, value []byte) {
	if !isLocal(table(key[0])) {
		h.add(string(key), value)
	}
}

// Build creates a state in baseDir, which must not hold one yet, from the rows that EachStoredRow
// gave.
func Build(baseDir string, rows iter.Seq2[[]byte, []byte]) (err error) {
	s, err := Open(baseDir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	b := &builder{db: pebbleDB(s.db), path: filepath.Join(baseDir, "building.sst")}
	for k, value := range rows {
		if err = b.add(k, value); err != nil {
			break
		}
	}
	if err = errors.Join(err, b.endFile()); err != nil {
		return fmt.Errorf("build the state in %s: %w", baseDir, err)
	}
	return nil
}

// builder writes whole table files for Pebble's last level, which is faster than a merge and leaves
// the files compressed.
type builder struct {
	db    *pebble.DB
	path  string
	file  *sstable.Writer
	table byte
	bytes int
}

func (b *builder) add(k, value []byte) error {
	if k[0] != b.table || b.bytes >= tableFileBytes { // as in ownFiles
		if err := b.endFile(); err != nil {
			return err
		}
	}
	if b.file == nil {
		file, err := vfs.Default.Create(b.path, vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		opts := &pebble.Options{FormatMajorVersion: diskFormat}
		last := len(opts.Levels) - 1
		opts.Levels[last].IndexBlockSize, opts.Levels[last].FilterPolicy = indexBlockBytes, bloom.FilterPolicy(bloomBitsPerKey)
		opts.EnsureDefaults()
		b.file, b.table, b.bytes = sstable.NewWriter(objstorageprovider.NewFileWritable(file), opts.MakeWriterOptions(last, b.db.TableFormat())), k[0], 0
	}
	b.bytes += len(k) + len(value)
	return b.file.Set(k, value)
}

// endFile closes the file that is being written and has the database ingest it, which removes the
// file from b.path.
func (b *builder) endFile() error {
	if b.file == nil {
		return nil
	}
	err := b.file.Close()
	b.file = nil
	if err != nil {
		return err
	}
	return b.db.Ingest(context.Background(), []string{b.path})
}
