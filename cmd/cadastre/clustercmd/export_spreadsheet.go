package clustercmd

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"cadastre/query/export"
	"cadastre/query/listing"
)

// keepForSpreadsheets rewrites the tables in a directory so that no cell is a formula. It removes the scripts
// for databases, which would load the apostrophes too. The program does this itself, whatever release the node runs.
func keepForSpreadsheets(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		switch path := filepath.Join(dir, entry.Name()); {
		case err != nil || entry.Name() == export.ManifestFile:
		case filepath.Ext(path) == ".csv":
			err = rewriteTable(path)
		default:
			err = os.Remove(path)
		}
	}
	return err
}

func rewriteTable(path string) error {
	from, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = from.Close() }() // only read
	to, err := os.CreateTemp(filepath.Dir(path), "")
	if err != nil {
		return err
	}
	if err := errors.Join(copyRows(listing.NewCSV(to), csv.NewReader(from)), to.Sync(), to.Close()); err != nil {
		return fmt.Errorf("rewrite %s: %w", filepath.Base(path), err)
	}
	return os.Rename(to.Name(), path)
}

func copyRows(to *listing.CSV, from *csv.Reader) error {
	for {
		row, err := from.Read()
		if errors.Is(err, io.EOF) {
			return to.Flush()
		}
		if err == nil {
			err = to.Write(row)
		}
		if err != nil {
			return err
		}
	}
}
