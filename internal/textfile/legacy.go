package textfile

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
)

// Legacy returns the encoding with the given name, or nil for the encodings that Reader recognises
// by itself.
func Legacy(name string) (encoding.Encoding, error) {
	switch strings.ReplaceAll(strings.ToLower(name), "-", "") {
	case "", "utf8", "utf8mb4", "utf16", "utf16le", "utf16be", "ascii", "usascii":
		return nil, nil
	}
	// As in browsers, and as Windows writes it, ISO-8859-1 stands for Windows-1252.
	if found, err := htmlindex.Get(name); err == nil && found != encoding.Replacement {
		return found, nil
	}
	if found, err := ianaindex.IANA.Encoding(name); err == nil && found != nil { // the code pages of DOS
		return found, nil
	}
	return nil, fmt.Errorf("the encoding %q is not known; examples are utf-8, windows-1250, iso-8859-2, koi8-r, cp850 and shift_jis", name)
}

// NamedReader is like Reader, for a command with the flag --encoding. name is the value of that
// flag, and may be "". A byte-order mark overrules the name.
func NamedReader(r io.Reader, name string) (io.Reader, error) {
	return readerIn(r, name, "give its encoding, as in --encoding windows-1252")
}

// ChosenReader is like NamedReader, but words its errors for a web form with a list of encodings.
func ChosenReader(r io.Reader, name string) (io.Reader, error) {
	return readerIn(r, name, "choose its encoding")
}

func readerIn(r io.Reader, name, howToName string) (io.Reader, error) {
	legacy, err := Legacy(name)
	if err != nil {
		return nil, err
	}
	if legacy == nil {
		return decode(r, nil, EncodingError{howToName: howToName}), nil
	}
	content, err := io.ReadAll(r) // its only letter beyond ASCII may be its last
	if err != nil {
		return nil, err
	}
	if isUnmarkedUTF8(content) {
		return nil, fmt.Errorf("the text is in UTF-8, and would be garbled if it were read as %s: name no encoding for it", name)
	}
	return decode(bytes.NewReader(content), legacy, EncodingError{named: name, howToName: howToName}), nil
}

// isUnmarkedUTF8 reports whether the content has no byte-order mark, and most of its lines with bytes
// beyond ASCII are valid UTF-8. A text in another encoding is hardly ever that by chance.
func isUnmarkedUTF8(content []byte) bool {
	valid, invalid := 0, 0
	for line := range bytes.Lines(content) {
		if !utf8.Valid(line) {
			invalid++
		} else if utf8.RuneCount(line) < len(line) {
			valid++
		}
	}
	return valid > invalid && !bytes.HasPrefix(content, []byte("\ufeff"))
}
