package raftnode

import (
	"bytes"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// rpcTimeout bounds one exchange with a peer, beside what exchangeConn adds.
	rpcTimeout = 10 * time.Second
	// maxMessageBytes is the data of the entries in one message to a peer, unless a single one has
	// more: a line of 1 MB/s carries it well within rpcTimeout, and it is in memory on both sides.
	maxMessageBytes = 4 << 20
	// pooledConnections per peer: heartbeats, replication and a vote at a time.
	pooledConnections = 3
	// preVoteRetryTime is for how long a request for a pre-vote that fails is sent again at once.
	preVoteRetryTime = time.Second
	// fetchPatience is how long a peer that fetches what it was referred to is asked again
	// every fetchPoll, within one attempt of raft's.
	fetchPatience = 5 * time.Second
	fetchPoll     = 100 * time.Millisecond
	// maxPeerContacts bounds what is remembered about peers that have left.
	maxPeerContacts = 4096
)

// PeerContact is what the leader last heard from a peer.
type PeerContact struct {
	// At is when the peer last answered.
	At time.Time
	// LastLogIndex is the last index in the peer's log in that answer.
	LastLogIndex uint64
	// IsRecent says whether that was within the time in which a peer is to answer.
	IsRecent bool

	// matched is up to where the peer's log was the same as the leader's in matchedTerm. A heartbeat
	// does not tell: the log of a former leader may be long enough, and yet have to be replaced.
	matched, matchedTerm uint64
}

// peerTransport carries raft's messages. It names to the stream layer the node that a
// message is for, so that a connection is only made to the holder of that node's
// certificate, whatever answers at the address.
type peerTransport struct {
	*raft.NetworkTransport

	wishes   streamWishes
	stopping <-chan struct{}
	stats    *nodeStats
	// complete returns an entry with its data.
	complete func(*raft.Log) (*raft.Log, error)
	// holds reads an entry of this node's log, and says whether it is there.
	holds func(index uint64, out *raft.Log) bool
	// onDisk lowers an index to the last one on this node's disk.
	onDisk func(index uint64) uint64

	dialer pipelineDialer
	trips  roundTrips
	open   openCalls
	// askInTurn is Node.askInTurn.
	askInTurn func(own *raft.RequestPreVoteRequest, ask func() bool) bool

	contactMu sync.Mutex
	contacts  map[raft.ServerID]PeerContact
	said      map[raft.ServerID]saidLast // guarded by contactMu
}

// saidLast is the latest message without entries that a peer answered, and its answer.
type saidLast struct {
	term, previous, commit uint64
	answer                 raft.AppendEntriesResponse
	at                     time.Time
}

// idleRepeat is how often a peer is told the same again while nothing happens. raft does so
// every commit timeout, which is short so that followers learn soon of a commit. Heartbeats,
// which say who leads, are apart from this and always sent.
const idleRepeat = 100 * time.Millisecond

func newPeerTransport(stream *tlsStream, bridge *logBridge, log *logStore, stopping <-chan struct{}) *peerTransport {
	return &peerTransport{
		stopping: stopping,
		dialer:   pipelineDialer{dial: stream.dialPipeline},
		complete: log.complete,
		onDisk:   log.onDisk,
		holds:    func(index uint64, out *raft.Log) bool { return raftLog{log}.GetLog(index, out) == nil },
		NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Stream:                  stream,
			MaxPool:                 pooledConnections,
			MaxRPCsInFlight:         1, // not raft's own pipeline, raft#612
			Timeout:                 rpcTimeout,
			Logger:                  bridge.hclog("raft-net"),
			MsgpackUseNewTimeFormat: true,
		}),
		contacts: make(map[raft.ServerID]PeerContact),
		said:     make(map[raft.ServerID]saidLast),
		stats:    newNodeStats(),
	}
}

// SetHeartbeatHandler declines raft's fast path for heartbeats, which would run beside the
// main thread and can elect two leaders of one term (raft#695).
func (t *peerTransport) SetHeartbeatHandler(func(raft.RPC)) {}

// AppendEntries sends entries or a heartbeat and notes the contact. If the entries are too large
// for a message it sends the first of them, and leaves only those in args, where raft reads what
// the peer has acknowledged.
func (t *peerTransport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if err := t.fit(args); err != nil {
		return err
	}
	if t.isRepeat(id, args, resp) {
		return nil
	}
	isHeartbeat, began := len(args.Entries) == 0 && args.PrevLogEntry == 0, time.Now()
	if isHeartbeat {
		t.dialer.noteAddress(id, target)
		t.open.begin(id, began)
	}
	err := t.NetworkTransport.AppendEntries(id, dialTarget(id, target), args, resp)
	if err == nil && isHeartbeat {
		t.trips.note(id, time.Since(began))
		t.open.answered(id)
	}
	if err == nil {
		err = t.confirmAhead(id, target, args, resp)
	}
	t.noteContact(id, args, resp, err)
	return err
}

// fit completes as many entries as a message holds and drops the others.
func (t *peerTransport) fit(args *raft.AppendEntriesRequest) error {
	size := 0
	for i, entry := range args.Entries {
		whole, err := t.complete(entry)
		if err != nil {
			return err
		}
		size += len(whole.Data) + entryOverheadBytes
		if i > 0 && size > maxMessageBytes {
			args.Entries = args.Entries[:i]
			break
		}
		args.Entries[i] = whole
	}
	// A follower of hashicorp/raft applies all that its log holds up to the commit index. What
	// comes behind this message may be the rest of another term there, and is not yet replaced.
	args.LeaderCommitIndex = min(args.LeaderCommitIndex, args.PrevLogEntry+uint64(len(args.Entries)))
	args.LeaderCommitIndex = t.onDisk(args.LeaderCommitIndex) // rule 2 in logqueue.go
	return nil
}

// isRepeat says whether the peer was told just that a moment ago, and what it answered.
func (t *peerTransport) isRepeat(id raft.ServerID, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) bool {
	if len(args.Entries) > 0 || args.PrevLogEntry == 0 { // a heartbeat has no previous entry
		return false
	}
	t.contactMu.Lock()
	defer t.contactMu.Unlock()
	last, ok := t.said[id]
	if !ok || last.term != args.Term || last.previous != args.PrevLogEntry || last.commit != args.LeaderCommitIndex || time.Since(last.at) > idleRepeat {
		return false
	}
	*resp = last.answer
	return true
}

// RequestVote asks a voter for its vote.
func (t *peerTransport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return t.NetworkTransport.RequestVote(id, dialTarget(id, target), args, resp)
}

// RequestPreVote asks a voter whether it would vote; raft uses pre-votes only with a
// transport that has this method.
func (t *peerTransport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	var err error
	ask := func() bool {
		err = t.sendPreVote(id, target, args, resp)
		return err == nil && resp.Granted
	}
	if !t.askInTurn(args, ask) {
		*resp = raft.RequestPreVoteResponse{Term: args.Term}
	}
	return err
}

// sendPreVote tries again at once, since each open connection may have broken after the last ping.
// raft would wait a whole election for each.
func (t *peerTransport) sendPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) (err error) {
	began := time.Now()
	for range pooledConnections + 1 {
		if err = t.NetworkTransport.RequestPreVote(id, dialTarget(id, target), args, resp); err == nil || time.Since(began) > preVoteRetryTime {
			break
		}
	}
	return err
}

// InstallSnapshot sends a peer that is behind the log a reference to a held checkpoint, or
// streams a checkpoint to it.
func (t *peerTransport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	err := t.install(id, target, args, resp, data)
	if err == nil && resp.Success {
		t.stats.installsSent.Add(1)
	}
	return err
}

func (t *peerTransport) install(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	held, ok := data.(*heldStream)
	if !ok {
		return t.NetworkTransport.InstallSnapshot(id, installTarget(id, target), args, resp, data)
	}
	if t.wishes.get(id) {
		err := t.NetworkTransport.InstallSnapshot(id, installTarget(id, target), args, resp, held)
		t.wishes.note(id, err, true)
		return err
	}
	reference, err := held.reference.encode()
	if err != nil {
		return err
	}
	instead := *args
	instead.Size = int64(len(reference))
	// raft itself waits longer and longer between attempts; a small state is there soon.
	until := time.Now().Add(fetchPatience)
	for {
		err = t.NetworkTransport.InstallSnapshot(id, installTarget(id, target), &instead, resp, bytes.NewReader(reference))
		if err == nil || !strings.Contains(err.Error(), errFetching.Error()) || time.Now().After(until) || t.isClosed(fetchPoll) {
			break
		}
	}
	t.wishes.note(id, err, false)
	return err
}

// isClosed waits for d and says whether the transport was closed by then.
func (t *peerTransport) isClosed(d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-t.stopping:
		return true
	case <-timer.C:
		return false
	}
}

// TimeoutNow asks a voter to stand for election at once.
func (t *peerTransport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return t.NetworkTransport.TimeoutNow(id, dialTarget(id, target), args, resp)
}

func (t *peerTransport) noteContact(id raft.ServerID, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse, err error) {
	t.contactMu.Lock()
	defer t.contactMu.Unlock()
	if err != nil {
		delete(t.said, id)
		return
	}
	if len(t.contacts) >= maxPeerContacts {
		clear(t.contacts)
		clear(t.said)
	}
	switch {
	case len(args.Entries) > 0 || !resp.Success:
		delete(t.said, id)
	case args.PrevLogEntry > 0:
		t.said[id] = saidLast{term: args.Term, previous: args.PrevLogEntry, commit: args.LeaderCommitIndex, answer: *resp, at: time.Now()}
	}
	prev := t.contacts[id]
	c := PeerContact{At: time.Now(), LastLogIndex: resp.LastLog, matched: prev.matched, matchedTerm: prev.matchedTerm}
	if prev.LastLogIndex > c.LastLogIndex && prev.At.Add(time.Second).After(c.At) {
		c.LastLogIndex = prev.LastLogIndex // answers on two connections may overtake each other
	}
	if upTo := args.PrevLogEntry + uint64(len(args.Entries)); resp.Success && upTo > 0 {
		c.matched, c.matchedTerm = upTo, args.Term
	}
	t.contacts[id] = c
}

func (t *peerTransport) contact(id raft.ServerID) PeerContact {
	t.contactMu.Lock()
	defer t.contactMu.Unlock()
	return t.contacts[id]
}
