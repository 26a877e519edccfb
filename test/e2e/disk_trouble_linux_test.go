package e2e

import (
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"cadastre/test/devtest"
)

// startWithDelegation returns three nodes that all answer for kept.example.
func startWithDelegation(t *testing.T) (c *devtest.Cluster, ids []string) {
	c, ids = devtest.Start(t, program(t)), []string{"n1", "n2", "n3"}
	c.MustCLI("epp", "create", "host", "ns1.host.invalid")
	c.MustCLI("epp", "create", "domain", "kept.example", "--ns", "ns1.host.invalid")
	for _, id := range ids {
		waitReferral(t, c, id, "kept.example")
	}
	return c, ids
}

// awaitPage waits until a page on a node's metrics port has the text.
func awaitPage(t *testing.T, c *devtest.Cluster, id, path, text string) {
	t.Helper()
	url := strings.TrimSuffix(c.Node(id).Metrics, "/metrics") + path
	c.Eventually(2*time.Minute, fmt.Sprintf("%q in %s of %s", text, path, id), func() error {
		if page := fetch(t, url); !strings.Contains(page, text) {
			return fmt.Errorf("%.300s", page)
		}
		return nil
	})
}

func awaitStatusText(c *devtest.Cluster, id, text string) {
	c.Eventually(time.Minute, fmt.Sprintf("%q in the status", text), func() error {
		if r := c.CLI("status", "--node", id, "--json"); !strings.Contains(r.Stdout, text) {
			return errors.New(r.Stdout + r.Stderr)
		}
		return nil
	})
}

// holdSyncs keeps each fdatasync of a process from beginning until release is called.
func holdSyncs(t *testing.T, pid int) (release func()) {
	tracer := exec.Command("strace", "-f", "-o", "/dev/null", "-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=600s", "-p", strconv.Itoa(pid))
	if err := tracer.Start(); err != nil {
		t.Fatal(err)
	}
	release = sync.OnceFunc(func() { _, _ = tracer.Process.Kill(), tracer.Wait() })
	t.Cleanup(release)
	return release
}

// TestStoryHangingDisksKeepDNS holds the syncs of all nodes, as shared storage does in a failover.
func TestStoryHangingDisksKeepDNS(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("strace"); err != nil || unix.Geteuid() != 0 {
		t.Skip("SKIPPED: needs strace (Debian: strace), and root to attach it")
	}
	c, ids := startWithDelegation(t)
	release := map[string]func(){}
	for _, id := range ids {
		release[id] = holdSyncs(t, c.Node(id).PID)
	}
	awaitStatusText(c, "n1", "the disk hangs")
	for _, id := range ids {
		awaitPage(t, c, id, "/readyz", `"ok":false`)
		awaitPage(t, c, id, "/dnsz", `"ok":true`)
		waitReferral(t, c, id, "kept.example")
	}

	release["n1"]()
	release["n2"]()
	awaitPage(t, c, "n1", "/readyz", `"ok":true`)
	c.MustCLI("epp", "create", "domain", "later.example", "--ns", "ns1.host.invalid", "--node", "n1")
	awaitPage(t, c, "n3", "/metrics", "\ncadastre_disk_stalled 1\n")
	awaitPage(t, c, "n3", "/dnsz", "far behind the leader")
	waitReferral(t, c, "n3", "kept.example")

	release["n3"]()
	awaitPage(t, c, "n3", "/dnsz", `"ok":true`)
	waitReferral(t, c, "n3", "later.example")
	requireSameState(t, c, 3)
	if strings.Contains(c.Output(), " ended") {
		t.Errorf("a node has exited:\n%s", c.Output())
	}
}

// TestStoryFailedWritesKeepDNS has the kernel refuse the writes of all nodes. They answer DNS, and once
// the disks work they exit for a restart, but never all of them.
func TestStoryFailedWritesKeepDNS(t *testing.T) {
	t.Parallel()
	c, ids := startWithDelegation(t)
	o := killAll(t, c)
	for _, id := range ids {
		o.start(id)
	}
	o.waitVoters("n1", len(ids))
	signalAll := func(signal unix.Signal) {
		for _, id := range ids {
			if err := unix.Kill(o.servers[id].Process.Pid, signal); err != nil {
				t.Fatal(err)
			}
		}
	}
	limitFiles := func(bytes uint64) {
		signalAll(unix.SIGSTOP) // so that it holds for all from the same moment on
		defer signalAll(unix.SIGCONT)
		for _, id := range ids {
			if err := unix.Prlimit(o.servers[id].Process.Pid, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: bytes, Max: unix.RLIM_INFINITY}, nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	limitFiles(0)
	c.Eventually(time.Minute, "the failure of a majority", func() error { // after that, the third may have nothing to write
		r := c.CLI("status", "--node", "n1", "--json")
		if strings.Count(r.Stdout, "CadastreNodeFailed") < 2 {
			return errors.New(r.Stdout + r.Stderr)
		}
		return nil
	})
	var failed []string
	for _, id := range ids {
		waitReferral(t, c, id, "kept.example")
		if readyzSays(c.Node(id).Metrics, "needs a restart") == nil {
			failed = append(failed, id)
		}
	}

	limitFiles(unix.RLIM_INFINITY)
	for _, id := range failed {
		o.awaitEnd(id)
		if id == "n1" && len(failed) == len(ids) {
			waitReferral(t, c, "n3", "kept.example") // the last one stays until another is back
		}
		o.start(id)
	}
	o.waitVoters("n1", len(ids))
	c.MustCLI("epp", "info", "domain", "kept.example")
	requireSameState(t, c, 3)
	awaitStatusText(c, "n1", "file too large")
}
