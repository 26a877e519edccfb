// Package tempdir makes temporary directories for data that must not be left behind, however the
// process ends.
//
// Start with tempdir.go.
package tempdir

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"cadastre/internal/evenwrite"
)

// lockName is the name of a file that is locked while its directory is in use. The name sorts last,
// so the file is removed last, and a half-removed directory is still recognised.
const lockName = "~cadastre-temporary"

// cleanerScript removes the directory when its standard input is closed, which happens when this
// process ends.
const cleanerScript = `trap '' HUP INT TERM; read -r _; rm -rf -- "$1"`

// Make creates a private directory in parent, or in the system's temporary directory if that is "".
// The caller calls remove when it is done. If the caller is killed first, a small process removes the
// directory. If that is killed too, or the machine has no shell, the next Make with the same parent and
// pattern does. The pattern is that of os.MkdirTemp, with at most one "*".
func Make(parent, pattern string) (dir string, remove func() error, err error) {
	if parent, err = filepath.Abs(cmp.Or(parent, os.TempDir())); err != nil {
		return "", nil, err
	}
	if err := RemoveAbandoned(parent, pattern); err != nil {
		return "", nil, err
	}
	if dir, err = os.MkdirTemp(parent, pattern); err != nil {
		return "", nil, err
	}
	lock, err := markInUse(dir)
	if err != nil {
		return "", nil, errors.Join(err, os.RemoveAll(dir))
	}
	endCleaner := startCleaner(dir)
	return dir, func() error {
		defer endCleaner()
		// Closed first, because NFS keeps a directory in which a file is open.
		return errors.Join(lock.Close(), evenwrite.RemoveAll(dir))
	}, nil
}

// markInUse creates and locks a file in dir, and only then renames it to lockName. On a file system
// without locks the file is not renamed, so nobody takes the directory for abandoned.
func markInUse(dir string) (*os.File, error) {
	lock, err := os.CreateTemp(dir, "")
	if err != nil || !tryLock(lock) {
		return lock, err
	}
	if err := os.Rename(lock.Name(), filepath.Join(dir, lockName)); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

func tryLock(f *os.File) bool {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}

// startCleaner starts the process that runs cleanerScript. It returns a function that ends the
// process and waits for it.
func startCleaner(dir string) (end func()) {
	cleaner := exec.Command("/bin/sh", "-c", cleanerScript, "cadastre-cleaner", dir)
	cleaner.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // out of reach of the terminal's signals
	in, err := cleaner.StdinPipe()
	if err != nil || cleaner.Start() != nil {
		return func() {}
	}
	return func() {
		_ = in.Close()
		_ = cleaner.Wait() // the caller reports what could not be removed
	}
}

// RemoveAbandoned removes the directories that Make created for this user and that nobody uses.
func RemoveAbandoned(parent, pattern string) (err error) {
	prefix, suffix, _ := strings.Cut(pattern, "*")
	entries, _ := os.ReadDir(parent) // one may be allowed to write there but not to list
	for _, entry := range entries {
		matches := strings.HasPrefix(entry.Name(), prefix) && strings.HasSuffix(entry.Name(), suffix)
		if dir := filepath.Join(parent, entry.Name()); matches && isAbandoned(dir) {
			err = errors.Join(err, evenwrite.RemoveAll(dir))
		}
	}
	return err
}

func isAbandoned(dir string) bool {
	info, err := os.Lstat(dir)
	if err != nil || !info.IsDir() {
		return false
	}
	if stat, isUnix := info.Sys().(*syscall.Stat_t); !isUnix || int(stat.Uid) != os.Geteuid() {
		return false
	}
	lock, err := os.OpenFile(filepath.Join(dir, lockName), os.O_RDWR, 0)
	if err != nil {
		return false
	}
	defer func() { _ = lock.Close() }() // nothing was written
	return tryLock(lock)
}
