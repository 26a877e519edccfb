package rdecsv

import (
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"cadastre/internal/textfile"
)

// File is a deposit's description of one of its files.
type File struct {
	Name        string `xml:",chardata"`
	Checksum    string `xml:"cksum,attr"`
	Algorithm   string `xml:"cksumAlg,attr"`
	Compression string `xml:"compression,attr"`
	Encoding    string `xml:"encoding,attr"`
}

// Rows calls fn for the rows in the file's content. What fn has seen counts only if Rows returns
// nil.
func (f *File) Rows(content io.Reader, separator string, columns int, fn func(values []string, line int) error) (err error) {
	// Of a compressed file, writers give the checksum of either form.
	sums := []hash.Hash{crc32.NewIEEE(), crc32.NewIEEE()}
	if algorithm := label(f.Algorithm); algorithm == "sha256" {
		sums = []hash.Hash{sha256.New(), sha256.New()}
	} else if algorithm != "" && algorithm != "crc32" {
		return fmt.Errorf("the checksum is of %q, not of CRC32 or SHA256", f.Algorithm)
	}
	in := io.TeeReader(content, sums[0])
	if f.Compression != "" {
		if in, err = gzip.NewReader(in); err != nil {
			return fmt.Errorf("its compression is %q, and only gzip can be read: %w", f.Compression, err)
		}
	}
	if in, err = Decoded(f.Encoding, io.TeeReader(in, sums[1])); err != nil {
		return err
	}
	comma, _ := utf8.DecodeRuneInString(cmp.Or(separator, ","))
	err = EachRow(textfile.Reader(in), comma, func(values []string, line int) error {
		if len(values) != columns {
			return fmt.Errorf("line %d has %d values, and the deposit defines %d", line, len(values), columns)
		}
		return fn(values, line)
	})
	matches := func(sum hash.Hash) bool {
		return strings.EqualFold(strings.TrimLeft(hex.EncodeToString(sum.Sum(nil)), "0"), strings.TrimLeft(f.Checksum, "0"))
	}
	if err == nil && f.Checksum != "" && !slices.ContainsFunc(sums, matches) {
		return fmt.Errorf("its checksum is %X, and the deposit says %s", sums[0].Sum(nil), f.Checksum)
	}
	return err
}

// EachRow calls fn for the rows of a text; the values are good until the next.
func EachRow(text io.Reader, separator rune, fn func(values []string, line int) error) error {
	in := &Bounded{From: text}
	rows := csv.NewReader(in)
	rows.Comma, rows.FieldsPerRecord, rows.ReuseRecord, rows.TrimLeadingSpace = separator, -1, true, separator > ' '
	for ; ; in.Taken = 0 {
		values, err := rows.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		line, _ := rows.FieldPos(0)
		if err := fn(values, line); err != nil {
			return err
		}
	}
}

// Decoded returns a text of the encoding in UTF-8; one in UTF-16 is known by its first bytes.
func Decoded(name string, in io.Reader) (io.Reader, error) {
	switch label(name) {
	case "", "utf8", "utf16", "usascii":
		return in, nil
	case "iso88591", "latin1", "windows1252":
		return charmap.Windows1252.NewDecoder().Reader(in), nil
	default:
		return nil, fmt.Errorf("the encoding %q is none of UTF-8, UTF-16, ISO-8859-1 and Windows-1252", name)
	}
}

// label is the name of an encoding or algorithm, however it is spelled.
func label(name string) string {
	return strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name))
}
