package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"
)

func TestExitsAreKept(t *testing.T) {
	path := filepath.Join(t.TempDir(), "EXITS")
	t.Cleanup(func() { _ = debug.SetCrashOutput(nil, debug.CrashOptions{}) })
	start := func() *exitLog {
		t.Helper()
		l := &exitLog{}
		if err := l.open(path, time.Now()); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.file.Close() })
		return l
	}
	start().record(nil)
	start() // is killed
	if _, err := start().file.WriteString("panic: a bug\n\ngoroutine 1 [running]:\n"); err != nil {
		t.Fatal(err)
	}
	start().record(errors.New("append:\nno space left"))
	for range 2 * maxExits {
		start().record(errors.New("the disk is full"))
	}
	l := start()
	found, want := l.findings(time.Now()), []string{reasonKilled, "it crashed: panic: a bug", "append: no space left", "the disk is full"}
	if len(found) != len(want) {
		t.Fatalf("found %v, want %q", found, want)
	}
	for i, reason := range want {
		if !strings.HasSuffix(found[i].GetText(), reason) {
			t.Errorf("found %q, want %q", found[i].GetText(), reason)
		}
	}
	if found := l.findings(time.Now().Add(4 * 24 * time.Hour)); len(found) > 0 {
		t.Errorf("four days later: %v", found)
	}
	for i := range 2 * maxExits {
		start().record(fmt.Errorf("%d %s", i, strings.Repeat("ä", exitsBytes)))
	}
	if content, err := os.ReadFile(path); err != nil || len(content) != exitsBytes {
		t.Errorf("after long reasons the file has %d bytes: %v", len(content), err)
	}
}

func FuzzParseExits(f *testing.F) {
	f.Add([]byte("2027-01-01T00:00:00Z running\n"))
	f.Fuzz(func(t *testing.T, content []byte) {
		for i, e := range parseExits(content, time.Time{}) {
			if i >= maxExits-1 || len(e.reason) > maxReasonBytes || strings.Contains(e.reason, "\n") {
				t.Errorf("exit %d does not fit the file: %q", i, e.reason)
			}
		}
	})
}
