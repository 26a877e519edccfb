// Package webhooks measures what webhooks cost registrars. On a fresh cluster of three nodes with ten
// webhooks, one of which hangs, it creates domains as fast as it can, in turns with the outbox held and
// with it sending. The receiver runs in this process, so its work counts against the webhooks too.
package webhooks

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"sync"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

const (
	hooks = 10
	// minShare is the target for the ratio of the rate of creates with webhooks to the rate without
	// them.
	minShare = 0.95
	// settleTime is the time given to the sending node to begin or to stop sending.
	settleTime = 700 * time.Millisecond
)

type bench struct {
	cluster  *devcluster.Cluster
	receiver *load.Receiver
	creates  *load.Registrar
	turn     time.Duration
}

// Run is the subcommand "webhooks"; args are its flags.
func Run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("webhooks", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	sessions := flags.Int("sessions", 16, "how many sessions create domains")
	pairs := flags.Int("pairs", 16, "how many turns there are of each kind")
	turn := flags.Duration("turn", 2*time.Second, "how long each turn takes")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	return load.WithCluster(ctx, *bin, func(ctx context.Context, c *devcluster.Cluster, info *devcluster.Info) error {
		receiver, err := load.NewReceiver(ctx, c, info)
		if err != nil {
			return err
		}
		defer receiver.Close()
		b := &bench{cluster: c, receiver: receiver, creates: load.NewRegistrar(info), turn: *turn}
		b.creates.Host = load.HostName
		err = receiver.Add(ctx, load.Hanging)
		for n := 1; n < hooks && err == nil; n++ {
			err = receiver.Add(ctx, fmt.Sprint("hook", n))
		}
		if err != nil {
			return err
		}
		var creating sync.WaitGroup
		defer creating.Wait()
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		for n := range *sessions {
			creating.Go(func() { b.creates.Create(ctx, fmt.Sprint("s", n), n) })
		}
		return errors.Join(b.compare(ctx, *pairs), b.creates.Violations())
	})
}

// compare takes turns in the order without, with, with, without, which cancels a steady drift.
func (b *bench) compare(ctx context.Context, pairs int) error {
	info, err := b.cluster.Info() // the nodes were restarted for the receiver
	if err != nil {
		return err
	}
	if _, _, err := b.measure(ctx, true); err != nil { // warms up
		return err
	}
	rates := map[bool]float64{}
	requests := 0.0
	for turn := range 2 * pairs {
		sends := (turn+1)/2%2 == 1
		var rate, delivered float64
		err := load.PrintCost(info, func() (err error) {
			rate, delivered, err = b.measure(ctx, sends)
			return err
		})
		if err != nil {
			return err
		}
		fmt.Printf("webhooks %-5v %6.0f creates/s %6.0f deliveries/s\n", sends, rate, delivered)
		rates[sends] += rate / float64(pairs)
		if sends {
			requests += delivered / float64(pairs)
		}
	}
	share := rates[true] / rates[false]
	fmt.Printf("%.0f creates/s without webhooks, %.0f with them and %.0f deliveries/s: %.1f %%\n", rates[false], rates[true], requests, 100*share)
	if share < minShare || requests == 0 {
		return fmt.Errorf("creates must keep %.0f %% of their rate while events are delivered", 100*minShare)
	}
	return nil
}

// measure resumes the outbox if sends is true and holds it otherwise. It then returns the creates
// and the deliveries per second.
func (b *bench) measure(ctx context.Context, sends bool) (creates, deliveries float64, err error) {
	verb := "hold"
	if sends {
		verb = "resume"
	}
	if _, err := b.cluster.Run(ctx, "outbox", verb, "--dev", b.cluster.Dir()); err != nil {
		return 0, 0, err
	}
	var created, delivered [2]int
	var at [2]time.Time
	for i, wait := range []time.Duration{settleTime, b.turn} {
		if err := pause.For(ctx, wait); err != nil {
			return 0, 0, err
		}
		created[i] = b.creates.Count()
		at[i] = time.Now()
		for n := 1; n < hooks; n++ {
			ids, err := b.receiver.Received(fmt.Sprint("hook", n))
			if err != nil {
				return 0, 0, err
			}
			delivered[i] += len(ids)
		}
	}
	seconds := at[1].Sub(at[0]).Seconds()
	return float64(created[1]-created[0]) / seconds, float64(delivered[1]-delivered[0]) / seconds, nil
}
