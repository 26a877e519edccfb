package clustercmd

import (
	"bufio"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"cadastre/query/export"
	"cadastre/query/listing"
)

// keepForSpreadsheets rewrites the tables in a directory so that a spreadsheet takes no cell for a
// formula, by putting an apostrophe before such cells. It removes the scripts for databases, which
// would load the apostrophes too. The client does this work, so it does not depend on the node's
// release.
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
	if err := errors.Join(copyRows(bufio.NewWriter(to), csv.NewReader(from)), to.Sync(), to.Close()); err != nil {
		return fmt.Errorf("rewrite %s: %w", filepath.Base(path), err)
	}
	return os.Rename(to.Name(), path)
}

func copyRows(to *bufio.Writer, from *csv.Reader) error {
	for {
		row, err := from.Read()
		if errors.Is(err, io.EOF) {
			return to.Flush()
		}
		if err == nil {
			_, err = to.WriteString(spreadsheetLine(row))
		}
		if err != nil {
			return err
		}
	}
}

// spreadsheetLine formats a row as a line of CSV. It also quotes cells with semicolons and tabs,
// which encoding/csv cannot be made to do. A spreadsheet that does not split at commas reads the
// whole line as one cell, so the line must not begin with a minus, not even that of a negative
// number.
func spreadsheetLine(row []string) string {
	cells := make([]string, len(row))
	for i, cell := range row {
		cell = listing.Inert(cell)
		if i == 0 && strings.HasPrefix(cell, "-") {
			cell = "'" + cell
		}
		if strings.ContainsAny(cell, ",;\"\t\r\n") || strings.HasPrefix(cell, " ") {
			cell = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}
		cells[i] = cell
	}
	return strings.Join(cells, ",") + "\n"
}
