package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"cadastre/cluster"
	"cadastre/registry"
	"cadastre/zone/dnssec"
	"cadastre/zone/keystore"
	"cadastre/zone/probe"
	"cadastre/zone/publisher"
)

const (
	// sealCredential is the name under which a service manager may give the seal key.
	sealCredential = "cadastre-seal-key"
	// refusedPINName is the file among the keys that says which PIN the token refused.
	refusedPINName = "refused-pin"
)

// sealFile returns the path of the seal key, or "" if the node has none. What the service manager
// gives stands for a file that only root may read; it gives an empty one to a node without a seal
// key.
func (c *Config) sealFile() string {
	dir := os.Getenv("CREDENTIALS_DIRECTORY")
	if dir == "" {
		return c.Keys.SealFile
	}
	if c.Keys.SealFile != "" {
		f, err := os.Open(c.Keys.SealFile)
		if err == nil {
			_ = f.Close() // only tried
		}
		if !errors.Is(err, fs.ErrPermission) && !errors.Is(err, fs.ErrNotExist) {
			return c.Keys.SealFile
		}
	}
	credential := filepath.Join(dir, sealCredential)
	if info, err := os.Stat(credential); err != nil || info.Size() <= int64(len("\n")) {
		return c.Keys.SealFile
	}
	return credential
}

// openKeys opens the private keys of zones on this node.
func (n *node) openKeys() (err error) {
	files, err := keystore.Open(n.cfg.KeysDir(), n.cfg.sealFile())
	if err != nil {
		return fmt.Errorf("key \"keys.seal_file\": %w", err)
	}
	if n.token, err = n.openToken(n.cfg); err != nil {
		return fmt.Errorf("key \"keys.pkcs11\": %w", err)
	}
	n.keys = keystore.NewKeys(files, n.token)
	n.replicator = cluster.NewKeyReplicator(cluster.KeyReplicatorConfig{
		NodeID: n.cfg.NodeID, Store: n.store, Keys: n.keys, Peers: n.peers, Log: n.logger.With("part", "keys"),
		Newest: func(ctx context.Context) error { return n.forwarder.Linearizable(ctx) },
	})
	return nil
}

// openToken logs in to the token of zone keys, if there is one. One that is out of reach does not
// keep the node from starting: it serves, alarms, and tries again.
func (n *node) openToken(of *Config) (*keystore.Token, error) {
	cfg, logger := &of.Keys.PKCS11, n.logger.With("part", "keys")
	if cfg.Module == "" {
		return nil, nil
	}
	token, err := keystore.OpenToken(keystore.TokenConfig{
		Module: cfg.Module, Label: cfg.Token, ClusterID: n.creds.ClusterID(), PINFile: cfg.PINFile,
		RefusedFile: filepath.Join(of.KeysDir(), refusedPINName), Logger: logger,
	})
	if token == nil {
		return nil, err
	}
	if err != nil && !token.State().IsBarred { // which it has said itself
		logger.Error("the token of zone keys is out of reach; it is tried again when a key is needed", "error", err)
	}
	return token, nil
}

// validatorsFresh lets one answer about the validators serve all zones in a round of the keeper, since
// a silent member makes each question slow.
const validatorsFresh = 250 * time.Millisecond

func (n *node) newKeeper() *publisher.Keeper {
	var validators cluster.Validators
	var answeredAt time.Time
	return publisher.NewKeeper(publisher.KeeperConfig{
		Proposer: n.raft, Viewer: n.store, Custody: n.keys, Held: n.replicator.HeldByMajority, Lost: n.replicator.IsLost, ParentTags: parentKeys,
		Lagging: func(ctx context.Context, zone registry.DomainName, serial uint32) string {
			if time.Since(answeredAt) > validatorsFresh {
				validators = n.server.AskValidators(ctx)
				answeredAt = time.Now()
			}
			return validators.Lagging(zone, serial)
		},
		Logger: n.logger.With("part", "keys"), Panics: n.panics, Alarms: &n.keyAlarms,
	})
}

// parentKeys asks the server for the zone's DS set and returns the ids of those keys that it points
// to, and "" if it points to others, and the TTL of the set.
func parentKeys(ctx context.Context, server string, tld *registry.TLD, keys []registry.ZoneKey) (ids []string, ttlSeconds uint32, err error) {
	records, err := probe.AskParentDS(ctx, server, tld.Name)
	if err != nil {
		return nil, 0, err
	}
	for _, record := range records {
		ttlSeconds = max(ttlSeconds, record.Header().Ttl)
	}
	return dnssec.PointedTo(tld, keys, records), ttlSeconds, nil
}
