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

// Files are those that come with the document of a deposit.
type Files struct {
	// Folder is where they lie; "" for those of an archive, which are given to Keep.
	Folder string
	kept   map[string]*os.File
}

// IsDocument says whether a member of an archive can be the deposit's XML.
func IsDocument(name string) bool {
	return strings.HasSuffix(name, ".xml") && !strings.HasPrefix(path.Base(name), ".")
}

// Keep holds a member of an archive in dir until Close. It gets no name on disk.
func (s *Files) Keep(dir, name string, content io.Reader) error {
	if name = path.Base(name); s.kept[name] != nil || len(s.kept) == MaxFiles {
		return fmt.Errorf("it has two files called %q, or more than %d files", name, MaxFiles)
	}
	f, err := os.CreateTemp(dir, ".table-*")
	if err != nil {
		return err
	}
	if s.kept == nil {
		s.kept = map[string]*os.File{}
	}
	s.kept[name] = f
	if err := os.Remove(f.Name()); err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return err
}

// Open returns a file of the deposit: nothing outside its archive or folder.
func (s *Files) Open(name string) (io.ReadCloser, error) {
	if s.Folder != "" {
		return os.OpenInRoot(s.Folder, name)
	}
	f := s.kept[path.Base(name)]
	if f == nil {
		return nil, errors.New("it is not in the archive")
	}
	return io.NopCloser(io.NewSectionReader(f, 0, math.MaxInt64)), nil
}

// Close frees the room of what was kept.
func (s *Files) Close() {
	for _, f := range s.kept {
		_ = f.Close() // what matters was read
	}
}
