package identity

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestPromoteNextLeavesTheOperatorsFiles(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "ca")
	_, initErr := InitCA(dir, "")
	_, _, nextErr := NextCA(dir)
	writeErr := os.WriteFile(filepath.Join(dir, caNextDir, "key.gpg"), nil, 0o600)
	if err := errors.Join(initErr, nextErr, writeErr, PromoteNext(dir)); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(filepath.Join(dir, caNextDir)); err != nil || len(left) != 1 || left[0].Name() != "key.gpg" {
		t.Errorf("left are %v, want only the operator's file: %v", left, err)
	}
}
