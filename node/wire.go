package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"cadastre/api"
	"cadastre/cluster"
	"cadastre/cluster/acme"
	"cadastre/cluster/gossip"
	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/cluster/turns"
	"cadastre/console"
	"cadastre/console/portal"
	"cadastre/dnsedge"
	"cadastre/epp"
	"cadastre/epp/sandbox"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/logqueue"
	"cadastre/internal/panics"
	"cadastre/internal/places"
	"cadastre/internal/webserver"
	"cadastre/outbox/mail"
	"cadastre/outbox/webhook"
	"cadastre/query/ledger"
	"cadastre/query/meter"
	"cadastre/raftnode"
	"cadastre/rdap"
	"cadastre/store"
	"cadastre/whois"
	"cadastre/zone/keystore"
	"cadastre/zone/probe"
	"cadastre/zone/publisher"
)

// openingTimeout is how long a start may take to notice that the node is to stop.
const openingTimeout = 3 * time.Second

// node is one running node: everything that Run builds, in the order in which it is
// built.
type node struct {
	cfg         *Config
	logger      *slog.Logger
	logQueue    *logqueue.Queue // nil if the log is written directly
	level       slog.LevelVar
	hangups     chan os.Signal // SIGHUP: read the configuration again; caught from the begin, because it would end the process
	bootEpoch   uint64
	startedAt   time.Time
	creds       *identity.Credentials
	store       *store.Store
	raft        *raftnode.Node
	peers       *cluster.Peers
	told        cluster.AddressOverrides
	fetcher     *cluster.Fetcher
	server      *cluster.Server
	gossip      *gossip.Gossip // nil if switched off
	forwarder   *cluster.Forwarder
	probers     *cluster.Probers
	delegations epp.DelegationCounts
	notices     *probe.Notices
	follower    *probe.Follower // nil without a prober
	prober      *probe.Prober   // nil: this node asks nothing
	grpc        net.Listener
	// keys are the private halves of the zones' keys on this node; alarms say which zones it cannot publish, keyAlarms what is
	// wrong with their keys.
	keys       *keystore.Keys
	token      *keystore.Token // nil: none
	replicator *cluster.KeyReplicator
	alarms     publisher.Alarms
	keyAlarms  publisher.Alarms
	webhooks   webhook.Config
	// alwaysSends is set if the node has a job of the outbox that needs nothing in the state.
	alwaysSends atomic.Bool
	// meter counts what the edges answer.
	meter *meter.Meter
	// panics guards the leader's loops, and the preparation of searches.
	panics *panics.Guard
	// Edges are nil if switched off.
	epp     *epp.Server
	whois   *whois.Server
	rdap    *rdap.Server
	dns     *dnsedge.Server
	metrics net.Listener
	console *console.Server
	// The ports are open from the start on. Routers pass them the connections of shared listeners.
	rdapPort, consolePort, consoleCertPort webserver.Port
	listeners                              []net.Listener
	routers                                []*webserver.Router
	unrouted                               *places.Pool
	webRoom                                *places.Room
	// acme is nil if it is switched off.
	acme *acme.Manager
	// portal is nil if it is switched off.
	portal     *portal.Server
	portalPort webserver.Port
	// api is nil if it is switched off.
	api     *api.Server
	apiPort webserver.Port
	// desk takes the commands of registrars' people; tests, nil if there are none, use the TLS of EPP.
	desk   *epp.Server
	tests  *sandbox.Supervisor
	eppTLS *tls.Config
	// published wakes the DNS edge; it lives as long as the node.
	published *raftnode.Subscription

	// fatal carries the first error after which the node needs a restart, and failedWith keeps it.
	fatal      chan error
	failedWith atomic.Pointer[error]
	// isExiting and isDrained tell failed nodes not to count on this one's name server.
	isExiting, isDrained atomic.Bool
	exits                exitLog
	leaderProgress       leaderProgress
	// removed carries the reason if this node was removed from its cluster.
	removed chan string
	// removal is set when the node stops for that reason.
	removal error
	// certificates are those that services have beside the node's.
	certificates []*certificateFiles
	// backups is nil unless the node saves some by itself.
	backups *backups
	// offsite is nil unless the node has a destination for backups.
	offsite *offsiteBackups
	// reloaded is the configuration as of the last reload, nil before the first.
	reloaded atomic.Pointer[Config]
	// turns orders the heavy local work of the voters.
	turns turns.Queue
	// rehearsals run on copies of the state.
	rehearsals rehearsals
	// ledger has the sums that the console and the Admin service share.
	ledger ledger.Ledger
	// mailer is nil unless the node sends mail.
	mailer        *mail.Mailer
	mailTransport mail.Switch
	// recorder has the figures and events of the last hour.
	recorder health.Recorder
	// watch finds problems in the metrics.
	watch health.Watch
	// mailProgress is nil unless the node mails findings.
	mailProgress atomic.Pointer[mail.Progress]
	heartbeat    heartbeat
	// beforeCommand is fsm.Machine.Before.
	beforeCommand func(*fsmpb.Command)
	// isTakingOver is set during a restore or a recovery.
	isTakingOver bool
	// erasures are those that a restore or a recovery repeats.
	erasures erasureLists
	// restoreTerms is zero except in a restore.
	restoreTerms restoreTerms
	// fenced is set once the state is known to be wrong.
	fenced atomic.Bool
	// tickMeter tells the ticker what its ticks cost, and whether registrars wait behind them.
	tickMeter publisher.TickMeter
}

func (n *node) newMachine() *fsm.Machine {
	machine := fsm.New(n.store)
	machine.Before, machine.After = n.beforeCommand, n.recorder.Applied
	n.tickMeter.Watch(machine)
	return machine
}

// Run builds a node, runs it until ctx ends and stops it in order. before is nil but in tests, which plant faults with it.
func Run(ctx context.Context, cfg *Config, log io.Writer, before func(*fsmpb.Command)) error {
	level, err := cfg.Log.level()
	if err != nil {
		return err
	}
	n := &node{
		cfg: cfg, bootEpoch: uint64(time.Now().UnixNano()), startedAt: time.Now(), beforeCommand: before,
		fatal: make(chan error, 1), removed: make(chan string, 1), hangups: make(chan os.Signal, 1),
		ledger: ledger.Ledger{File: cfg.ledgerSumsFile()}, heartbeat: heartbeat{newURL: make(chan struct{}, 1)},
	}
	signal.Notify(n.hangups, syscall.SIGHUP)
	defer signal.Stop(n.hangups)
	n.logQueue, _ = log.(*logqueue.Queue)
	n.level.Set(level)
	// After a final error parts are left running, and the line that says why the node ends is to be its last.
	defer n.level.Set(slog.LevelError + 1)
	n.logger = newLoggerAt(&n.level, &cfg.Log, log).With("node", cfg.NodeID)
	n.panics = panics.New(n.logger)
	if err := n.loadIdentity(); err != nil {
		return err
	}
	if err := cfg.checkOwnPorts(); err != nil {
		return err
	}
	unlock, err := lockDataDir(cfg)
	if err != nil {
		return err
	}
	defer unlock()
	n.openExits()
	isOpen, err := n.open(ctx)
	if isOpen {
		err = n.run(ctx)
	}
	n.exits.record(cmp.Or(err, n.removal))
	return err
}

// open opens the state and all parts. A node that is told to stop meanwhile does not finish that, which can take minutes with a long
// log or a slow disk: nothing is served yet, and whatever a start has begun may be cut off as by a crash.
func (n *node) open(ctx context.Context) (isOpen bool, err error) {
	type result struct {
		isOpen bool
		err    error
	}
	done := make(chan result, 1)
	go func() {
		err := n.openState()
		if err != nil {
			done <- result{err: err}
			return
		}
		if err = n.openAll(ctx); err == nil && ctx.Err() == nil {
			done <- result{isOpen: true}
			return
		}
		n.closeListeners()
		done <- result{err: errors.Join(err, n.store.Close())}
	}()
	select {
	case r := <-done:
		return r.isOpen, r.err
	case <-ctx.Done():
	}
	select {
	case r := <-done:
		return r.isOpen, r.err
	case <-time.After(openingTimeout):
		n.logger.Info("node stops", "cause", "signal during the start")
		return false, nil
	}
}

// openAll builds every part and binds every port, so that a port in use shows before
// anything is served. It starts nothing.
func (n *node) openAll(ctx context.Context) error {
	hints := func() []gossip.Hint {
		if n.gossip == nil {
			return nil
		}
		return n.gossip.Peers()
	}
	if _, err := cluster.ApplyRevocations(n.store, n.creds, nil); err != nil {
		return err
	}
	n.peers = cluster.NewPeers(n.creds, cluster.StateAddresses(n.store, hints))
	n.peers.HeardAt = func(id string) string { return n.heard(id).GRPCAddress }
	n.turns = turns.Queue{Node: n.cfg.NodeID, Ask: n.askForClaims, Log: n.logger.With("part", "turns")}
	if _, err := cluster.ApplyTrust(n.store, n.creds, 0); err != nil {
		return err
	}
	if !n.creds.IsTrusted() {
		n.logger.Error("this node's certificate is from none of the CAs that the cluster trusts, so nobody can connect: issue a new one with `cadastre ca node`; if the node is alone, `cadastre cluster recover --yes` has the cluster trust those of the CA file",
			"certificate", n.cfg.TLS.Cert)
	}
	if err := n.openKeys(); err != nil {
		return err
	}
	confirm := func(ctx context.Context, nodeID string, term uint64) error {
		return n.peers.ConfirmTerm(ctx, nodeID, n.cfg.NodeID, term)
	}
	n.fetcher = cluster.NewFetcher(cluster.FetcherConfig{
		NodeID: n.cfg.NodeID, ClusterID: n.creds.ClusterID(), Peers: n.peers, Store: n.store,
		BytesPerSecond: n.cfg.Seed.receiveBytes(), Log: n.logger.With("part", "seed"),
	})
	if err := n.openRaft(confirm); err != nil {
		return err
	}
	n.forwarder = cluster.NewForwarder(cluster.ForwarderConfig{
		NodeID: n.cfg.NodeID, BootEpoch: n.bootEpoch, Raft: n.raft, Peers: n.peers, Store: n.store, Panics: n.panics,
	})
	var err error
	if n.grpc, err = n.listen("grpc.listen", n.cfg.GRPC.Listen); err != nil {
		return err
	}
	if err := n.openGossip(); err != nil {
		return err
	}
	n.openMeter()
	n.openProber()
	return n.openEdges(ctx)
}

func (n *node) eppConfig() epp.Config {
	return epp.Config{
		Addr: n.cfg.EPP.Listen, TLS: n.eppTLS, Identify: n.identifyEPPClient,
		ServerID: eppServerID(n.cfg.NodeID), NodeID: n.cfg.NodeID, BootEpoch: n.bootEpoch,
		Proposer: n.forwarder, Reader: n.forwarder, Viewer: n.store, Meter: n.meter,
		Prober: n.probers, Delegations: &n.delegations,
		CheckLevel: func(command *fsmpb.Command) error { return n.raft.CheckLevel(command) }, // n.raft may not be open yet
		Logger:     n.logger.With("service", "epp"), Now: time.Now,
		Limits: epp.DeriveLimits(n.cfg.DerivePortLimits().EPP),
	}
}

// eppServerID names the server in greetings: 3 to 64 characters (RFC 5730 section 2.4), of
// which a node id may take 63.
func eppServerID(nodeID string) string {
	id := "cadastre " + nodeID
	return id[:min(len(id), 64)]
}

// closeListeners releases the parts of a node that will not run.
func (n *node) closeListeners() {
	for _, listener := range n.listeners {
		_ = listener.Close() // nothing was accepted
	}
	if n.raft != nil {
		_ = n.raft.Close() // it never ran
	}
	if n.epp != nil {
		n.epp.Close()
	}
	if n.tests != nil {
		n.tests.Close()
	}
	if n.dns != nil {
		n.dns.Close()
	}
	_ = n.peers.Close() // nothing was called
}

// portError explains a port that could not be taken: which service, address and key.
func portError(service, key, address string, err error) error {
	_, isOfNetwork := errors.AsType[*net.OpError](err) // Raft opens files too
	switch {
	case err == nil:
		return nil
	case errors.Is(err, syscall.EADDRINUSE):
		return fmt.Errorf("%s: the address %s (key %q) is in use by another process", service, address, key)
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return fmt.Errorf("%s: this machine has no address %s (key %q)", service, address, key)
	case errors.Is(err, syscall.EACCES) && isOfNetwork:
		return fmt.Errorf("%s: not allowed to listen on %s (key %q): a port below 1024 needs root or the capability CAP_NET_BIND_SERVICE", service, address, key)
	default:
		return fmt.Errorf("%s (key %q): %w", service, key, err)
	}
}
