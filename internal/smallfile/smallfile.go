// Package smallfile reads whole files that a person has named, such as settings, certificates and
// keys. A wrong name may lead to a huge file or to a device, so each read has a limit.
package smallfile

import (
	"crypto/tls"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// MaxBytes bounds a file that has no limit of its own. The largest real ones, the lists of all
// public CAs, take less than a tenth of it.
const MaxBytes = 4 << 20

// Read is os.ReadFile for a file of at most MaxBytes.
func Read(path string) ([]byte, error) { return ReadUpTo(path, MaxBytes) }

// ReadUpTo is os.ReadFile for a file of at most limit bytes.
func ReadUpTo(path string, limit int) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	return readAndClose(file, path, limit)
}

// ReadIn is fs.ReadFile for a file of at most MaxBytes.
func ReadIn(files fs.FS, name string) ([]byte, error) {
	file, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	return readAndClose(file, name, MaxBytes)
}

func readAndClose(file fs.File, name string, limit int) ([]byte, error) {
	defer func() { _ = file.Close() }() // only read
	tooLarge := fmt.Errorf("%s has more than %d bytes, which is the limit", name, limit)
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() && info.Size() > int64(limit) {
		return nil, tooLarge
	}
	content, err := io.ReadAll(io.LimitReader(file, int64(limit)+1))
	if err != nil {
		return nil, err
	}
	if len(content) > limit {
		return nil, tooLarge
	}
	return content, nil
}

// ReadKeyPair is tls.LoadX509KeyPair for files of at most MaxBytes.
func ReadKeyPair(certificateFile, keyFile string) (tls.Certificate, error) {
	certificate, err := Read(certificateFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := Read(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(certificate, key)
}
