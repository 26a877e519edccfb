package backup

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/klauspost/compress/zstd"

	"cadastre/internal/evenwrite"
	"cadastre/raftnode"
)

// A part of an incremental backup is a Zstandard stream of rows in the order of their keys. Each
// row consists of the length of its key, the key, the length of its value plus one, and the value.
// The lengths are varints. If the second length is 0, the row was deleted.
const (
	// partWindowBytes is the Zstandard window, which a decoder keeps in memory. A restore has one
	// decoder for each part.
	partWindowBytes = 1 << 20
	// maxRowBytes bounds what a damaged length can make this program allocate.
	maxRowBytes = 256 << 20
)

// partEncoder encodes rows. Its first error stays, and end returns it.
type partEncoder struct {
	encoder *zstd.Encoder
	out     *bufio.Writer
	err     error
}

func newPartEncoder(to io.Writer) (*partEncoder, error) {
	encoder, err := zstd.NewWriter(to,
		zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(partWindowBytes))
	if err != nil {
		return nil, err
	}
	return &partEncoder{encoder: encoder, out: bufio.NewWriterSize(encoder, copyBytes)}, nil
}

func (w *partEncoder) end() error { return cmp.Or(w.out.Flush(), w.encoder.Close()) }

func (w *partEncoder) put(key, value []byte, isDeleted bool) {
	length := uint64(len(value)) + 1
	if isDeleted {
		length = 0
	}
	head := append(binary.AppendUvarint(w.out.AvailableBuffer(), uint64(len(key))), key...)
	_, _ = w.out.Write(binary.AppendUvarint(head, length)) // An error here is returned by the next write too.
	_, w.err = w.out.Write(value)
}

// partWriter writes a part into a file.
type partWriter struct {
	*partEncoder
	file *os.File
	sum  hash.Hash
}

func createPart(path string) (*partWriter, error) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	w := &partWriter{file: file, sum: sha256.New()}
	if w.partEncoder, err = newPartEncoder(io.MultiWriter(evenwrite.New(file, 0), w.sum)); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return w, nil
}

// close makes the part durable, and returns its name, size and checksum.
func (w *partWriter) close() (raftnode.CheckpointFile, error) {
	err := errors.Join(w.end(), w.file.Sync())
	size, seekErr := w.file.Seek(0, io.SeekEnd)
	written := raftnode.CheckpointFile{Name: filepath.Base(w.file.Name()), Bytes: size, SHA256: hex.EncodeToString(w.sum.Sum(nil))}
	return written, errors.Join(err, seekErr, w.file.Close())
}

// partRow is the current row of a reader. Its key is empty after the last row, and after an error.
type partRow struct {
	key, value []byte
	isDeleted  bool
}

// partReader reads a part, and compares it with its checksum when it comes to the end.
type partReader struct {
	partRow
	want    raftnode.CheckpointFile
	file    *os.File
	sum     hash.Hash
	decoder *zstd.Decoder
	in      *bufio.Reader
	err     error
}

func openPart(dir string, want raftnode.CheckpointFile) (*partReader, error) {
	file, err := os.Open(filepath.Join(dir, want.Name))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBad, err)
	}
	r := &partReader{want: want, file: file, sum: sha256.New()}
	r.decoder, err = zstd.NewReader(bufio.NewReaderSize(io.TeeReader(file, r.sum), copyBytes),
		zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(partWindowBytes))
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	r.in = bufio.NewReader(r.decoder)
	return r, nil
}

func (r *partReader) close() {
	r.decoder.Close()
	_ = r.file.Close() // only read
}

func (r *partReader) next() {
	length, err := binary.ReadUvarint(r.in)
	switch {
	case errors.Is(err, io.EOF):
		r.key = nil
		err = nil
		if hex.EncodeToString(r.sum.Sum(nil)) != r.want.SHA256 {
			err = errors.New("it does not match its SHA-256")
		}
	case err == nil:
		err = r.readRow(length)
	}
	if err != nil {
		r.key, r.err = nil, fmt.Errorf("%w: part %s: %w", ErrBad, r.want.Name, err)
	}
}

func (r *partReader) readRow(keyBytes uint64) (err error) {
	if keyBytes == 0 {
		return errors.New("a row has no key")
	}
	if r.key, err = r.read(r.key, keyBytes); err != nil {
		return err
	}
	length, err := binary.ReadUvarint(r.in)
	if r.isDeleted = length == 0; err != nil || r.isDeleted {
		return err
	}
	r.value, err = r.read(r.value, length-1)
	return err
}

func (r *partReader) read(into []byte, length uint64) ([]byte, error) {
	if length > maxRowBytes {
		return nil, fmt.Errorf("a row cannot have %d bytes", length)
	}
	into = slices.Grow(into[:0], int(length))[:length]
	_, err := io.ReadFull(r.in, into)
	return into, err
}

// layer reads one part merged with all newer parts, whose rows replace the part's own. Layers nest,
// and the oldest part is the outermost. That part has nearly all rows, so most rows cost only one
// comparison, however many parts there are.
type layer struct {
	partRow
	part  *partReader
	newer *layer // nil for the last part
	// order says where the current row came from: from part if it is below 0, from newer if it is
	// above 0, and from both if it is 0.
	order int
}

// openLayers returns a reader of the merged parts, positioned before the first row. It returns nil
// if there are no parts.
func openLayers(dir string, parts []raftnode.CheckpointFile) (merged *layer, err error) {
	for _, file := range slices.Backward(parts) {
		part, err := openPart(dir, file)
		if err != nil {
			return nil, errors.Join(err, merged.close())
		}
		merged = &layer{part: part, newer: merged}
	}
	return merged, nil
}

// close closes the parts and returns the errors from reading them. Only parts that were read to
// their end are known to be intact.
func (l *layer) close() (err error) {
	for ; l != nil; l = l.newer {
		l.part.close()
		err = errors.Join(err, l.part.err)
	}
	return err
}

// advance moves to the next row of the merged parts, which may be a deletion.
func (l *layer) advance() {
	if l.order <= 0 {
		l.part.next()
	}
	if l.order >= 0 && l.newer != nil {
		l.newer.advance()
	}
	switch {
	case l.newer == nil || len(l.newer.key) == 0:
		l.order = -1
	case len(l.part.key) == 0:
		l.order = 1
	default:
		l.order = bytes.Compare(l.part.key, l.newer.key)
	}
	l.partRow = l.part.partRow
	if l.order >= 0 {
		l.partRow = l.newer.partRow
	}
}

// next goes to the next row that is not deleted, and reports whether there is one. It must not be
// called again once there was none.
func (l *layer) next() bool {
	if l == nil {
		return false
	}
	for l.advance(); len(l.key) > 0 && l.isDeleted; {
		l.advance()
	}
	return len(l.key) > 0
}
