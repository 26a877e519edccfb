package rdecsv

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path"
	"strings"
)

// MaxFiles bounds the files of one deposit; RFC 9022 knows eighteen kinds.
const MaxFiles = 1000

// Files holds the files that come with the document of a deposit.
type Files struct {
	// Dir is the directory of the files. It is "" if the files come from an archive, and they are
	// then passed to Keep.
	Dir    string
	stored map[string]*os.File
}

// IsDocument reports whether a member of an archive can be the deposit's XML.
func IsDocument(name string) bool {
	return strings.HasSuffix(name, ".xml") && !strings.HasPrefix(path.Base(name), ".")
}

// Keep copies a member of an archive to a temporary file in dir, which lasts until Close. The file
// is unlinked at once, so it has no name on disk.
func (s *Files) Keep(dir, name string, content io.Reader) error {
	if name = path.Base(name); s.stored[name] != nil || len(s.stored) == MaxFiles {
		return fmt.Errorf("it has two files called %q, or more than %d files", name, MaxFiles)
	}
	f, err := os.CreateTemp(dir, ".table-*")
	if err != nil {
		return err
	}
	if s.stored == nil {
		s.stored = map[string]*os.File{}
	}
	s.stored[name] = f
	if err := os.Remove(f.Name()); err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return err
}

// Open opens a file of the deposit. It cannot reach files outside the deposit's archive or
// directory.
func (s *Files) Open(name string) (io.ReadCloser, error) {
	if s.Dir != "" {
		return os.OpenInRoot(s.Dir, name)
	}
	f := s.stored[path.Base(name)]
	if f == nil {
		return nil, errors.New("it is not in the archive")
	}
	return io.NopCloser(io.NewSectionReader(f, 0, math.MaxInt64)), nil
}

// Close frees the disk space of the files that Keep has stored.
func (s *Files) Close() {
	for _, f := range s.stored {
		_ = f.Close() // what matters was read
	}
}
