package planet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"cadastre/test/bench/load"
	"cadastre/test/faults"
)

// leader is the node that leads while something is measured. No other node is nearer to a majority.
const leader = "n1"

// system is Cadastre or etcd on the nodes of a world.
type system struct {
	name  string
	nodes []string
	// connect returns a client that reaches the node without delay.
	connect func(ctx context.Context, id string) (client, error)
	// lead makes the node named by the constant leader take the lead, and leads reports whether it
	// has it.
	lead  func(ctx context.Context) error
	leads func(ctx context.Context) bool
	// process is the name of the leader's process, and ready waits until that process serves
	// requests.
	process string
	ready   func(ctx context.Context) error
	// After the leader is killed, probes clients try to write through each other node, and each
	// attempt may last probeTimeout.
	probes       int
	probeTimeout time.Duration
}

// client sends one request at a time.
type client interface {
	// create stores something new, in the TLD with that number if the system has TLDs.
	create(ctx context.Context, tld int) error
	// check is a linearizable read.
	check(ctx context.Context) error
	close()
}

// world is a network with Cadastre and, unless it is left out, etcd on it.
type world struct {
	layout  faults.Layout
	dir     string
	cluster *faults.Cluster
	systems []*system // Cadastre is the first
}

// withWorld runs fn in a new world with signed zones, and removes the world afterwards.
func withWorld(ctx context.Context, o *options, cfg faults.Config, fn func(w *world) error) (err error) {
	cfg.Binary = o.bin
	cfg.Loss = o.loss
	cfg.Signed = true
	if cfg.Dir, err = os.MkdirTemp(o.dir, "cadastre-planet-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(cfg.Dir)) }()
	c, err := faults.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil && ctx.Err() == nil {
			err = fmt.Errorf("%w\n%s", err, c.Logs())
		}
		err = errors.Join(err, c.Close())
	}()
	if err := load.MakeHost(ctx, c.Info()); err != nil {
		return err
	}
	w := &world{layout: cfg.Layout, dir: cfg.Dir, cluster: c, systems: []*system{newCadastre(c)}}
	if o.etcd != "" && cfg.Voters > 1 {
		etcd, err := startEtcd(ctx, w, o.etcd)
		if err != nil {
			return err
		}
		w.systems = append(w.systems, etcd)
	}
	return fn(w)
}

// voters returns the ids of the voters.
func (w *world) voters() []string { return w.systems[0].nodes[:w.layout.Voters] }

// commitLimit is the round trip from the leader to its nearest majority.
func (w *world) commitLimit() time.Duration {
	var trips []time.Duration
	for _, id := range w.voters() {
		trips = append(trips, w.layout.RoundTrip(leader, id))
	}
	slices.Sort(trips)
	return trips[len(trips)/2]
}

// commandLimit is the shortest possible time of a command through the node: to the leader, to a
// majority and back.
func (w *world) commandLimit(id string) time.Duration {
	return w.commitLimit() + w.layout.RoundTrip(leader, id)
}

// newsLimit is the shortest possible time after which the node can know of a command that was sent
// to the leader.
func (w *world) newsLimit(id string) time.Duration {
	return w.commitLimit() + w.layout.RoundTrip(leader, id)/2
}
