// Package xmlbound decodes XML in memory that is proportional to the document. The standard decoder
// alone takes dozens of times a document's size for deep nesting, or for a tag with many attributes.
package xmlbound

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
)

const (
	// maxDepth bounds nesting. Bank statements and invoices need fewer than 20 levels.
	maxDepth = 64
	// maxTagBytes bounds a tag with its attributes. A root with all its namespaces takes about 1 KiB.
	maxTagBytes = 64 << 10
)

// ErrLimit is wrapped by the errors of a document that exceeds a limit.
var ErrLimit = errors.New("the XML exceeds a limit")

// NewDecoder returns a decoder of a text that is in UTF-8, whichever encoding it declares. The
// decoder does not fill fields that are marked "innerxml".
func NewDecoder(text string) *xml.Decoder {
	in := &source{Reader: strings.NewReader(text)}
	decoder := xml.NewDecoder(in)
	decoder.CharsetReader = func(_ string, decoded io.Reader) (io.Reader, error) { return decoded, nil }
	return xml.NewTokenDecoder(&tokens{text: text, in: in, decoder: decoder})
}

// source is the text, which the standard decoder reads byte by byte.
type source struct {
	*strings.Reader
	// tagBytes is how much has been read of the present token, if isInTag.
	isInTag  bool
	tagBytes int
}

// ReadByte implements io.ByteReader.
func (s *source) ReadByte() (byte, error) {
	s.tagBytes++
	if s.isInTag && s.tagBytes > maxTagBytes {
		return 0, fmt.Errorf("%w: a tag has more than %d bytes", ErrLimit, maxTagBytes)
	}
	return s.Reader.ReadByte()
}

// tokens passes on the tokens of the standard decoder, and applies the limits.
type tokens struct {
	text    string
	in      *source
	decoder *xml.Decoder
	depth   int
}

// Token implements xml.TokenReader.
func (t *tokens) Token() (xml.Token, error) {
	rest := t.text[t.decoder.InputOffset():]
	t.in.isInTag = strings.HasPrefix(rest, "<") && !strings.HasPrefix(rest, "<!")
	t.in.tagBytes = len(rest) - t.in.Len() // the decoder may have read one byte ahead
	token, err := t.decoder.Token()
	switch token.(type) {
	case xml.StartElement:
		t.depth++
	case xml.EndElement:
		t.depth--
	}
	if t.depth > maxDepth {
		return nil, fmt.Errorf("%w: its elements are nested more than %d deep", ErrLimit, maxDepth)
	}
	return token, err
}
