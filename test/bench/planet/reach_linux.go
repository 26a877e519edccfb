package planet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"cadastre/test/bench/load"
	"cadastre/test/faults"
)

// reachTimeout bounds the join of a replica and all that is tried through it.
const reachTimeout = 100 * time.Second

// reachTrips are the round trips that are tried, in ascending order.
var reachTrips = []time.Duration{300 * time.Millisecond, 450 * time.Millisecond, 600 * time.Millisecond, 900 * time.Millisecond}

// measureReach puts a replica at each of the reachTrips from a single voter, and finds the greatest
// round trip up to which all replicas work.
func measureReach(ctx context.Context, o *options) (rows []row, err error) {
	cfg := faults.Config{Layout: faults.Layout{Voters: 1, Replicas: len(reachTrips)}, ReplicasWait: true}
	replica := func(i int) string { return fmt.Sprintf("n%d", i+2) }
	for i, trip := range reachTrips {
		for nearer := -1; nearer < i; nearer++ {
			cfg.Links = append(cfg.Links, faults.Link{A: replica(nearer), B: replica(i), RoundTrip: trip})
		}
	}
	errs := make([]error, len(reachTrips))
	err = withWorld(ctx, o, cfg, func(w *world) error {
		var running sync.WaitGroup
		for i := range reachTrips {
			running.Go(func() { errs[i] = tryReplica(ctx, w, replica(i)) })
		}
		running.Wait()
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	figure := "none"
	for i, trip := range reachTrips {
		if errs[i] != nil {
			progress("at a round trip of %s: %v", trip, errs[i])
			break
		}
		figure = fmt.Sprintf("%d ms", trip.Milliseconds())
	}
	return []row{{fmt.Sprintf("greatest round trip of %v at which a replica and an operator work", reachTrips), []string{figure}}}, nil
}

// tryReplica has the replica join, register a name and serve it. Then an operator at the replica's
// site asks the leader whether the replica is reachable.
func tryReplica(ctx context.Context, w *world, id string) error {
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	c := w.cluster
	if err := c.Join(ctx, id, leader); err != nil {
		return err
	}
	if err := c.WaitReady(ctx, id); err != nil {
		return err
	}
	r, err := login(ctx, c, id)
	if err != nil {
		return err
	}
	defer r.close()
	name, err := r.register(ctx, 0)
	if err := errors.Join(err, r.check(ctx)); err != nil {
		return err
	}
	if _, err := load.WaitSigned(ctx, c.Address(id)+":53", name, time.Now()); err != nil {
		return err
	}
	out, err := c.RunAt(ctx, id, "cluster", "members", "--json", "--dev", w.dir, "--node", leader)
	if err != nil {
		return err
	}
	type member struct {
		ID        string `json:"id"`
		Reachable bool   `json:"reachable"`
	}
	var answer struct {
		Members []member `json:"members"`
	}
	if err := json.Unmarshal([]byte(out), &answer); err != nil {
		return fmt.Errorf("read the members: %w", err)
	}
	if !slices.Contains(answer.Members, member{id, true}) {
		return fmt.Errorf("the leader calls %s unreachable", id)
	}
	return nil
}
