package migration

import (
	"fmt"
	"io"
)

// maxObjectOctets bounds an object or a row in a file, with what is read ahead: a hundred times the largest that EPP can make.
const maxObjectOctets = 1 << 20

// bounded keeps a parser from gathering without end. Who has had an object from it sets taken to 0.
type bounded struct {
	from  io.Reader
	taken int
}

// Read implements io.Reader.
func (b *bounded) Read(p []byte) (int, error) {
	if b.taken > maxObjectOctets {
		return 0, fmt.Errorf("an object or row has more than %d octets", maxObjectOctets)
	}
	n, err := b.from.Read(p)
	b.taken += n
	return n, err
}
