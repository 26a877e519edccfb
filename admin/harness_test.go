package admin

import (
	"context"
	"net"
	"path/filepath"
	"testing"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/clustertest"
)

// idleRaft is a Raft node with a fixed leader and nothing to replicate: the tests here write to
// the stores directly. Any other method panics.
type idleRaft struct {
	cluster.Raft
	id, leader string
	servers    []raftnode.Server
}

func (r *idleRaft) Leader() (id, address string)              { return r.leader, "" }
func (r *idleRaft) IsLeader() bool                            { return r.leader == r.id }
func (r *idleRaft) Status() (raftnode.Status, error)          { return raftnode.Status{NodeID: r.id}, nil }
func (r *idleRaft) Servers() ([]raftnode.Server, error)       { return r.servers, nil }
func (r *idleRaft) ReadIndex(context.Context) (uint64, error) { return 0, nil }
func (r *idleRaft) AppliedIndex() uint64                      { return 0 }
func (r *idleRaft) WaitApplied(context.Context, uint64) error { return nil }
func (r *idleRaft) CheckLevel(*fsmpb.Command) error           { return nil }
func (r *idleRaft) Term() uint64                              { return 1 }
func (r *idleRaft) RoundTrips() map[string]time.Duration      { return nil }
func (r *idleRaft) Succession() []string                      { return nil }

func (r *idleRaft) ReadIndexFor(context.Context, string, uint64) (uint64, error) { return 0, nil }

// emptyKeyStore has no keys, and could keep some unless it is off.
type emptyKeyStore struct {
	cluster.KeyStore
	off bool
}

func (k *emptyKeyStore) Enabled() bool { return !k.off }

// servingNode serves the Admin service over real TLS and gRPC, from a real store.
type servingNode struct {
	service *Service
	store   *store.Store
	keys    *emptyKeyStore
	address string
	stop    func()
}

// servingCluster is a set of voters of one authority.
type servingCluster struct {
	ca    *identity.CA
	nodes map[string]*servingNode
}

func startServing(t *testing.T, leader string, ids ...string) *servingCluster {
	t.Helper()
	c := &servingCluster{ca: clustertest.NewCA(t), nodes: map[string]*servingNode{}}
	listeners := map[string]net.Listener{}
	var servers []raftnode.Server
	for _, id := range ids {
		listeners[id] = clustertest.Listen(t)
		servers = append(servers, raftnode.Server{ID: id, Address: "127.0.0.1:1", Suffrage: raftnode.Voter})
	}
	for _, id := range ids {
		st := clustertest.OpenStore(t, filepath.Join(t.TempDir(), id))
		err := st.Update(func(tx *store.Tx) error {
			tx.SetClusterID(c.ca.ClusterID())
			for _, other := range ids {
				address := listeners[other].Addr().String()
				tx.PutNode(&registry.Node{ID: other, Role: registry.RoleVoter, RaftAddress: "127.0.0.1:1", GRPCAddress: address})
			}
			tx.Keep()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		c.nodes[id] = c.serve(t, &idleRaft{id: id, leader: leader, servers: servers}, st, listeners[id])
	}
	return c
}

func (c *servingCluster) serve(t *testing.T, raft *idleRaft, st *store.Store, l net.Listener) *servingNode {
	t.Helper()
	id, log, recorder := raft.id, clustertest.Logger(t), &health.Recorder{}
	creds := clustertest.Credentials(t, c.ca, identity.KindNode, id)
	n := &servingNode{store: st, keys: &emptyKeyStore{}, address: l.Addr().String()}
	peers := cluster.NewPeers(creds, cluster.StateAddresses(st, nil))
	forwarder := cluster.NewForwarder(cluster.ForwarderConfig{
		NodeID: id, BootEpoch: 1, Raft: raft, Peers: peers, Store: st, Hold: 10 * time.Second, Panics: panics.New(log),
	})
	replicator := cluster.NewKeyReplicator(cluster.KeyReplicatorConfig{
		NodeID: id, Store: st, Keys: n.keys, Peers: peers, Newest: forwarder.Linearizable, Log: log,
	})
	server := cluster.NewServer(cluster.ServerConfig{
		NodeID: id, Credentials: creds, Raft: raft, Store: st, Forwarder: forwarder, Peers: peers,
		KeyReplicator: replicator, Recorder: recorder, Removed: func(string) {}, Log: log,
	})
	n.service = New(server, Config{
		NodeID: id, Raft: raft, Store: st, Forwarder: forwarder, Peers: peers,
		KeyReplicator: replicator, Recorder: recorder, Log: log,
	})
	server.SetAdmin(n.service, n.service.InvalidateSurvey)
	stopForwarder := clustertest.Background(t, "forwarder of "+id, forwarder.Run)
	stopServer := clustertest.Background(t, "server of "+id, func(ctx context.Context) error { return server.Serve(ctx, l) })
	n.stop = func() {
		if err := peers.Close(); err != nil {
			t.Errorf("close peers: %v", err)
		}
		stopServer()
		stopForwarder()
	}
	t.Cleanup(n.stop)
	return n
}

// dial connects to a node as the operator alice.
func (c *servingCluster) dial(t *testing.T, id string) clusterpb.AdminClient {
	t.Helper()
	return c.dialAs(t, id, "alice")
}

func (c *servingCluster) dialAs(t *testing.T, id, operatorName string) clusterpb.AdminClient {
	t.Helper()
	conn, err := cluster.Dial(clustertest.Credentials(t, c.ca, identity.KindOperator, operatorName), id, c.nodes[id].address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() }) // the test is over
	return clusterpb.NewAdminClient(conn)
}
