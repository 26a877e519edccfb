package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
)

// initTimeout bounds the election of a lone node and one commit.
const initTimeout = 20 * time.Second

// Clock is the clock that a cluster is made with.
type Clock struct {
	Mode registry.ClockMode
	// Start is its first time.
	Start time.Time
}

// ClusterExistsError means that a cluster was created before.
type ClusterExistsError struct{ DataDir, ClusterID string }

func (e *ClusterExistsError) Error() string {
	return fmt.Sprintf("%s already holds a state of cluster %s; start the node with: cadastre server", e.DataDir, e.ClusterID)
}

// Init creates the state of a new cluster. It runs Raft in this process until the first command is
// applied, and then commits the given commands. If an earlier attempt was interrupted, Init
// completes it, unless that attempt was interrupted among those further commands.
func Init(ctx context.Context, cfg *Config, clock Clock, log io.Writer, commands ...*fsmpb.Command) (clusterID string, err error) {
	n, err := openFirst(cfg, log)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, n.store.Close()) }()
	ctx, cancel := context.WithTimeout(ctx, initTimeout)
	defer cancel()
	running, stop := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- n.raft.Run(running) }()
	err = beginCluster(ctx, n, clock)
	for i := 0; err == nil && i < len(commands); i++ {
		err = commitAlone(ctx, n, commands[i])
	}
	stop()
	return n.creds.ClusterID(), errors.Join(err, <-done)
}

// openFirst opens what the first node needs to start a new cluster, and makes that node the only
// voter.
func openFirst(cfg *Config, log io.Writer) (_ *node, err error) {
	logger, err := newLogger(&cfg.Log, log)
	if err != nil {
		return nil, err
	}
	n := &node{cfg: cfg, logger: logger, fatal: make(chan error, 1)}
	if err := n.loadIdentity(); err != nil {
		return nil, err
	}
	if err := makeDataDir(cfg.DataDir); err != nil {
		return nil, err
	}
	if n.store, err = openStore(cfg); err != nil {
		return nil, err
	}
	if err := n.bootstrap(); err != nil {
		return nil, errors.Join(err, n.store.Close())
	}
	return n, nil
}

func (n *node) bootstrap() error {
	has, err := raftnode.HasState(n.cfg.raftDir(), n.store)
	if err != nil {
		return err
	}
	id, _, err := n.clusterOfState()
	if err != nil {
		return err
	}
	if id != "" {
		return &ClusterExistsError{DataDir: n.cfg.DataDir, ClusterID: id}
	}
	alone := func(context.Context, string, uint64) error { return errors.New("there is no other voter") }
	if err := n.openRaft(alone); err != nil {
		return err
	}
	if has {
		err = n.raft.ResumeBootstrap()
	} else {
		err = n.raft.Bootstrap()
	}
	if err != nil {
		return errors.Join(err, n.raft.Close())
	}
	return nil
}

// clusterOfState returns the id and the clock of the cluster that the state belongs to, ""
// before the first command.
func (n *node) clusterOfState() (id string, mode registry.ClockMode, err error) {
	err = n.store.View(func(tx *store.ReadTx) error {
		id, mode = tx.ClusterID(), tx.ClockMode()
		return nil
	})
	return id, mode, err
}

// beginCluster commits the first command once this node leads, unless an interrupted
// attempt has left it in the log.
func beginCluster(ctx context.Context, n *node, clock Clock) error {
	if err := waitLeading(ctx, n); err != nil {
		return err
	}
	if err := n.correctAddress(ctx); err != nil {
		return err
	}
	id, mode, err := n.clusterOfState()
	if err != nil {
		return err
	}
	if id == "" {
		return commitAlone(ctx, n, firstCommand(n.cfg, n.creds.ClusterID(), clock))
	}
	if mode != clock.Mode {
		return fmt.Errorf("an earlier attempt made cluster %s with another clock; start the node with: cadastre server", id)
	}
	return nil
}

// waitLeading returns when this node leads.
func waitLeading(ctx context.Context, n *node) error {
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for !n.raft.IsLeader() {
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for the first election: %w", context.Cause(ctx))
		case err := <-n.fatal:
			return err
		case <-ticker.C:
		}
	}
	return nil
}

// correctAddress replaces the Raft address that an earlier attempt has stored with the node's
// present address.
func (n *node) correctAddress(ctx context.Context) error {
	servers, err := n.raft.Servers()
	if err != nil {
		return err
	}
	if servers[0].Address == n.raft.Address() {
		return nil
	}
	return n.raft.AddVoter(ctx, n.cfg.NodeID, n.raft.Address())
}

// firstCommand begins a cluster with this node as its only voter.
func firstCommand(cfg *Config, clusterID string, clock Clock) *fsmpb.Command {
	return &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "init"},
		Body: &fsmpb.Command_ClusterInit{ClusterInit: &fsmpb.ClusterInit{
			ClusterId: clusterID, ClockMode: uint32(clock.Mode), ClockStartMs: clock.Start.UnixMilli(),
			FeatureLevel: registry.MaxFeatureLevel,
			FirstNode: &fsmpb.Node{Id: cfg.NodeID, Role: uint32(registry.RoleVoter),
				RaftAddress: cfg.advertisedRaft(), GrpcAddress: cfg.advertisedGRPC()},
		}},
	}
}

// commitAlone commits a command on a node that is the whole cluster.
func commitAlone(ctx context.Context, n *node, command *fsmpb.Command) error {
	if err := fsm.Lookup(command).Validate(); err != nil {
		return err
	}
	result, err := n.raft.Propose(ctx, command)
	if err != nil {
		return fmt.Errorf("commit the first commands: %w", err)
	}
	return fsm.ResultError(result)
}

// TryInit returns the first refusal that a new cluster would give to the commands. It touches no disk.
func TryInit(commands ...*fsmpb.Command) (err error) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	cfg := &Config{NodeID: "n1", Raft: RaftConfig{Listen: "127.0.0.1:7946"}, GRPC: GRPCConfig{Listen: "127.0.0.1:7947"}}
	now := time.Now()
	machine := fsm.New(st)
	first := firstCommand(cfg, uuid.NewString(), Clock{Mode: registry.ClockSystem, Start: now})
	for i, command := range append([]*fsmpb.Command{first}, commands...) {
		data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: now.UnixMilli(), Commands: []*fsmpb.Command{command}})
		if err != nil {
			return err
		}
		results, _ := machine.Apply([]fsm.Entry{{Index: uint64(i + 1), Term: 1, Data: data}})
		if err := fsm.ResultError(results[0][0]); err != nil {
			return err
		}
	}
	return nil
}
