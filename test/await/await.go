// Package await lets a test wait for a condition, with a deadline.
package await

import (
	"errors"
	"testing"
	"time"
)

// The interval between two polls grows from minInterval to maxInterval with the time waited.
const (
	minInterval = 2 * time.Millisecond
	maxInterval = 50 * time.Millisecond
)

var errFalse = errors.New("the condition is still false")

// True polls until the condition holds, and fails the test after the timeout.
func True(t testing.TB, timeout time.Duration, what string, condition func() bool) {
	t.Helper()
	NoError(t, timeout, what, func() error {
		if !condition() {
			return errFalse
		}
		return nil
	})
}

// NoError polls until try succeeds, and fails the test with its last error after the timeout.
func NoError(t testing.TB, timeout time.Duration, what string, try func() error) {
	t.Helper()
	start := time.Now()
	for err := try(); err != nil; err = try() {
		waited := time.Since(start)
		if waited > timeout {
			t.Fatalf("%s: not within %s: %v", what, timeout, err)
		}
		time.Sleep(min(max(waited/100, minInterval), maxInterval))
	}
}
