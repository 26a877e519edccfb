package sealed

import (
	"archive/tar"
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
)

// These errors use the codes of ICANN's tests of registries.
var (
	ErrSignature  = errors.New("INVALID_SIGNATURE")
	ErrDecryption = errors.New("DECRYPTION_FAILED")
)

// Seal packs the deposit into a tar archive under the given name, and writes the archive to out as
// an OpenPGP message that is encrypted to the keys in to.
func Seal(out io.Writer, deposit *os.File, name string, at time.Time, to Keys) error {
	info, err := deposit.Stat()
	if err != nil {
		return fmt.Errorf("pack the deposit: %w", err)
	}
	if _, err := deposit.Seek(0, io.SeekStart); err != nil {
		return fmt.Errorf("pack the deposit: %w", err)
	}
	buffered := bufio.NewWriterSize(out, 1<<16)
	message, err := openpgp.Encrypt(buffered, to, nil,
		&openpgp.FileHints{IsBinary: true, FileName: strings.TrimSuffix(name, ".xml") + ".tar", ModTime: at}, config())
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

// CheckSignature reports whether one of the keys made one of the signatures, which may be armoured,
// over the sealed deposit.
func CheckSignature(sealed, signature io.Reader, by Keys) error {
	data, err := io.ReadAll(io.LimitReader(signature, maxKeyFileBytes))
	if err == nil {
		data, err = withoutArmour(data)
	}
	if err == nil {
		_, err = openpgp.CheckDetachedSignature(by, sealed, bytes.NewReader(data), config())
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrSignature, err)
	}
	return nil
}
