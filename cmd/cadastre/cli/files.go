package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/pflag"

	"cadastre/admin/labellist"
	"cadastre/cluster/identity"
	"cadastre/internal/durable"
	"cadastre/internal/smallfile"
	"cadastre/internal/textfile"
)

const (
	// MaxListNames bounds the names in one file, because the whole file is read into memory.
	MaxListNames = labellist.MaxNames
	// maxListBytes bounds the file itself: a hundred characters a name.
	maxListBytes = 100 * MaxListNames
)

// AddEncodingFlag adds --encoding to a command that reads tables or lists.
func (a *App) AddEncodingFlag(f *pflag.FlagSet) {
	f.StringVar(&a.Encoding, "encoding", "", "the encoding of tables and lists, such as windows-1250 (default: UTF-8 or UTF-16)")
}

// OpenInput opens a file, or standard input for "-". It also returns a function that closes the
// file.
func (a *App) OpenInput(file string) (io.Reader, func(), error) {
	if file == "-" {
		return a.Stdin, func() {}, nil
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, nil, err
	}
	return f, func() { _ = f.Close() }, nil // only read
}

// InputName returns the name by which messages refer to a file of OpenInput.
func InputName(file string) string {
	if file == "-" {
		return "standard input"
	}
	return file
}

// OpenList is OpenInput for a list. It limits the file's size and converts it from the encoding of
// --encoding.
func (a *App) OpenList(file string) (io.Reader, func(), error) {
	in, closeFile, err := a.OpenInput(file)
	if err != nil {
		return nil, nil, fmt.Errorf("read the list: %w", err)
	}
	text, err := textfile.NamedReader(textfile.Limit(in, maxListBytes), a.Encoding)
	if err != nil {
		closeFile()
		return nil, nil, fmt.Errorf("%s: %w", file, err)
	}
	return text, closeFile, nil
}

// PrintNotes prints what the reader of a list has to say about it.
func (a *App) PrintNotes(notes []string) {
	for _, note := range notes {
		a.Printf("%s\n", note)
	}
}

// ReadFingerprints returns the fingerprints of the certificates in PEM files. It refuses a
// certificate that no cluster's CA has issued, because every handshake would refuse it. It also
// refuses a certificate whose identity suits rejects.
func ReadFingerprints(files []string, suits func(identity.Identity) error) ([][]byte, error) {
	var fingerprints [][]byte
	for _, file := range files {
		content, err := smallfile.Read(file)
		if err != nil {
			return nil, fmt.Errorf("read the certificate: %w", err)
		}
		cert, err := identity.ReadClientCertificate(file, content, suits)
		if err != nil {
			return nil, err
		}
		fingerprints = append(fingerprints, identity.Fingerprint(cert))
	}
	return fingerprints, nil
}

// WriteAtomic writes a file so that it exists completely or not at all, even after a loss of power.
func WriteAtomic(path, content string, mode os.FileMode) error {
	if err := durable.WriteFiles(filepath.Dir(path), []durable.File{{Name: filepath.Base(path), Content: []byte(content), Mode: mode}}); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}
