package sealed

import (
	"archive/tar"
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
)

// Errors, in the words of ICANN's tests of registries.
var (
	ErrSignature  = errors.New("INVALID_SIGNATURE")
	ErrDecryption = errors.New("DECRYPTION_FAILED")
)

// Seal writes the file of a deposit, which is called name within, as a message to the recipients.
func Seal(out io.Writer, deposit *os.File, name string, at time.Time, to Keys) error {
	info, err := deposit.Stat()
	if err != nil {
		return fmt.Errorf("pack the deposit: %w", err)
	}
	if _, err := deposit.Seek(0, io.SeekStart); err != nil {
		return fmt.Errorf("pack the deposit: %w", err)
	}
	buffered := bufio.NewWriterSize(out, 1<<16)
	message, err := openpgp.Encrypt(buffered, to, nil, &openpgp.FileHints{IsBinary: true, FileName: strings.TrimSuffix(name, ".xml") + ".tar", ModTime: at}, config())
	if err != nil {
		return fmt.Errorf("encrypt the deposit: %w", err)
	}
	archive := tar.NewWriter(message)
	if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: info.Size(), ModTime: at}); err != nil {
		return fmt.Errorf("pack the deposit: %w", err)
	}
	if _, err := io.Copy(archive, deposit); err != nil {
		return fmt.Errorf("pack the deposit: %w", err)
	}
	if err := errors.Join(archive.Close(), message.Close(), buffered.Flush()); err != nil {
		return fmt.Errorf("pack the deposit: %w", err)
	}
	return nil
}

// Sign writes a signature over a sealed deposit.
func Sign(out io.Writer, sealed io.Reader, by Keys) error {
	if err := openpgp.DetachSign(out, by[0], sealed, config()); err != nil {
		return fmt.Errorf("sign the deposit: %w", err)
	}
	return nil
}

// CheckSignature reports whether one of the keys made the signature, which may be armoured, over
// the sealed deposit.
func CheckSignature(sealed, signature io.Reader, by Keys) error {
	buffered := bufio.NewReader(signature)
	check := openpgp.CheckDetachedSignature
	if start, _ := buffered.Peek(len("-----")); string(start) == "-----" {
		check = openpgp.CheckArmoredDetachedSignature
	}
	if _, err := check(by, sealed, buffered, config()); err != nil {
		return fmt.Errorf("%w: %w", ErrSignature, err)
	}
	return nil
}

// Unpack decrypts a sealed deposit with one of the keys and calls fn with each file in it. What fn
// has seen counts only if Unpack returns nil.
func Unpack(sealed io.Reader, with Keys, fn func(name string, file io.Reader) error) error {
	message, err := openpgp.ReadMessage(bufio.NewReaderSize(sealed, 1<<16), with, nil, config())
	if err != nil {
		return fmt.Errorf("%w: %w", ErrDecryption, err)
	}
	if err := EachFile(message.UnverifiedBody, fn); err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, message.UnverifiedBody); err != nil { // at the end it is seen whether anything was changed
		return fmt.Errorf("%w: %w", ErrDecryption, err)
	}
	return nil
}

// EachFile is Unpack for a deposit that has been decrypted.
func EachFile(decrypted io.Reader, fn func(name string, file io.Reader) error) error {
	for archive := tar.NewReader(decrypted); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%w: %w", ErrDecryption, err)
		}
		if err := fn(header.Name, archive); err != nil {
			return err
		}
	}
}
