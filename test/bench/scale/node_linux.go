package scale

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

const (
	// A node counts as idle once it has used less than a tenth of a processor for idleTime.
	// maxBusyTime bounds the wait for that.
	idleTime    = 2 * time.Second
	maxBusyTime = 30 * time.Minute
)

// node is a cluster of one node, which "cadastre dev" has made and this program runs.
type node struct {
	*options
	kept
	names int
	home  string

	command *exec.Cmd // nil while the node is stopped
	ended   chan struct{}
}

func (n *node) name(i int) string { return bulk.Name(i) + "." + n.Info.TLDs[0] }

func (n *node) pid() int { return n.command.Process.Pid }

// create makes an empty cluster, replacing any cluster whose fill was cut off.
func (n *node) create(ctx context.Context) error {
	if err := errors.Join(os.RemoveAll(n.home), os.MkdirAll(n.home, 0o700)); err != nil {
		return err
	}
	port, err := devcluster.FreeBasePort()
	if err != nil {
		return err
	}
	c, err := devcluster.Start(ctx, devcluster.Config{Binary: n.bin, Dir: n.home, BasePort: port, Args: []string{"--nodes", "1"}})
	if err != nil {
		return err
	}
	if n.Info, err = c.Info(); err == nil {
		err = load.MakeHost(ctx, n.Info)
	}
	return errors.Join(err, c.Stop())
}

// start starts the node with its memory_mb, and does not wait.
func (n *node) start() error { return n.startWith("") }

// sizedConfig returns the path of the configuration with which the node was last started.
func (n *node) sizedConfig() string {
	return filepath.Join(filepath.Dir(n.Info.Nodes[0].Config), "sized.toml")
}

// startWith is start with further tables of the configuration.
func (n *node) startWith(tables string) error {
	own := n.Info.Nodes[0]
	config, err := os.ReadFile(own.Config)
	if err != nil {
		return err
	}
	config = regexp.MustCompile(`(?m)^\[backup\]\n(([^\[\n].*)?\n)*`).ReplaceAll(config, nil) // tables may have its own
	sized := n.sizedConfig()
	if err := os.WriteFile(sized, fmt.Appendf(nil, "memory_mb = %d\n%s\n%s", n.memoryMB, config, tables),
		0o600); err != nil { //nolint:gosec // in the directory that was given
		return err
	}
	log, err := os.Create(own.Log)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }() // the process has its own descriptor
	command := exec.Command(n.bin, "server", "--config", sized)
	command.Stdout = log
	command.Stderr = log
	if err := command.Start(); err != nil {
		return err
	}
	ended := make(chan struct{})
	go func() {
		_ = command.Wait() // stop looks at how it ended
		close(ended)
	}()
	n.command = command
	n.ended = ended
	return nil
}

func (n *node) stop() error {
	if n.command == nil {
		return nil
	}
	_ = n.command.Process.Signal(syscall.SIGTERM) // it may have ended
	<-n.ended
	state := n.command.ProcessState
	n.command = nil
	if !state.Success() {
		return fmt.Errorf("the node ended with %s: see %s", state, n.Info.Nodes[0].Log)
	}
	return nil
}

// watch runs work, and returns the time, processor time and memory that the node took meanwhile. If
// begin is not nil, it is called first to start the node.
func (n *node) watch(ctx context.Context, begin, work func() error) (c cost, err error) {
	began := time.Now()
	if begin != nil {
		if err := begin(); err != nil {
			return c, err
		}
	}
	before, err := load.CPUTime(n.pid())
	if err != nil {
		return c, err
	}
	_, peakKB, err := load.WatchMemory(n.pid(), work)
	took := time.Since(began)
	after, cpuErr := load.CPUTime(n.pid())
	return cost{Took: took, CPU: after - before, PeakMB: peakKB >> 10}, errors.Join(err, cpuErr, ctx.Err())
}

// cli runs the command line as the node's operator.
func (n *node) cli(ctx context.Context, args ...string) (string, error) {
	args = append(args, "--addr", n.Info.Nodes[0].Admin, "--ca", n.Info.CA, "--cert", n.Info.Operator.Cert, "--key", n.Info.Operator.Key)
	r, err := devcluster.Run(ctx, n.bin, args...)
	if err == nil && r.Code != 0 {
		err = fmt.Errorf("cadastre %s: exit status %d: %s%s", args[0], r.Code, r.Stdout, r.Stderr)
	}
	return r.Stdout, err
}

func (n *node) awaitPublished(ctx context.Context) error {
	return load.AwaitPublished(ctx, n.cli)
}

// awaitIdle waits until the node has filled its caches and merged its files.
func (n *node) awaitIdle(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, maxBusyTime)
	defer cancel()
	for {
		rest, err := n.watch(ctx, nil, func() error { return pause.For(ctx, idleTime) })
		if err != nil || rest.CPU < idleTime/10 {
			return err
		}
	}
}
