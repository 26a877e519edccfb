package raftnode

import (
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// pipelineRedial is the least time between two attempts to connect a pipeline to a peer, and how
// long a connection waits for raft to take it, which it does with its next message.
const pipelineRedial = 2 * time.Second

// AppendEntriesPipeline returns a pipeline to a distant peer. raft asks for one after every single
// message that succeeded, and goes on with single messages while it gets none.
//
// A near peer gets no pipeline. A distant peer gets none until its connection has been made in the
// background: waiting here would stop replication for two round trips after every election.
func (t *peerTransport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	if t.trips.to(id) > nearRoundTrip {
		if conn := t.dialer.take(id, target); conn != nil {
			return newPipeline(t, id, target, conn), nil
		}
	}
	return nil, raft.ErrPipelineReplicationNotSupported
}

// pipelineDialer makes the connections of pipelines in the background.
type pipelineDialer struct {
	dial    func(id raft.ServerID, target raft.ServerAddress) (net.Conn, error)
	dialing sync.WaitGroup

	mu       sync.Mutex
	attempts map[raft.ServerID]*dialAttempt
	// addresses are where raft sent the latest heartbeats. They are needed because raft does not
	// end a pipeline when a peer moves, and a copy of the peer may go on answering at the old
	// address.
	addresses map[raft.ServerID]raft.ServerAddress
}

type dialAttempt struct {
	target  raft.ServerAddress
	endedAt time.Time // zero while it is under way
	conn    net.Conn  // nil if it failed or was taken
}

// take returns a connection to the peer if one is ready. Otherwise it returns nil, and starts to
// dial in the background unless an attempt is under way or has just ended.
func (d *pipelineDialer) take(id raft.ServerID, target raft.ServerAddress) (conn net.Conn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	last := d.attempts[id]
	switch {
	case last == nil:
	case last.endedAt.IsZero():
		return nil
	case last.target == target && time.Since(last.endedAt) < pipelineRedial:
		conn, last.conn = last.conn, nil
		return conn
	case last.conn != nil:
		_ = last.conn.Close() // it was never used
	}
	if d.attempts == nil || len(d.attempts) >= maxPeerContacts {
		d.attempts = make(map[raft.ServerID]*dialAttempt)
	}
	attempt := &dialAttempt{target: target}
	d.attempts[id] = attempt
	d.dialing.Go(func() {
		made, _ := d.dial(id, target) // single messages fail too, and raft logs why
		d.mu.Lock()
		defer d.mu.Unlock()
		attempt.conn = made
		attempt.endedAt = time.Now()
	})
	return nil
}

func (d *pipelineDialer) noteAddress(id raft.ServerID, address raft.ServerAddress) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.addresses == nil || len(d.addresses) >= maxPeerContacts {
		d.addresses = make(map[raft.ServerID]raft.ServerAddress)
	}
	d.addresses[id] = address
}

// addressOf returns where raft takes the peer to be, or "" if that is not known.
func (d *pipelineDialer) addressOf(id raft.ServerID) raft.ServerAddress {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.addresses[id]
}

// dialPipeline connects to a peer without the deadlines of a single exchange.
func (s *tlsStream) dialPipeline(id raft.ServerID, target raft.ServerAddress) (net.Conn, error) {
	conn, err := s.Dial(dialTarget(id, target), dialTimeout)
	if exchange, ok := conn.(*exchangeConn); ok {
		return exchange.Conn, nil
	}
	return conn, err
}
