package devcmd

import (
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"cadastre/cmd/cadastre/cli"
)

// Whoever finds dev.json may send a request at once. The settings are a pipe here, which holds the
// command at the beginning of the cluster's start, and then ends it by being empty.
func TestControlSocketIsOpenBeforeTheClusterStarts(t *testing.T) {
	dir := t.TempDir()
	settings := filepath.Join(dir, devSettingsFile)
	if err := syscall.Mkfifo(settings, 0o600); err != nil {
		t.Fatal(err)
	}
	dialed := make(chan error, 1)
	go func() {
		pipe, err := os.OpenFile(settings, os.O_WRONLY, 0) // returns when the command has opened the other end
		if err != nil {
			dialed <- err
			return
		}
		conn, err := net.Dial("unix", devSocketPath(dir))
		if err == nil {
			err = conn.Close()
		}
		dialed <- errors.Join(err, pipe.Close())
	}()
	cmd := NewDevCommand(&cli.App{Stdout: io.Discard, Stderr: io.Discard})
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs([]string{"--dir", dir})
	if err := cmd.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), settings) {
		t.Fatalf("the command ended with %v, want an error about %s", err, settings)
	}
	if err := <-dialed; err != nil {
		t.Errorf("while the cluster starts: %v", err)
	}
}
