package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"

	"cadastre/cluster"
	"cadastre/zone/publisher"
)

const (
	// stopTimeout bounds a graceful stop: past it something hangs, and ending the process is
	// what the other nodes are prepared for. Registrars' commands may take 10 s of it, calls of other nodes 5 s.
	stopTimeout = 25 * time.Second
	// slowStop is when the log says what is waited for.
	slowStop = 5 * time.Second
)

// StartedMessage is logged once by each run of a node, which tells the runs in a log apart.
const StartedMessage = "node started"

// run starts everything and waits for the end, whatever brings it.
func (n *node) run(ctx context.Context) error {
	failed := make(chan error, 1)
	raft, base, inbound := newStage("raft", failed), newStage("cluster", failed), newStage("grpc", failed)
	lead, edges := newStage("leader", failed), newStage("edges", failed)
	// These two and inbound outlast a failure of the storage.
	dnsFailed := make(chan error, 1)
	dns, monitor := newStage("dns", dnsFailed), newStage("monitoring", failed)

	n.backups = n.newBackups()
	n.offsite = n.newOffsite()
	raft.start(n.raft.Run)
	base.start(n.forwarder.Run)
	n.startUpkeep(base)
	base.start(n.meter.Run)
	base.start(n.timeUpdates)
	if n.gossip != nil {
		base.start(n.gossip.Run)
	}
	n.server = cluster.NewServer(cluster.ServerConfig{
		NodeID: n.cfg.NodeID, Credentials: n.creds, Raft: n.raft, Store: n.store, Forwarder: n.forwarder, ConsoleURL: n.cfg.Console.baseURL(), Meter: n.meter, Activity: n.registrarActivity,
		Recorder: &n.recorder, TellHealth: n.fillHealth, Peers: n.peers, Hints: n.hints(), Removed: n.markRemoved, Log: n.logger.With("service", "grpc"),
		Version: BuildVersion(), Tell: n.fillStatus, Gossip: n.gossip, KeyReplicator: n.replicator, Told: &n.told, Probers: n.probers, PublicCertificate: n.publicCertificate,
		Drilled: n.offsite.recordDrill, AskNameServers: n.askNameServers,
		Seed: cluster.SeedConfig{Holder: n.raft, Refuse: n.refuseToSeed, BytesPerSecond: n.cfg.Seed.sendBytes()},
	})
	service := n.newAdminService()
	n.server.SetAdmin(service, service.InvalidateSurvey)
	n.server.SetPlacement(n.cfg.placement())
	base.start(n.server.RunPlacement)
	base.start(n.replicator.Run)
	inbound.start(func(ctx context.Context) error { return n.server.Serve(ctx, n.grpc) })
	base.start(n.recordStats)
	base.start(n.runRehearsals)
	monitor.start(func(ctx context.Context) error { return service.RunSurveys(ctx, n.console != nil) })
	base.start(n.server.FollowGossipKeys)
	base.start(func(ctx context.Context) error { return cluster.FollowTrust(ctx, n.store, n.creds) })
	base.start(func(ctx context.Context) error {
		err := n.server.AnnounceAddresses(ctx, n.cfg.announcement())
		<-ctx.Done() // a part lasts as long as its stage
		return err
	})
	lead.start(n.lead)
	n.startEdges(edges)
	n.startMail(edges, service)
	n.startHeartbeat(edges, service)
	n.startReports(edges, service)
	if n.dns != nil {
		dns.start(n.dns.Run)
	}
	n.startMonitoring(monitor)
	n.startBackups(base)
	n.logger.Info(StartedMessage, "cluster", n.creds.ClusterID(), "applied_index", n.raft.AppliedIndex(), "version", BuildVersion())

	end := n.waitForEnd(ctx, failed, dnsFailed)
	if end.atOnce {
		n.keepDNS(ctx, end.err, dnsFailed, edges, lead, base)
	}
	n.isExiting.Store(true)
	n.notifySystemd(daemon.SdNotifyStopping)
	service.EndWaits()
	if end.atOnce {
		return end.err
	}
	// The order of stopping: the edges accept nothing new and drain, then the calls of other
	// nodes and operators do; then this node gives up what it does as a leader, hands
	// leadership over and leaves raft; then what that needed stops; last the state closes.
	return errors.Join(end.err, n.stop(edges, dns, inbound, lead, raft, base, monitor))
}

// startUpkeep starts what looks after the node's memory and files.
func (n *node) startUpkeep(base *stage) {
	base.start(n.afterLoadingZones(n.store.FillFilter))
	base.start(n.afterLoadingZones(n.keepSearchesReady))
	base.start(n.watchMemory)
	base.start(n.scrubStore)
	base.start(n.scrubLog)
}

// startMonitoring starts what tells others how the node is.
func (n *node) startMonitoring(monitor *stage) {
	monitor.start(n.watchMetrics)
	n.startObserving(monitor)
	monitor.start(n.showExits)
	monitor.start(n.serveSystemd)
	if n.metrics != nil {
		monitor.start(n.serveMetrics)
	}
	if n.metrics != nil && n.dns != nil {
		monitor.start(n.watchLeaderProgress)
		monitor.start(n.watchDrain)
	}
}

// startEdges starts the services for the world, except DNS.
func (n *node) startEdges(edges *stage) {
	n.startCourier(edges)
	n.startWebhooks(edges)
	n.startClearinghouse(edges)
	n.startProber(edges)
	for _, router := range n.routers {
		edges.start(router.Run)
	}
	if n.acme != nil {
		edges.start(n.afterCatchingUp("acme", n.runACME))
	}
	if n.epp != nil {
		edges.start(n.epp.Run)
	}
	if n.tests != nil {
		edges.start(n.tests.Run)
	}
	if n.whois != nil {
		edges.start(n.afterCatchingUp("whois", n.whois.Run))
	}
	if n.rdap != nil {
		edges.start(n.afterCatchingUp("rdap", n.rdap.Run))
	}
	if n.console != nil {
		edges.start(n.afterCatchingUp("console", n.serveConsole))
	}
	if n.portal != nil {
		edges.start(n.afterCatchingUp("portal", n.servePortal))
	}
	if n.api != nil {
		edges.start(n.afterCatchingUp("api", n.serveAPI))
	}
}

// afterLoadingZones wraps a part that fills a cache, so that it leaves the processors to the name
// server first. Commands can do without a cache for some seconds, but resolvers need answers.
func (n *node) afterLoadingZones(fill func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		if n.dns != nil {
			select {
			case <-ctx.Done():
				return nil
			case <-n.dns.Loaded():
			}
		}
		return fill(ctx)
	}
}

// stop stops the stages one after the other and closes what they used. It gives up after
// stopTimeout.
func (n *node) stop(stages ...*stage) error {
	stopped := make(chan error, 1)
	var stopping atomic.Pointer[string] // what is waited for
	stopping.Store(&stages[0].name)
	go func() {
		var errs []error
		for _, s := range stages {
			stopping.Store(&s.name)
			slow := time.AfterFunc(slowStop, func() { n.logger.Warn("a part of the node takes long to stop", "part", s.name) })
			errs = append(errs, s.stop())
			slow.Stop()
		}
		stopping.Store(new("the state"))
		if n.published != nil {
			n.published.Close()
		}
		stopped <- errors.Join(append(errs, n.peers.Close(), n.store.Close())...)
	}()
	select {
	case err := <-stopped:
		n.logger.Info("node stopped")
		return err
	case err := <-n.fatal:
		return fmt.Errorf("storage failed while stopping: %w", err)
	case <-time.After(stopTimeout):
		return fmt.Errorf("the node did not stop within %s: %s was still stopping", stopTimeout, *stopping.Load())
	}
}

// ending says why a node ends, and whether at once: with a failed disk nothing can be
// relied on any more, so nothing is waited for.
type ending struct {
	err    error
	atOnce bool
}

func (n *node) waitForEnd(ctx context.Context, failed, dnsFailed <-chan error) ending {
	select {
	case <-ctx.Done():
		n.logger.Info("node stops", "cause", "signal")
		return ending{}
	case reason := <-n.removed:
		n.logger.Warn("node stops: it was removed from the cluster", "reason", reason)
		n.removal = fmt.Errorf("it was removed from the cluster: %s", reason)
		return ending{}
	case err := <-n.fatal:
		return n.fatalEnding(err)
	case err := <-dnsFailed:
		return ending{err: err}
	case err := <-failed:
		select {
		case fatal := <-n.fatal: // the cause rather than the consequence
			return n.fatalEnding(fatal)
		default:
			return ending{err: err}
		}
	}
}

func (n *node) fatalEnding(err error) ending {
	err = fmt.Errorf("node %s cannot go on: %w", n.cfg.NodeID, err)
	if n.fenced.Load() {
		err = &StayDownError{err}
	}
	return ending{err: err, atOnce: true}
}

// lead does the leader's work whenever this node leads.
func (n *node) lead(ctx context.Context) error {
	signals := n.raft.Subscribe()
	defer signals.Close()
	n.raft.RunLeader(ctx, func(ctx context.Context) {
		n.logger.Info("this node leads")
		var work sync.WaitGroup
		keepAt := func(part string, do func(ctx context.Context)) { work.Go(func() { n.keepAt(ctx, part, do) }) }
		keepAt("publisher", func(ctx context.Context) {
			p := publisher.New(n.raft, n.store, publisher.NewKeyring(n.keys), n.logger.With("part", "publisher"))
			p.ReportTo(&n.alarms)
			p.GuardWith(n.panics)
			p.SignBy(time.Now)
			p.PaceAt(int64(n.cfg.Keys.ResignKBPerSecond) << 10)
			_ = p.Run(ctx, signals.Dirty) // ends with ctx only
		})
		keepAt("keys", func(ctx context.Context) { _ = n.newKeeper().Run(ctx) }) // ends with ctx only
		keepAt("parents", n.observeParents)
		keepAt("disks", func(ctx context.Context) {
			watch := cluster.DiskWatch{NodeID: n.cfg.NodeID, Raft: n.raft, Peers: n.peers, Log: n.logger}
			watch.Run(ctx, n.raft.SetOthersLow)
		})
		keepAt("activity", n.server.CarryActivity)
		keepAt("ticker", func(ctx context.Context) {
			ticker := publisher.NewTicker(n.raft, n.store, time.Now, n.logger.With("part", "ticker"))
			ticker.ConfirmHashes(n.confirmHash)
			ticker.YieldWith(&n.tickMeter)
			ticker.CloseWhile(n.raft.RefusesRegistrars)
			_ = ticker.Run(ctx) // ends with ctx only
		})
		keepAt("autopilot", func(ctx context.Context) {
			autopilot := cluster.NewAutopilot(cluster.AutopilotConfig{
				NodeID: n.cfg.NodeID, Raft: n.raft, Store: n.store, Peers: n.peers,
				StableFor: time.Duration(n.cfg.Autopilot.StableFor), Interval: time.Duration(n.cfg.Autopilot.Interval),
				Log: n.logger.With("part", "autopilot"),
			})
			_ = autopilot.Run(ctx) // ends with ctx only
		})
		work.Wait()
		n.logger.Info("this node leads no more")
	})
	return nil
}
