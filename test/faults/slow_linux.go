package faults

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"

	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

const (
	// throttleInterval is the unit in which the kernel reports processor time.
	throttleInterval = 10 * time.Millisecond
	// throttleDivisor gives a throttled node a tenth of a core.
	throttleDivisor = 10
	// slowAfterSync is how long a disk stays slow after a delayed sync has returned, so that the
	// node meets the next slow sync while it recovers.
	slowAfterSync = 6 * time.Second
)

func (c *Cluster) pid(id string) int {
	p := c.nodes[id]
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.command.Process.Pid
}

// delaySyncs delays each sync of the node, and returns slowAfterSync after the first delayed sync
// has finished. Unlike on a frozen file system, other writes go on.
func (c *Cluster) delaySyncs(ctx context.Context, id string, delay time.Duration) (err error) {
	if err := requireTools("strace"); err != nil {
		return err
	}
	trace, err := os.Create(c.path(id, "syncs"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, trace.Close()) }()
	tracer := exec.Command("strace", "-f", "-q", "-e", "signal=none", "-e", "trace=fsync,fdatasync",
		"-e", fmt.Sprintf("inject=fsync,fdatasync:delay_enter=%dms", delay.Milliseconds()), "-p", strconv.Itoa(c.pid(id)))
	tracer.Stderr = trace
	tracer.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	ended, err := startKept(tracer)
	if err != nil {
		return err
	}
	defer func() {
		_ = tracer.Process.Kill() // it has ended already if the node has
		<-ended
	}()
	err = eventually(ctx, delay+endTimeout, "a delayed sync of "+id, func(context.Context) error {
		output, err := os.ReadFile(trace.Name())
		if err == nil && !bytes.Contains(output, []byte("(DELAYED)")) {
			err = fmt.Errorf("strace says %q", output)
		}
		return err
	})
	if err != nil {
		return err
	}
	return pause.For(ctx, slowAfterSync)
}

// throttle stops the node whenever it has used more than its share of a core, until ctx ends. A
// control group would do the same, but would need rights to the machine's control groups.
func (c *Cluster) throttle(ctx context.Context, id string) error {
	pid := c.pid(id)
	since := time.Now()
	before, err := load.CPUTime(pid)
	for err == nil && pause.For(ctx, throttleInterval) == nil {
		var used time.Duration
		if used, err = load.CPUTime(pid); err != nil || used == before {
			continue
		}
		if debt := (used-before)*throttleDivisor - time.Since(since); debt > 0 {
			err = c.Signal(id, syscall.SIGSTOP)
			load.Pause(ctx, debt)
			err = errors.Join(err, c.Signal(id, syscall.SIGCONT))
		}
		before = used
		since = time.Now()
	}
	if err != nil {
		return fmt.Errorf("throttle node %s: %w", id, err)
	}
	return nil
}
