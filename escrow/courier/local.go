package courier

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"cadastre/internal/durable"
	"cadastre/internal/evenwrite"
)

// depositMode lets a server beside the node read the files, which are encrypted.
const depositMode = 0o644

// localDir is a recipient's directory on this machine. It is never created: if it is missing, it is
// on another node or is not mounted.
type localDir string

func (l localDir) path(name string) string               { return filepath.Join(string(l), name) }
func (l localDir) stat(name string) (fs.FileInfo, error) { return os.Stat(l.path(name)) }
func (l localDir) remove(name string) error              { return os.Remove(l.path(name)) }

func (l localDir) put(name string, content io.Reader) error {
	// O_EXCL follows no symbolic link that the recipient may have planted
	f, err := os.OpenFile(l.path(name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, depositMode)
	if err != nil {
		return err
	}
	_ = f.Chmod(depositMode) // overrides the umask; the error is ignored because not every file system has modes
	_, err = io.Copy(evenwrite.New(f, 0), content)
	return errors.Join(err, f.Sync(), f.Close(), durable.SyncDir(string(l)))
}

func (l localDir) rename(from, to string) error {
	if err := os.Rename(l.path(from), l.path(to)); err != nil {
		return err
	}
	return durable.SyncDir(string(l))
}

func (l localDir) list(context.Context) ([]string, error) {
	return fs.Glob(os.DirFS(string(l)), "*"+provisionalEnding)
}
