package textfile

import (
	"fmt"
	"io"
)

// Limit returns a reader that fails if r has more than the given number of bytes. With
// io.LimitReader the text would just end there, and a part would be taken for the whole.
func Limit(r io.Reader, bytes int) io.Reader { return &limited{from: r, limit: bytes} }

type limited struct {
	from        io.Reader
	read, limit int
}

// Read implements io.Reader.
func (l *limited) Read(p []byte) (n int, err error) {
	if l.read <= l.limit {
		n, err = l.from.Read(p)
	}
	if l.read += n; l.read > l.limit {
		return 0, fmt.Errorf("the file has more than %d bytes, which is the limit", l.limit)
	}
	return n, err
}
