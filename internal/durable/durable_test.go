package durable_test

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"cadastre/internal/durable"
)

// TestFilesHaveTheModeThatIsAskedFor whatever the umask is, and whatever mode the old file had.
func TestFilesHaveTheModeThatIsAskedFor(t *testing.T) {
	dir := t.TempDir()
	defer syscall.Umask(syscall.Umask(0o077))
	path := filepath.Join(dir, "key")
	for _, mode := range []os.FileMode{0o644, 0o600, 0o640} {
		if err := durable.WriteFile(path, []byte(mode.String()), mode); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if content, err := os.ReadFile(path); err != nil || string(content) != mode.String() || info.Mode() != mode {
			t.Errorf("the file has %q and the mode %v, want %v: %v", content, info.Mode(), mode, err)
		}
	}
}

func TestFailureLeavesNoFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "taken")
	if err := os.Mkdir(path, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := durable.WriteFile(path, []byte("secret"), 0o600); err == nil {
		t.Error("a directory was replaced")
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 1 {
		t.Errorf("the directory has %v, %v", entries, err)
	}
}
