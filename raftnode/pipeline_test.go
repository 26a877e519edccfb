package raftnode

import (
	"bufio"
	"errors"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"

	"cadastre/test/slowlink"
)

// scriptedPeer is the other end of a pipeline, which answers only when the test says so. The tests
// that use it run in synctest, which fails them if anything waits for ever.
type scriptedPeer struct {
	pipe     *pipeline
	conn     net.Conn
	received chan *raft.AppendEntriesRequest
	next     uint64
}

func newScriptedPeer(t *testing.T, roundTrip time.Duration) *scriptedPeer {
	t.Helper()
	tr := &peerTransport{
		complete: func(l *raft.Log) (*raft.Log, error) { return l, nil }, onDisk: new(logStore).onDisk,
		contacts: map[raft.ServerID]PeerContact{}, said: map[raft.ServerID]saidLast{},
	}
	for range minRoundTripSamples {
		tr.trips.note("n2", roundTrip)
	}
	near, far := net.Pipe()
	s := &scriptedPeer{pipe: newPipeline(tr, "n2", "there:1", near), conn: far, received: make(chan *raft.AppendEntriesRequest, 2*maxPipelinedMessages), next: 1}
	t.Cleanup(func() { _ = s.pipe.Close() })
	go func() {
		in := bufio.NewReader(far)
		decoder := codec.NewDecoder(in, &codec.MsgpackHandle{})
		for {
			args := &raft.AppendEntriesRequest{}
			if _, err := in.ReadByte(); err != nil || decoder.Decode(args) != nil {
				return
			}
			s.received <- args
		}
	}()
	return s
}

// sendAll sends messages of one entry, as raft would, until the pipeline fails.
func (s *scriptedPeer) sendAll(bytes int) <-chan error {
	failed := make(chan error, 1)
	go func() {
		for ; ; s.next++ {
			args := &raft.AppendEntriesRequest{Term: 1, PrevLogEntry: s.next - 1, Entries: []*raft.Log{{Index: s.next, Data: make([]byte, bytes)}}}
			if _, err := s.pipe.AppendEntries(args, &raft.AppendEntriesResponse{}); err != nil {
				failed <- err
				return
			}
		}
	}()
	synctest.Wait()
	return failed
}

func (s *scriptedPeer) answer(problem string, isSuccess bool) {
	var data []byte
	encoder := codec.NewEncoderBytes(&data, &codec.MsgpackHandle{})
	encoder.MustEncode(problem)
	encoder.MustEncode(&raft.AppendEntriesResponse{Term: 1, Success: isSuccess})
	go func() { _, _ = s.conn.Write(data) }()
	synctest.Wait()
}

// acknowledged returns the index of the next message that raft would count as stored, or 0.
func (s *scriptedPeer) acknowledged() uint64 {
	synctest.Wait()
	select {
	case f := <-s.pipe.Consumer():
		if f.Response().Success {
			return f.Request().Entries[0].Index
		}
	default:
	}
	return 0
}

func TestPipelineWindowFollowsTheRoundTrip(t *testing.T) {
	for _, tt := range []struct {
		name      string
		roundTrip time.Duration
		bytes     int
		want      int
	}{
		{"a LAN gets one message at a time", time.Millisecond, 100, 1},
		{"a message for each millisecond", 80 * time.Millisecond, 100, 80 + burstMessages},
		{"4 MB in 80 ms", 80 * time.Millisecond, 1_000_000, 4},
		{"15 MB in 300 ms", 300 * time.Millisecond, 1_000_000, 15},
		{"the most bytes", 600 * time.Millisecond, 1 << 20, maxWindowBytes >> 20},
		{"the most messages", 600 * time.Millisecond, 100, maxPipelinedMessages},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newScriptedPeer(t, tt.roundTrip)
			s.sendAll(tt.bytes)
			if got := len(s.received); got != tt.want {
				t.Errorf("%s: %d messages are under way, want %d", tt.name, got, tt.want)
			}
			if index := s.acknowledged(); index != 0 {
				t.Errorf("%s: entry %d counts without an answer", tt.name, index)
			}
			s.answer("", true)
			if index, got := s.acknowledged(), len(s.received); index != 1 || got != tt.want+1 {
				t.Errorf("%s: after one answer entry %d counts and %d were sent, want 1 and %d", tt.name, index, got, tt.want+1)
			}
		})
	}
}

// A peer whose disk takes 10 ms for a message stores 8 in a round trip of 80 ms.
func TestWindowShrinksForASlowDisk(t *testing.T) {
	const roundTrip, disk = 80 * time.Millisecond, 10 * time.Millisecond
	var w window
	start := time.Now()
	for i := range serviceSamples {
		m := &pipelined{start: start, bytes: 100}
		w.add(m)
		w.remove(m, start.Add(roundTrip+time.Duration(i+1)*disk), roundTrip)
	}
	sent := 0
	for ; !w.isFull(roundTrip); sent++ {
		w.add(&pipelined{bytes: 100})
	}
	if sent != 8+burstMessages {
		t.Errorf("%d messages may be under way, want %d", sent, 8+burstMessages)
	}
}

// The sender waits in a full window, and raft has stopped reading answers: that is raft#612.
func TestPipelineEndsAtTheFirstTrouble(t *testing.T) {
	for name, trouble := range map[string]func(s *scriptedPeer){
		"a refusal":                     func(s *scriptedPeer) { s.answer("", false) },
		"an error beside a success":     func(s *scriptedPeer) { s.answer("the log is damaged", true) },
		"a broken connection":           func(s *scriptedPeer) { _ = s.conn.Close() },
		"silence":                       func(*scriptedPeer) { <-time.After(rpcTimeout + time.Second) },
		"raft closes it":                func(s *scriptedPeer) { _ = s.pipe.Close() },
		"an answer that cannot be read": func(s *scriptedPeer) { _, _ = s.conn.Write([]byte{0xa0, 0xc1}) },
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newScriptedPeer(t, 10*time.Millisecond)
			failed := s.sendAll(100)
			s.answer("", true)
			if index := s.acknowledged(); index != 1 {
				t.Fatalf("%s: entry %d counts, want 1", name, index)
			}
			trouble(s)
			synctest.Wait()
			if len(failed) == 0 {
				t.Errorf("%s: the sender still waits", name)
			}
			s.answer("", true) // to a later message
			for range 2 {
				if index := s.acknowledged(); index != 0 {
					t.Errorf("%s: entry %d counts afterwards", name, index)
				}
			}
		})
	}
}

func TestPipelineTellsOfCommitsAndFollowsAMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScriptedPeer(t, 80*time.Millisecond)
		tell := func(commit uint64) (sent *raft.AppendEntriesRequest, err error) {
			_, err = s.pipe.AppendEntries(&raft.AppendEntriesRequest{Term: 1, PrevLogEntry: 7, LeaderCommitIndex: commit}, &raft.AppendEntriesResponse{})
			if synctest.Wait(); len(s.received) > 0 {
				sent = <-s.received
			}
			return sent, err
		}
		if sent, err := tell(5); sent == nil {
			t.Errorf("a commit is not told: %v", err)
		}
		if sent, _ := tell(5); sent != nil {
			t.Error("the same is told again at once")
		}
		if sent, err := tell(9); sent == nil || sent.LeaderCommitIndex != 7 {
			t.Errorf("a commit beyond the peer's entry 7 is told as %+v, %v", sent, err)
		}
		<-time.After(idleRepeat)
		if sent, err := tell(9); sent == nil {
			t.Errorf("an idle peer hears nothing: %v", err)
		}
		s.pipe.transport.dialer.noteAddress("n2", "elsewhere:1")
		if sent, err := tell(6); sent != nil || err == nil {
			t.Errorf("a peer that has moved is still sent %+v, %v", sent, err)
		}
	})
}

// distantVoters makes three voters that are all so far apart, and returns the links to them.
func (c *cluster) distantVoters(roundTrip time.Duration) map[string]*slowlink.Link {
	c.t.Helper()
	links := map[string]*slowlink.Link{}
	c.votersAt(3, func(n *testNode) string {
		links[n.id] = slowlink.To(c.t, n.address, roundTrip)
		return links[n.id].Address
	})
	eventually(c.t, "all have measured the others", func() error {
		for id, n := range c.nodes {
			for other := range c.nodes {
				if took := n.node.RoundTrips()[other]; other != id && took == 0 {
					return errors.New(id + " has not measured " + other)
				}
			}
		}
		return nil
	})
	return links
}

// forgetRoundTrips has a node take its peers for as far away as they are now, sooner than it would.
func (n *testNode) forgetRoundTrips() {
	trips := &n.node.transport.Load().trips
	trips.mu.Lock()
	defer trips.mu.Unlock()
	clear(trips.byPeer)
}

// awaitPipelines waits until the leader has taken a pipeline's connection to each of the others.
func (c *cluster) awaitPipelines(leader *testNode) {
	c.t.Helper()
	eventually(c.t, "pipelines", func() error {
		d := &leader.node.transport.Load().dialer
		d.mu.Lock()
		defer d.mu.Unlock()
		for id := range c.nodes {
			if a := d.attempts[raft.ServerID(id)]; id != leader.id && (a == nil || a.endedAt.IsZero() || a.conn != nil) {
				return errors.New("none to " + id)
			}
		}
		return nil
	})
}

// Real nodes decode the pipeline. Connections break with messages on the way, then the leader dies:
// all that was acknowledged is on the others.
func TestDistantVotersLoseNothing(t *testing.T) {
	t.Parallel() // it waits most of the time
	const roundTrip, writers, each = 30 * time.Millisecond, 8, 12
	c := newCluster(t, nil)
	links := c.distantVoters(roundTrip)
	c.propose(clusterInit())
	leader := c.leader()
	leader.forgetRoundTrips()
	c.awaitPipelines(leader)
	for id, took := range leader.node.RoundTrips() {
		if took < roundTrip {
			t.Errorf("the round trip to %s is measured as %s, less than the link's %s", id, took, roundTrip)
		}
	}
	var (
		writing sync.WaitGroup
		done    sync.Map
	)
	for w := range writers {
		writing.Go(func() {
			for i := range each {
				if w == 0 && i == each/2 {
					for _, link := range links {
						link.Cut()
					}
				}
				if _, err := leader.node.Propose(testContext(t), registrarCreate(w*each+i)); err == nil {
					done.Store(w*each+i, true)
				}
			}
		})
	}
	writing.Wait()
	leader.kill(t)
	var rest []string
	for id := range c.nodes {
		if id != leader.id {
			rest = append(rest, id)
		}
	}
	c.propose(tick())
	c.agree(rest...)
	count := 0
	for number := range done.Range {
		if count++; !c.nodes[rest[0]].hasRegistrar(t, registrarID(number.(int))) {
			t.Errorf("registrar %d was acknowledged and is lost", number)
		}
	}
	if count < each/2 {
		t.Errorf("only %d commands were acknowledged", count)
	}
}
