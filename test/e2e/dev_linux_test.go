package e2e

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/devtest"
)

// TestStoryDevStorageFailure has the kernel refuse a node's writes: as the only name server it
// must stay until it is told to stop, end with one clear line, and come
// back with everything that it acknowledged.
func TestStoryDevStorageFailure(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	c.MustCLI("epp", "create", "domain", "kept.example")
	node := c.Node("n1")
	if err := os.Truncate(node.Log, 0); err != nil { // it is to have room below the limit for the node's last words
		t.Fatal(err)
	}
	if err := unix.Prlimit(node.PID, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: 4096, Max: unix.RLIM_INFINITY}, nil); err != nil {
		t.Skipf("SKIPPED: cannot limit another process: %v", err)
	}
	if r := c.CLI("epp", "create", "domain", "lost.example"); r.Code != cli.ExitError {
		t.Errorf("a write to a full disk: status %d\n%s", r.Code, r.Stdout)
	}
	awaitPage(t, c, "n1", "/readyz", "needs a restart")
	awaitPage(t, c, "n1", "/dnsz", `"ok":true`)
	if err := errors.Join(os.Truncate(node.Log, 0), unix.Kill(node.PID, unix.SIGTERM)); err != nil {
		t.Fatal(err)
	}
	c.Eventually(10*time.Second, "the end of n1", func() error {
		if !strings.Contains(c.Output(), "n1 ended (exit status 1)") {
			return errors.New(c.Output())
		}
		return nil
	})
	c.Eventually(10*time.Second, "one line that says why n1 ended", func() error {
		log, err := os.ReadFile(node.Log)
		if err != nil {
			return err
		}
		if n := strings.Count(string(log), "cadastre: node n1 cannot go on: "); n != 1 {
			return fmt.Errorf("%d lines say it", n)
		}
		return nil
	})
	if r := devtest.Run(t, program(t), "dev", "--dir", c.Dir, "--start", "n1"); r.Code != cli.ExitOK {
		t.Fatalf("--start n1: %s", r.Stderr)
	}
	c.MustCLI("epp", "info", "domain", "kept.example")
}
