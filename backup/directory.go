package backup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"cadastre/internal/evenwrite"
	"cadastre/internal/tempdir"
	"cadastre/raftnode"
)

// workPattern returns the name pattern of the temporary directories in which a node makes backups.
// If node is "", it is the pattern for the command line. Each node has its own pattern, because the
// locks on a shared disk may not reach other machines. Operators exclude "*.partial" when they copy
// backups.
func workPattern(node string) string {
	if node == "" {
		return "cadastre-saving-*.partial"
	}
	return "cadastre-saving." + node + ".*.partial"
}

// RemoveInterrupted removes the temporary directories that the node's interrupted backups left in dir.
func RemoveInterrupted(dir, node string) error {
	return tempdir.RemoveAbandoned(dir, workPattern(node))
}

// nameFile gives a finished file its final name, and fails if that name is taken. The old name may
// remain as a second link.
func nameFile(from, to string) error {
	if err := os.Link(from, to); err == nil || errors.Is(err, fs.ErrExist) {
		return err
	}
	// The file system has no hard links, and a rename alone would replace somebody else's file.
	claim, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(claim.Close(), os.Rename(from, to)); err != nil {
		return errors.Join(err, os.Remove(to))
	}
	return nil
}

// Remove removes the backup that info describes. If others have put files into the directory of an
// incremental backup, those files and the directory stay.
func Remove(path string, info *Info) error {
	if info.Increment == nil {
		return os.Remove(path)
	}
	for _, part := range info.Files {
		if err := evenwrite.RemoveAll(filepath.Join(path, part.Name)); err != nil {
			return err
		}
	}
	// The manifest goes last, so that an interrupted removal can be repeated.
	if err := os.Remove(filepath.Join(path, manifestName)); err != nil {
		return err
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrExist) { // fs.ErrExist also matches "directory not empty".
		return err
	}
	return nil
}

// IsRemoved reports whether nothing of a backup is left at the path, as after Remove.
func IsRemoved(path string) bool {
	entries, err := os.ReadDir(path)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	return !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == manifestName || e.Name() == partName(0) })
}

// CheckSizes returns an error if a part of an incremental backup is missing or has the wrong size.
// It does nothing for a single-file backup, whose size ReadInfo has checked.
func CheckSizes(path string, info *Info) error {
	if info.Increment == nil {
		return nil
	}
	for _, part := range info.Files {
		found, err := os.Stat(filepath.Join(path, part.Name))
		if err != nil {
			return fmt.Errorf("%w: %w", ErrBad, err)
		}
		if found.Size() != part.Bytes {
			return fmt.Errorf("%w: part %s has %d bytes, the manifest says %d", ErrBad, part.Name, found.Size(), part.Bytes)
		}
	}
	return nil
}

// Checker compares backups with their checksums without writing anything. It reads a part only once,
// however many backups share it. The zero value is ready for use.
type Checker struct{ parts []checkedPart }

type checkedPart struct {
	want raftnode.CheckpointFile
	file fs.FileInfo
	err  error
}

// Check returns an error if the backup that info describes is damaged or cannot be read.
func (c *Checker) Check(ctx context.Context, path string, info *Info) error {
	if info.Increment == nil {
		return checkArchive(ctx, path, info)
	}
	for _, part := range info.Files {
		if err := c.checkPart(ctx, path, part); err != nil {
			return err
		}
	}
	return nil
}

func (c *Checker) checkPart(ctx context.Context, dir string, want raftnode.CheckpointFile) error {
	f, err := os.Open(filepath.Join(dir, want.Name))
	if err != nil {
		return fmt.Errorf("%w: %w", ErrBad, err)
	}
	defer func() { _ = f.Close() }() // only read
	file, err := f.Stat()
	if err != nil {
		return err
	}
	for _, known := range c.parts {
		if known.want == want && os.SameFile(known.file, file) {
			return known.err
		}
	}
	err = checkSum(ctx, f, want)
	c.parts = append(c.parts, checkedPart{want: want, file: file, err: err})
	return err
}

func checkArchive(ctx context.Context, path string, info *Info) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	if _, err := raftnode.ReadCheckpointInfo(f); err != nil {
		return fmt.Errorf("%w: %w", ErrBad, err)
	}
	for _, want := range info.Files {
		if err := checkSum(ctx, io.LimitReader(f, want.Bytes), want); err != nil {
			return err
		}
	}
	return nil
}

func checkSum(ctx context.Context, content io.Reader, want raftnode.CheckpointFile) error {
	sum := sha256.New()
	if _, err := io.CopyBuffer(sum, &contextReader{ctx: ctx, from: content}, make([]byte, copyBytes)); err != nil {
		return err
	}
	if hex.EncodeToString(sum.Sum(nil)) != want.SHA256 {
		return fmt.Errorf("%w: part %s does not match its SHA-256", ErrBad, want.Name)
	}
	return nil
}

// contextReader stops reading when its context is done.
type contextReader struct {
	ctx  context.Context
	from io.Reader
}

func (r *contextReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.from.Read(p)
}
