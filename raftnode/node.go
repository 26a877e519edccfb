package raftnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"cadastre/internal/rounds"
	"cadastre/store"
)

// raftStopTimeout bounds waiting for raft's goroutines when the node stops; past it a disk
// hangs and the process is about to end anyway.
const raftStopTimeout = 15 * time.Second

// Node is one member of the cluster. Methods may be called from any goroutine, once Run is
// under way; before and after they return errors that match registry.CodeUnavailable.
type Node struct {
	cfg         Config
	bridge      *logBridge
	dog         *watchdog
	log         *logStore
	stream      *tlsStream
	adapter     *stateAdapter
	snapshots   *snapshotStore
	checkpoints *checkpointer
	holder      *holder
	holds       logHolds
	// settingsMu is held while raft's settings are read, changed and set again.
	settingsMu sync.Mutex
	// cutMu is held from when the log's bound is lowered for a cut until it is raised again.
	cutMu      sync.Mutex
	batcher    *batcher
	applied    *appliedIndex
	signals    *subscribers
	leadership *leadership
	reads      *rounds.Queue
	// readers counts the callers who wait for a round.
	readers atomic.Int64
	disk    *diskSpace
	// shortOfRoom are the voters that SetShortOfRoom named.
	shortOfRoom atomic.Pointer[[]string]
	// succession is what SetSuccession was given, and lastLeader the latest leader that was known.
	succession atomic.Pointer[[]string]
	lastLeader atomic.Pointer[string]
	rivals     rivals
	admission  *admission
	levels     *levelGate
	stats      *nodeStats
	clock      *leaderClock
	// openedUpTo is where the log ended when the node was opened.
	openedUpTo uint64

	started   atomic.Bool
	raft      atomic.Pointer[raft.Raft]
	transport atomic.Pointer[peerTransport]

	stalls stalls
	// isAbsent is set while the node is stalled, and once it has failed.
	isAbsent atomic.Bool

	// failed is closed when the node can no longer be trusted; failure says why.
	failed   chan struct{}
	failOnce sync.Once
	failure  error

	// stopping is closed when the node begins to stop, for whatever reason.
	stopping chan struct{}
	stopOnce sync.Once
	// opening is held while the first entry of a term is under way. raft never answers an entry
	// that is in its queues when it shuts down.
	opening      sync.Mutex
	stopBackward context.CancelFunc
}

// Open prepares a node: it opens the log, makes it agree with the state and binds the
// address. Nothing runs before Run. A node that is never run must be closed.
func Open(cfg Config) (*Node, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	background, cancel := context.WithCancel(context.Background())
	n := &Node{
		cfg:          cfg,
		bridge:       newLogBridge(cfg.Logger),
		applied:      &appliedIndex{},
		stats:        newNodeStats(),
		signals:      newSubscribers(),
		leadership:   newLeadership(),
		reads:        rounds.New(),
		stalls:       stalls{changed: make(chan struct{}, 1)},
		failed:       make(chan struct{}),
		stopping:     make(chan struct{}),
		stopBackward: cancel,
	}
	n.dog = &watchdog{fatal: n.fail, heartbeat: cfg.Timeouts.Heartbeat}
	n.disk = &diskSpace{dir: cfg.Dir, logger: cfg.Logger, measure: measureDisk}
	n.disk.lowWater.Store(cfg.LowWaterBytes)
	n.admission = &admission{disk: n.disk, maxLag: maxAppliedLagEntries, applied: n.applied.get}
	if err := n.openParts(background); err != nil {
		cancel()
		if n.log != nil {
			err = errors.Join(err, n.log.Close())
		}
		return nil, fmt.Errorf("open raft node %s: %w", cfg.NodeID, err)
	}
	n.dog.stalled = n.beginStall
	return n, nil
}

func (n *Node) openParts(background context.Context) (err error) {
	if n.log, err = openLogStore(n.cfg.logPath(), n.dog); err != nil {
		return err
	}
	n.log.stats, n.log.appended = n.stats, n.noteAppend
	n.log.cache.limitTo(n.cfg.CacheBytes)
	n.log.leads = func() bool { r := n.raft.Load(); return r != nil && r.State() == raft.Leader }
	n.levels = newLevelGate(n.cfg.Store)
	at, err := readPosition(n.cfg.Store)
	if err != nil {
		return err
	}
	if _, err := n.log.reconcile(at); err != nil {
		return err
	}
	if err := n.log.verify(); err != nil {
		return err
	}
	if n.openedUpTo, err = n.log.LastIndex(); err != nil {
		return fmt.Errorf("read the log's last index: %w", err)
	}
	n.disk.sample()
	n.applied.advance(at.index)
	if err := recreateDir(n.cfg.outgoingDir()); err != nil {
		return err
	}
	n.adapter = &stateAdapter{
		store: n.cfg.Store, machine: n.cfg.Machine, dog: n.dog, applied: n.applied,
		signals: n.signals, log: n.log, stopping: n.stopping, stats: n.stats,
	}
	n.checkpoints = &checkpointer{store: n.cfg.Store, dir: n.cfg.outgoingDir(), background: background}
	n.holder = newHolder(n.checkpoints)
	if n.snapshots, err = openSnapshotStore(&n.cfg, n.checkpoints, n.dog); err != nil {
		return err
	}
	n.snapshots.fetcher = openFetcher(background, n.cfg.Fetch, n.cfg.fetchedDir(), n.AppliedIndex, n.cfg.Logger)
	if n.cfg.Fetch != nil {
		n.snapshots.openHeld = n.openHeld
	}
	n.adapter.installs, n.snapshots.stats = n.snapshots, n.stats
	n.clock = newLeaderClock(n.cfg.Now, n.cfg.Logger)
	n.adapter.stamped = n.recordStamp
	n.batcher = newBatcher(n.stampCommands, n.classify, n.stopping)
	n.batcher.stats = n.stats
	n.stream, err = listenTLS(&n.cfg)
	return err
}

// Address returns the address that peers reach this node at.
func (n *Node) Address() string { return n.stream.Addr().String() }

// Close releases a node that was never run.
func (n *Node) Close() error {
	if !n.started.CompareAndSwap(false, true) {
		return nil
	}
	n.beginStop()
	return errors.Join(n.stream.Close(), n.log.Close())
}

// Run takes part in the cluster until ctx is done, then stops in order: no new commands,
// those in flight land, leadership goes to another voter, raft stops, the log is closed.
// All of its goroutines are joined. After a fatal error it returns that error at once,
// without the polite part. The store stays open; it is the caller's.
func (n *Node) Run(ctx context.Context) error {
	if !n.started.CompareAndSwap(false, true) {
		return errors.New("run raft node: it was started or closed before")
	}
	var workers sync.WaitGroup
	workers.Go(n.stream.serve)
	workers.Go(n.stream.recheck)
	transport := newPeerTransport(n.stream, n.bridge, n.log, n.stopping)
	transport.stats, transport.askInTurn = n.stats, n.askInTurn
	workers.Go(n.logStalls)
	storage := raftStorage{raftLog{n.log}}
	r, err := raft.NewRaft(n.cfg.raftConfig(n.bridge), n.adapter, storage, storage, n.snapshots, transport)
	if err != nil {
		n.beginStop()
		err = errors.Join(fmt.Errorf("start raft: %w", err), transport.Close())
		workers.Wait()
		return errors.Join(err, n.log.Close())
	}
	n.watchRivals(r)
	n.transport.Store(transport)
	n.raft.Store(r)
	workers.Go(func() { n.runLeadership(r) })
	workers.Go(func() { n.batcher.run(r) })
	workers.Go(func() { n.runReads(r) })
	workers.Go(func() { n.watchContact(r) })
	workers.Go(func() { n.pingVoters(r, transport) })
	workers.Go(func() { n.watchClock(r) })
	workers.Go(n.sampleDisk)
	workers.Go(func() { n.boundLog(r) })
	select {
	case <-ctx.Done():
		n.handOver(r)
	case <-n.failed:
	}
	return n.stop(r, transport, &workers)
}

// handOver lets what is in flight land and gives leadership away, if this node has it and
// another voter can take it.
func (n *Node) handOver(r *raft.Raft) {
	n.batcher.drain(drainTimeout)
	if r.State() != raft.Leader {
		return
	}
	servers, err := n.Servers()
	if err != nil || !slices.ContainsFunc(servers, func(s Server) bool { return s.Suffrage == Voter && s.ID != n.cfg.NodeID }) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*n.cfg.Timeouts.Election)
	defer cancel()
	if err := n.await(ctx, beginTransfer(r, servers, n.successor())); err != nil {
		n.cfg.Logger.Warn("leadership was not handed over; the others elect a leader after a timeout", "error", err)
	}
}

func (n *Node) stop(r *raft.Raft, transport *peerTransport, workers *sync.WaitGroup) error {
	n.beginStop()
	n.batcher.drain(drainTimeout)
	n.opening.Lock()
	shutdown := r.Shutdown()
	n.opening.Unlock()
	err := transport.Close() // cuts exchanges short that raft would wait for
	transport.CloseStreams()
	done := make(chan error, 1)
	go func() { done <- shutdown.Error() }()
	select {
	case shutdownErr := <-done:
		err = errors.Join(err, shutdownErr)
	case <-time.After(raftStopTimeout):
		// The log stays open: something still uses it.
		return errors.Join(n.failureOf(), err, fmt.Errorf("raft did not stop within %s", raftStopTimeout))
	}
	workers.Wait()
	transport.dialer.dialing.Wait()
	n.snapshots.fetcher.workers.Wait()
	transport.CloseStreams()
	n.batcher.drain(drainTimeout)
	return errors.Join(n.failureOf(), err, n.holder.expire(true), n.log.Close())
}

func (n *Node) beginStop() {
	n.stopOnce.Do(func() {
		close(n.stopping)
		n.stopBackward()
	})
}

// Fail takes the node out of Raft for good, because of a failure that was met elsewhere.
func (n *Node) Fail(err error) { n.dog.fail(err) }

// fail ends the node: the first failure counts.
func (n *Node) fail(err error) {
	n.failOnce.Do(func() {
		n.failure = err
		n.stalls.mu.Lock()
		n.updateAbsence()
		n.stalls.mu.Unlock()
		n.cfg.Logger.Error("raft node fails", "node_id", n.cfg.NodeID, "error", err)
		n.cfg.Fatal(err) // first, so that the owner knows the cause when Run returns
		close(n.failed)
	})
}

func (n *Node) failureOf() error {
	select {
	case <-n.failed:
		return fmt.Errorf("raft node %s failed: %w", n.cfg.NodeID, n.failure)
	default:
		return nil
	}
}

// running returns raft while the node runs.
func (n *Node) running() (*raft.Raft, error) {
	select {
	case <-n.stopping:
		return nil, unavailable("the node is stopping", ErrNotRunning)
	default:
	}
	if r := n.raft.Load(); r != nil {
		return r, nil
	}
	return nil, unavailable("the node is not started", ErrNotRunning)
}

// takingPart returns raft unless the node is stalled or has failed.
func (n *Node) takingPart() (*raft.Raft, error) {
	r, err := n.running()
	if err == nil && n.isAbsent.Load() {
		return nil, unavailable(errAbsent.Error(), nil)
	}
	return r, err
}

// Subscribe returns signals about what is applied on this node; Close it when done.
func (n *Node) Subscribe() *Subscription { return n.signals.subscribe() }

// WriteCheckpoint writes the node's whole state to w as a stream that UnpackCheckpoint
// reads, and returns the index that it is at. It needs no leader and no running node.
func (n *Node) WriteCheckpoint(ctx context.Context, w io.Writer) (index uint64, err error) {
	return n.checkpoints.writeTo(ctx, w)
}

// InspectCheckpoint runs fn over a checkpoint of the node's state. Unlike a view, that may take hours:
// it has a cache of its own, and holds up no merge or scrub.
func (n *Node) InspectCheckpoint(fn func(tx *store.ReadTx) error) (err error) {
	cp, err := n.checkpoints.reserve()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cp.Close()) }()
	if err := n.cfg.Store.Checkpoint(cp.dir); err != nil {
		return err
	}
	return store.InspectCheckpoint(cp.dir, fn)
}

// openHeld opens the checkpoint that is held for peers behind the log and keeps the log
// after it. raft calls it again and again for as long as such a peer is there.
func (n *Node) openHeld(ctx context.Context) (*raft.SnapshotMeta, *heldStream, error) {
	meta, stream, err := n.holder.openHeld(ctx, n.cfg.NodeID, n.catchUpFrom())
	if err != nil {
		return nil, nil, err
	}
	if _, err := n.HoldLog("install", meta.Index, fetchHoldFor); err != nil {
		return nil, nil, errors.Join(err, stream.Close())
	}
	return meta, stream, nil
}
