package smallfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAFileIsReadWholeOrRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "settings")
	if _, err := Read(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file: %v", err)
	}
	if err := os.WriteFile(path, []byte("12345"), 0o600); err != nil {
		t.Fatal(err)
	}
	if content, err := ReadUpTo(path, 5); err != nil || string(content) != "12345" {
		t.Errorf("at the limit: %q, %v", content, err)
	}
	if content, err := ReadUpTo(path, 4); err == nil || content != nil || !strings.Contains(err.Error(), "settings has more than 4 bytes") {
		t.Errorf("beyond the limit: %q, %v", content, err)
	}
}

func TestAFileWithoutAnEndIsRefused(t *testing.T) {
	_, byPath := Read("/dev/zero")
	_, inDirectory := ReadIn(os.DirFS("/dev"), "zero")
	_, asCertificate := ReadKeyPair("/dev/zero", os.DevNull)
	_, asKey := ReadKeyPair(os.DevNull, "/dev/zero")
	for _, err := range []error{byPath, inDirectory, asCertificate, asKey} {
		if err == nil || !strings.Contains(err.Error(), "zero has more than 4194304 bytes") {
			t.Error(err)
		}
	}
}
