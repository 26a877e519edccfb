package rdecsv

import (
	"fmt"
	"io"
)

// maxObjectBytes limits the size of an object or a row in a file, including the bytes that are read
// ahead. It is a hundred times the size of the largest object that EPP can create.
const maxObjectBytes = 1 << 20

// CheckObjectSize returns an error if bytes, the amount read so far of one object or row, exceeds
// the limit.
func CheckObjectSize(bytes int) error {
	if bytes > maxObjectBytes {
		return fmt.Errorf("an object or row has more than %d octets", maxObjectBytes)
	}
	return nil
}

// Bounded is a reader that keeps a parser from buffering without limit: Read fails once Taken
// exceeds maxObjectBytes. The caller resets Taken to 0 after each object that it has parsed.
type Bounded struct {
	From  io.Reader
	Taken int
}

// Read implements io.Reader.
func (b *Bounded) Read(p []byte) (int, error) {
	if err := CheckObjectSize(b.Taken); err != nil {
		return 0, err
	}
	n, err := b.From.Read(p)
	b.Taken += n
	return n, err
}
