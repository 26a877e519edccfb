// Package xmlbound reads XML within limits. The standard decoder alone gathers a token of any size,
// and takes dozens of times a document's size for deep nesting, or for a tag with many attributes.
package xmlbound

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"math"
)

// Limits bound a document. Zero means no limit. A piece is one token, or an element after
// Reader.JoinElement.
type Limits struct {
	Depth, PieceElements int
	// TagBytes bounds a tag with its attributes. It needs a document that is not converted to UTF-8.
	PieceBytes, TagBytes int64
}

// Measure names one of the Limits.
type Measure int

// The measures have the names of the fields of Limits.
const (
	Depth Measure = iota
	PieceElements
	PieceBytes
	TagBytes
)

// LimitError is the error of a document that exceeds a limit.
type LimitError struct {
	Of  Measure
	Max int64
}

func (e *LimitError) Error() string {
	return "the XML exceeds a limit: " + fmt.Sprintf([...]string{
		Depth:         "its elements are nested more than %d deep",
		PieceElements: "an element has more than %d elements",
		PieceBytes:    "an element or text has more than %d bytes",
		TagBytes:      "a tag has more than %d bytes",
	}[e.Of], e.Max)
}

// Reader yields the tokens of the standard decoder within limits. To decode into a struct, pass it
// to xml.NewTokenDecoder, which does not fill fields that are marked "innerxml".
type Reader struct {
	limits  Limits
	in      source
	decoder *xml.Decoder
	depth   int
	// joinedDepth is the depth of the open element that is one piece, or 0. The present piece began
	// at pieceStart, and has had so many elements.
	joinedDepth, elements int
	pieceStart            int64
}

// NewReader returns a reader of a document. toUTF8 is as xml.Decoder.CharsetReader, and may be nil.
func NewReader(from io.Reader, limits Limits, toUTF8 func(charset string, in io.Reader) (io.Reader, error)) *Reader {
	r := &Reader{limits: limits, in: source{from: bufio.NewReader(from)}}
	r.decoder = xml.NewDecoder(&r.in)
	r.decoder.CharsetReader = toUTF8
	return r
}

// JoinElement makes one piece of the element whose start was the last token. It does nothing within
// such an element.
func (r *Reader) JoinElement() {
	if r.joinedDepth == 0 {
		r.joinedDepth = r.depth
	}
}

// Line returns the line on which the last token ended.
func (r *Reader) Line() int {
	line, _ := r.decoder.InputPos()
	return line
}

// Offset returns how many bytes of the document have been used.
func (r *Reader) Offset() int64 { return r.in.offset }

// Token implements xml.TokenReader.
func (r *Reader) Token() (xml.Token, error) {
	if r.joinedDepth == 0 {
		r.pieceStart = r.in.offset
		r.elements = 0
	}
	r.in.end = math.MaxInt64
	r.in.stopAt(r.pieceStart, LimitError{PieceBytes, r.limits.PieceBytes})
	if r.limits.TagBytes > 0 && r.isAtTag() {
		r.in.stopAt(r.decoder.InputOffset(), LimitError{TagBytes, r.limits.TagBytes})
	}
	token, err := r.decoder.Token()
	switch token.(type) {
	case xml.StartElement:
		r.depth++
		r.elements++
	case xml.EndElement:
		if r.depth == r.joinedDepth {
			r.joinedDepth = 0
		}
		r.depth--
	}
	switch {
	case r.limits.Depth > 0 && r.depth > r.limits.Depth:
		return nil, &LimitError{Depth, int64(r.limits.Depth)}
	case r.limits.PieceElements > 0 && r.elements > r.limits.PieceElements:
		return nil, &LimitError{PieceElements, int64(r.limits.PieceElements)}
	}
	return token, err
}

// isAtTag reports whether the next token begins with "<", but not with "<!".
func (r *Reader) isAtTag() bool {
	next, _ := r.in.from.Peek(2)               // the decoder meets the same error
	if r.in.offset > r.decoder.InputOffset() { // it has read the "<" that ended a text
		return !bytes.HasPrefix(next, []byte("!"))
	}
	return bytes.HasPrefix(next, []byte("<")) && !bytes.Equal(next, []byte("<!"))
}

// source is the document. It fails with the limit once its offset has reached the end.
type source struct {
	from        *bufio.Reader
	offset, end int64
	limit       LimitError
}

// stopAt applies a limit that counts from start, unless another is reached before it.
func (s *source) stopAt(start int64, limit LimitError) {
	if limit.Max > 0 && start+limit.Max < s.end {
		s.end = start + limit.Max
		s.limit = limit
	}
}

// ReadByte is how the decoder reads.
func (s *source) ReadByte() (byte, error) {
	if s.offset >= s.end {
		return 0, &s.limit
	}
	s.offset++
	return s.from.ReadByte()
}

// Read is how a conversion to UTF-8 reads.
func (s *source) Read(p []byte) (int, error) {
	if s.offset >= s.end {
		return 0, &s.limit
	}
	n, err := s.from.Read(p)
	s.offset += int64(n)
	return n, err
}
