package offsite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"

	"filippo.io/age"

	"cadastre/backup/storage"
)

// maxFailedReads is the number of failed reads in a row after which the whole storage counts as
// unreachable, rather than single objects as unreadable.
const maxFailedReads = 5

// shelf is a storage together with a listing of the objects that nodes have put into one of its
// directories.
type shelf struct {
	storage storage.Storage
	// versions has the versions of each object by name, the oldest first.
	versions map[string][]storage.Object
	// versionsUnknown is why the listing lacks the old versions of any object, if it does.
	versionsUnknown string
	failedReads     int
	// outage is set once reading has been given up, and is returned by all further reads.
	outage error
}

func openShelf(ctx context.Context, from storage.Storage, dir string, scope storage.Scope) (*shelf, error) {
	objects, err := from.List(ctx, dir, scope)
	if err != nil {
		return nil, fmt.Errorf("list the storage: %w", err)
	}
	slices.SortStableFunc(objects, func(a, b storage.Object) int { return a.StoredAt.Compare(b.StoredAt) })
	s := &shelf{storage: from, versions: map[string][]storage.Object{}}
	for _, object := range objects {
		if isOurs(object.Name) {
			s.versions[object.Name] = append(s.versions[object.Name], object)
			s.versionsUnknown = cmp.Or(s.versionsUnknown, object.VersionsUnknown)
		}
	}
	return s, nil
}

// checkSizes returns an error unless the listing has each piece of a copy.
func (s *shelf) checkSizes(m *Manifest) error {
	for _, piece := range m.pieces() {
		name := path.Join(m.chain(), piece.Name)
		if !slices.ContainsFunc(s.versions[name], func(o storage.Object) bool { return o.Bytes == piece.Bytes }) {
			return fmt.Errorf("%s is missing or has the wrong size", name)
		}
	}
	return nil
}

// read returns the content of the oldest version of an object that passes the check. So it still
// finds an object under Object Lock that an intruder has deleted or overwritten.
func (s *shelf) read(ctx context.Context, name string, check func([]byte) error) ([]byte, error) {
	problem := errors.New("it is missing")
	for _, version := range s.versions[name] {
		if ctx.Err() != nil {
			s.outage = ctx.Err()
		}
		if s.outage != nil {
			return nil, s.outage
		}
		if version.IsDeletion {
			continue
		}
		content, err := s.storage.Get(ctx, version)
		if err != nil {
			problem = fmt.Errorf("it cannot be read: %w", err)
			s.failedReads++
			if s.failedReads == maxFailedReads {
				s.outage = fmt.Errorf("%w: %w", ErrNoStorage, err)
			}
			continue
		}
		s.failedReads = 0
		if problem = check(content); problem == nil {
			return content, nil
		}
	}
	return nil, fmt.Errorf("%s: %w", name, problem)
}

// readPiece returns a piece as it is stored.
func (s *shelf) readPiece(ctx context.Context, chain string, piece Piece) ([]byte, error) {
	return s.read(ctx, path.Join(chain, piece.Name), func(content []byte) error {
		if checksum(content) != piece.SHA256 {
			return errors.New("it is damaged: its SHA-256 is not the one that the node signed")
		}
		return nil
	})
}

// fileKeys has the age file key of each piece, by the piece's name in the storage. A file key
// decrypts only its own piece.
type fileKeys map[string][]byte

// readBlob decrypts the pieces of a blob and writes their content to the writer.
func (s *shelf) readBlob(ctx context.Context, chain string, blob Blob, keys fileKeys, to io.Writer) error {
	for _, piece := range blob {
		sealed, err := s.readPiece(ctx, chain, piece)
		if err != nil {
			return err
		}
		name := path.Join(chain, piece.Name)
		if err := decrypt(sealed, to, age.NewInjectedFileKeyIdentity(keys[name])); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}
