package raftnode

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"

	"cadastre/registry"
)

// stallDisk keeps what the log queues from now on off the disk. After resume(nil) it is written;
// after an error it is lost and the node ends, as in a power cut.
func stallDisk(l *logStore) (resume func(error)) {
	resumed := make(chan struct{})
	var failure error
	l.queue.mu.Lock()
	defer l.queue.mu.Unlock()
	l.queue.write = func(entries []*raft.Log) error {
		if <-resumed; failure != nil {
			l.dog.fail(failure)
			return failure
		}
		return l.write(entries)
	}
	return func(err error) { failure = err; close(resumed) }
}

// The leader and one follower are a majority, and raft calls an entry committed that is on the
// follower's disk only. Then both go down, and the leader comes back without the entry and elects
// a successor with the third node. Nobody may have applied or acknowledged it.
func TestLeaderDiesBetweenReplicationAndItsOwnSync(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newCluster(t, nil)
	c.voters(3)
	c.propose(clusterInit())
	c.register(0, 2)
	c.agree("n1", "n2", "n3")
	leader := c.leader()
	var others []*testNode
	for _, n := range c.nodes {
		if n != leader {
			others = append(others, n)
		}
	}
	follower, absent := others[0], others[1]
	absent.kill(t)

	r := leader.node.raft.Load()
	onDisk := r.LastIndex()
	resume := stallDisk(leader.node.log)
	lost := []int{10, 11} // the second is sent when raft has called the first committed
	var waits []func(context.Context) error
	for i, number := range lost {
		wait := leader.node.Submit(registrarCreate(number))
		waits = append(waits, func(ctx context.Context) error { _, err := wait(ctx); return err })
		eventually(t, "raft counts the entry without the leader's disk", func() error {
			return errUnless(r.CommitIndex() > onDisk+uint64(i), fmt.Sprint("committed up to ", r.CommitIndex()))
		})
	}
	if told := follower.node.raft.Load().CommitIndex(); told > onDisk {
		t.Errorf("the follower takes %d for committed, but the leader's disk ends at %d", told, onDisk)
	}
	if index, err := leader.node.ReadIndex(testContext(t)); err != nil || index != onDisk {
		t.Errorf("a read waits for index %d, but the leader's disk ends at %d: %v", index, onDisk, err)
	}
	resume(errKilled)
	for _, wait := range waits {
		if err := wait(testContext(t)); !errors.Is(err, registry.CodeOutcomeUnknown) {
			t.Errorf("a command that one disk has is answered with %v", err)
		}
	}
	leader.kill(t)
	follower.kill(t)

	leader.start(t)
	if leader.node.openedUpTo != onDisk {
		t.Fatalf("the leader's log ends at %d, want %d: its last writes were to be lost", leader.node.openedUpTo, onDisk)
	}
	absent.start(t)
	c.register(20, 24)
	follower.start(t)
	if follower.node.openedUpTo != onDisk+2 {
		t.Errorf("the follower's log ends at %d, want %d", follower.node.openedUpTo, onDisk+2)
	}
	c.register(24, 26)
	c.agree("n1", "n2", "n3")
	for _, n := range c.nodes {
		for number, want := range map[int]bool{0: true, 1: true, lost[0]: false, lost[1]: false, 20: true, 25: true} {
			if got := n.hasRegistrar(t, registrarID(number)); got != want {
				t.Errorf("%s has registrar %d: %v, want %v", n.id, number, got, want)
			}
		}
	}
}

// raft tells a new leader that it has the entries that are in its log, queued or not, and votes by
// them. It stores the new term first.
func TestWritesWaitForQueuedEntries(t *testing.T) {
	entry := func(index uint64, kind raft.LogType) *raft.Log {
		return &raft.Log{Index: index, Term: 1, Type: kind, Data: []byte("data")}
	}
	for name, write := range map[string]func(l *logStore) error{
		"a later term":    func(l *logStore) error { return l.SetUint64([]byte(currentTermKey), 2) },
		"a vote":          func(l *logStore) error { return l.Set([]byte(lastVoteCandidateKey), []byte("n2")) },
		"a configuration": func(l *logStore) error { return l.StoreLog(entry(4, raft.LogConfiguration)) },
		"a truncation":    func(l *logStore) error { return l.DeleteRange(1, 1) },
		"another leader's entry": func(l *logStore) error {
			l.leads = func() bool { return false }
			return l.StoreLog(entry(4, raft.LogCommand))
		},
		"more than the queue holds": func(l *logStore) error {
			return l.StoreLog(&raft.Log{Index: 4, Term: 1, Data: make([]byte, maxQueuedEntryBytes)})
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, err := openLogStore(filepath.Join(t.TempDir(), "raft.db"), &watchdog{fatal: func(err error) { t.Error(err) }})
				if err != nil {
					t.Fatal(err)
				}
				defer l.Close()
				l.leads = func() bool { return true }
				resume := stallDisk(l)
				var read raft.Log
				err = errors.Join(l.StoreLog(entry(1, raft.LogNoop)), l.StoreLog(entry(2, raft.LogCommand)), l.StoreLog(entry(3, raft.LogCommand)), l.GetLog(3, &read))
				if last, _ := l.LastIndex(); err != nil || last != 3 || l.onDisk(3) != 1 {
					t.Errorf("the log ends at %d, on the disk at %d: %v", last, l.onDisk(3), err)
				}
				var done atomic.Bool
				go func() {
					if err := write(l); err != nil {
						t.Error(err)
					}
					done.Store(true)
				}()
				if synctest.Wait(); done.Load() {
					t.Error("it was written before the queued entries")
				}
				resume(nil)
				synctest.Wait()
				if err := l.entries.Read(3, &read); err != nil || !done.Load() || l.onDisk(3) != 3 {
					t.Errorf("once the disk works: written %v, %v", done.Load(), err)
				}
			})
		})
	}
}
