package textfile

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// sampleBytes is how much of a file is examined to see whether it is UTF-8 after all.
const sampleBytes = 64 << 10

// Legacy returns the encoding with the given name, or nil for the encodings that Reader recognises
// by itself.
func Legacy(name string) (encoding.Encoding, error) {
	plain := strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name))
	switch plain {
	case "", "utf8", "utf8mb4", "utf16", "utf16le", "utf16be", "ascii", "usascii":
		return nil, nil
	}
	for _, spelling := range []string{name, plain, strings.NewReplacer("windows", "cp", "win", "cp").Replace(plain)} {
		// As in browsers, and as Windows writes it, ISO-8859-1 stands for Windows-1252.
		if found, err := htmlindex.Get(spelling); err == nil && found != encoding.Replacement {
			return found, nil
		}
		if found, err := ianaindex.IANA.Encoding(spelling); err == nil && found != nil {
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
	buffered := bufio.NewReaderSize(r, sampleBytes)
	decoder := guess(buffered)
	check := &plainText{line: 1, wrong: EncodingError{howToName: howToName, format: binaryFormat(buffered)}}
	if legacy != nil {
		if sample, _ := buffered.Peek(sampleBytes); isUnmarkedUTF8(sample) { // a failure shows when it is read
			return nil, fmt.Errorf("the text is in UTF-8, and would be garbled if it were read as %s: name no encoding for it", name)
		}
		decoder = legacy.NewDecoder()
		check.wrong.named = name
	}
	return transform.NewReader(buffered, transform.Chain(unicode.BOMOverride(decoder), check)), nil
}

// isUnmarkedUTF8 reports whether the sample has no byte-order mark and is valid UTF-8 with
// characters beyond ASCII. A text in another encoding is hardly ever that by chance.
func isUnmarkedUTF8(sample []byte) bool {
	if len(sample) == sampleBytes { // it may end within a character
		sample = sample[:bytes.LastIndexAny(sample, "\r\n")+1]
	}
	return utf8.Valid(sample) && utf8.RuneCount(sample) < len(sample) && !bytes.HasPrefix(sample, []byte("\ufeff"))
}
