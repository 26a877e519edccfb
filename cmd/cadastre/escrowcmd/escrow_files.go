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

// newFiles are files without their names yet, which are removed unless they get them.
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

// name gives the files that were made last, which are on disk then, their names, and returns their
// paths.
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

// remove closes all and removes those that have no name of their own.
func (n *newFiles) remove() {
	for _, f := range n.open {
		_ = f.Close() // what has a name is on disk
		_ = os.Remove(f.Name())
	}
}

// depositKeys are the recipient's and our own.
type depositKeys struct{ to, by sealed.Keys }

// seal packs the deposit in the first of the files into further ones, and returns how many parts it
// has.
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
