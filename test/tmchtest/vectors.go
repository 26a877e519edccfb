package tmchtest

import (
	"os"
	"path/filepath"
	"testing"
)

// Vectors returns the directory with ICANN's test marks and lists, which lies beside the
// repository. It skips the test if the directory is missing. The caller's package must be two
// directories below the root.
func Vectors(t testing.TB) string {
	t.Helper()
	dir := must(filepath.Abs("../../../shared/reference/vectors/tmch"))
	if _, err := os.Stat(dir); err != nil {
		t.Skip("SKIPPED: this checkout lacks ICANN's test marks and lists (../shared/reference/vectors/tmch)")
	}
	return dir
}
