package raftnode

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// hangDisk holds a leader's appends inside the watchdog until resume is called.
func hangDisk(t *testing.T, l *logStore) (resume func()) {
	resumed := make(chan struct{})
	l.queue.mu.Lock()
	defer l.queue.mu.Unlock()
	l.queue.write = func(entries []*raft.Log) error {
		return l.dog.guardLog("append", func() error { <-resumed; return l.entries.Append(entries) })
	}
	resume = sync.OnceFunc(func() { close(resumed) })
	t.Cleanup(resume)
	return resume
}

func TestLeaderWithAHangingDiskLeavesAndRejoins(t *testing.T) {
	t.Parallel() // it waits most of the time
	for _, ids := range [][]string{{"n1"}, {"n1", "n2", "n3"}} {
		t.Run(fmt.Sprint(len(ids), " voters"), func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, nil)
			c.voters(len(ids))
			c.propose(clusterInit())
			old := c.leader().node
			resume := hangDisk(t, old.log)
			old.Submit(registrarCreate(100))
			eventually(t, "the stall", func() error {
				reason, _ := old.Stall()
				return errUnless(reason != "", "none yet")
			})
			if _, err := old.Propose(testContext(t), registrarCreate(101)); !errors.Is(err, registry.CodeUnavailable) {
				t.Errorf("a command during the stall: %v", err)
			}
			if _, err := old.ReadIndex(testContext(t)); !errors.Is(err, registry.CodeUnavailable) || old.IsLeader() {
				t.Errorf("a read during the stall: %v; leads: %v", err, old.IsLeader())
			}
			if len(ids) > 1 {
				c.register(0, 3)
			}
			resume()
			c.register(3, 6)
			c.agree(ids...)
			if c.nodes["n1"].hasRegistrar(t, registrarID(101)) {
				t.Error("the refused command took effect")
			}
		})
	}
}

// raft panics when it cannot store its term, which would end this test and a node's name server.
func TestTermThatCannotBeStoredFailsTheNodeOnly(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newCluster(t, nil)
	c.voters(3)
	c.propose(clusterInit())
	leader, victim := c.leader(), c.nodes["n3"]
	if victim == leader {
		victim = c.nodes["n2"]
	}
	if err := victim.node.log.bolt.Close(); err != nil {
		t.Fatal(err)
	}
	_ = leader.node.TransferLeadership(testContext(t), victim.node.cfg.NodeID) // the victim begins a term
	eventually(t, "the failure", func() error { return errUnless(victim.node.failureOf() != nil, "none yet") })
	_ = <-victim.fatal
	victim.node.beginStall("a late call")()
	c.register(0, 2)
	if victim.hasRegistrar(t, registrarID(0)) || !victim.node.isAbsent.Load() {
		t.Error("a failed node takes part")
	}
	victim.fatal <- errKilled
	if err := victim.stop(t); err == nil {
		t.Error("Run returned no error")
	}
}

// costlyMachine makes each entry as costly as a whole transaction may be.
type costlyMachine struct {
	StateMachine
	takes            time.Duration
	bytes            int
	offered, applied atomic.Int64 // the most entries of one call
}

func (m *costlyMachine) ApplyUntil(entries []fsm.Entry, isEnough func(int) bool) ([][]*fsmpb.Result, core.Effects) {
	results, effects := m.StateMachine.ApplyUntil(entries, func(pending int) bool {
		<-time.After(m.takes) // a slow processor
		return pending > 0 && isEnough(pending+m.bytes)
	})
	m.offered.Store(max(m.offered.Load(), int64(len(entries))))
	m.applied.Store(max(m.applied.Load(), int64(len(results))))
	return results, effects
}

func TestBacklogIsAppliedInBoundedTransactions(t *testing.T) {
	t.Parallel() // it waits most of the time
	for name, machine := range map[string]*costlyMachine{"time": {takes: maxTransactionTime}, "memory": {bytes: maxTransactionBytes}} {
		t.Run(name, func(t *testing.T) {
			c := newSteadyCluster(t, func(cfg *Config) {
				if cfg.NodeID == "n2" {
					machine.StateMachine, cfg.Machine = cfg.Machine, machine
				}
			})
			c.voters(1)
			c.propose(clusterInit())
			c.register(0, 5)
			late := c.add("n2")
			late.start(t)
			if err := c.leader().node.AddNonvoter(testContext(t), "n2", late.address); err != nil {
				t.Fatal(err)
			}
			c.agree("n1", "n2")
			if offered, applied := machine.offered.Load(), machine.applied.Load(); offered < 5 || applied != 1 {
				t.Errorf("of up to %d entries, %d were applied in one transaction; want one of at least 5", offered, applied)
			}
		})
	}
}

func TestLeaderWithASlowDiskGivesWay(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newCluster(t, nil)
	c.voters(3)
	c.propose(clusterInit())
	old := c.leader().node
	for i, timeouts := range []time.Duration{2, 2, 0, 2, 2, 2} {
		old.log.appended(timeouts * failoverTimeout)
		if reason, _ := old.Stall(); (reason != "") != (i == 5) {
			t.Fatalf("after append %d the stall is %q", i, reason)
		}
	}
	c.register(0, 2)
	c.agree("n1", "n2", "n3")
}
