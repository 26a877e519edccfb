package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"
)

// PartialSuffix ends the name of a file that is being written. A crash may leave it, and List shows it.
const PartialSuffix = ".partial"

// files is a file system, on this machine or on an SFTP server.
type files interface {
	Stat(name string) (fs.FileInfo, error)
	Mkdir(name string) error
	ReadDir(name string) ([]fs.FileInfo, error)
	// Remove removes a file or an empty directory.
	Remove(name string) error
	open(name string) (io.ReadCloser, error)
	// write and replace are durable where the file system can promise that.
	write(name string, content []byte) error
	replace(from, to string) error
	// hangUp makes pending calls fail, where that is possible.
	hangUp()
}

// tree is a storage in a directory. It never creates that directory, because a missing directory
// may mean a missing mount.
type tree struct {
	files files
	root  string
}

func openTree(ctx context.Context, f files, root string) (Storage, error) {
	t := &tree{files: f, root: root}
	defer t.limit(ctx)()
	if _, err := f.Stat(root); err != nil {
		t.Close()
		return nil, fmt.Errorf("the directory %s must exist: %w", root, err)
	}
	return t, nil
}

// limit sets the time limit for one operation. It hangs up if ctx ends or requestTimeout passes
// before done is called.
func (t *tree) limit(ctx context.Context) (done func()) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	stop := context.AfterFunc(ctx, t.files.hangUp)
	return func() {
		stop()
		cancel()
	}
}

func (t *tree) Close() { t.files.hangUp() }

func (t *tree) Put(ctx context.Context, name string, content []byte) error {
	defer t.limit(ctx)()
	dir := t.root
	for part := range strings.SplitSeq(path.Dir(name), "/") {
		dir = path.Join(dir, part)
		if err := t.files.Mkdir(dir); err != nil {
			if _, missing := t.files.Stat(dir); missing != nil { // SFTP has no code for "exists"
				return err
			}
		}
	}
	file := path.Join(t.root, name)
	if err := t.files.write(file+PartialSuffix, content); err != nil {
		_ = t.files.Remove(file + PartialSuffix) // If this fails, the file is removed later with its directory.
		return err
	}
	return t.files.replace(file+PartialSuffix, file)
}

func (t *tree) Get(ctx context.Context, object Object) ([]byte, error) {
	defer t.limit(ctx)()
	file, err := t.files.open(path.Join(t.root, object.Name))
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // only read
	// One large read lets SFTP send its requests together.
	content := make([]byte, min(max(object.Bytes, 0), MaxObjectBytes))
	_, err = io.ReadFull(file, content)
	return content, err
}

func (t *tree) List(ctx context.Context, dir string, _ Scope) ([]Object, error) {
	defer t.limit(ctx)()
	var objects []Object
	dirs := []string{dir}
	for i := 0; i < len(dirs); i++ {
		entries, err := t.files.ReadDir(path.Join(t.root, dirs[i]))
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // another node may just have removed it
			return nil, err
		}
		for _, entry := range entries {
			name := path.Join(dirs[i], entry.Name())
			if entry.Mode().IsRegular() {
				objects = append(objects, Object{Name: name, Bytes: entry.Size(), StoredAt: entry.ModTime()})
			} else if entry.IsDir() && i == 0 {
				dirs = append(dirs, name)
			}
		}
		if len(objects) > maxListed {
			return nil, tooManyObjects(dir)
		}
	}
	return objects, nil
}

func (t *tree) Remove(ctx context.Context, object Object) error {
	defer t.limit(ctx)()
	file := path.Join(t.root, object.Name)
	if err := t.files.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	_ = t.files.Remove(path.Dir(file)) // Removing the directory fails until its last file has gone.
	return nil
}
