package idn_test

import (
	"bufio"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestBuiltinTablesStay: names are registered under the tables of the releases, and nodes of
// different releases judge by them side by side. So none changes, and a new one is not to be had
// below the feature level that it comes with: older nodes would refuse a policy that newer ones
// take.
func TestBuiltinTablesStay(t *testing.T) {
	list, err := os.Open("testdata/builtin.sha256")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = list.Close() }()
	released := map[string]string{}
	for lines := bufio.NewScanner(list); lines.Scan(); {
		sum, file, _ := strings.Cut(lines.Text(), "  ")
		released[file] = sum
	}
	files, err := filepath.Glob("tables/*.txt")
	if err != nil || len(files) < len(released) {
		t.Errorf("%d tables, want the %d of the releases: %v", len(files), len(released), err)
	}
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		switch sum, known := released[filepath.Base(path)]; {
		case !known:
			t.Errorf("%s is new: have policy.IDNSet refuse it below its feature level, then add it to testdata/builtin.sha256", path)
		case fmt.Sprintf("%x", sha256.Sum256(text)) != sum:
			t.Errorf("%s has changed since it was released: give another repertoire another tag", path)
		}
	}
}
