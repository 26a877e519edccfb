package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"

	"cadastre/backup"
	"cadastre/cluster"
	"cadastre/cluster/identity"
	"cadastre/cluster/seed"
	"cadastre/internal/durable"
	"cadastre/store"
)

// Stopped is a node that does not run, and is kept from starting until it is released.
type Stopped struct {
	cfg   *Config
	creds *identity.Credentials
	// Log is the node's own logger.
	Log *slog.Logger
	// Release lets the node start again.
	Release func()
}

// HoldStopped keeps a node from starting until Release is called. The node's data directory may be
// damaged or empty. It fails if the node is running.
func HoldStopped(ctx context.Context, cfg *Config, log io.Writer, isDryRun bool) (*Stopped, error) {
	logger, err := newLogger(&cfg.Log, log)
	if err != nil {
		return nil, err
	}
	creds, err := loadIdentity(cfg, logger)
	if err != nil {
		return nil, err
	}
	if !isDryRun {
		if err := makeDataDir(cfg.DataDir); err != nil {
			return nil, err
		}
	}
	unlock, err := lockDataDir(cfg)
	if err != nil {
		return nil, fmt.Errorf("stop the node first: %w", err)
	}
	if err := requireStopped(ctx, cfg); err != nil {
		unlock()
		return nil, err
	}
	return &Stopped{cfg: cfg, creds: creds, Log: logger, Release: unlock}, nil
}

// SetAside moves the damaged data, and the notes about it, out of the way. Private keys of
// zones stay: each is sealed, and one that is damaged is fetched from another voter.
func (j *RebuildJournal) SetAside(cfg *Config) error {
	aside := filepath.Join(cfg.DataDir, j.Aside)
	if err := os.MkdirAll(aside, 0o700); err != nil {
		return fmt.Errorf("set the damaged data aside: %w", err)
	}
	for _, path := range []string{cfg.storeDir(), cfg.raftDir(), cfg.ledgerSumsFile(), cfg.savedZonesDir(), cfg.fencedFile(), cfg.RemovedFile()} {
		err := os.Rename(path, filepath.Join(aside, filepath.Base(path)))
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // it was moved before, or never was
			return fmt.Errorf("set the damaged data aside: %w", err)
		}
	}
	return errors.Join(durable.SyncDir(aside), durable.SyncDir(cfg.DataDir))
}

// CheckCertificate fails if the peer says that the node's certificate is revoked.
func (s *Stopped) CheckCertificate(ctx context.Context, peer string) error {
	if err := cluster.AskIfRevoked(ctx, s.creds, peer); err != nil {
		return fmt.Errorf("%w (%s and %s), and run this again", err, s.cfg.TLS.Cert, s.cfg.TLS.Key)
	}
	return nil
}

// Rejoin joins with the token and fetches the state.
func (s *Stopped) Rejoin(ctx context.Context, peer, token string, progress func(seed.Progress)) error {
	if err := dropUnsound(s.cfg); err != nil {
		return err
	}
	_, err := cluster.JoinCluster(ctx, cluster.JoinConfig{
		Credentials: s.creds, PeerAddress: peer, Token: token,
		RaftAddress: s.cfg.advertisedRaft(), GRPCAddress: s.cfg.advertisedGRPC(),
		StoreDir: s.cfg.storeDir(), RaftDir: s.cfg.raftDir(), Progress: progress, Log: s.Log,
		BytesPerSecond: s.cfg.Seed.receiveBytes(),
	})
	return err
}

// dropUnsound removes a state that an earlier attempt put in place and that did not pass
// verification. A state that was only partly fetched stays, and is used again.
func dropUnsound(cfg *Config) error {
	st, err := store.Open(cfg.storeDir())
	if err == nil {
		var applied uint64
		err = st.View(func(tx *store.ReadTx) error {
			applied, _ = tx.Applied()
			return nil
		})
		if err = errors.Join(err, st.Close()); err == nil && applied == 0 {
			return nil
		}
	}
	if err := os.RemoveAll(cfg.storeDir()); err != nil {
		return fmt.Errorf("remove a state that did not verify: %w", err)
	}
	return nil
}

// Verify reads the new state back from this disk and recomputes its hash from every row.
func (s *Stopped) Verify() error {
	if _, err := os.Stat(s.cfg.storeDir()); err != nil {
		return fmt.Errorf("there is no new state: %w", err)
	}
	st, err := store.Open(s.cfg.storeDir())
	if err != nil {
		return fmt.Errorf("the state that was fetched cannot be read back from this disk: %w", err)
	}
	state, err := backup.VerifyOpenState(st)
	if err = errors.Join(err, st.Close()); err != nil {
		return fmt.Errorf("the state that was fetched cannot be read back from this disk: %w", err)
	}
	if state.ClusterID != s.creds.ClusterID() || state.AppliedIndex == 0 {
		return fmt.Errorf("%s holds no state of cluster %s", s.cfg.storeDir(), s.creds.ClusterID())
	}
	return nil
}

// Finish ends a rebuild. It removes the data that was set aside, unless keep is set, and then the
// journal.
func (j *RebuildJournal) Finish(cfg *Config, keep bool) error {
	if !keep {
		if err := os.RemoveAll(filepath.Join(cfg.DataDir, j.Aside)); err != nil {
			return fmt.Errorf("remove the damaged data: %w", err)
		}
	}
	if err := os.Remove(cfg.rebuildFile()); err != nil {
		return fmt.Errorf("end the rebuild: %w", err)
	}
	return durable.SyncDir(cfg.DataDir)
}

// requireStopped checks that nothing listens on the node's Raft and gRPC ports. A program that does
// not hold the lock on the data directory may be running on it.
func requireStopped(ctx context.Context, cfg *Config) error {
	for _, a := range []addressKey{{"raft.listen", cfg.Raft.Listen}, {"grpc.listen", cfg.GRPC.Listen}} {
		listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", a.address)
		if err != nil {
			return fmt.Errorf("node %s has to be stopped first: %w", cfg.NodeID, portError("port", a.key, a.address, err))
		}
		_ = listener.Close() // nothing was accepted
	}
	return nil
}

// Drop ends a rebuild that has changed nothing.
func (j *RebuildJournal) Drop(cfg *Config) error { return os.Remove(cfg.rebuildFile()) }
