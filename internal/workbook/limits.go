package workbook

import (
	"archive/zip"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"

	"cadastre/internal/xmlbound"
)

// This file keeps memory bounded. Excelize gets only parts that have passed these limits.

const (
	// maxCellBytes bounds the XML of a cell, and of any other tag or text. The 32,767 characters
	// that Excel allows in a cell fit even if each is written as an escape.
	maxCellBytes = 512 << 10
	// maxRowBytes bounds the values of a row, as it is bounded in a CSV file.
	maxRowBytes = 1 << 20
	// maxDepth bounds the nesting of elements. Spreadsheet programs need about a dozen levels.
	maxDepth = 100
	// maxWholePartBytes bounds a part that is read into memory: the styles, the list of sheets and
	// the relations. The 65,000 styles that Excel allows fit.
	maxWholePartBytes = 32 << 20
	// maxWholePartElements bounds such a part too, since even an empty element takes memory.
	maxWholePartElements = 1_000_000
	// maxTextsBytes and maxTextsElements bound the texts that cells share. A plain text has two
	// elements, so a full sheet may have four texts in each row that no other cell has.
	maxTextsBytes    = 256 << 20
	maxTextsElements = 8_000_000
	// maxDirectoryBytes bounds the archive's list of its files. About 100,000 pictures fit.
	maxDirectoryBytes = 8 << 20
)

// partLimit bounds a part.
type partLimit struct{ bytes, elements uint64 }

// check refuses a part before it is decoded, since decoding up to the limit would take seconds.
func (l partLimit) check(part *zip.File) error {
	if part.UncompressedSize64 > l.bytes {
		return limitError{fmt.Errorf("%.80s unpacks to more than %d MiB, which is the limit: save the sheet as CSV", part.Name, l.bytes>>20)}
	}
	if part.UncompressedSize64 <= l.elements {
		return nil
	}
	content, err := part.Open()
	if err != nil {
		return err
	}
	defer func() { _ = content.Close() }() // only read
	var counter elementCounter
	if _, err := io.Copy(&counter, content); err != nil {
		return err
	}
	if counter.elements > l.elements {
		return limitError{fmt.Errorf("%.80s has more than %d elements, which is the limit: save the sheet as CSV", part.Name, l.elements)}
	}
	return nil
}

// elementCounter counts the tags that are no end tags. A comment or a declaration counts too.
type elementCounter struct {
	elements uint64
	previous byte
}

// Write implements io.Writer.
func (c *elementCounter) Write(text []byte) (int, error) {
	for _, b := range text {
		if c.previous == '<' && b != '/' {
			c.elements++
		}
		c.previous = b
	}
	return len(text), nil
}

// sheetLimit adds nothing to the limits of the workbook, since a sheet is read one row at a time.
func sheetLimit() partLimit { return partLimit{maxUnpackedBytes, maxUnpackedBytes} }

// directoryReader fails once more than room bytes were read.
type directoryReader struct {
	file *os.File
	room int64
}

// ReadAt implements io.ReaderAt.
func (d *directoryReader) ReadAt(p []byte, offset int64) (int, error) {
	if d.room -= int64(len(p)); d.room < 0 {
		return 0, limitError{fmt.Errorf("the workbook's list of its parts has more than %d MiB, which is the limit: save the sheet as CSV", maxDirectoryBytes>>20)}
	}
	return d.file.ReadAt(p, offset)
}

// readDirectory opens an archive within maxDirectoryBytes.
func readDirectory(file *os.File) (*zip.Reader, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	content := &directoryReader{file: file, room: maxDirectoryBytes}
	archive, err := zip.NewReader(content, info.Size())
	content.room = math.MaxInt64 // the parts have limits of their own
	return archive, err
}

// limitError is a refusal because of a limit, which is no damage.
type limitError struct{ error }

// partReader reads the XML of a part within maxCellBytes and maxDepth.
type partReader struct {
	name   string
	tokens *xmlbound.Reader
}

func newPartReader(name string, content io.Reader) partReader {
	return partReader{name, xmlbound.NewReader(content, xmlbound.Limits{Depth: maxDepth, PieceBytes: maxCellBytes}, nil)}
}

// Token implements xml.TokenReader.
func (r partReader) Token() (xml.Token, error) {
	token, err := r.tokens.Token()
	if start, isStart := token.(xml.StartElement); isStart && (start.Name.Local == "c" || start.Name.Local == "si") {
		r.tokens.JoinElement()
	}
	switch limit, isLimit := errors.AsType[*xmlbound.LimitError](err); {
	case !isLimit:
		return token, err
	case limit.Of == xmlbound.Depth:
		return nil, limitError{fmt.Errorf("%.80s is nested more than %d deep, which is the limit: save the sheet as CSV", r.name, maxDepth)}
	default:
		return nil, limitError{fmt.Errorf("a cell or another element of %.80s has more than %d KiB, which is the limit: shorten it", r.name, maxCellBytes>>10)}
	}
}

// copyNeeded writes a workbook with only the parts that a sheet needs into a temporary file, and
// returns its path. Excelize would load all others into memory, such as pictures.
func (p parts) copyNeeded(sheetPath, tempDir string) (string, error) {
	book, err := p.readBook()
	if err != nil {
		return "", err
	}
	if p.find(relationsPath("")) != nil {
		if _, err := p.relations(""); err != nil { // only for the limits
			return "", err
		}
	}
	f, err := os.CreateTemp(tempDir, "workbook-")
	if err != nil {
		return "", err
	}
	archive := zip.NewWriter(f)
	names := []string{relationsPath(""), book.path, relationsPath(book.path), stylesPath, textsPath, sheetPath}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if part := p.find(name); part != nil && err == nil {
			err = archive.Copy(part)
		}
	}
	err = errors.Join(err, archive.Close(), f.Close())
	if err != nil {
		return "", errors.Join(fmt.Errorf("copy the sheet to a temporary file: %w", err), os.Remove(f.Name()))
	}
	return f.Name(), nil
}
