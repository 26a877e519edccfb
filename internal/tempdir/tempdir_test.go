package tempdir

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"cadastre/test/await"
)

const parentVariable = "TEMPDIR_TEST_PARENT"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// TestRemovedAfterAKill runs itself as the process that is killed, with its whole group.
func TestRemovedAfterAKill(t *testing.T) {
	if parent := os.Getenv(parentVariable); parent != "" {
		dir, remove, err := Make(parent, "copy-")
		must(t, err)
		must(t, os.WriteFile(filepath.Join(dir, "data"), []byte("personal"), 0o600))
		fmt.Println(dir)
		_, _ = io.Copy(io.Discard, os.Stdin)
		must(t, remove())
		return
	}
	parent := filepath.Join(t.TempDir(), `a b "$x" *`)
	must(t, os.Mkdir(parent, 0o700))
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGHUP} {
		owner := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestRemovedAfterAKill$")
		owner.Env, owner.SysProcAttr = append(os.Environ(), parentVariable+"="+parent), &syscall.SysProcAttr{Setpgid: true}
		in, err := owner.StdinPipe()
		must(t, err)
		out, err := owner.StdoutPipe()
		must(t, err)
		must(t, owner.Start())
		line := bufio.NewScanner(out)
		if !line.Scan() || !exists(filepath.Join(line.Text(), "data")) {
			t.Fatalf("the process says %q", line.Text())
		}
		must(t, syscall.Kill(-owner.Process.Pid, signal))
		_ = in.Close() // under nohup, the hangup is ignored
		_ = owner.Wait()
		await.True(t, time.Minute, "the removal after "+signal.String(), func() bool { return !exists(line.Text()) })
	}
	if !exists(parent) {
		t.Error("the parent is gone")
	}
}

func TestOnlyAbandonedOnesAreRemoved(t *testing.T) {
	parent, elsewhere := t.TempDir(), t.TempDir()
	inUse, remove, err := Make(parent, "copy-")
	must(t, err)
	abandoned, notOurs, otherKind := filepath.Join(parent, "copy-1"), filepath.Join(parent, "copy-results"), filepath.Join(parent, "other-1")
	for _, dir := range []string{abandoned, notOurs, otherKind} {
		must(t, os.Mkdir(dir, 0o700))
	}
	for _, dir := range []string{abandoned, otherKind, elsewhere} {
		must(t, os.WriteFile(filepath.Join(dir, lockName), nil, 0o600))
	}
	link := filepath.Join(parent, "copy-link")
	must(t, os.Symlink(elsewhere, link))

	second, removeSecond, err := Make(parent, "copy-")
	must(t, err)
	for path, want := range map[string]bool{inUse: true, abandoned: false, notOurs: true, otherKind: true, filepath.Join(link, lockName): true} {
		if exists(path) != want {
			t.Errorf("%s exists: %t", path, !want)
		}
	}
	must(t, remove())
	must(t, removeSecond())
	if exists(inUse) || exists(second) {
		t.Error("a directory is left after its removal")
	}
	if _, _, err := Make(filepath.Join(parent, "missing"), "copy-"); err == nil {
		t.Error("a parent that does not exist is accepted")
	}
}
