package archtest_test

import (
	"bytes"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// TestStoryPebbleIsCompiledOnce looks into the compiled packages that use the store; see store/pebble_types.go.
func TestStoryPebbleIsCompiledOnce(t *testing.T) {
	args := []string{"list", "-export", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, s := range sources(t) {
		if !s.test && slices.Contains(s.imports, module+"/store") && !within(s.pkg, "test") {
			args = append(args, module+"/"+s.pkg)
		}
	}
	out, err := exec.Command("go", args...).Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go %q: %v", args, err)
	}
	for line := range strings.Lines(string(out)) {
		pkg, path, _ := strings.Cut(strings.TrimSpace(line), " ")
		compiled, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(compiled, []byte("pebble/v2/internal/manifest.(*btree[")) {
			t.Errorf("%s compiles Pebble's generic types again: a field or method of a type of the store leads to them", pkg)
		}
	}
}
