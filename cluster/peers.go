package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxPeerConns bounds the cache of connections, one for each other node. A cluster of
	// more nodes still works, with the least recently used connection closed.
	maxPeerConns = 256
	// connectTimeout is how long a call waits for a connection, beside the time for the link.
	connectTimeout = time.Second
	// reachTimeout bounds a node's attempt to connect to another by Raft and then here.
	reachTimeout = 8 * time.Second
	// MaxMessageBytes is above the largest result; what streams stays far
	// below it.
	MaxMessageBytes = 1 << 20
	// maxRequestBytes is what the log takes in one command. A bank statement and an IDN table each come in one request.
	maxRequestBytes = 8 << 20
	// maxHeaderListBytes bounds the metadata of a call; there is next to none.
	maxHeaderListBytes = 16 << 10
	// A silent connection is probed after keepaliveTime and given up keepaliveTimeout later;
	// gRPC does not allow a client to probe more often than every 10 s. It also makes keepaliveTimeout the
	// socket's TCP_USER_TIMEOUT, so packet loss for that long ends a busy connection too. Failover does not
	// wait for it: Raft has its own connections, and forwarded calls have their own timeouts.
	keepaliveTime    = 10 * time.Second
	keepaliveTimeout = 10 * time.Second
	// redialPause is the time after a failed connection in which no other is tried: hundreds of
	// calls a second would each make one. It is short beside an election.
	redialPause = 50 * time.Millisecond
)

// notConnectedError says that a call was not sent, so nothing was done.
type notConnectedError struct {
	nodeID  string
	address string
	reason  string
}

func (e *notConnectedError) Error() string {
	return fmt.Sprintf("connect to node %q at %q: %s", e.nodeID, e.address, e.reason)
}

// Peers calls the other nodes of the cluster. It keeps one connection to each.
type Peers struct {
	creds   *identity.Credentials
	address func(nodeID string) (string, bool)
	// HeardAt returns another address at which a node may be, "" if none is known; nil: never. It is tried when nobody is at
	// the first. Set it before the first call.
	HeardAt func(nodeID string) string

	links linkTimes

	mu     sync.Mutex
	conns  map[string]*peerConn
	closed bool
}

// peerConn is a connection that all calls to a node share.
type peerConn struct {
	conn    *grpc.ClientConn
	trouble *dialFailure
	address string
	usedAt  time.Time
	// failure is why the connection was given up, at failedAt; nil while it may be used.
	failure error
	// failedAt is taken over by the next connection, so that the node counts as unreached while that is being made.
	failedAt time.Time
}

// NewPeers returns the clients of the other nodes. address finds a node's gRPC address; it
// is asked whenever a new connection is needed.
func NewPeers(creds *identity.Credentials, address func(nodeID string) (string, bool)) *Peers {
	return &Peers{creds: creds, address: address, conns: map[string]*peerConn{}}
}

// Close closes all connections; calls under way fail.
func (p *Peers) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	var errs []error
	for id, c := range p.conns {
		if c.failure == nil {
			errs = append(errs, c.conn.Close())
		}
		delete(p.conns, id)
	}
	return errors.Join(errs...)
}

// Dial returns a lazy connection to the node of the id, or to any node of the cluster if
// it is empty, for the Peer service (node credentials) or the Admin service (operator's).
func Dial(creds *identity.Credentials, nodeID, address string) (*grpc.ClientConn, error) {
	return dialNoting(creds, nodeID, address, &dialFailure{})
}

// dialNoting is Dial that notes why it fails.
func dialNoting(creds *identity.Credentials, nodeID, address string, trouble *dialFailure) (*grpc.ClientConn, error) {
	conn, err := grpc.NewClient("passthrough:///"+address,
		grpc.WithTransportCredentials(&recordingCredentials{credentials.NewTLS(creds.PeerClientTLS(nodeID)), trouble}),
		grpc.WithContextDialer(func(ctx context.Context, addr string) (net.Conn, error) {
			began := time.Now()
			conn, err := (&net.Dialer{Timeout: tcpTimeout}).DialContext(ctx, "tcp", addr)
			if trouble.answered != nil && (err == nil || errors.Is(err, syscall.ECONNREFUSED)) {
				trouble.answered(time.Since(began))
			}
			trouble.record(err)
			return conn, err
		}),
		grpc.WithNoProxy(),
		grpc.WithDisableServiceConfig(),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: DialTimeout,
		}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(MaxMessageBytes), grpc.MaxCallSendMsgSize(maxRequestBytes)),
		grpc.WithUnaryInterceptor(callInParts),
		grpc.WithStreamInterceptor(streamInParts),
		grpc.WithMaxHeaderListSize(maxHeaderListBytes),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: keepaliveTime, Timeout: keepaliveTimeout}),
	)
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", address, err)
	}
	return conn, nil
}

// Client returns a client over a connection that is up, or a *notConnectedError. A caller that
// gives up leaves a connection that is still being made to the others, who wait for it too.
func (p *Peers) Client(ctx context.Context, nodeID string) (clusterpb.PeerClient, error) {
	c, err := p.cached(nodeID)
	if err != nil {
		return nil, err
	}
	if err := awaitReady(ctx, c.conn, func() time.Duration { return p.Timeout(connectTimeout, nodeID) }); err != nil {
		reason := c.trouble.reason(err.Error())
		if own := p.creds.Expired(time.Now()); own != "" {
			reason = own
		}
		failure := error(&notConnectedError{nodeID: nodeID, address: c.address, reason: reason})
		if ctx.Err() == nil {
			// The address may have changed, and gRPC's own back-off must not outlast an election.
			failure = p.giveUp(c, failure)
		}
		return nil, failure
	}
	if err := p.creds.CheckServer(*c.trouble.handshake.Load()); err != nil {
		return nil, p.giveUp(c, &notConnectedError{nodeID: nodeID, address: c.address, reason: err.Error()})
	}
	return clusterpb.NewPeerClient(c.conn), nil
}

// detach takes the connection to a node out of the cache, and leaves closing it to the caller. It
// returns nil if there is none to be had.
func (p *Peers) detach(ctx context.Context, nodeID string) *grpc.ClientConn {
	if _, err := p.Client(ctx, nodeID); err != nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	c, ok := p.conns[nodeID]
	if !ok {
		return nil
	}
	delete(p.conns, nodeID)
	return c.conn
}

func (p *Peers) cached(nodeID string) (*peerConn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, errStopping()
	}
	failedAddress := ""
	var failedAt time.Time
	if c, ok := p.conns[nodeID]; ok {
		if c.failure == nil {
			c.usedAt = time.Now()
			return c, nil
		}
		if time.Since(c.failedAt) < redialPause {
			return nil, c.failure
		}
		delete(p.conns, nodeID)
		failedAddress = c.address
		failedAt = c.failedAt
	}
	address, ok := p.address(nodeID)
	if ok && address == failedAddress && p.HeardAt != nil {
		address = cmp.Or(p.HeardAt(nodeID), address)
	}
	if !ok || address == "" {
		return nil, &notConnectedError{nodeID: nodeID, reason: "its address is not known here"}
	}
	trouble := &dialFailure{answered: func(took time.Duration) { p.links.note(nodeID, took) }}
	conn, err := dialNoting(p.creds, nodeID, address, trouble)
	if err != nil {
		return nil, &notConnectedError{nodeID: nodeID, address: address, reason: err.Error()}
	}
	p.makeRoom()
	c := &peerConn{conn: conn, trouble: trouble, address: address, usedAt: time.Now(), failedAt: failedAt}
	p.conns[nodeID] = c
	return c, nil
}

// makeRoom closes the least recently used connection if the cache is full. It runs under mu.
func (p *Peers) makeRoom() {
	if len(p.conns) < maxPeerConns {
		return
	}
	oldestID := ""
	for id, c := range p.conns {
		if oldestID == "" || c.usedAt.Before(p.conns[oldestID].usedAt) {
			oldestID = id
		}
	}
	_ = p.conns[oldestID].conn.Close() // only ever reports that it is closed already
	delete(p.conns, oldestID)
}

// giveUp closes a connection that has failed, and returns why: the first failure counts.
func (p *Peers) giveUp(c *peerConn, failure error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.failure == nil {
		c.failure, c.failedAt = failure, time.Now()
		_ = c.conn.Close() // only ever reports that it is closed already
	}
	return c.failure
}

// unreachedFor is how long a failed connection says something of the present.
const unreachedFor = 30 * time.Second

// unreached returns the nodes to which the last connection failed, by id.
func (p *Peers) unreached() (ids []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, c := range p.conns {
		if time.Since(c.failedAt) < unreachedFor && c.conn.GetState() != connectivity.Ready {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// awaitReady waits for the connection. Waiting apart from the call tells "not sent" from "sent, and
// then lost". The timeout is asked for again when it has passed: the link was measured meanwhile.
func awaitReady(ctx context.Context, conn *grpc.ClientConn, timeout func() time.Duration) error {
	if conn.GetState() == connectivity.Ready {
		return nil
	}
	began := time.Now()
	for {
		state := conn.GetState()
		switch state {
		case connectivity.Ready:
			return nil
		case connectivity.TransientFailure, connectivity.Shutdown:
			return fmt.Errorf("the connection is in state %s", state)
		case connectivity.Idle:
			conn.Connect()
		}
		left := timeout() - time.Since(began)
		if left <= 0 {
			return context.DeadlineExceeded
		}
		waiting, stop := context.WithTimeout(ctx, min(left, connectTimeout))
		conn.WaitForStateChange(waiting, state)
		stop()
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// Propose asks node nodeID, the leader, to commit commands, and returns an outcome for each.
func (p *Peers) Propose(ctx context.Context, nodeID string, commands []*fsmpb.Command) ([]outcomeOf, error) {
	client, err := p.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	resp, err := client.Propose(ctx, &clusterpb.ProposeRequest{Commands: commands})
	if err != nil {
		return nil, clusterpb.ErrorFromStatus(err)
	}
	if len(resp.GetOutcomes()) != len(commands) {
		return nil, &registry.Error{Code: registry.CodeOutcomeUnknown,
			Reason: fmt.Sprintf("node %q answered %d of %d commands", nodeID, len(resp.GetOutcomes()), len(commands))}
	}
	outcomes := make([]outcomeOf, len(commands))
	for i, o := range resp.GetOutcomes() {
		outcomes[i] = outcomeFromProto(o)
	}
	return outcomes, nil
}

// ReadIndex asks node nodeID, the leader, for a read index. ownTerm must have been read after the
// reads began; 0 tells the leader nothing.
func (p *Peers) ReadIndex(ctx context.Context, nodeID string, ownTerm uint64) (uint64, error) {
	client, err := p.Client(ctx, nodeID)
	if err != nil {
		return 0, err
	}
	resp, err := client.ReadIndex(ctx, &clusterpb.ReadIndexRequest{CallerTerm: ownTerm})
	if err != nil {
		return 0, clusterpb.ErrorFromStatus(err)
	}
	return resp.Index, nil
}

// ConfirmTerm asks node nodeID, a voter, whether it follows leaderID in the term; nil means
// that it does.
func (p *Peers) ConfirmTerm(ctx context.Context, nodeID, leaderID string, term uint64) error {
	client, err := p.Client(ctx, nodeID)
	if err != nil {
		return err
	}
	_, err = client.ConfirmTerm(ctx, &clusterpb.ConfirmTermRequest{LeaderId: leaderID, Term: term})
	return clusterpb.ErrorFromStatus(err)
}

// Status asks node nodeID how far it is.
func (p *Peers) Status(ctx context.Context, nodeID string) (*clusterpb.StatusResponse, error) {
	return p.statusAbout(ctx, nodeID, "")
}

// statusAbout asks besides whether its state has another node.
func (p *Peers) statusAbout(ctx context.Context, nodeID, aboutNode string) (*clusterpb.StatusResponse, error) {
	client, err := p.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	resp, err := client.Status(ctx, &clusterpb.StatusRequest{AboutNode: aboutNode})
	return resp, clusterpb.ErrorFromStatus(err)
}

// addMember, removeMember and transferLeader are the calls by the same names of the Peer
// service.

func (p *Peers) addMember(ctx context.Context, leaderID, nodeID string) error {
	client, err := p.Client(ctx, leaderID)
	if err != nil {
		return err
	}
	_, err = client.AddMember(ctx, &clusterpb.AddMemberRequest{NodeId: nodeID})
	return clusterpb.ErrorFromStatus(err)
}

func (p *Peers) removeMember(ctx context.Context, leaderID string, req *clusterpb.RemoveMemberRequest) (*clusterpb.RemoveMemberResponse, error) {
	client, err := p.Client(ctx, leaderID)
	if err != nil {
		return nil, err
	}
	resp, err := client.RemoveMember(ctx, req)
	return resp, clusterpb.ErrorFromStatus(err)
}

func (p *Peers) transferLeader(ctx context.Context, leaderID, toID string) error {
	client, err := p.Client(ctx, leaderID)
	if err != nil {
		return err
	}
	_, err = client.TransferLeader(ctx, &clusterpb.TransferLeaderRequest{ToNodeId: toID})
	return clusterpb.ErrorFromStatus(err)
}

func (p *Peers) changeRole(ctx context.Context, leaderID string, req *clusterpb.ChangeRoleRequest) (*clusterpb.ChangeRoleResponse, error) {
	client, err := p.Client(ctx, leaderID)
	if err != nil {
		return nil, err
	}
	resp, err := client.ChangeRole(ctx, req)
	return resp, clusterpb.ErrorFromStatus(err)
}

func (p *Peers) announce(ctx context.Context, leaderID string, req *clusterpb.AnnounceRequest) error {
	client, err := p.Client(ctx, leaderID)
	if err != nil {
		return err
	}
	_, err = client.Announce(ctx, req)
	return clusterpb.ErrorFromStatus(err)
}

// reach has a node try this one's addresses, and returns why it does not find it there.
func (p *Peers) reach(ctx context.Context, nodeID string, at *clusterpb.AnnounceRequest) (problem string, err error) {
	ctx, cancel := p.withTimeout(ctx, reachTimeout, nodeID)
	defer cancel()
	client, err := p.Client(ctx, nodeID)
	if err != nil {
		return "", err
	}
	resp, err := client.Reach(ctx, &clusterpb.ReachRequest{RaftAddress: at.GetRaftAddress(), GrpcAddress: at.GetGrpcAddress()})
	return resp.GetProblem(), err
}

func (p *Peers) changeGossipKey(ctx context.Context, nodeID string, req *clusterpb.ChangeGossipKeyRequest) (*clusterpb.ChangeGossipKeyResponse, error) {
	client, err := p.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	resp, err := client.ChangeGossipKey(ctx, req)
	return resp, clusterpb.ErrorFromStatus(err)
}

func (p *Peers) gossipKeys(ctx context.Context, nodeID string) ([][]byte, error) {
	client, err := p.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	resp, err := client.GossipKeys(ctx, &clusterpb.GossipKeysRequest{})
	return resp.GetKeys(), clusterpb.ErrorFromStatus(err)
}
