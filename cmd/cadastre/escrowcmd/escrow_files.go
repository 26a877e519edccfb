package escrowcmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/sealed"
)

// newFiles holds temporary files until they get their final names. Files that get no final name are
// removed.
type newFiles struct {
	dir  string
	open []*os.File
}

func (n *newFiles) create() (*os.File, error) {
	f, err := os.CreateTemp(n.dir, ".deposit-*")
	if err != nil {
		return nil, fmt.Errorf("write the deposit: %w", err)
	}
	n.open = append(n.open, f)
	return f, nil
}

// name syncs the last len(names) files that were created, renames them to the given names, and
// returns their paths.
func (n *newFiles) name(names ...string) (paths []string, _ error) {
	if len(names) == 0 || len(names) > len(n.open) {
		return nil, errors.New("write the deposit: the node sent too few files")
	}
	for i, f := range n.open[len(n.open)-len(names):] {
		paths = append(paths, filepath.Join(n.dir, names[i]))
		if err := errors.Join(f.Sync(), os.Rename(f.Name(), paths[i])); err != nil {
			return nil, fmt.Errorf("write the deposit: %w", err)
		}
	}
	return paths, nil
}

// remove closes all files and removes those that still have their temporary names.
func (n *newFiles) remove() {
	for _, f := range n.open {
		_ = f.Close() // the files that are kept have been synced
		_ = os.Remove(f.Name())
	}
}

// depositKeys holds the OpenPGP keys of the recipient (to) and of the registry, which signs (by).
type depositKeys struct{ to, by sealed.Keys }

// seal encrypts the deposit in the first of the files, splits it into parts, and adds a file for
// each part and each signature. It returns the number of parts.
func (k *depositKeys) seal(files *newFiles, name escrow.FileName, at time.Time, partMB uint32) (parts int, _ error) {
	message, err := files.create()
	if err != nil {
		return 0, err
	}
	if err := sealed.Seal(message, files.open[0], name.String()+".xml", at, k.to); err != nil {
		return 0, err
	}
	packed, err := sealed.Split(message, partMB, name.Files, k.by)
	if err != nil {
		return 0, err
	}
	for _, content := range packed {
		f, err := files.create()
		if err != nil {
			return 0, err
		}
		if _, err := io.Copy(f, content); err != nil {
			return 0, fmt.Errorf("write the deposit: %w", err)
		}
	}
	return len(packed) / 2, nil
}
