// Package size lets a test do less under -short, as in `make test`. The release check runs it at
// the full size. So does `make test-full`, which finds the packages that import this one.
package size

import "testing"

// Of returns short under -short, and otherwise full.
func Of[T any](short, full T) T {
	if testing.Short() {
		return short
	}
	return full
}

// Sample returns every nth of the cases under -short, beginning with the first, and otherwise all.
func Sample[T any](n int, cases []T) (chosen []T) {
	for i := 0; i < len(cases); i += Of(n, 1) {
		chosen = append(chosen, cases[i])
	}
	return chosen
}
