package cluster

import (
	"errors"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/clustertest"
)

func createAtRate(registrar string, perSecond uint32) *fsmpb.Command {
	c := registrarCommand()
	c.Actor.Id, c.CreatesPerSecond = registrar, perSecond
	return c
}

// TestCreatesOfAllNodesShareOneRate stops the leader's buckets at a time that the test does not
// reach, so that they never refill.
func TestCreatesOfAllNodesShareOneRate(t *testing.T) {
	const perSecond, burst = 30, 3
	nodes := []string{"n1", "n2", "n3"}
	c := startFakeCluster(t, "n1", nodes...)
	rates, later := &c.nodes["n1"].forwarder.createRates, time.Now().Add(time.Hour)
	rates.Take(later, "another", 1)
	propose := func(node string, command *fsmpb.Command) error {
		_, err := c.nodes[node].forwarder.Propose(clustertest.Context(t), command)
		return err
	}
	for i := range burst + len(nodes) {
		began := time.Now()
		if err := propose(nodes[i%len(nodes)], createAtRate("reg-a", perSecond)); err != nil {
			t.Fatalf("create %d: %v", i, err)
		}
		if turn := time.Duration(i+1-burst) * time.Second / perSecond; time.Since(began) < turn-earlyMargin {
			t.Errorf("create %d came before its turn in %v", i, turn)
		}
	}
	if wait, _ := rates.Take(later, "reg-a", perSecond); wait.Round(time.Millisecond) != 133*time.Millisecond {
		t.Errorf("the next turn comes in %v: not every create was counted once", wait)
	}
	for admitted := true; admitted; {
		_, admitted = rates.Take(later, "reg-a", perSecond)
	}
	for _, node := range nodes {
		err := propose(node, createAtRate("reg-a", perSecond))
		if refused, is := errors.AsType[*registry.Error](err); !is || refused.Field != registry.FieldCreateRate {
			t.Errorf("far over the rate, through %s: %v", node, err)
		}
		if err := errors.Join(propose(node, createAtRate("reg-b", perSecond)), propose(node, createAtRate("reg-a", 0))); err != nil {
			t.Errorf("another registrar, or another command, through %s: %v", node, err)
		}
	}
	if want := burst + 3*len(nodes); len(c.group.applied) != want {
		t.Errorf("%d commands reached the log, want %d", len(c.group.applied), want)
	}
}
