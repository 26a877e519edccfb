package eppxml

import (
	"bytes"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// The names of the two encodings that every XML processor reads (XML 1.0 section 4.3.3).
const (
	encodingUTF8  = "UTF-8"
	encodingUTF16 = "UTF-16"
)

// utf16Order returns the kind of UTF-16 that the mark at the beginning of a frame tells, and nil for other frames.
func utf16Order(frame []byte) encoding.Encoding {
	switch {
	case bytes.HasPrefix(frame, []byte{0xFE, 0xFF}):
		return unicode.UTF16(unicode.BigEndian, unicode.ExpectBOM)
	case bytes.HasPrefix(frame, []byte{0xFF, 0xFE}):
		return unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM)
	}
	return nil
}

// fromUTF16 converts what follows the mark to UTF-8. It returns false if that is not UTF-16.
func fromUTF16(frame []byte, order encoding.Encoding) (string, bool) {
	// The decoder replaces what it cannot read, so it is the way back that shows a broken frame.
	text, _ := order.NewDecoder().Bytes(frame)
	again, err := order.NewEncoder().Bytes(text)
	return string(text), err == nil && bytes.Equal(again, frame)
}
