package raftnode

import (
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// TestStoryFollowerStandsInTime cuts one follower off and measures how long it waits before it
// stands for election: the heartbeat timeout, not the up to three timeouts
// of raft alone.
func TestStoryFollowerStandsInTime(t *testing.T) {
	const (
		timeout = time.Second
		rounds  = 5
		slack   = timeout * 3 / 10 // for a busy machine
	)
	c := newCluster(t, func(cfg *Config) { cfg.Timeouts = Timeouts{Heartbeat: timeout, Election: timeout} })
	c.voters(3)
	for range rounds {
		leader := c.leader()
		var follower *testNode
		for _, n := range c.nodes {
			if n != leader {
				follower = n
			}
		}
		r := follower.node.raft.Load()
		eventually(t, "a leader that is heard", func() error {
			id, _ := follower.node.Leader()
			return errUnless(r.State() == raft.Follower && id == leader.id && time.Since(r.LastContact()) < timeout/2, "not yet")
		})
		c.net.partition(follower.id, leader.id)
		eventually(t, "the follower stands for election", func() error {
			return errUnless(r.State() != raft.Follower, "not yet")
		})
		waited := time.Since(r.LastContact())
		c.net.heal()
		if most := timeout + slack; waited < timeout || waited > most {
			t.Errorf("the follower stood after %v of silence, not between %v and %v", waited, timeout, most)
		}
	}
}

func TestVotersAskForVotesInTurn(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newCluster(t, nil)
	c.voters(3)
	c.propose(clusterInit())
	c.agree("n1", "n2", "n3")
	leader := c.leader()
	order := slices.DeleteFunc([]string{"n3", "n2", "n1"}, func(id string) bool { return id == leader.id })
	turns := map[string]time.Duration{}
	for id, n := range c.nodes {
		n.node.SetSuccession([]string{"gone", leader.id, order[0]}) // the third is left to the default
		eventually(t, id+" has noted the leader", func() error {
			last := n.node.lastLeader.Load()
			return errUnless(last != nil && *last == leader.id, "not yet")
		})
		turns[id] = n.node.turnAfter(n.node.raft.Load())
	}
	first, second := turns[order[0]], turns[order[1]]
	const margin = failoverTimeout / 4
	if first != failoverTimeout+margin || second < first+margin || turns[leader.id] < first+2*margin {
		t.Errorf("with %s leading and then %v, the turns are %v", leader.id, order, turns)
	}
	if got := leader.node.successor(); got == leader.id {
		t.Errorf("the leader's successor is %s", got)
	}
}

// Voters 200 ms apart lose their leader again and again. Each time one term is enough, and the next
// in the order of succession wins. One term is also enough when each voter takes itself for the next.
func TestStoryDistantElectionsDoNotSplit(t *testing.T) {
	c := newCluster(t, func(cfg *Config) { cfg.Timeouts = Timeouts{} })
	c.distantVoters(200 * time.Millisecond)
	c.propose(clusterInit())
	order := []string{"n3", "n1", "n2"}
	for round := range 6 {
		leader := c.leader()
		c.agree(order...)
		for id, n := range c.nodes {
			n.node.SetSuccession(order)
			n.forgetRoundTrips()
			eventually(t, id+" knows the others", func() error { return errUnless(len(n.node.RoundTrips()) == 2, "not yet") })
		}
		disagree := round%2 == 1
		for id, n := range c.nodes {
			if disagree {
				n.node.SetSuccession([]string{id})
			}
		}
		term := leader.node.Term()
		leader.kill(t)
		want := order[slices.IndexFunc(order, func(id string) bool { return id != leader.id })]
		if next := c.leader(); next.id != want && !disagree || next.node.Term() != term+1 {
			t.Errorf("after %s in term %d, %s leads term %d; want %s in the next", leader.id, term, next.id, next.node.Term(), want)
		}
		leader.start(t)
	}
}

func TestPreVoteGetsPastBrokenConnections(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(3)
	leader := c.leader()
	followers := slices.DeleteFunc([]*testNode{c.nodes["n1"], c.nodes["n2"], c.nodes["n3"]}, func(n *testNode) bool { return n == leader })
	from, to := followers[0], followers[1]
	transport, id, address := from.node.transport.Load(), raft.ServerID(to.id), raft.ServerAddress(to.address)
	transport.ping(id, address)
	to.cutConnections()
	request := raft.RequestPreVoteRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from.id)}}
	began := time.Now()
	err := transport.sendPreVote(id, address, &request, &raft.RequestPreVoteResponse{})
	if err != nil && time.Since(began) < preVoteRetryTime { // after that it is right to give up
		t.Errorf("the request for a pre-vote failed: %v", err)
	}
}

// Of two voters whose requests for pre-votes are both granted, exactly one gives way.
func TestOneOfTwoRivalsGivesWay(t *testing.T) {
	const oneWay = 100 * time.Millisecond
	start := time.Now()
	request := func(id string, lastIndex uint64) raft.RequestPreVoteRequest {
		return raft.RequestPreVoteRequest{RPCHeader: raft.RPCHeader{ID: []byte(id)}, Term: 5, LastLogTerm: 4, LastLogIndex: lastIndex}
	}
	for _, tt := range []struct {
		name           string
		aIndex, bIndex uint64
		bAfter         time.Duration // b stands so long after a
		want           string
	}{
		{"at once", 9, 9, 0, "b"},
		{"crossed, b a little sooner", 9, 9, -oneWay / 2, "b"},
		{"a has heard b before it asks", 9, 9, -2 * oneWay, "a"},
		{"b has heard a before it asks", 9, 9, 2 * oneWay, "b"},
		{"b has the longer log", 9, 10, 0, "a"},
		{"b has the longer log and comes later", 9, 10, 2 * oneWay, "a"},
	} {
		a, b := request("a", tt.aIndex), request("b", tt.bIndex)
		var atA, atB rivals
		atA.note(b, start.Add(tt.bAfter+oneWay))
		atB.note(a, start.Add(oneWay))
		// A request that comes after a voter has its own answer does not stop it any more.
		givesWay := func(rs *rivals, own raft.RequestPreVoteRequest, sentAt time.Time, isRefused bool) bool {
			at := rs.ahead(&own, sentAt)
			return isRefused || !at.IsZero() && at.Before(sentAt.Add(2*oneWay))
		}
		aWaits, bWaits := givesWay(&atA, a, start, tt.aIndex < tt.bIndex), givesWay(&atB, b, start.Add(tt.bAfter), false)
		if aWaits != (tt.want == "a") || bWaits != (tt.want == "b") {
			t.Errorf("%s: a gives way: %t, b: %t; want only %s", tt.name, aWaits, bWaits, tt.want)
		}
	}
}
