// Package textfile reads text files as people's programs save them: with a byte-order mark, in
// UTF-16, with the line ends of any system.
package textfile

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"cadastre/internal/smallfile"
)

// EncodingError reports the position at which a file is not valid text.
type EncodingError struct {
	Line int
	// named is the encoding that the user gave; howToName is set if the user could have given one.
	named, howToName string
	// format says what the file is, and what to do, if it is known to be no text at all.
	format string
}

func (e *EncodingError) Error() string {
	if e.format != "" {
		return "the file is " + e.format
	}
	text := fmt.Sprintf("line %d is not text in %s: save the file as UTF-8", e.Line, cmp.Or(e.named, "UTF-8 or UTF-16"))
	if e.howToName != "" {
		text += ", or " + e.howToName
	}
	return text
}

// Reader returns the text of r in UTF-8, without a byte-order mark and with lines that end in \n.
// Reading a text in another encoding fails with an *EncodingError.
func Reader(r io.Reader) io.Reader { return decode(r, nil, EncodingError{}) }

// decode reads a text without a byte-order mark in the legacy encoding, unless that is nil.
func decode(r io.Reader, legacy encoding.Encoding, wrong EncodingError) io.Reader {
	buffered := bufio.NewReader(r)
	wrong.format = binaryFormat(buffered)
	unmarked := cmp.Or(legacy, guess(buffered))
	return transform.NewReader(buffered, transform.Chain(unicode.BOMOverride(unmarked.NewDecoder()), &plainText{line: 1, wrong: wrong}))
}

// Text converts content as Reader does.
func Text(content []byte) (string, error) {
	text, err := io.ReadAll(Reader(bytes.NewReader(content)))
	return string(text), err
}

// ReadFile reads a file of at most smallfile.MaxBytes, and converts it as Reader does. Its errors
// name the file.
func ReadFile(path string) (string, error) {
	content, err := smallfile.Read(path)
	if err != nil {
		return "", err
	}
	text, err := Text(content)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}

// binaryFormat recognises the binary formats that people mistake for text, and returns a
// description with advice. It returns "" for all other files.
func binaryFormat(r *bufio.Reader) string {
	switch start, _ := r.Peek(4); { // a failure shows when it is read
	case string(start) == "PK\x03\x04", string(start) == "\xd0\xcf\x11\xe0":
		return "a spreadsheet or a ZIP archive: save the sheet as CSV in UTF-8, or unpack the archive"
	case bytes.HasPrefix(start, []byte{0x1f, 0x8b}):
		return "compressed with gzip: unpack it first"
	default:
		return ""
	}
}

// guess returns the encoding of a text without a byte-order mark. Where every other byte is 0, it is
// UTF-16.
func guess(r *bufio.Reader) encoding.Encoding {
	start, _ := r.Peek(4) // a failure shows when it is read
	switch {
	case len(start) < 2 || (start[0] == 0) == (start[1] == 0):
		return encoding.Nop
	case start[0] == 0:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	default:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	}
}

// plainText is a transformer that checks that a text is UTF-8, and converts all line ends to \n.
type plainText struct {
	line  int
	wrong EncodingError // the error to return, complete except for its line
	endCR bool          // the byte before was a carriage return, written as a line end
}

// Reset begins a new text.
func (p *plainText) Reset() { *p = plainText{line: 1, wrong: p.wrong} }

// Transform implements transform.Transformer.
func (p *plainText) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	for read < len(src) {
		c := src[read]
		if c == '\n' && p.endCR {
			p.endCR = false
			read++
			continue
		}
		size := 1
		if c == 0 || c >= utf8.RuneSelf {
			if !atEOF && !utf8.FullRune(src[read:]) {
				return written, read, transform.ErrShortSrc
			}
			var r rune
			if r, size = utf8.DecodeRune(src[read:]); r == 0 || r == utf8.RuneError { // decoders write RuneError for what they cannot read
				p.wrong.Line = p.line
				return written, read, &p.wrong
			}
		}
		if written+size > len(dst) {
			return written, read, transform.ErrShortDst
		}
		copy(dst[written:], src[read:read+size])
		if p.endCR = c == '\r'; p.endCR || c == '\n' {
			dst[written] = '\n'
			p.line++
		}
		written = written + size
		read = read + size
	}
	return written, read, nil
}
