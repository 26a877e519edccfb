package offsite

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"cadastre/internal/durable"
)

// pieceBytes is how much a piece holds. Encrypted, it stays below storage.MaxObjectBytes.
const pieceBytes = 8 << 20

// spool has the encrypted objects of one copy on the node's disk, until they are sent.
type spool struct {
	cfg      *SenderConfig
	number   int // of the copy in its chain
	pieces   []Piece
	manifest []byte
}

func newSpool(cfg *SenderConfig, number int) (*spool, error) {
	if err := os.RemoveAll(cfg.SpoolDir); err != nil {
		return nil, err
	}
	return &spool{cfg: cfg, number: number}, os.Mkdir(cfg.SpoolDir, 0o700)
}

// add calls write, and puts its output into the spool as encrypted pieces. It returns the list of
// those pieces.
func (s *spool) add(name string, write func(io.Writer) error) (Blob, error) {
	w := &blobWriter{cfg: s.cfg, prefix: piecePrefix(s.number, name)}
	if err := write(w); err != nil {
		return nil, err
	}
	if err := w.endPiece(); err != nil {
		return nil, err
	}
	s.pieces = append(s.pieces, w.blob...)
	return w.blob, nil
}

// blobWriter cuts what is written to it into pieces, encrypts them, and stores them in the spool.
type blobWriter struct {
	cfg    *SenderConfig
	prefix string
	plain  []byte
	blob   Blob
}

func (w *blobWriter) Write(p []byte) (written int, err error) {
	for written < len(p) {
		if len(w.plain) == pieceBytes {
			if err := w.endPiece(); err != nil {
				return written, err
			}
		}
		count := min(len(p)-written, pieceBytes-len(w.plain))
		w.plain = append(w.plain, p[written:written+count]...)
		written += count
	}
	return written, nil
}

func (w *blobWriter) endPiece() error {
	sealed, err := encrypt(w.cfg.Recipient, w.plain)
	if err != nil {
		return err
	}
	spare, err := w.cfg.SpareBytes()
	if err != nil {
		return err
	}
	// The margin keeps the node from ever reaching the low-water mark, at which it refuses
	// commands.
	if spare < 4*uint64(len(sealed)) {
		return fmt.Errorf("the disk of %s has no room for it above disk.low_water_mb", w.cfg.SpoolDir)
	}
	piece := Piece{Name: fmt.Sprint(w.prefix, len(w.blob), pieceSuffix), Bytes: int64(len(sealed)), SHA256: checksum(sealed)}
	w.blob = append(w.blob, piece)
	w.plain = w.plain[:0]
	// Syncing each piece keeps unwritten pages from piling up before a sync of the Raft log.
	return durable.WriteFile(filepath.Join(w.cfg.SpoolDir, piece.Name), sealed, 0o600)
}
