package admin

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/escrow"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shares"
	"cadastre/outbox/webhook"
	"cadastre/query/ledger"
	"cadastre/registry"
	"cadastre/store"
)

// Config holds the parts of a node that the service uses. Where the cluster's server has the same
// part, both must use the same instance.
type Config struct {
	NodeID    string
	Raft      cluster.Raft
	Store     *store.Store
	Forwarder *cluster.Forwarder
	Peers     *cluster.Peers
	Probers   *cluster.Probers
	// KeyReplicator keeps the private keys of zones.
	KeyReplicator *cluster.KeyReplicator
	// Recorder has this node's statistics and events of the last hour.
	Recorder *health.Recorder
	// Secondaries returns what the name server knows of its secondaries; nil without a name server.
	Secondaries func() []*clusterpb.ZoneSecondary
	Escrow      EscrowConfig
	Reports     ReportConfig
	// TestMail sends a test mail and returns what accepted the mail for delivery. It is nil on a
	// node that sends no mail.
	TestMail func(ctx context.Context, address, language string) (via string, err error)
	// Exchange answers an EPP frame that a member of staff sends for the house registrar. The
	// returned Result is nil unless the frame asked for a change.
	Exchange func(ctx context.Context, house registry.RegistrarID, staff string, order *clusterpb.HouseOrderRequest) ([]byte, *fsmpb.Result)
	// WebhookKey is the key from the node's key file for webhooks, if the node has such a file.
	WebhookKey webhook.Key
	// Ledger holds the node's sums of the ledger. If it is nil, the service keeps its own sums.
	Ledger *ledger.Ledger
	Log    *slog.Logger
}

// Service implements the whole Admin gRPC service. It answers the calls about registry data itself,
// and the embedded cluster.AdminService answers the calls about the cluster.
type Service struct {
	*cluster.AdminService

	nodeID      string
	raft        cluster.Raft
	store       *store.Store
	forwarder   *cluster.Forwarder
	peers       *cluster.Peers
	probers     *cluster.Probers
	replicator  *cluster.KeyReplicator
	recorder    *health.Recorder
	secondaries func() []*clusterpb.ZoneSecondary
	escrow      EscrowConfig
	reports     ReportConfig
	testMail    func(ctx context.Context, address, language string) (string, error)
	exchange    func(ctx context.Context, house registry.RegistrarID, staff string, order *clusterpb.HouseOrderRequest) ([]byte, *fsmpb.Result)
	log         *slog.Logger
	surveys     *surveys
	webhookKey  webhook.Key
	isStopping  atomic.Bool
	// ledger is read only when somebody asks for the revenue.
	ledger *ledger.Ledger
	// depositCache is for the differential deposits that operators ask for.
	depositCache escrow.Cache

	// Semaphores that bound how many of the long calls run at once.
	zoneExports, deposits, reporting, checks, tableExports chan struct{}
	lists, eventWaiters                                    *shares.Places[registry.RegistrarID]
}

// New returns the Admin service for a server. The server uses the service once the service has been
// passed to SetAdmin.
func New(server *cluster.Server, cfg Config) *Service {
	return &Service{
		AdminService: &cluster.AdminService{Server: server},
		nodeID:       cfg.NodeID,
		raft:         cfg.Raft,
		store:        cfg.Store,
		forwarder:    cfg.Forwarder,
		peers:        cfg.Peers,
		probers:      cmp.Or(cfg.Probers, &cluster.Probers{NodeID: cfg.NodeID, Store: cfg.Store, Peers: cfg.Peers}),
		replicator:   cfg.KeyReplicator,
		recorder:     cfg.Recorder,
		secondaries:  cfg.Secondaries,
		escrow:       cfg.Escrow,
		reports:      cfg.Reports,
		testMail:     cfg.TestMail,
		exchange:     cfg.Exchange,
		log:          cfg.Log,
		surveys:      newSurveys(),
		webhookKey:   cfg.WebhookKey,
		ledger:       cmp.Or(cfg.Ledger, &ledger.Ledger{}),
		eventWaiters: shares.New[registry.RegistrarID](maxEventWaiters, maxEventWaitersOfRegistrar, maxEventWaiters),
		zoneExports:  make(chan struct{}, maxZoneExports),
		lists:        shares.New[registry.RegistrarID](maxLists, maxListsOfRegistrar, maxLists),
		deposits:     make(chan struct{}, maxDeposits),
		reporting:    make(chan struct{}, maxReports),
		checks:       make(chan struct{}, maxChecks),
		tableExports: make(chan struct{}, maxTableExports),
	}
}

// InvalidateSurvey makes the next Overview ask the nodes again.
func (s *Service) InvalidateSurvey() { s.surveys.outdate() }
