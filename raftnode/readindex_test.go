package raftnode

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"cadastre/registry"
)

func TestReadIndexThenWaitAppliedSeesEveryAcknowledgedWrite(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(3)
	leader := c.leader()
	leader.propose(t, clusterInit())
	for i := range 20 {
		leader.propose(t, registrarCreate(i))
		index, err := leader.node.ReadIndex(testContext(t))
		if err != nil {
			t.Fatal(err)
		}
		for id, n := range c.nodes {
			if err := n.node.WaitApplied(testContext(t), index); err != nil {
				t.Fatal(err)
			}
			if !n.hasRegistrar(t, registrarID(i)) {
				t.Fatalf("node %s applied read index %d and lacks registrar %d", id, index, i)
			}
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
	defer cancel()
	if err := leader.node.WaitApplied(ctx, 1<<40); !errors.Is(err, registry.CodeUnavailable) {
		t.Errorf("waiting for the far future: %v", err)
	}
}

func TestReadIndexOfSingleVoterAsksNobody(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(1)
	n := c.leader()
	n2 := c.add("n2")
	n2.start(t)
	if err := n.node.AddNonvoter(testContext(t), "n2", n2.address); err != nil {
		t.Fatal(err)
	}
	if _, err := n.node.ReadIndex(testContext(t)); err != nil {
		t.Fatal(err)
	}
	if got := n.confirms.Load(); got != 0 {
		t.Errorf("%d questions were asked", got)
	}
}

// A leader that is cut off from the other voters but still reaches a non-voter must not
// serve a linearizable read, least of all when another leader has written meanwhile.
func TestReadIndexRefusedWithoutVoters(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(3)
	n1 := c.nodes["n1"]
	c.propose(clusterInit())
	replica := c.add("n4")
	replica.start(t)
	eventually(t, "n4 is a member", func() error { return c.leader().node.AddNonvoter(testContext(t), "n4", replica.address) })
	c.agree("n1", "n2", "n3", "n4")
	eventually(t, "n1 leads", func() error { return c.returnLeadership(n1) })
	eventually(t, "n4 follows n1", func() error { return replica.node.AnswerConfirmTerm("n1", n1.node.raft.Load().CurrentTerm()) })
	term := n1.node.raft.Load().CurrentTerm()
	c.net.partition("n1", "n2", "n3")
	if err := replica.node.AnswerConfirmTerm("n1", term); err != nil {
		t.Fatalf("the non-voter does not answer: %v", err)
	}
	c.nodes["n3"].startElection(t, c.nodes["n2"])
	elected := make(chan struct{})
	go func() {
		defer close(elected)
		eventually(t, "a new leader", func() error {
			return errUnless(c.nodes["n2"].node.IsLeader() || c.nodes["n3"].node.IsLeader(), "none")
		})
	}()
	refusals := 0
	for done := false; !done; {
		select {
		case <-elected:
			done = true
		default:
		}
		ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
		index, err := n1.node.ReadIndex(ctx)
		cancel()
		if err == nil {
			t.Fatalf("the leader without voters answered read index %d", index)
		}
		if !errors.Is(err, registry.CodeUnavailable) {
			t.Fatalf("refused with %v", err)
		}
		refusals++
	}
	if refusals == 0 {
		t.Error("nothing was tried")
	}
	c.net.heal()
	c.register(0, 1)
	c.agree("n1", "n2", "n3", "n4")
}

func TestAnswerConfirmTerm(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(2)
	leader := c.leader()
	follower := c.nodes["n2"]
	if leader == follower {
		follower = c.nodes["n1"]
	}
	term := leader.node.raft.Load().CurrentTerm()
	for _, tt := range []struct {
		name, leader string
		term         uint64
		ok           bool
	}{
		{"current", leader.id, term, true},
		{"an older term", leader.id, term - 1, false},
		{"a later term", leader.id, term + 1, false},
		{"another leader", follower.id, term, false},
	} {
		if err := follower.node.AnswerConfirmTerm(tt.leader, tt.term); (err == nil) != tt.ok {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

// A read that arrives while a round is under way gets a round of its own at once. It does not use
// the earlier one, whose index lacks what was written since.
func TestReadStartsItsRoundBesideAnotherOne(t *testing.T) {
	t.Parallel() // it waits most of the time
	entered, release := make(chan struct{}), make(chan struct{})
	var holdNext atomic.Bool
	c := newSteadyCluster(t, func(cfg *Config) {
		ask := cfg.ConfirmTerm
		cfg.ConfirmTerm = func(ctx context.Context, id string, term uint64) error {
			if holdNext.CompareAndSwap(true, false) {
				close(entered)
				<-release
			}
			return ask(ctx, id, term)
		}
	})
	c.voters(2)
	leader := c.leader()
	holdNext.Store(true)
	var first sync.WaitGroup
	defer first.Wait()
	defer close(release)
	first.Go(func() {
		if _, err := leader.node.ReadIndex(testContext(t)); err != nil {
			t.Errorf("the first read: %v", err)
		}
	})
	<-entered
	written := leader.propose(t, clusterInit()).GetIndex()
	if index, err := leader.node.ReadIndex(testContext(t)); err != nil || index < written {
		t.Errorf("the read after the write at %d got index %d, %v", written, index, err)
	}
}

// The leader can ask nobody here, so it answers exactly where the caller's own term is enough.
func TestCallersTermReplacesTheRoundOnlyInAMajority(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, func(cfg *Config) {
		cfg.ConfirmTerm = func(context.Context, string, uint64) error { return errCut }
	})
	c.voters(3)
	n1, n4 := c.nodes["n1"].node, c.add("n4")
	n4.start(t)
	written := c.nodes["n1"].propose(t, clusterInit()).GetIndex()
	term := n1.Term()
	expect := func(what, caller string, term uint64, isAnswered bool) {
		t.Helper()
		index, err := n1.ReadIndexFor(testContext(t), caller, term)
		if isAnswered && (err != nil || index < written) || !isAnswered && !errors.Is(err, errLeadershipNotConfirmed) {
			t.Errorf("%s: index %d, %v; want an answer: %t", what, index, err, isAnswered)
		}
	}
	change := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	change(n1.AddNonvoter(testContext(t), "n4", n4.address))
	expect("one of three voters", "n2", term, true)
	expect("a voter in a later term", "n2", term+1, false)
	expect("a voter in an earlier term", "n2", term-1, false)
	expect("no term", "n2", 0, false)
	expect("a replica", "n4", term, false)
	expect("a stranger", "n9", term, false)
	expect("the leader itself", "n1", term, false)
	change(n1.AddVoter(testContext(t), "n4", n4.address))
	expect("one of four voters", "n2", term, false)
	change(n1.DemoteVoter(testContext(t), "n2"))
	expect("a voter that was demoted", "n2", term, false)
	expect("a replica that was promoted", "n4", term, true)
	if _, err := c.nodes["n3"].node.ReadIndexFor(testContext(t), "n4", term); !errors.As(err, new(*registry.NotLeaderError)) {
		t.Errorf("a follower answered another with %v", err)
	}
}

// A leader that does not know yet that it was replaced gives no index to the voters who replaced it.
func TestDeposedLeaderAnswersNoFollower(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(3)
	c.propose(clusterInit())
	c.agree("n1", "n2", "n3")
	old := c.leader()
	var others []*testNode
	for _, n := range c.nodes {
		if n != old {
			others = append(others, n)
		}
	}
	c.net.partition(old.id, others[0].id, others[1].id)
	// The election is started by hand, long before the old leader's lease ends.
	others[1].startElection(t, others[0])
	eventually(t, "a new leader", func() error { return errUnless(others[0].node.IsLeader() || others[1].node.IsLeader(), "none") })
	t.Logf("the old leader still takes itself for one: %t", old.node.IsLeader())
	for _, n := range others {
		if index, err := old.node.ReadIndexFor(testContext(t), n.id, n.node.Term()); err == nil {
			t.Errorf("the old leader gave %s the index %d", n.id, index)
		}
	}
}

func TestErrorsOfAStoppedNode(t *testing.T) {
	c := newSteadyCluster(t, nil)
	c.voters(1)
	n := c.nodes["n1"].node
	if err := c.nodes["n1"].stop(t); err != nil {
		t.Fatal(err)
	}
	_, proposeErr := n.Propose(testContext(t), tick())
	_, readErr := n.ReadIndex(testContext(t))
	for _, err := range []error{proposeErr, readErr, n.AnswerConfirmTerm("n1", 1)} {
		if !errors.Is(err, ErrNotRunning) || !errors.Is(err, registry.CodeUnavailable) || !strings.Contains(err.Error(), "stopping") {
			t.Errorf("stopped node: %v", err)
		}
	}
}
