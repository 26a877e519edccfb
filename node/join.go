package node

import (
	"context"
	"errors"
	"io"
	"os"

	"cadastre/cluster"
	"cadastre/cluster/seed"
)

// Join registers the node and fills its data directory.
func Join(ctx context.Context, cfg *Config, peer, token string, log io.Writer, progress func(seed.Progress)) (*cluster.Joined, error) {
	logger, err := newLogger(&cfg.Log, log)
	if err != nil {
		return nil, err
	}
	n := &node{cfg: cfg, logger: logger}
	if err := n.loadIdentity(); err != nil {
		return nil, err
	}
	if _, err := os.Stat(cfg.RemovedFile()); err == nil {
		return nil, removedError(cfg)
	}
	if err := errors.Join(refuseFenced(cfg), refuseRebuilding(cfg)); err != nil {
		return nil, err
	}
	if err := makeDataDir(cfg.DataDir); err != nil {
		return nil, err
	}
	return cluster.JoinCluster(ctx, cluster.JoinConfig{
		Credentials: n.creds, PeerAddress: peer, Token: token,
		RaftAddress: cfg.advertisedRaft(), GRPCAddress: cfg.advertisedGRPC(),
		StoreDir: cfg.storeDir(), RaftDir: cfg.raftDir(), Progress: progress, Log: logger,
		BytesPerSecond: cfg.Seed.receiveBytes(),
	})
}
