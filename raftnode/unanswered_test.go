package raftnode

import (
	"slices"
	"testing"
)

// The link between the followers carries nothing but pings, and the leader's links carry heartbeats.
func TestVotersKnowWhoDoesNotAnswer(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newCluster(t, nil)
	c.voters(3)
	c.agree("n1", "n2", "n3")
	leader := c.leader()
	followers := slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(id string) bool { return id == leader.id })
	lost := followers[0]
	await := func(id string, want ...string) {
		t.Helper()
		eventually(t, id+" knows who does not answer", func() error {
			return errUnless(slices.Equal(c.nodes[id].node.Unanswered(), want), "not yet")
		})
	}
	c.net.partition(lost, leader.id, followers[1])
	await(leader.id, lost)
	await(followers[1], lost)
	c.net.heal()
	for id := range c.nodes {
		await(id)
	}
}
