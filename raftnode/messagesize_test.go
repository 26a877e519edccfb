package raftnode

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

// brittleLine passes connections on to the target and breaks each after so many bytes towards it.
func brittleLine(t *testing.T, target string, octets int64) (address string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var workers sync.WaitGroup
	t.Cleanup(func() { _ = listener.Close(); workers.Wait() })
	workers.Go(func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", target)
			if err != nil {
				_ = in.Close()
				continue
			}
			closeBoth := func() { _ = in.Close(); _ = out.Close() }
			workers.Go(func() { defer closeBoth(); _, _ = io.CopyN(out, in, octets) })
			workers.Go(func() { defer closeBoth(); _, _ = io.Copy(in, out) })
		}
	})
	return listener.Addr().String()
}

// weighingMachine notes the most data that it was given to apply at once.
type weighingMachine struct {
	StateMachine
	most atomic.Int64
}

func (m *weighingMachine) ApplyUntil(entries []fsm.Entry, isEnough func(int) bool) ([][]*fsmpb.Result, core.Effects) {
	var octets int64
	for _, e := range entries {
		octets += int64(len(e.Data))
	}
	m.most.Store(max(m.most.Load(), octets))
	return m.StateMachine.ApplyUntil(entries, isEnough)
}

// A node is 18 MB behind, in 24 entries, over a line that breaks off after 8 MB: it gets there,
// because what it has acknowledged is not sent again. It does not apply all that at once.
func TestNodeFarBehindCatchesUpOverABrittleLine(t *testing.T) {
	t.Parallel() // it waits most of the time
	const entries, octets = 24, 750_000
	var machine *weighingMachine
	c := newSteadyCluster(t, func(cfg *Config) {
		if cfg.NodeID == "n2" {
			machine = &weighingMachine{StateMachine: cfg.Machine}
			cfg.Machine = machine
		}
	})
	c.voters(1)
	leader, behind := c.nodes["n1"], c.add("n2")
	leader.propose(t, clusterInit())
	behind.start(t)
	if err := leader.node.AddNonvoter(testContext(t), "n2", brittleLine(t, behind.address, 8_000_000)); err != nil {
		t.Fatal(err)
	}
	c.agree("n1", "n2")
	if err := behind.stop(t); err != nil {
		t.Fatal(err)
	}
	large := tick()
	large.GetTick().Hash = make([]byte, octets)
	for i := range large.GetTick().Hash {
		large.GetTick().Hash[i] = byte(i)
	}
	for range entries {
		leader.propose(t, large)
	}
	behind.start(t)
	c.agree("n1", "n2")
	if limit := machine.most.Load(); limit > 17_000_000 {
		t.Errorf("%d octets were applied at once", limit)
	}
	if err := errors.Join(behind.stop(t), leader.stop(t)); err != nil { // before the line is closed
		t.Error(err)
	}
}

// What raft has the peer take for committed ends with what the message proves.
func TestMessageCommitsNoFurtherThanItsEntries(t *testing.T) {
	tr := &peerTransport{complete: func(l *raft.Log) (*raft.Log, error) { return l, nil }, onDisk: new(logStore).onDisk}
	args := &raft.AppendEntriesRequest{PrevLogEntry: 100, LeaderCommitIndex: 200}
	for index := uint64(101); index <= 110; index++ {
		args.Entries = append(args.Entries, &raft.Log{Index: index, Data: make([]byte, maxMessageBytes/3)})
	}
	if err := tr.fit(args); err != nil {
		t.Fatal(err)
	}
	if len(args.Entries) != 2 || args.LeaderCommitIndex != 102 {
		t.Errorf("%d entries are sent, and committed is up to %d", len(args.Entries), args.LeaderCommitIndex)
	}
	alone := &raft.AppendEntriesRequest{PrevLogEntry: 7, LeaderCommitIndex: 7, Entries: []*raft.Log{{Index: 8, Data: make([]byte, 2*maxMessageBytes)}}}
	if err := tr.fit(alone); err != nil || len(alone.Entries) != 1 {
		t.Errorf("an entry that is larger than a message is not sent: %v", err)
	}
}
