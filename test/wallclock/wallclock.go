// Package wallclock builds programs whose wall clock is shifted, by an overlay of Go's package time.
// Their timers run as usual, and so does the fake clock of a synctest bubble.
//
// The shift has two parts. The linker's flag -X=time.daysAhead=N fixes one, which also holds in a
// child with an environment of its own. The other is in the file that Variable names, as a native
// 64-bit number of seconds, and can change while programs run.
package wallclock

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Variable is the environment variable that names the file with the movable part of the shift.
const Variable = "CADASTRE_TEST_CLOCK"

// shiftSource is added to package time.
const shiftSource = `package time

import (
	"syscall"
	"unsafe"
)

var daysAhead string

var fixedShift = parseDaysAhead()

var movableShift = mapMovableShift()

func parseDaysAhead() int64 {
	days, err := atoi("0" + daysAhead)
	if err != nil {
		panic(err)
	}
	return int64(days) * secondsPerDay
}

func mapMovableShift() *int64 {
	name, _ := syscall.Getenv("` + Variable + `")
	file, err := syscall.Open(name, syscall.O_RDONLY, 0)
	if err != nil {
		return new(int64)
	}
	defer syscall.Close(file)
	page, err := syscall.Mmap(file, 0, 8, syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		panic(err)
	}
	return (*int64)(unsafe.Pointer(unsafe.SliceData(page)))
}
`

// Edit replaces the only occurrence of a text in a source file.
type Edit struct {
	File, From, To string
}

// Overlay is what the go command needs to build with the shifted clock.
type Overlay struct {
	// File is the value of the flag -overlay.
	File string
	// GOROOT is the value of that variable. It is a link to the real one, because Go refuses to
	// replace files in the module cache, where a downloaded toolchain lies.
	GOROOT string
}

// WriteOverlay writes the shifted package time, and the further edits, into an empty directory.
func WriteOverlay(ctx context.Context, dir string, edits ...Edit) (Overlay, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return Overlay{}, err
	}
	overlay := Overlay{File: filepath.Join(dir, "overlay.json"), GOROOT: filepath.Join(dir, "goroot")}
	root, err := exec.CommandContext(ctx, "go", "env", "GOROOT").Output()
	if err != nil {
		return Overlay{}, fmt.Errorf("go env GOROOT: %w", err)
	}
	if err := os.Symlink(strings.TrimSpace(string(root)), overlay.GOROOT); err != nil {
		return Overlay{}, err
	}
	timeDir := filepath.Join(overlay.GOROOT, "src", "time")
	sources := map[string]string{filepath.Join(timeDir, "shift.go"): shiftSource}
	// Now has returned the time of a bubble before it comes to this line.
	shiftNow := Edit{
		File: filepath.Join(timeDir, "time.go"),
		From: "mono -= startNano",
		To:   "mono -= startNano; sec += fixedShift + *movableShift",
	}
	for _, edit := range append(edits, shiftNow) {
		path, source, err := edit.apply()
		if err != nil {
			return Overlay{}, err
		}
		sources[path] = source
	}
	return overlay, overlay.write(sources)
}

// apply returns the absolute path of the file and its edited source.
func (e Edit) apply() (path, source string, err error) {
	path, err = filepath.Abs(e.File)
	if err != nil {
		return "", "", err
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return "", "", err
	}
	if strings.Count(string(content), e.From) != 1 {
		return "", "", fmt.Errorf("%s no longer has %q once", path, e.From)
	}
	return path, strings.Replace(string(content), e.From, e.To, 1), nil
}

// write saves the sources, which are listed by the paths that they replace, and the overlay's file.
func (o Overlay) write(sources map[string]string) error {
	replacements := map[string]string{}
	for path, source := range sources {
		copied := filepath.Join(filepath.Dir(o.File), fmt.Sprintf("source-%d.txt", len(replacements)))
		if err := os.WriteFile(copied, []byte(source), 0o600); err != nil {
			return err
		}
		replacements[path] = copied
	}
	content, err := json.Marshal(map[string]any{"Replace": replacements})
	return errors.Join(err, os.WriteFile(o.File, content, 0o600))
}
