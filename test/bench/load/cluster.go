package load

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"cadastre/internal/devcluster"
)

// HostName is the external host to which every domain of the load is delegated.
const HostName = "ns.load.test"

// WithCluster runs fn on a fresh three-node cluster in a temporary folder, where HostName
// exists, and removes both afterwards. When fn fails, the ends of the logs go to standard
// error.
func WithCluster(ctx context.Context, bin string, fn func(ctx context.Context, c *devcluster.Cluster, info *devcluster.Info) error) error {
	return WithClusterOf(ctx, devcluster.Config{Binary: bin}, fn)
}

// WithClusterOf is WithCluster for a cluster with further arguments. It chooses the directory and the
// ports.
func WithClusterOf(ctx context.Context, cfg devcluster.Config, fn func(ctx context.Context, c *devcluster.Cluster, info *devcluster.Info) error) (err error) {
	dir, err := os.MkdirTemp("", "cadastre-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	base, err := devcluster.FreeBasePort()
	if err != nil {
		return err
	}
	cfg.Dir, cfg.BasePort = dir, base
	c, err := devcluster.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_, _ = fmt.Fprint(os.Stderr, c.Logs()) // the error itself follows
		}
		err = errors.Join(err, c.Stop())
	}()
	info, err := c.Info()
	if err != nil {
		return err
	}
	if err := MakeHost(ctx, info); err != nil {
		return err
	}
	return fn(ctx, c, info)
}

// MakeHost makes HostName, unless it is there.
func MakeHost(ctx context.Context, info *devcluster.Info) error {
	session := NewSession(info, info.Registrars[0], info.Nodes[0].EPP)
	defer session.Close()
	return session.CreateHost(ctx, HostName)
}

// members is what `cadastre cluster members --json` says of the nodes.
type members struct {
	LeaderID string `json:"leader"`
	Members  []struct {
		ID           string `json:"id"`
		Reachable    bool   `json:"reachable"`
		AppliedIndex uint64 `json:"applied_index"`
		StateHash    string `json:"state_hash"`
	} `json:"members"`
}

func askMembers(ctx context.Context, c *devcluster.Cluster) (*members, error) {
	out, err := c.Run(ctx, "cluster", "members", "--dev", c.Dir(), "--json")
	if err != nil {
		return nil, err
	}
	var m members
	if err := json.Unmarshal([]byte(out), &m); err != nil {
		return nil, fmt.Errorf("parse the list of members: %w", err)
	}
	return &m, nil
}

// Leader returns the id of the node that leads, waiting for one if need be.
func Leader(ctx context.Context, c *devcluster.Cluster) (string, error) {
	var leader string
	err := poll(ctx, "there is no leader", func() (bool, error) {
		m, err := askMembers(ctx, c)
		if err != nil {
			return false, err
		}
		leader = m.LeaderID
		return leader != "", nil
	})
	return leader, err
}

// EqualHashes waits until all nodes have applied the same index and returns an error if
// their state hashes differ then.
func EqualHashes(ctx context.Context, c *devcluster.Cluster, nodes int) error {
	return poll(ctx, "the nodes do not come to the same applied index", func() (bool, error) {
		m, err := askMembers(ctx, c)
		if err != nil {
			return false, err
		}
		if len(m.Members) != nodes {
			return false, fmt.Errorf("%d members, not %d", len(m.Members), nodes)
		}
		first := m.Members[0]
		for _, n := range m.Members {
			if !n.Reachable || n.StateHash == "" || n.AppliedIndex != first.AppliedIndex {
				return false, fmt.Errorf("node %s is reachable: %v, at index %d", n.ID, n.Reachable, n.AppliedIndex)
			}
			if n.StateHash != first.StateHash {
				return false, &fatalError{fmt.Errorf("at index %d node %s has state hash %s, node %s %s", n.AppliedIndex, n.ID, n.StateHash, first.ID, first.StateHash)}
			}
		}
		return true, nil
	})
}
