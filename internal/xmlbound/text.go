package xmlbound

import (
	"encoding/xml"
	"io"
	"strings"
)

const (
	// maxDepth bounds nesting. Bank statements and invoices need fewer than 20 levels.
	maxDepth = 64
	// maxTagBytes bounds a tag with its attributes. A root with all its namespaces takes about 1 KiB.
	maxTagBytes = 64 << 10
)

// NewDecoder returns a decoder that takes memory in proportion to the text. The text is in UTF-8,
// whichever encoding it declares.
func NewDecoder(text string) *xml.Decoder {
	keep := func(_ string, decoded io.Reader) (io.Reader, error) { return decoded, nil }
	return xml.NewTokenDecoder(NewReader(strings.NewReader(text), Limits{Depth: maxDepth, TagBytes: maxTagBytes}, keep))
}
