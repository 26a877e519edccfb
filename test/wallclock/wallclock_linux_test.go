package wallclock_test

import (
	"os"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

// TestShift shows that `make later` moves the clock as far as it says, and that other runs do not.
// The kernel dates a new file by the true clock.
func TestShift(t *testing.T) {
	days, err := strconv.Atoi("0" + os.Getenv("CADASTRE_TEST_DAYS_AHEAD"))
	if err != nil {
		t.Fatal(err)
	}
	made, err := os.Stat(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	want := time.Duration(days) * 24 * time.Hour
	if got := time.Since(made.ModTime()); (got - want).Abs() > time.Hour {
		t.Errorf("the clock is %v ahead, want %v", got, want)
	}
	synctest.Test(t, func(t *testing.T) {
		if now := time.Now(); !now.Equal(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)) {
			t.Errorf("a bubble begins at %v", now)
		}
	})
}
