package archtest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakeGo claims the version in INSTALLED, and prints the toolchain that a build would use.
const fakeGo = `#!/bin/sh
case "$*" in
"env GOVERSION") echo "$INSTALLED" ;;
build*) echo "built with ${GOTOOLCHAIN:-the installed Go}" ;;
esac
`

func TestUntestedGoIsReplaced(t *testing.T) {
	program := filepath.Join(t.TempDir(), "go.sh")
	if err := os.WriteFile(program, []byte(fakeGo), 0o600); err != nil {
		t.Fatal(err)
	}
	const replaced = "Using go1.27.3, because"
	for _, test := range []struct {
		installed, setting, want string
		isReplaced               bool
	}{
		{"go1.26.0", "", "the installed Go", false},
		{"go1.27.12", "", "the installed Go", false},
		{"go1.28rc1", "", "go1.27.3", true},
		{"devel go1.29-0123abc Mon Jan 4", "", "go1.27.3", true},
		{"go1.100.1", "auto", "go1.27.3", true},
		{"go1.28.0", "local", "local", false},
		{"go1.28.0", "go1.26.8", "go1.26.8", false},
	} {
		command := exec.Command("make", "--silent", "build", "GO=sh "+program, "TESTED_GO=go1.27.3")
		command.Dir = repository
		command.Env = []string{"PATH=" + os.Getenv("PATH"), "INSTALLED=" + test.installed, "GOTOOLCHAIN=" + test.setting}
		out, err := command.CombinedOutput()
		printed := string(out)
		if err != nil || !strings.HasSuffix(printed, "built with "+test.want+"\n") || strings.Contains(printed, replaced) != test.isReplaced {
			t.Errorf("%+v: %v\n%s", test, err, printed)
		}
	}
}
