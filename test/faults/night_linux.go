package faults

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"syscall"
	"time"

	"cadastre/test/bench/load"
)

const (
	// electionGap is the longest gap allowed after the leader is killed: twice the manual's
	// raft.heartbeat, which is the default of 1 s, plus 0.5 s.
	electionGap = 2500 * time.Millisecond
	// plannedGap is the longest gap allowed for a planned or foreseen change.
	plannedGap = 300 * time.Millisecond
	// stopLimit is how long a node may take to end.
	stopLimit = 10 * time.Second
	// noticeTimeout is how long the cluster may take to notice something.
	noticeTimeout = 30 * time.Second
)

// Night plays one operational failure after the other on a cluster from StartManual, while a
// registrar keeps working.
type Night struct {
	Cluster *Cluster
	Out     io.Writer
	// Only selects the steps whose names contain it. If it is empty, all steps are played.
	Only string

	registrar *load.Registrar
}

// nightStep is one step of a Night. play returns what it measured, even when it fails.
type nightStep struct {
	name string
	play func(ctx context.Context) (stats string, err error)
}

// Run plays all steps, and fails if one did.
func (n *Night) Run(ctx context.Context) error {
	n.registrar = load.NewRegistrar(n.Cluster.info)
	if _, err := n.operate(ctx, "registrar", "set", "acme", "--deposit", openingDeposit, "--reason", "a long night"); err != nil {
		return err
	}
	failed := 0
	for _, step := range []nightStep{
		{"gossip without seeds", n.gossip},
		{"a wrong gossip key", n.wrongGossipKey},
		{"hand-over", n.handOver},
		{"leader killed", n.leaderKilled},
		{"restart for an upgrade", n.upgrade},
		{"readyz after a start", n.ready},
		{"full disk at the leader", n.fullDisk},
		{"start on a full disk", n.startOnFullDisk},
		{"SIGHUP", n.hangup},
		{"signing without seal keys", n.sealKeys},
		{"ca rotate with an old ca.crt", n.rotate},
		{"expired certificate", n.expired},
		{"a copied node", n.copied},
		{"new addresses on all nodes", n.moved},
		{"status and members", n.status},
		{"nothing acknowledged is lost", n.verifyAcknowledged},
	} {
		if !strings.Contains(step.name, n.Only) {
			continue
		}
		start := time.Now()
		stats, err := step.play(ctx)
		word := "ok   "
		if err != nil {
			word = "FAIL "
			failed = failed + 1
			stats += fmt.Sprintf("\n      %v", err)
		}
		if _, err := fmt.Fprintf(n.Out, "%s %-34s %s (%.0f s)\n", word, step.name, stats, time.Since(start).Seconds()); err != nil {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d steps failed", failed)
	}
	return nil
}

// operate runs an operator's command as the manual does.
func (n *Night) operate(ctx context.Context, args ...string) (string, error) {
	return n.Cluster.Run(ctx, append(args, "--dev", n.Cluster.cfg.Dir)...)
}

// within runs event while a registrar writes, and returns an error if the longest gap between two
// acknowledged writes exceeds limit. The string describes the measurement.
func (n *Night) within(ctx context.Context, limit time.Duration, event func(ctx context.Context) error) (string, error) {
	g, err := n.Cluster.measure(ctx, n.registrar, event)
	if err != nil {
		return "", err
	}
	stats := fmt.Sprintf("longest gap in writes %.3f s of %.1f s (%.3f s before), processors short %d %% of the time",
		g.during.Seconds(), limit.Seconds(), g.before.Seconds(), g.waiting)
	if g.during > limit {
		err = fmt.Errorf("the gap until %s is too long", g.ended.UTC().Format("15:04:05.000"))
	}
	return stats, err
}

func (n *Night) leader(ctx context.Context) (string, error) {
	return n.Cluster.Leader(ctx, noticeTimeout, "")
}

// restart stops a node with SIGTERM, starts it again, and waits until it is ready. stopped is how
// long the node took to stop.
func (n *Night) restart(ctx context.Context, id string) (stopped time.Duration, err error) {
	if stopped, err = n.stop(id); err != nil {
		return stopped, err
	}
	return stopped, errors.Join(n.Cluster.StartNode(id), n.Cluster.WaitReady(ctx, id))
}

func (n *Night) stop(id string) (took time.Duration, err error) {
	start := time.Now()
	if err := n.Cluster.Signal(id, syscall.SIGTERM); err != nil {
		return 0, err
	}
	err = n.Cluster.AwaitEnd(id, stopTimeout)
	if took = time.Since(start); err == nil && took > stopLimit {
		err = fmt.Errorf("%s took %s to stop", id, took)
	}
	return took, err
}

func (n *Night) handOver(ctx context.Context) (string, error) {
	return n.within(ctx, plannedGap, func(ctx context.Context) error {
		for range 3 {
			if _, err := n.operate(ctx, "cluster", "transfer-leader"); err != nil {
				return err
			}
		}
		return nil
	})
}

func (n *Night) leaderKilled(ctx context.Context) (string, error) {
	leader, err := n.leader(ctx)
	if err != nil {
		return "", err
	}
	stats, err := n.within(ctx, electionGap, func(context.Context) error { return n.Cluster.Kill(leader) })
	return stats, errors.Join(err, n.Cluster.StartNode(leader), n.Cluster.WaitReady(ctx, leader))
}

// upgrade restarts the nodes one by one, the leader last.
func (n *Night) upgrade(ctx context.Context) (string, error) {
	leader, err := n.leader(ctx)
	if err != nil {
		return "", err
	}
	slowest := time.Duration(0)
	stats, err := n.within(ctx, plannedGap, func(ctx context.Context) error {
		for _, id := range append(n.Cluster.Others(leader, true), leader) {
			stopped, err := n.restart(ctx, id)
			if err != nil {
				return err
			}
			slowest = max(slowest, stopped)
		}
		return nil
	})
	return fmt.Sprintf("%s, slowest stop %.1f s", stats, slowest.Seconds()), err
}

// ready checks that a node which says that it is ready accepts logins and the leadership at once.
func (n *Night) ready(ctx context.Context) (string, error) {
	leader, err := n.leader(ctx)
	if err != nil {
		return "", err
	}
	id := n.Cluster.Others(leader, true)[0]
	if err := n.Cluster.Kill(id); err != nil {
		return "", err
	}
	if _, err := n.within(ctx, plannedGap, func(context.Context) error { return nil }); err != nil {
		return "without " + id, err
	}
	started := time.Now()
	if err := errors.Join(n.Cluster.StartNode(id), n.Cluster.WaitReady(ctx, id)); err != nil {
		return "", err
	}
	isReady := time.Now()
	node, err := n.Cluster.info.Node(id)
	if err != nil {
		return "", err
	}
	client, err := n.registrar.Login(ctx, node)
	if err != nil {
		return "", fmt.Errorf("a login at once: %w", err)
	}
	login := time.Since(isReady)
	_ = client.Close() // nothing is pending
	_, err = n.operate(ctx, "cluster", "transfer-leader", id)
	stats := fmt.Sprintf("ready after %.1f s, login then took %.3f s, leadership moved there", isReady.Sub(started).Seconds(), login.Seconds())
	if err == nil && login > time.Second {
		err = errors.New("the login waited")
	}
	return stats, err
}
