package rdecsv

import (
	"fmt"
	"io"
)

// maxObjectBytes bounds an object or a row in a file, with what is read ahead: a hundred times the
// largest that EPP can make.
const maxObjectBytes = 1 << 20

// CheckObjectSize refuses an object or row of which so many bytes have been read.
func CheckObjectSize(bytes int) error {
	if bytes > maxObjectBytes {
		return fmt.Errorf("an object or row has more than %d octets", maxObjectBytes)
	}
	return nil
}

// Bounded keeps a parser from gathering without end. Who has had an object from it sets Taken to 0.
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
