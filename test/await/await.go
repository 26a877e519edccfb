// Package await lets a test wait for a condition, with a deadline.
package await

import (
	"errors"
	"testing"
	"time"
)

// The interval between two polls is a tenth of the time waited so far, within these bounds. So a wait
// of 15 seconds takes about 70 polls, and ends at most a second after its condition has come true.
const (
	minInterval = 2 * time.Millisecond
	maxInterval = time.Second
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
	if err := Poll(timeout, try); err != nil {
		t.Fatalf("%s: not within %s: %v", what, timeout, err)
	}
}

// Poll calls try until it succeeds. After the timeout it returns the last error.
func Poll(timeout time.Duration, try func() error) error {
	start := time.Now()
	for {
		err := try()
		waited := time.Since(start)
		if err == nil || waited > timeout {
			return err
		}
		time.Sleep(min(max(waited/10, minInterval), maxInterval))
	}
}
