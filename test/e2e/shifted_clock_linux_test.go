package e2e

import (
	"encoding/binary"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/test/clitest"
)

// offsetSource is added to package time. Processes share the offset through a mapped file.
const offsetSource = `
var testOffset = mapTestOffset()

func mapTestOffset() *int64 {
	name, _ := syscall.Getenv("CADASTRE_TEST_CLOCK")
	file, err := syscall.Open(name, syscall.O_RDONLY, 0)
	if err != nil {
		return new(int64) // a child with an environment of its own
	}
	defer syscall.Close(file)
	page, err := syscall.Mmap(file, 0, 8, syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		panic(err)
	}
	return (*int64)(unsafe.Pointer(unsafe.SliceData(page)))
}
`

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
	t.Setenv("CADASTRE_TEST_CLOCK", file.Name())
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

// buildShifted builds the program that follows a shiftedClock. This compiles every package anew.
func buildShifted(t *testing.T) string {
	t.Helper()
	root, err := exec.CommandContext(t.Context(), "go", "env", "GOROOT").Output()
	noError(t, err)
	timeDir := filepath.Join(strings.TrimSpace(string(root)), "src", "time")
	const head = "package time\nimport (\"syscall\"; \"unsafe\")\n"
	files := map[string]string{filepath.Join(timeDir, "offset.go"): clitest.TempFile(t, "offset.go", head+offsetSource)}
	for _, edit := range []struct{ file, from, to string }{
		{filepath.Join(timeDir, "time.go"), "mono := runtimeNow()", "mono := runtimeNow(); sec += *testOffset"},
		// Time since boot passes too, or else the leader would take the wall clock for wrong.
		{"../../raftnode/clock_linux.go", "now.Nano()", "time.Now().UnixNano()"},
		// So do the time between ticks, and that for which a rule of the status has been met.
		{"../../zone/publisher/ticker.go", "compared = t.now()", "compared = t.now().Round(0)"},
		{"../../node/watch.go", "Sample(time.Now()", "Sample(time.Now().Round(0)"},
		// An election during a step leaves the new leader wrong by that step, which the voters must be able to correct.
		{"../../raftnode/clock.go", "maxUnconfirmedLeap = 3 *", "maxUnconfirmedLeap = 30 *"},
	} {
		path, err := filepath.Abs(edit.file)
		noError(t, err)
		source, err := os.ReadFile(path)
		noError(t, err)
		if strings.Count(string(source), edit.from) != 1 {
			t.Fatalf("%s no longer has %q once", path, edit.from)
		}
		files[path] = clitest.TempFile(t, "edited.go", strings.Replace(string(source), edit.from, edit.to, 1))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": files})
	noError(t, err)
	built := filepath.Join(t.TempDir(), "cadastre")
	build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", built,
		"-overlay", clitest.TempFile(t, "overlay.json", string(overlay)), "cadastre/cmd/cadastre")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return built
}
