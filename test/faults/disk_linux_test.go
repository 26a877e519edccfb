package faults

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/internal/durable"
	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

// testDiskBytes is enough for a few minutes of load, and for what Pebble sets aside for its log: some 70 MB
// for each of up to three files.
const testDiskBytes = 512 << 20

func TestDiskWorksAfterAPowerCutBesideAnotherMountNamespace(t *testing.T) {
	mount := filepath.Join(t.TempDir(), "data")
	must(t, os.Mkdir(mount, 0o700))
	d, err := newDisk(mount, 16<<20)
	if errors.Is(err, ErrNoMeans) {
		t.Skipf("SKIPPED: %v", err)
	}
	must(t, err)
	t.Cleanup(func() { must(t, d.close()) })
	must(t, durable.WriteFile(filepath.Join(d.mount, "synced"), []byte("kept"), 0o600))
	must(t, os.WriteFile(filepath.Join(d.mount, "unsynced"), []byte("lost"), 0o600))
	other := exec.CommandContext(t.Context(), "sleep", "600")
	other.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	ended, err := startKept(other)
	must(t, err)
	t.Cleanup(func() { <-ended })
	must(t, errors.Join(d.losePower(), d.remount()))
	if content, err := os.ReadFile(filepath.Join(d.mount, "synced")); string(content) != "kept" {
		t.Errorf("the synced file has %q: %v", content, err)
	}
	if content, _ := os.ReadFile(filepath.Join(d.mount, "unsynced")); len(content) > 0 {
		t.Errorf("the file that was not synced has %q", content)
	}
	must(t, durable.WriteFile(filepath.Join(d.mount, "new"), []byte("written"), 0o600))
}

// TestStoryDisksAndPauses hangs and breaks the file systems of real processes, and stops processes
// for a while, all under load.
func TestStoryDisksAndPauses(t *testing.T) {
	c := startCluster(t, Config{Layout: Layout{Voters: 3, Replicas: 1}, DiskBytes: testDiskBytes})
	r, stop := work(t, c)
	t.Run("the leader is stopped and goes on", func(t *testing.T) { pausedLeader(t, c, r) })
	t.Run("a follower is stopped and goes on", func(t *testing.T) { pausedFollower(t, c, r) })
	t.Run("the leader's disk hangs", func(t *testing.T) { hungDisk(t, c, r) })
	t.Run("the leader's disk fails", func(t *testing.T) { failingDisk(t, c, r) })
	stop()
	verify(t, c, r)
}

func pausedLeader(t *testing.T, c *Cluster, r *load.Registrar) {
	old, err := c.Leader(t.Context(), settleTimeout, "")
	must(t, err)
	began := time.Now()
	must(t, c.Signal(old, syscall.SIGSTOP))
	next, err := c.Leader(t.Context(), settleTimeout, old)
	must(t, err)
	more(t, r, 10, settleTimeout)
	t.Logf("%s was stopped, %s leads; ten more registrations %s later", old, next, time.Since(began).Round(10*time.Millisecond))
	must(t, c.Signal(old, syscall.SIGCONT))
	must(t, c.WaitReady(t.Context(), old))
	must(t, eventually(t.Context(), settleTimeout, "the old leader follows", func(ctx context.Context) error {
		leads, err := c.Metric(ctx, old, "cadastre_raft_is_leader")
		if err == nil && leads != 0 {
			err = errors.New("it still leads")
		}
		return err
	}))
}

func pausedFollower(t *testing.T, c *Cluster, r *load.Registrar) {
	leader, err := c.Leader(t.Context(), settleTimeout, "")
	must(t, err)
	victim := c.Others(leader, false)[0]
	must(t, c.Signal(victim, syscall.SIGSTOP))
	began := time.Now()
	more(t, r, 50, settleTimeout)
	t.Logf("50 registrations in %s while %s was stopped", time.Since(began).Round(10*time.Millisecond), victim)
	must(t, pause.For(t.Context(), 2*time.Second)) // long enough that it would stand for election
	must(t, c.Signal(victim, syscall.SIGCONT))
	must(t, c.WaitReady(t.Context(), victim))
	if now, err := c.Leader(t.Context(), settleTimeout, ""); err != nil || now != leader {
		t.Errorf("%s led, %s leads after %s came back (%v)", leader, now, victim, err)
	}
}

// hungDisk freezes the file system under the leader. It goes on sending heartbeats, so that
// only its own watchdog can make way for another. It must keep answering DNS, and rejoin without a restart.
func hungDisk(t *testing.T, c *Cluster, r *load.Registrar) {
	old, err := c.Leader(t.Context(), settleTimeout, "")
	must(t, err)
	began := time.Now()
	must(t, c.Freeze(old))
	next, err := c.Leader(t.Context(), settleTimeout, old)
	must(t, err)
	more(t, r, 10, settleTimeout)
	took := time.Since(began)
	t.Logf("the disk of %s hung, %s leads; ten more registrations %s later", old, next, took.Round(10*time.Millisecond))
	if took > 30*time.Second {
		t.Errorf("it took %s", took)
	}
	node, err := c.Info().Node(old)
	must(t, err)
	must(t, resolve([]devcluster.Node{node}, "never.example", false))
	if !strings.Contains(c.PresentLog(old), "the disk hangs") {
		t.Errorf("the log of %s does not say that its disk hangs", old)
	}
	must(t, c.Thaw(old))
	must(t, c.WaitReady(t.Context(), old))
}

// failingDisk has the writes of the leader fail. The process must end, since others serve DNS;
// what the disk holds is worth nothing any more, so that the node is rebuilt.
func failingDisk(t *testing.T, c *Cluster, r *load.Registrar) {
	old, err := c.Leader(t.Context(), settleTimeout, "")
	must(t, err)
	began := time.Now()
	must(t, c.BreakDisk(old))
	must(t, c.AwaitEnd(old, settleTimeout))
	next, err := c.Leader(t.Context(), settleTimeout, old)
	must(t, err)
	more(t, r, 10, settleTimeout)
	t.Logf("the disk of %s failed, %s leads; ten more registrations %s later", old, next, time.Since(began).Round(10*time.Millisecond))
	requireOneLine(t, c, old)
	must(t, c.Rebuild(t.Context(), old, next))
	must(t, c.WaitReady(t.Context(), old))
	must(t, c.WaitVotes(t.Context()))
	more(t, r, 10, settleTimeout)
}

// requireOneLine sees that the node has said once why it ended since it was started.
func requireOneLine(t *testing.T, c *Cluster, id string) {
	t.Helper()
	var found []string
	for _, line := range strings.Split(c.PresentLog(id), "\n") {
		if strings.HasPrefix(line, "cadastre: ") {
			found = append(found, line)
		}
	}
	if len(found) != 1 || !strings.Contains(found[0], "node "+id+" cannot go on: ") {
		log := c.PresentLog(id)
		t.Errorf("node %s says why it ended in %d lines: %q; its log ends with %s", id, len(found), found, log[max(0, len(log)-4000):])
		return
	}
	t.Logf("its last word: %s", found[0])
}

func TestPowerCutLosesWhatWasNotSynced(t *testing.T) {
	mount := filepath.Join(t.TempDir(), "disk")
	must(t, os.Mkdir(mount, 0o700))
	d, err := newDisk(mount, 16<<20)
	if errors.Is(err, ErrNoMeans) {
		t.Skipf("SKIPPED: %v", err)
	}
	must(t, err)
	defer func() { must(t, d.close()) }()
	f, err := os.Create(filepath.Join(mount, "file"))
	must(t, err)
	_, err = f.WriteString("synced")
	must(t, errors.Join(err, f.Sync()))
	_, err = f.WriteString(" and more")
	must(t, errors.Join(err, f.Close(), d.losePower(), d.remount()))
	if content, err := os.ReadFile(f.Name()); err != nil || string(content) != "synced" {
		t.Errorf("after the power cut: %q, %v", content, err)
	}
}
