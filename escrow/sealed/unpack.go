package sealed

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	pgperrors "github.com/ProtonMail/go-crypto/openpgp/errors"
)

const (
	// BareName is the file name that the callback gets for a document that is not inside a tar
	// archive.
	BareName = "(document).xml"
	// startBytes is the size of a tar header, and enough to recognise every packing.
	startBytes = 512
	// tarMagicAt is where a tar header says "ustar".
	tarMagicAt = 257
	// maxUnreadBytes is how much the OpenPGP library may leave unread of a message without an
	// integrity packet, namely the ends of its nested packets. Any second message would be longer
	// than this.
	maxUnreadBytes = 64
	armorStart     = "-----BEGIN PGP"
)

// Packing is the outermost form of a deposit's file.
type Packing int

// The packings.
const (
	Plain     Packing = iota
	Archive           // tar or gzip; see EachFile
	Encrypted         // OpenPGP, binary or armoured; see Unpack
)

// PackingOf recognises a file by its content, since those who hand deposits over name them as they like.
func PackingOf(file io.ReaderAt) Packing {
	start := make([]byte, startBytes)
	n, _ := file.ReadAt(start, 0) // a failure shows when it is read
	switch start = start[:n]; {
	case isTar(start), isGzip(start):
		return Archive
	case isArmoured(start), n > 0 && start[0] >= 0x80 && start[0] < 0xe0:
		// the first byte is an OpenPGP packet tag; byte-order marks are higher
		return Encrypted
	default:
		return Plain
	}
}

// isTar recognises a tar header by its magic word or, in the oldest format, by the zeros in the
// place of that word.
func isTar(start []byte) bool {
	return len(start) == startBytes && slices.Contains([]string{"ustar", "\x00\x00\x00\x00\x00"}, string(start[tarMagicAt:][:len("ustar")]))
}

func isGzip(start []byte) bool { return bytes.HasPrefix(start, []byte{0x1f, 0x8b}) }

func isArmoured(start []byte) bool { return bytes.Contains(start, []byte(armorStart)) }

// Unpack decrypts a sealed deposit with one of the keys and calls fn with each file in it.
// Integrity is checked at the end, so the files are valid only if Unpack returns nil.
func Unpack(sealed io.Reader, with Keys, fn func(name string, file io.Reader) error) error {
	return unpack(sealed, with, false, fn)
}

// UnpackSigned is Unpack for a deposit whose signature has been checked. The signature proves that
// the deposit is unchanged, so it may lack the integrity packet, as deposits written by Nomulus do.
func UnpackSigned(sealed io.Reader, with Keys, fn func(name string, file io.Reader) error) error {
	return unpack(sealed, with, true, fn)
}

func unpack(sealed io.Reader, with Keys, isSigned bool, fn func(name string, file io.Reader) error) error {
	in := bufio.NewReaderSize(sealed, 1<<16)
	packets := io.Reader(in)
	if start, _ := in.Peek(startBytes); isArmoured(start) { // a failure shows when it is read
		_, _ = in.Discard(bytes.Index(start, []byte(armorStart))) // cannot fail within what was peeked
		block, err := armor.Decode(in)
		if err != nil {
			return decryptionError(err)
		}
		packets = block.Body
	}
	reading := config()
	reading.InsecureAllowUnauthenticatedMessages = isSigned
	message, err := openpgp.ReadMessage(packets, with, nil, reading)
	if err != nil {
		return decryptionError(err)
	}
	body := &failureKeeper{from: message.UnverifiedBody}
	err = EachFile(body, fn)
	_, _ = io.Copy(io.Discard, body)
	if body.err != nil { // only the end of the message shows whether it was tampered with
		return decryptionError(body.err)
	}
	if err != nil {
		return err
	}
	if rest, _ := in.Peek(startBytes); isArmoured(rest) || (packets == io.Reader(in) && len(rest) > maxUnreadBytes) {
		return fmt.Errorf("%w: more follows the end of the message; keep each deposit in a file of its own", ErrDecryption)
	}
	return nil
}

// failureKeeper is a reader that remembers its first error other than io.EOF, even if its caller
// ignores or replaces that error.
type failureKeeper struct {
	from io.Reader
	err  error
}

// Read implements io.Reader.
func (k *failureKeeper) Read(p []byte) (int, error) {
	if k.err != nil {
		return 0, k.err
	}
	n, err := k.from.Read(p)
	if !errors.Is(err, io.EOF) {
		k.err = err
	}
	return n, err
}

// decryptionError names the cause and what to do about it.
func decryptionError(err error) error {
	advice := "the file is damaged, or one of its parts is missing"
	switch {
	case errors.Is(err, pgperrors.ErrKeyIncorrect):
		advice = "it takes the recipient's private key"
	case errors.Is(err, pgperrors.UnsupportedError("message is not integrity protected")):
		advice = "Nomulus writes deposits so; they are read once --signer has confirmed the signature. Without one, gpg --ignore-mdc-error --decrypt gives a .tar"
	}
	return fmt.Errorf("%w: %w; %s", ErrDecryption, err, advice)
}

// EachFile is Unpack for a deposit that is not encrypted: a tar archive or a document, either of
// which may be compressed with gzip.
func EachFile(decrypted io.Reader, fn func(name string, file io.Reader) error) error {
	in := bufio.NewReader(decrypted)
	if start, _ := in.Peek(startBytes); isGzip(start) { // a failure shows when it is read
		plain, err := gzip.NewReader(in)
		if err != nil {
			return archiveError(err)
		}
		in = bufio.NewReader(plain)
	}
	if start, _ := in.Peek(startBytes); !isTar(start) {
		return fn(BareName, in)
	}
	for archive := tar.NewReader(in); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return requirePadding(in)
		}
		if err != nil {
			return archiveError(err)
		}
		if header.Typeflag == tar.TypeDir {
			continue
		}
		if err := fn(header.Name, archive); err != nil {
			return err
		}
	}
}

// requirePadding checks that only zero bytes follow a tar archive. Reading to the end also makes
// gzip verify its checksum.
func requirePadding(in *bufio.Reader) error {
	for {
		switch c, err := in.ReadByte(); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return archiveError(err)
		case c != 0:
			return archiveError(errors.New("more follows its end; keep each deposit in a file of its own"))
		}
	}
}

func archiveError(err error) error {
	return fmt.Errorf("%w: the archive cannot be read: %w", ErrDecryption, err)
}
