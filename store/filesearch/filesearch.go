// Package filesearch lets tests look for texts in the files of a node, also where they are
// compressed.
package filesearch

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/sstable"
)

// Find returns one line for each file below the directory and each of the texts that the file
// contains, ignoring upper and lower case. Pebble's table files are decoded, including the rows
// that later files have replaced or deleted.
func Find(dir string, texts ...string) (found []string, err error) {
	err = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && entry.Type().IsRegular() {
			content, err = readDecoded(path)
		}
		if errors.Is(err, fs.ErrNotExist) { // a running node has replaced it
			return nil
		}
		content = bytes.ToLower(content)
		for _, text := range texts {
			if at := bytes.Index(content, bytes.ToLower([]byte(text))); at >= 0 {
				found = append(found, fmt.Sprintf("%s: %q", path, content[max(0, at-40):min(len(content), at+40)]))
			}
		}
		return err
	})
	return found, err
}

// readDecoded returns the bytes of a file and, behind them, the keys and values of a table file.
func readDecoded(path string) (content []byte, err error) {
	content, err = os.ReadFile(path)
	if err != nil || filepath.Ext(path) != ".sst" {
		return content, err
	}
	reader, err := sstable.NewMemReader(content, sstable.ReaderOptions{})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	iter, err := reader.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	decoded := bytes.Clone(content)
	for kv := iter.First(); kv != nil && err == nil; kv = iter.Next() {
		var value []byte
		value, _, err = kv.Value(nil)
		decoded = append(append(decoded, kv.K.UserKey...), value...)
	}
	return decoded, errors.Join(err, iter.Close())
}
