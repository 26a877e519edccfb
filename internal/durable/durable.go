// Package durable writes files so that, after a crash, a file has either its whole old content or
// its whole new content.
package durable

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"
)

// File is a file to write into a directory.
type File struct {
	Name    string
	Content []byte
	Mode    os.FileMode
}

// WriteFiles replaces each file atomically, one after the other, and makes all of them durable.
func WriteFiles(dir string, files []File) error {
	for _, f := range files {
		if err := replaceFile(dir, f); err != nil {
			return err
		}
	}
	return SyncDir(dir)
}

// WriteFile replaces one file atomically and makes it durable.
func WriteFile(path string, content []byte, mode os.FileMode) error {
	return WriteFiles(filepath.Dir(path), []File{{Name: filepath.Base(path), Content: content, Mode: mode}})
}

// replaceFile does not use renameio.WriteFile, which would keep the mode of the old file, so that a
// new secret might be readable by all, and would write the content into the directory for temporary files.
func replaceFile(dir string, f File) error {
	tmp, err := renameio.NewPendingFile(filepath.Join(dir, f.Name), renameio.WithTempDir(dir), renameio.WithStaticPermissions(f.Mode))
	if err != nil {
		return err
	}
	if _, err = tmp.Write(f.Content); err == nil {
		err = tmp.CloseAtomicallyReplace()
	}
	return errors.Join(err, tmp.Cleanup())
}

// SyncDir flushes a directory to disk, so that the creation, renaming and removal of its files
// survive a crash.
func SyncDir(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
