// Package released compares the program with lists of what programs, scripts and dashboards may
// rely on, because a release had it. Tests use it.
package released

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// KeepVariable is set by `make keep-released`, which adds to the lists what the program at that
// path has.
const KeepVariable = "CADASTRE_KEEP_RELEASED"

// Require compares what the program has with the list in a file. What was released stays; additions
// are free.
func Require(t *testing.T, path string, present []string) {
	t.Helper()
	text, err := os.ReadFile(path)
	keep := os.Getenv(KeepVariable) != ""
	if err != nil && !keep {
		t.Fatal(err)
	}
	released := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
	if keep {
		all := slices.Concat(released, present)
		slices.Sort(all)
		if err := os.WriteFile(path, []byte(strings.Join(slices.Compact(all), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if len(released) == 0 {
		t.Fatalf("%s is empty", path)
	}
	present = slices.Sorted(slices.Values(present))
	for _, line := range released {
		if _, found := slices.BinarySearch(present, line); !found {
			t.Errorf("%s has %q, which the program has no more. It was released, and what others wrote relies on it: "+
				"bring it back as it was, beside what replaces it.", path, line)
		}
	}
}
