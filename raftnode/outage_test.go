package raftnode

import (
	"sync/atomic"
	"testing"
	"time"

	"cadastre/store"
)

// stamped returns the latest time that a leader has stamped.
func (n *testNode) stamped(t *testing.T) (at time.Time) {
	t.Helper()
	if err := n.store.View(func(tx *store.ReadTx) error { at = tx.LeaderNow(); return nil }); err != nil {
		t.Fatal(err)
	}
	return at
}

// All nodes were without power. The first to lead is one whose clock is two years ahead.
func TestOneWrongClockOfThreeMovesNoTime(t *testing.T) {
	t.Parallel() // it waits most of the time
	const wrong = 2 * 365 * 24 * time.Hour
	c := newCluster(t, func(cfg *Config) {
		if cfg.NodeID == "n2" {
			cfg.Now = func() time.Time { return time.Now().Add(wrong) }
		}
	})
	c.voters(3)
	c.propose(clusterInit())
	c.agree("n1", "n2", "n3")
	for _, n := range c.nodes {
		n.kill(t)
	}
	for _, id := range []string{"n1", "n3"} { // they do not stand for election during the test
		c.nodes[id].tune = func(cfg *Config) {
			cfg.Timeouts = Timeouts{Heartbeat: time.Hour, Election: time.Hour, LeaderLease: 400 * time.Millisecond}
		}
	}
	c.nodes["n2"].start(t)
	for number, id := range []string{"n1", "n3"} { // with n1 alone there is no majority, with n3 there is
		c.nodes[id].start(t)
		leader := c.leader()
		leader.propose(t, registrarCreate(number))
		if off := time.Until(leader.stamped(t)); off.Abs() > maxClockStep {
			t.Fatalf("%s leads and moved the cluster's time by %s", leader.id, off.Round(time.Hour))
		}
		if leader != c.nodes["n2"] {
			t.Fatalf("%s leads, not the node with the wrong clock", leader.id)
		}
	}
}

// A leader with a full disk goes on leading and stamps nothing. The next one does not take the time
// of its last stamp for the present.
func TestLeaderThatDoesNotStampSetsNoTimeBack(t *testing.T) {
	t.Parallel() // it waits most of the time
	const silence = 10 * time.Minute
	var passed atomic.Int64 // for all clocks, those included that nobody can set
	c := newSteadyCluster(t, func(cfg *Config) {
		cfg.Now = func() time.Time { return time.Now().Add(time.Duration(passed.Load())) }
	})
	begun := time.Now()
	for _, id := range []string{"n1", "n2", "n3"} {
		n := c.add(id)
		n.open(t)
		n.node.clock.elapsed = func() time.Duration { return time.Since(begun) + time.Duration(passed.Load()) }
		if id == "n1" {
			if err := n.node.Bootstrap(); err != nil {
				t.Fatal(err)
			}
		}
		n.run(t)
		eventually(t, "n1 leads", func() error { return errUnless(c.nodes["n1"].node.IsLeader(), "not yet") })
		if id != "n1" {
			if err := c.nodes["n1"].node.AddVoter(testContext(t), id, n.address); err != nil {
				t.Fatal(err)
			}
		}
	}
	c.propose(clusterInit())
	c.agree("n1", "n2", "n3")
	passed.Store(int64(silence))
	leader := c.leaderOtherThan(c.leader())
	leader.propose(t, registrarCreate(1))
	if behind := time.Since(leader.stamped(t)) + silence; behind > maxClockStep {
		t.Errorf("the cluster's time is %s behind", behind.Round(time.Second))
	}
}

// A registry of one node goes by that node's clock, also when it was off for a month.
func TestLoneNodeGoesByItsClock(t *testing.T) {
	t.Parallel() // it waits most of the time
	var off atomic.Int64
	c := newSteadyCluster(t, func(cfg *Config) {
		cfg.Now = func() time.Time { return time.Now().Add(time.Duration(off.Load())) }
	})
	c.voters(1)
	c.propose(clusterInit())
	n := c.nodes["n1"]
	if err := n.stop(t); err != nil {
		t.Fatal(err)
	}
	const month = 30 * 24 * time.Hour
	off.Store(int64(month))
	n.start(t)
	c.leader().propose(t, registrarCreate(1))
	if behind := time.Since(n.stamped(t)) + month; behind.Abs() > maxClockStep {
		t.Errorf("registry time is %s behind the node's clock", behind)
	}
}
