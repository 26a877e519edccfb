package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"syscall"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/identity"
	"cadastre/raftnode"
	"cadastre/store"
)

// newLogger returns the logger that the configuration asks for.
func newLogger(cfg *LogConfig, w io.Writer) (*slog.Logger, error) {
	level, err := cfg.level()
	if err != nil {
		return nil, err
	}
	return newLoggerAt(level, cfg, w), nil
}

// newLoggerAt is like newLogger, but takes a level that can change later.
func newLoggerAt(level slog.Leveler, cfg *LogConfig, w io.Writer) *slog.Logger {
	options := &slog.HandlerOptions{Level: level}
	if cfg.Format == "json" {
		return slog.New(slog.NewJSONHandler(w, options))
	}
	return slog.New(slog.NewTextHandler(w, options))
}

func (n *node) loadIdentity() (err error) {
	n.creds, err = loadIdentity(n.cfg, n.logger)
	return err
}

// loadIdentity reads the node's certificate, which must be its own.
func loadIdentity(cfg *Config, logger *slog.Logger) (*identity.Credentials, error) {
	creds, err := identity.LoadCredentials(identity.Paths{CA: cfg.TLS.CA, Certificate: cfg.TLS.Cert, Key: cfg.TLS.Key}, logger)
	if err != nil {
		return nil, err
	}
	id := creds.Identity()
	if id.Kind != identity.KindNode || id.Name != cfg.NodeID {
		return nil, fmt.Errorf("key \"tls.cert\": the certificate is of %s %s, but this is node %s (key \"node_id\")", id.Kind, id.Name, cfg.NodeID)
	}
	return creds, nil
}

// makeDataDir creates the directory so that only its owner can read it.
func makeDataDir(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("make the data directory: %w", err)
	}
	return nil
}

// openStore opens the state. It says so if another process has it open.
func openStore(cfg *Config) (*store.Store, error) {
	return openStoreWith(store.OpenSized, cfg)
}

// storeOpener is store.OpenSized or store.OpenReadOnly.
type storeOpener func(string, store.Sizes) (*store.Store, error)

func openStoreWith(open storeOpener, cfg *Config) (*store.Store, error) {
	st, err := open(cfg.storeDir(), store.SizesFor(cfg.memoryBytes()))
	if store.IsDamage(err) {
		return nil, fmt.Errorf("the state in the data directory %s is damaged: %w: rebuild the node from its peers with `cadastre node rebuild`", cfg.DataDir, err)
	}
	if errors.Is(err, syscall.ENOSPC) {
		return nil, fmt.Errorf("the disk of the data directory %s is full: make room, then start the node again: %w", cfg.DataDir, err)
	}
	if errors.Is(err, syscall.EAGAIN) { // its lock is taken
		return nil, fmt.Errorf("open the data directory %s (is another server running on it?): %w", cfg.DataDir, err)
	}
	if err != nil {
		return nil, fmt.Errorf("open the data directory %s: %w", cfg.DataDir, err)
	}
	return st, nil
}

// openState opens the state of a node that is to run, and refuses directories that hold none, or
// one of another cluster.
func (n *node) openState() error { return n.openStateWith(store.OpenSized) }

func (n *node) openStateWith(open storeOpener) error {
	if err := refuseDataDir(n.cfg); err != nil {
		return err
	}
	st, err := openStoreWith(open, n.cfg)
	if err != nil {
		return err
	}
	st.OnFault(n.fatalError)
	n.store = st
	if err := cmp.Or(n.requireState(), n.checkCluster()); err != nil {
		return errors.Join(err, st.Close())
	}
	return nil
}

// requireState refuses a node whose state and log are both empty.
func (n *node) requireState() error {
	has, err := raftnode.HasState(n.cfg.raftDir(), n.store)
	if err == nil && !has {
		return emptyDirError(n.cfg)
	}
	return err
}

// refuseDataDir returns what keeps a node from starting, as far as it shows without opening the state.
func refuseDataDir(cfg *Config) error {
	if _, err := os.Stat(cfg.RemovedFile()); err == nil {
		return removedError(cfg)
	}
	if err := cmp.Or(refuseFenced(cfg), refuseRebuilding(cfg)); err != nil {
		return err
	}
	files, err := os.ReadDir(cfg.storeDir())
	log, _ := os.ReadDir(cfg.raftDir()) // the start reports why it cannot be read
	if errors.Is(err, fs.ErrNotExist) || (err == nil && len(files)+len(log) == 0) {
		return emptyDirError(cfg)
	}
	return err
}

// checkCluster compares the cluster of the state with that of the certificate, and refuses a
// member whose certificate is revoked.
func (n *node) checkCluster() error {
	return n.store.View(func(tx *store.ReadTx) error {
		id := tx.ClusterID()
		if id != "" && id != n.creds.ClusterID() {
			return fmt.Errorf("%s is a data directory of another cluster: its state is of cluster %s, this node's certificate is of cluster %s",
				n.cfg.DataDir, id, n.creds.ClusterID())
		}
		if _, isMember := tx.Node(n.cfg.NodeID); !isMember { // The node will notice its removal, and stop.
			return nil
		}
		return cluster.CheckNodeCertificate(tx, n.creds.Certificate())
	})
}

func emptyDirError(cfg *Config) error {
	return fmt.Errorf("the data directory %s holds no state: make a new cluster with `cadastre cluster init`, or join one with `cadastre cluster join`",
		cfg.DataDir)
}

func removedError(cfg *Config) error {
	reason, _ := os.ReadFile(cfg.RemovedFile()) // its presence is what counts
	return &StayDownError{
		fmt.Errorf("node %s was removed from its cluster (%s): to join again, give it a new certificate (`cadastre ca node`), and use `cadastre node rebuild --role voter|replica`, or empty the data directory %s and join with a new token",
			cfg.NodeID, reason, cfg.DataDir),
	}
}

// markRemoved leaves a note in the data directory, so that the node is not started again by
// mistake.
func (n *node) markRemoved(reason string) {
	note := fmt.Sprintf("%s: %s", time.Now().UTC().Format(time.RFC3339), cmp.Or(reason, "no reason given"))
	if err := os.WriteFile(n.cfg.RemovedFile(), []byte(note), 0o600); err != nil {
		n.logger.Error("could not note the removal", "error", err)
	}
	select {
	case n.removed <- reason:
	default: // known already
	}
}

// openRaft opens the Raft node, which binds its port.
func (n *node) openRaft(confirmTerm func(ctx context.Context, nodeID string, term uint64) error) (err error) {
	admission := &cluster.RaftAdmission{
		Store: n.store,
		// The port is bound before n.raft is set.
		Servers: func() ([]raftnode.Server, error) {
			if n.raft == nil {
				return nil, raftnode.ErrNotRunning
			}
			return n.raft.Servers()
		},
		Leader: func() (id, address string) {
			if n.raft == nil {
				return "", ""
			}
			return n.raft.Leader()
		},
	}
	if n.peers != nil {
		admission.Readmission = &cluster.Readmission{NodeID: n.cfg.NodeID, Store: n.store, Peers: n.peers}
	}
	var fetch raftnode.FetchFunc
	if n.fetcher != nil {
		fetch = n.fetcher.Fetch
	}
	var askClock func(ctx context.Context, nodeID string) (time.Time, error)
	if n.peers != nil {
		askClock = n.peers.Clock
	}
	n.raft, err = raftnode.Open(raftnode.Config{
		NodeID: n.cfg.NodeID, Dir: n.cfg.raftDir(), BindAddress: n.cfg.Raft.Listen, AdvertiseAddress: n.cfg.advertisedRaft(),
		ServerTLS:   n.creds.PeerServerTLS(admission.Admit),
		CheckPeer:   admission.Check,
		CheckServer: n.creds.CheckServer,
		ClientTLS:   n.creds.PeerClientTLS,
		HeardAt:     func(id string) string { return n.heard(id).RaftAddress },
		ConfirmTerm: confirmTerm,
		AskClock:    askClock,
		Fetch:       fetch,
		Store:       n.store, Machine: n.newMachine(),
		Timeouts:    n.cfg.Raft.timeouts(),
		Logger:      n.logger,
		RetainBytes: uint64(n.cfg.Raft.RetainMB) << 20, LowWaterBytes: n.cfg.Disk.lowWaterBytes(),
		RetainAge: cmp.Or(time.Duration(n.cfg.Raft.Retain), defaultLogAge), CacheBytes: n.cfg.memoryBytes() / logCacheShare,
		Fatal: n.fatalError, KeepsStateTime: n.isTakingOver,
	})
	return portError("raft", "raft.listen", n.cfg.Raft.Listen, err)
}
