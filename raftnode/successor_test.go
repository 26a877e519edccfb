package raftnode

import (
	"strings"
	"testing"

	"github.com/hashicorp/raft"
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

func TestOnlyAnAcceptedAppendShowsThatAVoterHasCaughtUp(t *testing.T) {
	tr := &peerTransport{contacts: map[raft.ServerID]PeerContact{}, said: map[raft.ServerID]saidLast{}}
	for _, step := range []struct {
		what      string
		args      raft.AppendEntriesRequest
		isSuccess bool
		want      uint64
	}{
		{"a heartbeat", raft.AppendEntriesRequest{}, true, 0},
		{"a refused append", raft.AppendEntriesRequest{PrevLogEntry: 7}, false, 0},
		{"an append", raft.AppendEntriesRequest{PrevLogEntry: 4, Entries: []*raft.Log{{Index: 5}}}, true, 5},
		{"another heartbeat", raft.AppendEntriesRequest{}, true, 5},
	} {
		// The voter has led before, and its log still has entries up to 9 that were never committed.
		tr.noteContact("n2", &step.args, &raft.AppendEntriesResponse{LastLog: 9, Success: step.isSuccess}, nil)
		if got := tr.contact("n2").matched; got != step.want {
			t.Errorf("after %s the logs match up to %d, want %d", step.what, got, step.want)
		}
	}
}
