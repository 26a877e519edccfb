package storage

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"cadastre/internal/durable"
)

// localFiles is this machine's file system. The umask decides who else may read the files.
type localFiles struct{}

func (localFiles) Stat(name string) (fs.FileInfo, error)   { return os.Stat(name) }
func (localFiles) Remove(name string) error                { return os.Remove(name) }
func (localFiles) open(name string) (io.ReadCloser, error) { return os.Open(name) }

// hangUp does nothing, since a call to a dead mount cannot be interrupted.
func (localFiles) hangUp() {}

func (localFiles) Mkdir(name string) error {
	if err := os.Mkdir(name, 0o775); err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(name))
}

func (localFiles) ReadDir(name string) ([]fs.FileInfo, error) {
	dir, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = dir.Close() }() // only read
	return dir.Readdir(0)
}

func (localFiles) write(name string, content []byte) error {
	// Remove what a crash has left. O_EXCL then makes sure that no link that somebody has placed
	// here is followed.
	_ = os.Remove(name)
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	return errors.Join(err, file.Sync(), file.Close())
}

func (localFiles) replace(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(to))
}
