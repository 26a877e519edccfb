package zone

import (
	"bytes"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry/idn/unicode15"
)

// lineStartBytes has room for the longest name, a TTL, a class and a type.
const lineStartBytes = 320

// transfer is what is known about a zone file that may be the output of a zone transfer by dig or
// kdig.
type transfer struct {
	isTransfer, isComplete bool
	// isCut is set if the file ends within the brackets of a TSIG record.
	isCut   bool
	records int
}

// beginLine looks at the next line before the parser does. It skips the TSIG record that dig prints
// after each message of a signed transfer, because a TSIG record is not valid in a master file.
func (l *lineReader) beginLine() {
	start, _ := l.from.Peek(lineStartBytes) // a failure shows when it is read
	start, _, _ = bytes.Cut(start, []byte("\n"))
	switch {
	case bytes.HasPrefix(start, []byte("; <<>> DiG")), bytes.HasPrefix(start, []byte(";; AXFR for")):
		l.isTransfer = l.isTransfer || strings.Contains(unicode15.Lower(string(start)), "axfr")
	case bytes.HasPrefix(start, []byte(";; XFR size:")): // with +onesoa the last record is left out
		l.isComplete = true
	case bytes.Contains(start, []byte("TSIG")):
		words := bytes.FieldsFunc(start, func(c rune) bool { return c == ' ' || c == '\t' })
		if len(words) > 3 && string(words[2]) == "ANY" && string(words[3]) == "TSIG" && start[0] != ';' {
			l.skipRecord()
		}
	}
}

// skipRecord reads up to the end of a record, which may continue over lines within brackets.
func (l *lineReader) skipRecord() {
	for isOpen := false; ; {
		c, err := l.next()
		switch {
		case err != nil:
			l.err = err
			l.isCut = isOpen
			return
		case c == '(' || c == ')':
			isOpen = c == '('
		case c == '\n' && isOpen:
			l.ended++
		case c == '\n':
			_ = l.from.UnreadByte() // cannot fail after ReadByte
			return
		}
	}
}

// noteRecord counts a record and updates isComplete. A complete transfer ends with the SOA record
// with which it began.
func (t *transfer) noteRecord(rr dns.RR) {
	t.records++
	t.isComplete = t.records > 1 && rr.Header().Rrtype == dns.TypeSOA
}

func (t *transfer) isCutOff() bool { return t.isCut || (t.isTransfer && !t.isComplete) }
