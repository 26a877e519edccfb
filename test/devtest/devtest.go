// Package devtest runs dev clusters of real processes within a test: what fails there fails
// the test, with the logs, and nothing is left running.
package devtest

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/await"
)

// RehearsalTimeout bounds the wait for a rehearsal that a node runs. Its process has the lowest
// priority, so on a busy machine it hardly moves until the other tests have ended.
const RehearsalTimeout = 40 * time.Minute

// portAttempts is how often a new cluster is tried on other ports when another program
// takes one of them after it was found free.
const portAttempts = 3

// Cluster is a dev cluster under test.
type Cluster struct {
	Dir      string
	BasePort int

	t   testing.TB
	cfg devcluster.Config
	// run is the latest run of `cadastre dev`, running whether it has not been ended.
	run     *devcluster.Cluster
	running bool

	leavesZonesBroken bool
}

// Start starts a new cluster with additional arguments of `cadastre dev` and returns when
// it is ready. When the test ends, its signed zones are verified and it is stopped.
func Start(t testing.TB, binary string, args ...string) *Cluster {
	t.Helper()
	c := &Cluster{t: t}
	t.TempDir() // first, so that it is removed after the cluster has stopped
	t.Cleanup(func() {
		if !c.running {
			return
		}
		defer c.Stop()
		if info, err := c.run.Info(); err == nil { // or else `cadastre dev` has ended by itself
			c.VerifyZones(binary, info)
		}
	})
	for attempt := 1; ; attempt++ {
		c.BasePort, c.Dir = FreeBasePort(t), filepath.Join(t.TempDir(), "dev")
		c.cfg = devcluster.Config{Binary: binary, Dir: c.Dir, BasePort: c.BasePort, Args: args}
		run, err := devcluster.Start(context.Background(), c.cfg)
		if err == nil {
			c.run, c.running = run, true
			return c
		}
		if attempt == portAttempts || !strings.Contains(err.Error(), "is in use by another process") {
			t.Fatal(err)
		}
		t.Logf("somebody else took a port from %d on meanwhile; trying others", c.BasePort)
	}
}

// FreeBasePort finds a base port for a cluster, and keeps others from it until the test ends.
func FreeBasePort(t testing.TB) int {
	t.Helper()
	base, err := devcluster.ReserveBasePort(t.Cleanup)
	if err != nil {
		t.Fatal(err)
	}
	return base
}

// Run starts `cadastre dev` on the cluster's folder, again if it ran before, with more
// arguments if need be.
func (c *Cluster) Run(args ...string) {
	c.t.Helper()
	cfg := c.cfg
	cfg.Args = slices.Concat(cfg.Args, args)
	run, err := devcluster.Start(context.Background(), cfg)
	if err != nil {
		c.t.Fatal(err)
	}
	c.run, c.running = run, true
}

// Running returns the present run of `cadastre dev`, for helpers that benchmarks use too.
func (c *Cluster) Running() *devcluster.Cluster { return c.run }

// Info reads dev.json.
func (c *Cluster) Info() *devcluster.Info {
	c.t.Helper()
	info, err := c.run.Info()
	if err != nil {
		c.t.Fatal(err)
	}
	return info
}

// Node returns the node with the id.
func (c *Cluster) Node(id string) devcluster.Node {
	c.t.Helper()
	n, err := c.run.Node(id)
	if err != nil {
		c.t.Fatal(err)
	}
	return n
}

// Stop stops the cluster as Ctrl-C does and returns the exit status of `cadastre dev`.
func (c *Cluster) Stop() int {
	c.t.Helper()
	c.running = false
	if err := c.run.Stop(); err != nil {
		c.t.Errorf("%v\n%s", err, c.run.Logs())
	}
	return c.run.ExitCode()
}

// KillAll kills `cadastre dev` and every node at once, as a power cut would.
func (c *Cluster) KillAll() {
	c.t.Helper()
	c.running = false
	if err := c.run.KillAll(); err != nil {
		c.t.Fatal(err)
	}
}

// KillDev kills only `cadastre dev` itself.
func (c *Cluster) KillDev() {
	c.t.Helper()
	c.running = false
	if err := c.run.KillDev(); err != nil {
		c.t.Fatal(err)
	}
}

// KillNode kills a node as a crash would, and waits until the process is gone.
func (c *Cluster) KillNode(id string) {
	c.t.Helper()
	if err := c.run.KillNode(context.Background(), id); err != nil {
		c.t.Fatal(err)
	}
}

// Output returns what `cadastre dev` has printed.
func (c *Cluster) Output() string { return c.run.Output() }

// Logs returns the ends of all logs, for a failing test.
func (c *Cluster) Logs() string { return c.run.Logs() }

// CLI runs the program with "--dev DIR" after the arguments given.
func (c *Cluster) CLI(args ...string) devcluster.Result {
	c.t.Helper()
	return Run(c.t, c.cfg.Binary, append(args, "--dev", c.Dir)...)
}

// MustCLIWithin is MustCLI for a command that may take longer than others.
func (c *Cluster) MustCLIWithin(timeout time.Duration, args ...string) string {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	r, err := Call(ctx, c.cfg.Binary, append(args, "--dev", c.Dir)...)
	if err != nil || r.Code != 0 {
		c.t.Fatalf("cadastre %q: exit status %d, %v\n%s%s", args, r.Code, err, r.Stdout, r.Stderr)
	}
	return r.Stdout
}

// MustCLI is CLI that must end with status 0; it returns standard output.
func (c *Cluster) MustCLI(args ...string) string {
	c.t.Helper()
	r := c.CLI(args...)
	if r.Code != 0 {
		c.t.Fatalf("cadastre %q: exit status %d\n%s%s", args, r.Code, r.Stdout, r.Stderr)
	}
	return r.Stdout
}

// Eventually tries until try succeeds, and fails the test after the timeout.
func (c *Cluster) Eventually(timeout time.Duration, what string, try func() error) {
	c.t.Helper()
	if err := await.Poll(timeout, try); err != nil {
		c.t.Fatalf("%s: not within %s: %v\n%s", what, timeout, err, c.Logs())
	}
}
