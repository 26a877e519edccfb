package zone

import "fmt"

// maxEntryBytes bounds a line of a zone file, together with the lines that continue it. It is four
// times the most data that a record can have.
const maxEntryBytes = 256 << 10

var errLongEntry = fmt.Errorf("the line, with those that continue it, is longer than %d KiB, which is the limit: "+
	"look for a bracket or a quotation mark that is not closed", maxEntryBytes>>10)

// entry measures a line and those that brackets or quotation marks join to it (RFC 1035 section
// 5.1), which the parser keeps in memory.
type entry struct {
	linesBefore, bytes, brackets   int
	isQuoted, isComment, isEscaped bool
}

func (e *entry) isTooLong() bool { return e.bytes > maxEntryBytes }

// take counts an octet, and reports whether it ends the entry.
func (e *entry) take(c byte) (isEnd bool) {
	e.bytes++
	wasEscaped := e.isEscaped
	e.isEscaped = false
	switch {
	case c == '\n':
		e.isComment = false
		return !e.isQuoted && e.brackets <= 0
	case e.isComment, wasEscaped:
	case c == '\\':
		e.isEscaped = true
	case c == '"':
		e.isQuoted = !e.isQuoted
	case e.isQuoted:
	case c == ';':
		e.isComment = true
	case c == '(':
		e.brackets++
	case c == ')':
		e.brackets--
	}
	return false
}

// next returns the next octet of the file, or errLongEntry from the limit on.
func (l *lineReader) next() (byte, error) {
	if l.entry.isTooLong() {
		return 0, errLongEntry
	}
	c, err := l.from.ReadByte()
	if err == nil && l.entry.take(c) {
		l.entry = entry{linesBefore: l.ended + 1}
	}
	return c, err
}
