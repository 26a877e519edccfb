package textfile

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
)

// Legacy returns the encoding with the given name, or nil for the encodings that Reader recognises
// by itself.
func Legacy(name string) (encoding.Encoding, error) {
	plain := strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name))
	switch plain {
	case "", "utf8", "utf8mb4", "utf16", "utf16le", "utf16be", "ascii", "usascii":
		return nil, nil
	}
	// People copy the name from other programs, such as Python's latin-1 and PostgreSQL's WIN1250.
	for _, spelling := range []string{name, plain, strings.NewReplacer("windows", "cp", "win", "cp").Replace(plain)} {
		// As in browsers, and as Windows writes it, ISO-8859-1 stands for Windows-1252.
		if found, err := htmlindex.Get(spelling); err == nil && found != encoding.Replacement {
			return found, nil
		}
		if found, err := ianaindex.IANA.Encoding(spelling); err == nil && found != nil { // the code pages of DOS
			return found, nil
		}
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
	if !bytes.HasPrefix(content, []byte("\ufeff")) {
		if err := requireNoUTF8(content, legacy, name); err != nil {
			return nil, err
		}
	}
	return decode(bytes.NewReader(content), legacy, EncodingError{named: name, howToName: howToName}), nil
}

// lettersInUTF8 matches a Latin letter beyond ASCII, or two characters beyond it in a row. Any other
// single one can be chance: the ÓŁ of SPÓŁKA in Windows-1250 is a Cyrillic letter in UTF-8.
var lettersInUTF8 = regexp.MustCompile(`[\x{c0}-\x{17f}]|[^\x00-\x7f]{2}`)

// requireNoUTF8 refuses a text that is in UTF-8, or has lines from a file that was. Lines are judged
// only for encodings of one byte a letter, because the others have too many that are UTF-8 by chance.
func requireNoUTF8(content []byte, legacy encoding.Encoding, name string) error {
	if utf8.Valid(content) && utf8.RuneCount(content) < len(content) {
		return fmt.Errorf("the text is in UTF-8, and would be garbled if it were read as %s: name no encoding for it", name)
	}
	if _, isSingleByte := legacy.(*charmap.Charmap); !isSingleByte {
		return nil
	}
	number := 0
	for line := range bytes.Lines(content) {
		number++
		if utf8.Valid(line) && utf8.RuneCount(line) < len(line) && lettersInUTF8.Match(line) {
			return fmt.Errorf("line %d is in UTF-8, and would be garbled if it were read as %s: save the whole file in one encoding", number, name)
		}
	}
	return nil
}
