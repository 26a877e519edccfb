package rdecsv

import (
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/internal/rowfile"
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

// Rows calls fn for each row in the file's content. The checksum is compared at the end, so the
// rows are valid only if Rows returns nil.
func (f *File) Rows(content io.Reader, separator string, columns int, fn func(values []string, line int) error) (err error) {
	// Some writers give the checksum of the compressed file and others that of its content, so both
	// are computed.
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
	err = rowfile.EachRow(textfile.Reader(in), comma, columns, fn)
	matches := func(sum hash.Hash) bool {
		return strings.EqualFold(strings.TrimLeft(hex.EncodeToString(sum.Sum(nil)), "0"), strings.TrimLeft(f.Checksum, "0"))
	}
	if err == nil && f.Checksum != "" && !slices.ContainsFunc(sums, matches) {
		return fmt.Errorf("its checksum is %X, and the deposit says %s", sums[0].Sum(nil), f.Checksum)
	}
	return err
}

// Decoded returns a reader that converts in from the named encoding to UTF-8. UTF-16 is passed
// through, because such text is recognised by its first bytes.
func Decoded(name string, in io.Reader) (io.Reader, error) {
	legacy, err := textfile.Legacy(name)
	if legacy == nil {
		return in, err
	}
	return legacy.NewDecoder().Reader(in), nil
}

// label normalises the name of an algorithm: it makes the name lower case and removes hyphens,
// underscores and spaces.
func label(name string) string {
	return strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name))
}
