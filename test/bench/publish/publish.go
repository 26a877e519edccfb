// Package publish measures how long it takes from the acknowledgement of a create on one
// node until every node's name server answers with the referral.
package publish

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"sync"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

const servedTimeout = 10 * time.Second

// Run is the subcommand "publish"; args are its flags.
func Run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("publish", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	creates := flags.Int("n", 500, "how many creates, one after the other, or with -rate in all")
	rate := flags.Int("rate", 0, "creates with a DS record a second, whatever they take; 0: one after the other, without")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	return load.WithCluster(ctx, *bin, func(ctx context.Context, _ *devcluster.Cluster, info *devcluster.Info) error {
		return load.PrintCost(info, func() error {
			if *rate > 0 {
				return paced(ctx, info, *creates, *rate)
			}
			return oneByOne(ctx, info, *creates)
		})
	})
}

// oneByOne registers each name when all name servers have the one before.
func oneByOne(ctx context.Context, info *devcluster.Info, creates int) error {
	session := load.NewSession(info, info.Registrars[0], info.Nodes[0].EPP)
	defer session.Close()
	var create, served load.Samples
	for i := range creates {
		name := fmt.Sprintf("publish-%d.%s", i, info.TLDs[0])
		started := time.Now()
		if _, err := session.Create(ctx, name, load.HostName); err != nil {
			return err
		}
		acknowledged := time.Now()
		create = append(create, acknowledged.Sub(started))
		slowest, err := servedByAll(ctx, info, name, acknowledged, load.WaitServed)
		if err != nil {
			return err
		}
		served = append(served, slowest)
	}
	fmt.Printf("create, sent to acknowledged:            %v\n", create)
	fmt.Printf("acknowledged to served by all %d nodes:   %v\n", len(info.Nodes), served)
	return nil
}

// waiter waits until a name server has a name.
type waiter func(ctx context.Context, server, name string, since time.Time) (time.Duration, error)

// servedByAll returns how long after the acknowledgement the last name server knew name.
func servedByAll(ctx context.Context, info *devcluster.Info, name string, acknowledged time.Time, wait waiter) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, servedTimeout)
	defer cancel()
	took := make([]time.Duration, len(info.Nodes))
	errs := make([]error, len(info.Nodes))
	var all sync.WaitGroup
	for i, node := range info.Nodes {
		all.Go(func() { took[i], errs[i] = wait(ctx, node.DNS, name, acknowledged) })
	}
	all.Wait()
	var slowest time.Duration
	for _, d := range took {
		slowest = max(slowest, d)
	}
	return slowest, errors.Join(errs...)
}
