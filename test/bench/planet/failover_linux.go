package planet

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/test/bench/load"
	"cadastre/test/faults"
)

const (
	// failoversPerWorld keeps the measurement short. More failovers are spread over more worlds,
	// which run side by side, up to maxFailoverWorlds.
	failoversPerWorld, maxFailoverWorlds = 8, 3
	// settleTime is the least time for which the leader has led when it is killed.
	settleTime = 3 * time.Second
	// failoverTimeout bounds the wait for the next write.
	failoverTimeout = time.Minute
	// refusalPause follows a write that was refused.
	refusalPause = 20 * time.Millisecond
)

// measureFailovers kills the leader again and again. The leader is always the best placed voter, so
// that the two voters that are farthest apart must hold the election.
func measureFailovers(ctx context.Context, o *options, name string) ([]row, error) {
	layout, err := faults.NamedLayout(name)
	if err != nil {
		return nil, err
	}
	layout.Replicas = 0
	t := newTimes()
	worlds := min((o.failovers+failoversPerWorld-1)/failoversPerWorld, maxFailoverWorlds)
	group, ctx := errgroup.WithContext(ctx)
	for i := range worlds {
		count := (o.failovers + i) / worlds
		group.Go(func() error {
			return withWorld(ctx, o, faults.Config{Layout: layout}, func(w *world) error {
				systems, ctx := errgroup.WithContext(ctx)
				for _, s := range w.systems {
					systems.Go(func() error { return failovers(ctx, w, s, count, t) })
				}
				return systems.Wait()
			})
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	longest := row{title: fmt.Sprintf("%s: longest of %d failovers", name, o.failovers)}
	median := row{title: "    their median"}
	for _, system := range []string{"Cadastre", "etcd"} {
		if all := t.of[key{system, leader}]; len(all) > 0 {
			longest.figures = append(longest.figures, fmt.Sprintf("%.2f s", all.Quantile(1).Seconds()))
			median.figures = append(median.figures, fmt.Sprintf("%.2f s", all.Quantile(0.5).Seconds()))
		}
	}
	return []row{longest, median}, nil
}

func failovers(ctx context.Context, w *world, s *system, count int, t *times) error {
	var probes []client
	for range s.probes {
		for _, id := range s.nodes[1:] {
			c, err := s.connect(ctx, id)
			if err != nil {
				return err
			}
			defer c.close()
			probes = append(probes, c)
		}
	}
	for range count {
		if err := errors.Join(s.ready(ctx), s.lead(ctx)); err != nil {
			return err
		}
		if err := probes[0].create(ctx, 0); err != nil {
			return fmt.Errorf("%s: a write before the failover: %w", s.name, err)
		}
		load.Pause(ctx, settleTime+rand.N(time.Second))
		if !s.leads(ctx) {
			return fmt.Errorf("%s: %s has lost its leadership before it was killed", s.name, leader)
		}
		killed := time.Now()
		if err := w.cluster.Kill(s.process); err != nil {
			return err
		}
		written, err := firstWrite(ctx, s, probes)
		if err != nil {
			return err
		}
		t.add(s.name, leader, written.Sub(killed))
		progress("failover of %s: %.2f s", s.name, written.Sub(killed).Seconds())
		if err := w.cluster.StartNode(s.process); err != nil {
			return err
		}
	}
	return nil
}

// firstWrite has the clients try to write until one succeeds, and returns when that was.
func firstWrite(ctx context.Context, s *system, probes []client) (time.Time, error) {
	trying, stop := context.WithTimeout(ctx, failoverTimeout)
	defer stop()
	successes := make(chan time.Time, len(probes))
	var running sync.WaitGroup
	for i, c := range probes {
		running.Go(func() {
			if s.probes > 1 { // spread their attempts evenly
				load.Pause(trying, s.probeTimeout*time.Duration(i)/time.Duration(len(probes)))
			}
			for ; trying.Err() == nil; load.Pause(trying, refusalPause) {
				attempt, cancel := context.WithTimeout(ctx, s.probeTimeout)
				err := c.create(attempt, 0)
				cancel()
				if err == nil {
					successes <- time.Now()
					stop()
				}
			}
		})
	}
	running.Wait()
	if len(successes) == 0 {
		return time.Time{}, fmt.Errorf("%s: no write after the leader was killed: %w", s.name, trying.Err())
	}
	return <-successes, nil
}
