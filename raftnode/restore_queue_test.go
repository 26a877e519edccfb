package raftnode

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

// restoreFrom gives the node the state of another one as a leader would.
func (n *testNode) restoreFrom(t *testing.T, sender *testNode) (at position) {
	t.Helper()
	cp, err := sender.node.checkpoints.open(testContext(t))
	if err != nil {
		t.Fatal(err)
	}
	at = position{cp.meta.Index, cp.meta.Term}
	if err := errors.Join(n.install(t, at, cp), cp.Close()); err != nil {
		t.Fatal(err)
	}
	return at
}

// install does what raft does with a request to install a checkpoint.
func (n *testNode) install(t *testing.T, at position, content io.Reader) error {
	t.Helper()
	sink, err := n.node.snapshots.Create(1, at.index, at.term, raft.Configuration{}, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.Copy(sink, content)
	if err := errors.Join(err, sink.Close()); err != nil {
		return err
	}
	_, reader, err := n.node.snapshots.Open(sink.ID())
	if err != nil {
		t.Fatal(err)
	}
	return n.node.adapter.Restore(reader)
}

// A leader gives up waiting for a long restore and asks again, several times. What it asked
// meanwhile is answered right after the restore, and is no circle.
func TestRequestsBehindARestoreAreNoCircle(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(1)
	sender := c.nodes["n1"]
	sender.propose(t, clusterInit())
	receiver := c.add("n2")
	receiver.start(t)
	at := receiver.restoreFrom(t, sender)
	for i := range 3 * repeatedInstalls {
		if err := receiver.install(t, at, strings.NewReader("not looked at")); err != nil {
			_ = <-receiver.fatal
			receiver.fatal <- errKilled // which the clean-up expects
			t.Fatalf("request %d behind the restore ended the node: %v", i+1, err)
		}
	}
}
