package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"golang.org/x/net/netutil"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/gossip"
	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/internal/panics"
	"cadastre/query/meter"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxConnections bounds the port: one connection for each node and some operators.
	maxConnections = 512
	// maxConcurrentStreams bounds the calls of one connection. A node forwards one call for
	// each EPP command under way; the others queue in that node.
	maxConcurrentStreams = 2048
	// handshakeTimeout bounds what an unauthenticated caller can hold.
	handshakeTimeout = 5 * time.Second
	// minClientPing is how often a client may probe; Dial does it every keepaliveTime.
	minClientPing = keepaliveTime / 2
	// drainTimeout bounds how long a stopping server waits for calls under way.
	drainTimeout = 5 * time.Second
	// memberRecheckTimeout bounds the wait for the newest state before a node that the
	// local state does not know is refused.
	memberRecheckTimeout = time.Second
)

// ServerConfig says what a Server works with; everything but Hints is required.
type ServerConfig struct {
	NodeID      string
	Credentials *identity.Credentials
	Raft        Raft
	Store       *store.Store
	Forwarder   *Forwarder
	Peers       *Peers
	// Hints returns what gossip knows; nil without gossip.
	Hints func() []gossip.Hint
	// Removed is called, at most a few times, when this node was removed from the cluster.
	// It must return soon; the node then stops serving.
	Removed func(reason string)
	Log     *slog.Logger
	// Gossip holds this node's gossip keys; nil without gossip.
	Gossip *gossip.Gossip
	// Version is the program's, for people.
	Version string
	// ConsoleURL is where people reach the console, "" if this node does not know.
	ConsoleURL string
	// Tell adds what the node knows of itself to its status: disk, certificates, backups; nil: nothing.
	Tell func(*clusterpb.StatusResponse)
	// Drilled notes how a drill has ended. It may be nil.
	Drilled func(*clusterpb.RecordDrillRequest) error
	// Recorder has the figures of the last hour; nil: there are none.
	Recorder *health.Recorder
	// TellHealth adds what the node has found by itself to its health; nil: nothing.
	TellHealth func(*clusterpb.NodeHealth)
	// PublicCertificate returns what the node has from an ACME server. It may be nil.
	PublicCertificate func(*clusterpb.PublicCertificateRequest) (*clusterpb.PublicCertificateResponse, error)
	// AskNameServers asks the name servers of a zone from this node. It may be nil.
	AskNameServers func(context.Context, *clusterpb.AskNameServersRequest) (*clusterpb.AskNameServersResponse, error)
	// Activity returns what the node's EPP server remembers of a registrar; nil: nothing.
	Activity func(registry.RegistrarID) *clusterpb.RegistrarActivityResponse
	// MaxFeatureLevel is the highest that the program supports; 0 means that of registry.
	MaxFeatureLevel uint32
	// Seed says how this node gives its state to others; without a Holder it does not.
	Seed SeedConfig
	// Meter has the node's counts for the monthly reports; nil: it has none.
	Meter *meter.Meter
	// KeyReplicator keeps private keys of zones; nil: none are kept.
	KeyReplicator *KeyReplicator
	// Told learns where nodes are by an operator's word; nil: nobody asks it.
	Told *AddressOverrides
	// Probers has the node's prober, if there is one; nil: there is none.
	Probers *Probers
}

// Server offers the Peer and Admin services of one node.
type Server struct {
	nodeID     string
	creds      *identity.Credentials
	raft       Raft
	store      *store.Store
	forwarder  *Forwarder
	peers      *Peers
	hints      func() []gossip.Hint
	onRemoved  func(reason string)
	log        *slog.Logger
	gossip     *gossip.Gossip
	version    string
	tell       func(*clusterpb.StatusResponse)
	drilled    func(*clusterpb.RecordDrillRequest) error
	maxLevel   uint32
	gate       *gatekeeper
	calls      *callStats
	panics     *panics.Guard
	requested  *requestedKey
	replicator *KeyReplicator
	recorder   *health.Recorder
	tellHealth func(*clusterpb.NodeHealth)
	seeds      *seeder
	refused    *refusedClones
	told       *AddressOverrides
	probers    *Probers
	placement  *placement
	// checkpoints holds a place for each checkpoint being sent.
	checkpoints chan struct{}

	activity func(registry.RegistrarID) *clusterpb.RegistrarActivityResponse

	publicCertificate func(*clusterpb.PublicCertificateRequest) (*clusterpb.PublicCertificateResponse, error)
	askNameServers    func(context.Context, *clusterpb.AskNameServersRequest) (*clusterpb.AskNameServersResponse, error)
	meter             *meter.Meter

	consoleURL string
	// admin answers the calls of the Admin service; onAdminAction is told when one has changed a node.
	admin         clusterpb.AdminServer
	onAdminAction func()
	// removalCheck and leaderless are the times of watchRemoval.
	removalCheck, leaderless time.Duration
}

// NewServer returns a server that does not serve yet.
func NewServer(cfg ServerConfig) *Server {
	s := &Server{
		nodeID:      cfg.NodeID,
		placement:   &placement{},
		creds:       cfg.Credentials,
		raft:        cfg.Raft,
		store:       cfg.Store,
		forwarder:   cfg.Forwarder,
		peers:       cfg.Peers,
		probers:     cfg.Probers,
		hints:       cfg.Hints,
		onRemoved:   cfg.Removed,
		log:         cfg.Log,
		gossip:      cfg.Gossip,
		version:     cfg.Version,
		tell:        cfg.Tell,
		drilled:     cfg.Drilled,
		maxLevel:    cfg.MaxFeatureLevel,
		requested:   &requestedKey{},
		refused:     &refusedClones{},
		checkpoints: make(chan struct{}, maxCheckpoints),
		seeds:       newSeeder(cfg.Seed),
		activity:    cfg.Activity,

		publicCertificate: cfg.PublicCertificate,
		askNameServers:    cfg.AskNameServers,

		meter:        cfg.Meter,
		removalCheck: removalCheckInterval,
		leaderless:   leaderlessBeforeAsking,
		consoleURL:   cfg.ConsoleURL,
	}
	if s.replicator = cfg.KeyReplicator; s.replicator == nil {
		s.replicator = NewKeyReplicator(KeyReplicatorConfig{NodeID: cfg.NodeID, Store: cfg.Store, Peers: cfg.Peers, Log: cfg.Log})
	}
	if s.told = cfg.Told; s.told == nil {
		s.told = &AddressOverrides{}
	}
	s.recorder = cmp.Or(cfg.Recorder, &health.Recorder{})
	s.tellHealth = cfg.TellHealth
	s.admin, s.onAdminAction = &AdminService{Server: s}, func() {}
	if s.maxLevel == 0 {
		s.maxLevel = registry.MaxFeatureLevel
	}
	if s.tell == nil {
		s.tell = func(*clusterpb.StatusResponse) {}
	}
	if s.hints == nil {
		s.hints = func() []gossip.Hint { return nil }
	}
	s.gate = &gatekeeper{clusterID: cfg.Credentials.ClusterID(), methods: methodAccess(), isMember: s.isMember, isRevoked: s.isRevoked, staff: s.staff, personWith: s.personWith}
	s.gate.checkNode = cfg.Credentials.CheckNode
	s.calls = newCallStats(s.gate.methods)
	s.panics = panics.New(cfg.Log)
	return s
}

// SetAdmin replaces the Admin service, which at first has only the calls about the cluster itself.
// onAction is called whenever an operator has changed a node. Call it before Serve and LocalAdmin.
func (s *Server) SetAdmin(service clusterpb.AdminServer, onAction func()) {
	s.admin, s.onAdminAction = service, onAction
}

// Serve answers calls on the listener until ctx ends, then drains for a few seconds. It
// also watches whether this node is still a member.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	server := s.newGRPC()
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() error {
		err := server.Serve(netutil.LimitListener(listener, maxConnections))
		if err != nil && !errors.Is(err, grpc.ErrServerStopped) { // stopped before it began
			return fmt.Errorf("serve gRPC on %s: %w", listener.Addr(), err)
		}
		return nil
	})
	group.Go(func() error {
		<-groupCtx.Done()
		hard := time.AfterFunc(drainTimeout, server.Stop)
		defer hard.Stop()
		server.GracefulStop()
		return nil
	})
	group.Go(func() error {
		s.watchRemoval(groupCtx)
		return nil
	})
	return group.Wait()
}

// newGRPC registers the services; there is no reflection and no health service.
func (s *Server) newGRPC() *grpc.Server {
	server := grpc.NewServer(
		grpc.Creds(credentials.NewTLS(s.creds.PeerServerTLS(identity.AdmitKinds(identity.KindNode, identity.KindOperator, identity.KindRequester)))),
		grpc.ConnectionTimeout(handshakeTimeout),
		grpc.MaxConcurrentStreams(maxConcurrentStreams),
		grpc.MaxRecvMsgSize(maxRequestBytes),
		grpc.MaxSendMsgSize(MaxMessageBytes),
		grpc.MaxHeaderListSize(maxHeaderListBytes),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: keepaliveTime, Timeout: keepaliveTimeout}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: minClientPing, PermitWithoutStream: true}),
		grpc.WaitForHandlers(true),
		grpc.StaticStreamWindowSize(streamWindowBytes),
		grpc.StaticConnWindowSize(connWindowBytes),
		grpc.NumStreamWorkers(streamWorkers),
		grpc.UnaryInterceptor(s.unary),
		grpc.StreamInterceptor(s.stream),
	)
	clusterpb.RegisterPeerServer(server, &peerService{Server: s})
	clusterpb.RegisterAdminServer(server, s.admin)
	return server
}

func (s *Server) unary(ctx context.Context, req any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (resp any, err error) {
	began := time.Now()
	defer func() { s.calls.note(info.FullMethod, status.Code(err), began) }()
	answer := func() (err error) {
		defer s.panics.Catch(&err, "method", info.FullMethod)
		if ctx, err = s.gate.admit(ctx, info.FullMethod); err != nil {
			return err
		}
		if err = s.requireWithin(ctx, info.FullMethod, req); err != nil {
			return err
		}
		if calls.Of(info.FullMethod).ChecksAgain() {
			return s.whileAdmitted(ctx, info.FullMethod, func(ctx context.Context) (err error) {
				resp, err = s.withChangesApplied(ctx, req, handler)
				return err
			})
		}
		urgent, err := s.requireSecond(ctx, info.FullMethod, req)
		if err != nil {
			return err
		}
		if resp, err = s.withChangesApplied(ctx, req, handler); err != nil && urgent != 0 {
			s.endFailedUrgent(ctx, urgent, err)
		}
		return err
	}
	if err := answer(); err != nil {
		return nil, s.fail(info.FullMethod, err)
	}
	return resp, nil
}

func (s *Server) stream(srv any, ss grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) (err error) {
	began := time.Now()
	defer func() { s.calls.note(info.FullMethod, status.Code(err), began) }()
	answer := func() (err error) {
		defer s.panics.Catch(&err, "method", info.FullMethod)
		ctx, err := s.gate.admit(ss.Context(), info.FullMethod)
		if err != nil {
			return err
		}
		return s.whileAdmitted(ctx, info.FullMethod, func(ctx context.Context) error {
			return handler(srv, &admittedStream{ServerStream: ss, ctx: ctx, method: info.FullMethod, within: s.requireWithin})
		})
	}
	return s.fail(info.FullMethod, answer())
}

// fail logs what the caller is not told.
func (s *Server) fail(method string, err error) error {
	wire := StatusFromError(err)
	if status.Code(wire) == codes.Internal {
		s.log.Error("call failed", "method", method, "error", err)
	}
	return wire
}

// isMember looks into the local state and, if the node is not there, into the newest one:
// a node may have joined a moment ago.
func (s *Server) isMember(ctx context.Context, nodeID string) (bool, error) {
	known, err := s.knowsNode(nodeID)
	if known || err != nil {
		return known, err
	}
	leaderID, _ := s.raft.Leader()
	ctx, cancel := s.peers.withTimeout(ctx, memberRecheckTimeout, leaderID)
	defer cancel()
	if err := s.forwarder.Linearizable(ctx); err != nil {
		return false, &registry.Error{Code: registry.CodeUnavailable, Field: "node", Value: nodeID,
			Reason: "whether the node is a member cannot be told without a leader", Err: err}
	}
	if err := s.checkNonMember(ctx); err != nil {
		return false, err
	}
	return s.knowsNode(nodeID)
}

func (s *Server) knowsNode(nodeID string) (known bool, err error) {
	err = s.store.View(func(tx *store.ReadTx) error {
		_, known = tx.Node(nodeID)
		return nil
	})
	return known, err
}

// StateAddresses returns an address lookup for NewPeers: the state's word, else gossip's.
// hints may be nil.
func StateAddresses(st *store.Store, hints func() []gossip.Hint) func(nodeID string) (string, bool) {
	return func(nodeID string) (string, bool) {
		var address string
		err := st.View(func(tx *store.ReadTx) error {
			if node, ok := tx.Node(nodeID); ok {
				address = node.GRPCAddress
			}
			return nil
		})
		if err == nil && address != "" {
			return address, true
		}
		if hints == nil {
			return "", false
		}
		for _, h := range hints() {
			if h.NodeID == nodeID && h.GRPCAddress != "" {
				return h.GRPCAddress, true
			}
		}
		return "", false
	}
}

func checkHostPort(field, address string) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" || port == "" {
		return &registry.Error{Code: registry.CodeParameterSyntax, Field: field, Value: address,
			Reason: "want host:port", Err: err}
	}
	return nil
}
