// Package workbook reads a sheet of an .xlsx file as CSV text, so that the rules for tables hold
// for both. Excelize reads the cells, one row at a time. What it tells only of a sheet that is
// wholly in memory, such as merged cells and formulas, comes from an earlier pass (layout.go).
// That pass also finds struck-out text, and checks that Excelize loses no value (cells.go).
//
// Start with workbook.go.
package workbook

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/xuri/excelize/v2"
)

const (
	// maxUnpackedBytes holds a full sheet of a million rows with ten columns.
	maxUnpackedBytes = 1 << 30
	// maxPartInMemory is the size from which a sheet or the texts are unpacked to a temporary file.
	// In memory they take ten times their size.
	maxPartInMemory = 1 << 20
	// zipSignature begins every .xlsx file.
	zipSignature = "PK\x03\x04"
	// compoundSignature begins an .xls file, and an .xlsx file that a password encrypts.
	compoundSignature = "\xd0\xcf\x11\xe0"
)

// ErrChooseSheet is returned when several sheets have values and none is named, or when the named
// one does not exist.
var ErrChooseSheet = errors.New("choose a sheet")

// SeveralSheetsError is the ErrChooseSheet of a workbook in which several sheets have values.
type SeveralSheetsError struct{ Names []string }

func (e *SeveralSheetsError) Error() string {
	return fmt.Sprintf("the sheets %s have values: %v", quoteAll(e.Names), ErrChooseSheet)
}

func (e *SeveralSheetsError) Unwrap() error { return ErrChooseSheet }

func quoteAll(names []string) string {
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, fmt.Sprintf("%q", name))
	}
	return strings.Join(quoted, ", ")
}

// IsWorkbook reports whether a path names a regular file that begins as a workbook does. It takes
// nothing out of a pipe.
func IsWorkbook(path string) bool { return beginsWith(path, zipSignature) }

// IsOldOrLocked is like IsWorkbook, for the workbooks that Open cannot read: .xls files, and those
// with a password.
func IsOldOrLocked(path string) bool { return beginsWith(path, compoundSignature) }

func beginsWith(path, signature string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }() // only read
	start := make([]byte, len(signature))
	_, err = f.ReadAt(start, 0)
	return err == nil && string(start) == signature
}

// Open returns the sheet of that name, or with an empty name the only one that has values.
// Temporary files stay in tempDir until the sheet is closed.
func Open(ctx context.Context, path, name, tempDir string) (*Sheet, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // only read
	archive, err := readDirectory(file)
	if err != nil {
		return nil, damaged(err)
	}
	err = checkSize(archive)
	if err != nil {
		return nil, err
	}
	book := parts{archive}
	chosen, err := book.chooseSheet(ctx, name)
	if err != nil {
		return nil, err
	}
	found, err := book.readLayout(ctx, chosen.path)
	if err != nil {
		return nil, fmt.Errorf("sheet %q: %w", chosen.name, err)
	}
	needed, err := book.copyNeeded(chosen.path, tempDir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.Remove(needed) }() // Excelize has unpacked it by then
	return openSheet(needed, chosen.name, found, tempDir)
}

// checkSize goes by the sizes that the archive states, which its reader holds each part to.
// Excelize would unpack up to the limit before it refuses.
func checkSize(archive *zip.Reader) error {
	room := uint64(maxUnpackedBytes)
	for _, part := range archive.File {
		if part.UncompressedSize64 > room {
			return fmt.Errorf("the workbook unpacks to more than %d MiB, which is the limit: save the sheet as CSV", maxUnpackedBytes>>20)
		}
		room -= part.UncompressedSize64
	}
	return nil
}

// chooseSheet finds a name whatever its case, as spreadsheet programs do.
func (p parts) chooseSheet(ctx context.Context, name string) (sheetPart, error) {
	sheets, err := p.sheets()
	if err != nil {
		return sheetPart{}, err
	}
	var filled []sheetPart
	var names []string
	for _, sheet := range sheets {
		if strings.EqualFold(sheet.name, name) {
			return sheet, nil
		}
		hasValues, err := p.hasValues(ctx, sheet.path)
		if err != nil {
			return sheetPart{}, fmt.Errorf("sheet %q: %w", sheet.name, err)
		}
		if hasValues {
			filled = append(filled, sheet)
			names = append(names, sheet.name)
		}
	}
	switch {
	case len(filled) == 0:
		return sheetPart{}, errors.New("no sheet of the workbook has values: check that it is the right file")
	case name != "":
		return sheetPart{}, fmt.Errorf("there is no sheet %q; those with values are %s: %w", name, quoteAll(names), ErrChooseSheet)
	case len(filled) > 1:
		return sheetPart{}, &SeveralSheetsError{Names: names}
	default:
		return filled[0], nil
	}
}

func openSheet(path, name string, found *layout, tempDir string) (*Sheet, error) {
	options := excelize.Options{UnzipSizeLimit: maxUnpackedBytes, UnzipXMLSizeLimit: maxPartInMemory, TmpDir: tempDir}
	file, err := excelize.OpenFile(path, options)
	if err != nil {
		if file != nil {
			_ = file.Close() // the first error tells more
		}
		return nil, damaged(err)
	}
	properties, err := file.GetWorkbookProps()
	if err == nil {
		err = showValues(file)
	}
	if err != nil {
		return nil, errors.Join(damaged(err), file.Close())
	}
	rows, err := file.Rows(name)
	if err != nil {
		return nil, errors.Join(damaged(err), file.Close())
	}
	countsFrom1904 := properties.Date1904 != nil && *properties.Date1904
	return &Sheet{file: file, rows: rows, layout: found, countsFrom1904: countsFrom1904, doubts: map[int]map[int]*Doubt{}}, nil
}

func damaged(err error) error {
	if _, isLimit := errors.AsType[limitError](err); isLimit {
		return err
	}
	return fmt.Errorf("the workbook is damaged (%w): open it in a spreadsheet program, and save it again", err)
}
