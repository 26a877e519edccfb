package cluster

import (
	"context"
	"sync"
	"time"
)

const (
	// MaxRoundTrip is the longest round trip between nodes, or from an operator to a node, for which
	// timeouts allow. A link that was never measured is taken to be that long.
	MaxRoundTrip = 600 * time.Millisecond
	// callRoundTrips is what a call may take: one each for TCP, TLS, HTTP/2 and the call itself, and
	// one for a lost packet.
	callRoundTrips = 5
	// DialTimeout bounds making a connection over the longest link, with a lost packet or two.
	DialTimeout = 2*time.Second + callRoundTrips*MaxRoundTrip
	// tcpTimeout bounds the first of those round trips. A lost first packet is repeated after a second.
	tcpTimeout = 2 * time.Second
)

// linkTimes holds how long the latest TCP handshake with each node took, which is one round trip.
type linkTimes struct {
	mu     sync.Mutex
	byNode map[string]time.Duration
}

func (l *linkTimes) note(nodeID string, took time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byNode == nil || len(l.byNode) > maxPeerConns {
		l.byNode = make(map[string]time.Duration)
	}
	l.byNode[nodeID] = min(took, MaxRoundTrip)
}

func (l *linkTimes) to(nodeID string) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if took, ok := l.byNode[nodeID]; ok {
		return took
	}
	return MaxRoundTrip
}

// Timeout returns how long to wait for a call to the given nodes: the time for the work, plus the
// time that the round trips to the farthest node may take. So a near node that hangs is given up on
// soon, and a distant node is not taken for dead. This node's own id and the empty id add no time.
func (p *Peers) Timeout(work time.Duration, nodeIDs ...string) time.Duration {
	var farthest time.Duration
	for _, id := range nodeIDs {
		if id != "" && id != p.creds.Identity().Name {
			farthest = max(farthest, p.links.to(id))
		}
	}
	return work + callRoundTrips*farthest
}

// withTimeout returns a context that ends after Timeout.
func (p *Peers) withTimeout(ctx context.Context, work time.Duration, nodeIDs ...string) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, p.Timeout(work, nodeIDs...))
}

// TimeoutForAll is Peers.Timeout for calls to all nodes of the Raft configuration.
func (s *Server) TimeoutForAll(work time.Duration) time.Duration {
	servers, _ := s.raft.Servers() // none while the node stops, when calls fail anyway
	return s.peers.Timeout(work, serverIDs(servers)...)
}
