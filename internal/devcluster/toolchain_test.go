package devcluster

import (
	"os"
	"path/filepath"
	"testing"
)

func TestToolchainOfACommit(t *testing.T) {
	const early, later = "build:\n", "TESTED_GO := go1.29.1\n"
	for _, test := range []struct{ makefile, inUse, setting, want string }{
		{early, "go1.26.8", "", ""},
		{early, "go1.27.9", "go1.27.9", "go1.27.9"},
		{early, "go1.28rc1", "", "go1.27.3"},
		{early, "go1.29.1 X:nodwarf5", "go1.29.1", "go1.27.3"},
		{early, "go1.28.0", "local", "local"},
		{early, "go1.28.0", "path", "path"},
		{later, "go1.29.5", "auto", "auto"},
		{later, "go1.100.0", "auto", "go1.29.1"},
	} {
		source := t.TempDir()
		if err := os.WriteFile(filepath.Join(source, "Makefile"), []byte(test.makefile), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := toolchainFor(source, test.inUse, test.setting)
		if err != nil || got != test.want {
			t.Errorf("%+v: got %q, %v", test, got, err)
		}
	}
}
