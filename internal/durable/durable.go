// Package durable writes files so that, after a crash, a file has either its whole old content or
// its whole new content.
package durable

import (
	"errors"
	"os"
	"path/filepath"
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

func replaceFile(dir string, f File) error {
	tmp, err := os.CreateTemp(dir, "."+f.Name+".*") // made with mode 0600
	if err != nil {
		return err
	}
	_, err = tmp.Write(f.Content)
	err = errors.Join(err, tmp.Chmod(f.Mode), tmp.Sync(), tmp.Close())
	if err == nil {
		err = os.Rename(tmp.Name(), filepath.Join(dir, f.Name))
	}
	if err != nil {
		return errors.Join(err, os.Remove(tmp.Name()))
	}
	return nil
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
