// Package released lets tests compare the program with lists of what earlier releases had. Other
// people's programs, scripts and dashboards may rely on everything in those lists.
package released

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// KeepVariable is the environment variable that `make keep-released` sets to the path of a program.
// The tests then add what that program has to the lists.
const KeepVariable = "CADASTRE_KEEP_RELEASED"

// Require fails the test if present, which is what the program has, lacks a line of the list in the
// file at path. What was released must stay, while additions are allowed.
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
