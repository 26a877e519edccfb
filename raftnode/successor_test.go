package raftnode

import (
	"strings"
	"testing"
)

// raft refuses all commands during a transfer, and a second one to a voter that is down may never end.
func TestTransferToAVoterThatIsDownStopsNoCommand(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newCluster(t, nil)
	c.voters(3)
	c.propose(clusterInit())
	c.nodes["n3"].kill(t)
	registrars := 0
	eventually(t, "a refusal that names the voter", func() error { // on a busy machine the leader may change instead
		leader, ctx := c.leader().node, testContext(t)
		ended := make(chan error, 1)
		go func() { ended <- leader.TransferLeadership(ctx, "n3") }()
		for ; len(ended) == 0; registrars++ {
			c.propose(registrarCreate(registrars))
		}
		err := <-ended
		if err == nil {
			t.Fatal("leadership went to a voter that is down")
		}
		return errUnless(strings.HasPrefix(err.Error(), "n3 does not answer"), err.Error())
	})
}
