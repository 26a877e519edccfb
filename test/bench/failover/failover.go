// Package failover kills the leader with SIGKILL under a steady load of creates through
// the other nodes and measures the time to the next acknowledged create.
package failover

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"sync"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

const (
	// limit is the time within which the next create must succeed.
	limit = 3 * time.Second
	// warmUp lets the load run before each kill, settle bounds the checks after it.
	warmUp = 2 * time.Second
	settle = 2 * time.Minute
)

// Run is the subcommand "failover"; args are its flags.
func Run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("failover", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	tries := flags.Int("n", 10, "how many times the leader is killed")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	return load.WithCluster(ctx, *bin, func(ctx context.Context, c *devcluster.Cluster, info *devcluster.Info) error {
		var took load.Samples
		var all []*load.Registrar
		for try := range *tries {
			next, registrar, err := killLeader(ctx, c, try)
			if err != nil {
				return fmt.Errorf("try %d: %w", try+1, err)
			}
			fmt.Printf("try %2d: next create acknowledged after %dms\n", try+1, next.Milliseconds())
			took, all = append(took, next), append(all, registrar)
		}
		total := 0
		for _, registrar := range all {
			if err := registrar.Verify(ctx, info.Nodes...); err != nil {
				return err
			}
			total += registrar.Count()
		}
		fmt.Printf("kill to next acknowledged create: %v\n", took)
		fmt.Printf("%d acknowledged creates are on all %d nodes; state hashes equal\n", total, len(info.Nodes))
		if slowest := took.Quantile(1); slowest > limit {
			return fmt.Errorf("a create took %v after the kill, more than %v", slowest, limit)
		}
		return nil
	})
}

// killLeader loads the followers, kills the leader, and brings it back when a create has
// succeeded.
func killLeader(ctx context.Context, c *devcluster.Cluster, try int) (time.Duration, *load.Registrar, error) {
	info, err := c.Info() // a node that was killed before is another process now
	if err != nil {
		return 0, nil, err
	}
	leader, err := load.Leader(ctx, c)
	if err != nil {
		return 0, nil, err
	}
	loadCtx, stopLoad := context.WithCancel(ctx)
	defer stopLoad()
	followers := *info
	followers.Nodes = slices.DeleteFunc(slices.Clone(info.Nodes), func(n devcluster.Node) bool { return n.ID == leader })
	registrar := load.NewRegistrar(&followers)
	registrar.Host = load.HostName
	var running sync.WaitGroup
	for i, node := range followers.Nodes {
		running.Go(func() { registrar.Create(loadCtx, fmt.Sprintf("t%d-%s", try, node.ID), i) })
	}
	load.Pause(ctx, warmUp)
	killed := time.Now()
	if err := c.KillNode(ctx, leader); err != nil {
		return 0, nil, err
	}
	var next time.Duration
	err = load.PrintCost(&followers, func() (err error) {
		next, err = firstAfter(ctx, registrar, killed)
		return err
	})
	if err == nil {
		load.Pause(ctx, warmUp)
	}
	err = errors.Join(err, c.StartNode(ctx, leader))
	stopLoad()
	running.Wait()
	if err != nil {
		return 0, nil, err
	}
	settleCtx, cancel := context.WithTimeout(ctx, settle)
	defer cancel()
	return next, registrar, load.EqualHashes(settleCtx, c, len(info.Nodes))
}

// firstAfter waits for the first create acknowledged after the kill. Answers that were on
// their way when the leader died do not count.
func firstAfter(ctx context.Context, registrar *load.Registrar, killed time.Time) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, 40*time.Second)
	defer cancel()
	// inFlight is how long an answer that the dead leader had committed may still take.
	const inFlight = 100 * time.Millisecond
	for {
		if first, found := registrar.FirstAfter(killed.Add(inFlight)); found {
			return first.Sub(killed), nil
		}
		if ctx.Err() != nil {
			return 0, fmt.Errorf("no create succeeded after the kill: %w", errors.Join(ctx.Err(), registrar.Violations()))
		}
		load.Pause(ctx, 5*time.Millisecond)
	}
}
