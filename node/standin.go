package node

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/admin"
	"cadastre/admin/rehearsal"
	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/epp"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/standin"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
)

// unrehearsedParts are the parts of the metrics that describe a running node, or what it sends. A
// rehearsal collects all other parts. If one of the collected parts needs more than the store,
// every rehearsal reports CadastreMetricsIncomplete.
var unrehearsedParts = []string{"raft", "certificates", "storage", "backup", "work", "seed", "grpc", "panics", "escrow", "mail"}

// standIn is a node that has only a rehearsal's copy of the state. It has no ports, no certificate and
// no addresses of other nodes.
type standIn struct {
	node     *node
	metrics  *prometheus.Registry
	forecast health.Forecast
}

// NewStandIn returns the node that answers for the copy of a rehearsal.
func NewStandIn(c rehearsal.Copy) rehearsal.Node {
	n := &node{
		cfg: &Config{NodeID: standin.Node}, store: c.Store, logger: slog.New(slog.DiscardHandler),
		creds: &identity.Credentials{}, bootEpoch: uint64(time.Now().UnixNano()),
	}
	s := &standIn{node: n, metrics: prometheus.NewRegistry()}
	log := &standInLog{rehearsed: c, levels: sync.OnceValues(fsm.NewLevels)}
	n.peers = cluster.NewPeers(n.creds, func(string) (string, bool) { return "", false })
	n.forwarder = cluster.NewForwarder(cluster.ForwarderConfig{
		NodeID: standin.Node, BootEpoch: n.bootEpoch, Raft: log, Peers: n.peers, Store: n.store,
	})
	n.replicator = cluster.NewKeyReplicator(cluster.KeyReplicatorConfig{
		NodeID: standin.Node, Store: n.store, Keys: c.Keys, Peers: n.peers, Log: n.logger,
	})
	n.server = cluster.NewServer(cluster.ServerConfig{
		NodeID: standin.Node, Credentials: n.creds, Raft: log, Store: n.store, Forwarder: n.forwarder, Peers: n.peers,
		KeyReplicator: n.replicator, Log: n.logger,
	})
	service := admin.New(n.server, admin.Config{
		NodeID: standin.Node, Raft: log, Store: n.store, Forwarder: n.forwarder, Peers: n.peers, KeyReplicator: n.replicator,
		Recorder: &n.recorder, Exchange: n.houseOrder, Log: n.logger,
	})
	n.server.SetAdmin(&standInService{Service: service, openEPP: sync.OnceValue(s.openEPP)}, func() {})
	collector := newNodeCollector(n)
	collector.skipped = unrehearsedParts
	collector.now = s.machineTime
	s.metrics.MustRegister(collector)
	return s
}

// openEPP makes the server for the orders of the house registrar. It has no prober.
func (s *standIn) openEPP() (err error) {
	n := s.node
	n.desk, err = epp.NewWithoutPort(epp.Config{
		ServerID: eppServerID(standin.Node), NodeID: standin.Node, BootEpoch: n.bootEpoch,
		Proposer: n.forwarder, Reader: n.forwarder, Viewer: n.store, Logger: n.logger, Now: s.machineTime,
	})
	return err
}

// machineTime returns what the machines' clocks would show at the moment that the rehearsal has
// reached.
func (s *standIn) machineTime() (now time.Time) {
	_ = s.node.store.View(func(tx *store.ReadTx) error { // a failing store ends the rehearsal
		now = tx.LeaderNow()
		return nil
	})
	return now
}

// Admin implements rehearsal.Node.
func (s *standIn) Admin() clusterpb.AdminClient {
	return s.node.server.LocalAdmin(cluster.LocalCaller{Name: standin.Operator, ReadsLocally: true})
}

// Findings implements rehearsal.Node.
func (s *standIn) Findings(ctx context.Context) (findings []health.Finding, err error) {
	zones, err := s.Admin().ZoneStatus(ctx, &clusterpb.ZoneStatusRequest{})
	if err != nil {
		return nil, fmt.Errorf("read the status of the zones: %w", err)
	}
	metrics, err := s.metrics.Gather()
	if err != nil {
		return nil, fmt.Errorf("collect the metrics: %w", err)
	}
	err = s.node.store.View(func(tx *store.ReadTx) error {
		findings = s.forecast.Findings(tx.LeaderNow(), tx.Now(), zones.GetZones(), metrics)
		return nil
	})
	return findings, err
}

// standInService is the Admin service of a stand-in.
type standInService struct {
	*admin.Service
	openEPP func() error
}

// Members is refused, because a rehearsal has no nodes to ask.
func (*standInService) Members(context.Context, *clusterpb.MembersRequest) (*clusterpb.MembersResponse, error) {
	return nil, cluster.Refuse(registry.CodeUnimplementedOption, "", "", "this command asks the nodes, and a rehearsal has none")
}

// Overview is refused, because a rehearsal has no nodes to ask.
func (s *standInService) Overview(ctx context.Context, _ *clusterpb.OverviewRequest) (*clusterpb.OverviewResponse, error) {
	_, err := s.Members(ctx, &clusterpb.MembersRequest{})
	return nil, err
}

// HouseOrder creates the EPP server when it is first needed, because creating it takes as long as a
// login.
func (s *standInService) HouseOrder(ctx context.Context, req *clusterpb.HouseOrderRequest) (*clusterpb.HouseOrderResponse, error) {
	if err := s.openEPP(); err != nil {
		return nil, err
	}
	return s.Service.HouseOrder(ctx, req)
}

// standInLog takes the place of Raft in a rehearsal. It acts as a leader that applies each command
// at once.
type standInLog struct {
	// Raft is nil. The methods that standInLog does not override are used only by commands that
	// operate a cluster, which a rehearsal's script cannot contain.
	cluster.Raft
	rehearsed rehearsal.Copy
	levels    func() (*fsm.Levels, error)
}

func (*standInLog) Leader() (id, address string) { return standin.Node, "" }
func (*standInLog) IsLeader() bool               { return true }
func (*standInLog) Status() (raftnode.Status, error) {
	return raftnode.Status{LeaderID: standin.Node}, nil
}
func (*standInLog) Servers() ([]raftnode.Server, error)       { return nil, nil }
func (*standInLog) AppliedIndex() uint64                      { return 0 }
func (*standInLog) WaitApplied(context.Context, uint64) error { return nil }

func (l *standInLog) Propose(_ context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	result, err := l.rehearsed.Commit(command)
	if err != nil { // with a code, so that the forwarder does not try again
		return nil, &registry.Error{Code: registry.CodeConflict, Reason: "the rehearsal has ended", Err: err}
	}
	return result, nil
}

func (l *standInLog) CheckLevel(command *fsmpb.Command) error {
	levels, err := l.levels()
	if err != nil {
		return err
	}
	return l.rehearsed.Store.View(func(tx *store.ReadTx) error { return levels.CheckLevel(command, tx.FeatureLevel()) })
}
