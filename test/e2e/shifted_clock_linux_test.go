package e2e

import (
	"encoding/binary"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"cadastre/test/wallclock"
)

// shiftedClock is the wall clock of a specially built program. Its timers run as usual.
type shiftedClock struct {
	file   *os.File
	offset time.Duration
}

func newShiftedClock(t *testing.T) *shiftedClock {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "clock"))
	noError(t, err)
	t.Cleanup(func() { noError(t, file.Close()) })
	t.Setenv(wallclock.Variable, file.Name())
	c := &shiftedClock{file: file}
	noError(t, c.advance(0))
	return c
}

func (c *shiftedClock) now() time.Time { return time.Now().Add(c.offset) }

func (c *shiftedClock) advance(d time.Duration) error {
	c.offset += d
	_, err := c.file.WriteAt(binary.NativeEndian.AppendUint64(nil, uint64(c.offset/time.Second)), 0)
	return err
}

// buildShifted builds a program for which time passes when a shiftedClock moves.
func buildShifted(t *testing.T) string {
	t.Helper()
	edits := []wallclock.Edit{
		// Time since boot passes too, or else the leader would take the wall clock for wrong.
		{File: "../../raftnode/clock_linux.go", From: "now.Nano()", To: "time.Now().UnixNano()"},
		// So do the time between ticks, and that for which a rule of the status has been met.
		{File: "../../zone/publisher/ticker.go", From: "compared = t.now()", To: "compared = t.now().Round(0)"},
		{File: "../../node/watch.go", From: "Sample(time.Now()", To: "Sample(time.Now().Round(0)"},
		// An election during a step leaves the new leader wrong by that step, which the voters must be able to correct.
		{File: "../../raftnode/clock.go", From: "maxUnconfirmedLeap = 3 *", To: "maxUnconfirmedLeap = 30 *"},
	}
	return buildWithShiftedClock(t, edits...)
}

// buildWithShiftedClock builds a program whose wall clock is a shiftedClock. This compiles every package anew.
func buildWithShiftedClock(t *testing.T, edits ...wallclock.Edit) string {
	t.Helper()
	overlay, err := wallclock.WriteOverlay(t.Context(), t.TempDir(), edits...)
	noError(t, err)
	built := filepath.Join(t.TempDir(), "cadastre")
	build := exec.CommandContext(t.Context(), filepath.Join(overlay.GOROOT, "bin", "go"),
		"build", "-buildvcs=false", "-o", built, "-overlay", overlay.File, "cadastre/cmd/cadastre")
	build.Env = append(os.Environ(), "GOROOT="+overlay.GOROOT)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return built
}
