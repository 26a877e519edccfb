package raftnode

import (
	"errors"
	"testing"
)

// In a join the leader begins to send before the state is copied, and registrars go on meanwhile.
func TestNodeWithALaterStateGoesOnFromIt(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, func(cfg *Config) { cfg.TrailingEntries = 1 })
	c.voters(1)
	leader := c.nodes["n1"]
	leader.propose(t, clusterInit())
	c.register(0, 20)
	leader.snapshot(t) // the log no longer begins at 1

	joining := c.add("n2")
	joining.open(t) // for its address
	if err := errors.Join(joining.node.Close(), joining.store.Close()); err != nil {
		t.Fatal(err)
	}
	if err := leader.node.AddNonvoter(testContext(t), joining.id, joining.address); err != nil {
		t.Fatal(err)
	}
	c.register(20, 30)
	seed(t, leader, joining)
	c.register(30, 35)
	joining.start(t)
	c.agree("n1", "n2")
	if sent := joining.node.Installs(); sent > 0 {
		t.Errorf("%d checkpoints were sent, though the log had all that the node lacked", sent)
	}
}
