// Package list measures `cadastre domain list --csv` on a dev cluster that `make fill` has made: how long it takes, and how much
// memory the node that answers and the program need for it.
package list

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

// Run is the subcommand "list"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	flags := flag.NewFlagSet("list", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	dir := flags.String("dir", "", "folder of a stopped dev cluster that was filled")
	port := flags.Int("base-port", 7000, "where the blocks of ports begin, as the cluster was made with")
	runs := flags.Int("runs", 3, "how often to list")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if *dir == "" {
		return errors.New("want -dir")
	}
	c, err := devcluster.Start(ctx, devcluster.Config{Binary: *bin, Dir: *dir, BasePort: *port})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Stop()) }()
	info, err := c.Info()
	if err != nil {
		return err
	}
	if err := load.AwaitQuiet(ctx, c); err != nil {
		return err
	}
	for range *runs {
		if err := measure(ctx, *bin, *dir, info.Nodes[0]); err != nil {
			return err
		}
	}
	return nil
}

func measure(ctx context.Context, bin, dir string, node devcluster.Node) error {
	cpuBefore, err := load.CPUTime(node.PID)
	if err != nil {
		return err
	}
	names := &lineCounter{}
	cmd := exec.CommandContext(ctx, bin, "domain", "list", "--csv", "--dev", dir, "--node", node.ID)
	cmd.Stdout = names
	cmd.Stderr = os.Stderr
	began := time.Now()
	before, highest, err := load.WatchMemory(node.PID, cmd.Run)
	if err != nil {
		return fmt.Errorf("list the domains: %w", err)
	}
	took := time.Since(began)
	cpuAfter, err := load.CPUTime(node.PID)
	if err != nil {
		return err
	}
	own := int64(0)
	if usage, ok := cmd.ProcessState.SysUsage().(*syscall.Rusage); ok {
		own = usage.Maxrss
	}
	fmt.Printf("%d names in %.1f s; the node took %.1f s of CPU and %d MB more than %d, the program %.1f s and %d MB\n", names.lines-1, took.Seconds(),
		(cpuAfter - cpuBefore).Seconds(), (highest-before)>>10, before>>10, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), own>>10)
	return nil
}

// lineCounter counts lines.
type lineCounter struct{ lines int }

func (c *lineCounter) Write(p []byte) (int, error) {
	c.lines += bytes.Count(p, []byte{'\n'})
	return len(p), nil
}
