package raftnode

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// roundTripSamples is the number of latest measurements of which the shortest is taken as the
	// round trip. That leaves out lost packets, handshakes and a peer's disk, and shows a longer
	// route within 16 seconds.
	roundTripSamples = 32
	// minRoundTripSamples is the number of measurements needed to have one that includes no
	// handshake.
	minRoundTripSamples = 3
	// roundTripMaxAge is how long after the latest answer a round trip is still reported.
	roundTripMaxAge = 10 * time.Second
	// warmConnections is how many connections a follower keeps to each other voter: as a new leader
	// it needs one for heartbeats and one for entries.
	warmConnections = 2
	// electionTimeouts is the number of heartbeat timeouts of silence after which every voter has
	// had its turn to stand for election.
	electionTimeouts = 5
)

// durations holds the latest few measurements.
type durations struct {
	latest []time.Duration
}

func (d *durations) add(value time.Duration, keep int) {
	if len(d.latest) >= keep {
		d.latest = slices.Delete(d.latest, 0, 1)
	}
	d.latest = append(d.latest, value)
}

// roundTrips holds the measured round-trip times to the peers.
type roundTrips struct {
	mu     sync.Mutex
	byPeer map[raft.ServerID]*measuredLink
}

type measuredLink struct {
	durations
	at time.Time
}

func (m *roundTrips) note(id raft.ServerID, took time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byPeer == nil || len(m.byPeer) >= maxPeerContacts {
		m.byPeer = make(map[raft.ServerID]*measuredLink)
	}
	link := m.byPeer[id]
	if link == nil || time.Since(link.at) > roundTripMaxAge {
		link = &measuredLink{}
		m.byPeer[id] = link
	}
	link.add(took, roundTripSamples)
	link.at = time.Now()
}

// to returns the round trip to a peer, or 0 if it is not known.
func (m *roundTrips) to(id raft.ServerID) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	link := m.byPeer[id]
	if link == nil || len(link.latest) < minRoundTripSamples || time.Since(link.at) > roundTripMaxAge {
		return 0
	}
	return slices.Min(link.latest)
}

// RoundTrips returns the round trips that this node has measured lately, by node id. A leader knows
// those to all nodes, and another voter those to the voters.
func (n *Node) RoundTrips() map[string]time.Duration {
	servers, err := n.Servers()
	if err != nil {
		return nil // the node is not running
	}
	measured := make(map[string]time.Duration, len(servers))
	for _, s := range servers {
		if took := n.transport.Load().trips.to(raft.ServerID(s.ID)); took > 0 {
			measured[s.ID] = took
		}
	}
	return measured
}

// pingVoters measures the round trips to the other voters while this node is a voter and not the
// leader. The pings also keep connections to the voters open and replace broken ones, so that an
// election needs no handshakes.
func (n *Node) pingVoters(r *raft.Raft, t *peerTransport) {
	var pinging sync.WaitGroup
	defer pinging.Wait()
	open := make(map[raft.ServerID]chan struct{}) // a token for each ping under way
	for !t.isClosed(n.cfg.Timeouts.Heartbeat) {
		voters := votersOf(r)
		if r.State() == raft.Leader || !slices.ContainsFunc(voters, n.isSelf) {
			clear(open)
			continue
		}
		// Send no pings around an election. They occupy the open connections, so a request for a
		// vote would have to make a new connection, and would lose its turn.
		if silence, timeout := time.Since(r.LastContact()), n.cfg.Timeouts.Heartbeat; silence > timeout/2 && silence < electionTimeouts*timeout {
			continue
		}
		for _, s := range slices.DeleteFunc(voters, n.isSelf) {
			if open[s.ID] == nil {
				open[s.ID] = make(chan struct{}, warmConnections)
			}
			tokens := open[s.ID]
			for range warmConnections - len(tokens) {
				tokens <- struct{}{}
				pinging.Go(func() {
					t.ping(s.ID, s.Address)
					<-tokens
				})
			}
		}
	}
}

// ping measures the round trip to a peer with a message that has no protocol version. The peer's
// raft, even in older programs, refuses such a message before it looks at anything else, so the
// ping changes nothing there.
func (t *peerTransport) ping(id raft.ServerID, target raft.ServerAddress) {
	began := time.Now()
	t.open.begin(id, began)
	err := t.NetworkTransport.AppendEntries(id, dialTarget(id, target), &raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{})
	if err != nil && err.Error() == raft.ErrUnsupportedProtocol.Error() { // errors travel as text
		t.trips.note(id, time.Since(began))
		t.open.answered(id)
	}
}

// votersOf returns the voters of the latest configuration, committed or not.
func votersOf(r *raft.Raft) (voters []raft.Server) {
	for _, s := range r.GetConfiguration().Configuration().Servers { // answered at once, never with an error
		if s.Suffrage == raft.Voter {
			voters = append(voters, s)
		}
	}
	return voters
}

func (n *Node) isSelf(s raft.Server) bool { return s.ID == raft.ServerID(n.cfg.NodeID) }
