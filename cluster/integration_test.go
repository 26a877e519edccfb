package cluster

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/clustertest"
)

// realCluster is nodes in processes of their own, and an operator.
type realCluster struct {
	root     *testing.T // whose end ends the processes
	ca       *identity.CA
	operator *identity.Credentials
	children map[string]*child
}

func (c *realCluster) admin(t *testing.T, id string) clusterpb.AdminClient {
	t.Helper()
	conn, err := Dial(c.operator, id, c.children[id].GRPC)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() }) // the test is over
	return clusterpb.NewAdminClient(conn)
}

// members returns the list that node id gives, or nil.
func (c *realCluster) members(t *testing.T, id string) *clusterpb.MembersResponse {
	t.Helper()
	conn, err := Dial(c.operator, id, c.children[id].GRPC)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	resp, err := clusterpb.NewAdminClient(conn).Members(clustertest.Context(t), &clusterpb.MembersRequest{})
	if err != nil {
		return nil
	}
	return resp
}

func (c *realCluster) voters(t *testing.T, id string) (voters []string) {
	t.Helper()
	for _, m := range c.members(t, id).GetMembers() {
		if m.Votes {
			voters = append(voters, m.Id)
		}
	}
	return voters
}

func (c *realCluster) leader(t *testing.T, askID string) string {
	t.Helper()
	var leader string
	clustertest.Eventually(t, "there is a leader", func() bool {
		leader = c.members(t, askID).GetLeaderId()
		return leader != ""
	})
	return leader
}

func (c *realCluster) token(t *testing.T, askID string, role registry.NodeRole, lifetimeSeconds int64) string {
	t.Helper()
	resp, err := c.admin(t, askID).CreateToken(clustertest.Context(t), &clusterpb.CreateTokenRequest{Role: uint32(role), LifetimeSeconds: lifetimeSeconds})
	if err != nil {
		t.Fatalf("create token: %v", err)
	}
	return resp.Token
}

func (c *realCluster) joinConfig(t *testing.T, ch *child, peerID, token string) JoinConfig {
	return JoinConfig{
		Credentials: ch.creds, PeerAddress: c.children[peerID].GRPC, Token: token,
		RaftAddress: ch.Raft, GRPCAddress: ch.GRPC, StoreDir: ch.storeDir(), RaftDir: ch.raftDir(), Log: clustertest.Logger(t),
	}
}

// join adds a node through a peer and starts it.
func (c *realCluster) join(t *testing.T, id, peerID string, role registry.NodeRole) {
	t.Helper()
	ch := prepareChild(t, c.ca, id)
	joined, err := JoinCluster(clustertest.Context(t), c.joinConfig(t, ch, peerID, c.token(t, peerID, role, 0)))
	if err != nil {
		t.Fatalf("join %s: %v", id, err)
	}
	if joined.Role != role || joined.ClusterID != c.ca.ClusterID() || joined.SeedIndex == 0 {
		t.Errorf("join %s answered %+v", id, joined)
	}
	c.children[id] = ch
	ch.start(c.root)
	c.awaitServing(t, id)
}

func (c *realCluster) awaitServing(t *testing.T, id string) {
	t.Helper()
	clustertest.Eventually(t, id+" serves and follows", func() bool { return c.members(t, id).GetLeaderId() != "" })
}

// startSingle starts n1, alone in its cluster.
func startSingle(t *testing.T) *realCluster {
	t.Helper()
	ca := clustertest.NewCA(t)
	c := &realCluster{root: t, ca: ca, operator: clustertest.Credentials(t, ca, identity.KindOperator, "alice"), children: map[string]*child{}}
	c.children["n1"] = prepareChild(t, ca, "n1")
	c.children["n1"].Bootstrap = true
	c.children["n1"].start(c.root)
	clustertest.Eventually(t, "n1 leads and knows itself", func() bool {
		m := c.members(t, "n1")
		return m.GetLeaderId() == "n1" && len(m.GetMembers()) == 1 && m.Members[0].Role == uint32(registry.RoleVoter)
	})
	return c
}

func startRealCluster(t *testing.T) *realCluster {
	t.Helper()
	c := startSingle(t)
	c.join(t, "n2", "n1", registry.RoleVoter)
	c.join(t, "n3", "n2", registry.RoleVoter) // through a follower
	clustertest.Eventually(t, "all three vote", func() bool { return len(c.voters(t, "n1")) == 3 })
	return c
}

func (c *realCluster) execute(t *testing.T, id string, command *fsmpb.Command) error {
	t.Helper()
	resp, err := c.admin(t, id).Execute(clustertest.Context(t), &clusterpb.ExecuteRequest{Command: command})
	if err != nil {
		return err
	}
	return fsm.ResultError(resp.Result)
}

func TestStoryRealCluster(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := startRealCluster(t)
	t.Run("join refusals", func(t *testing.T) { testJoinRefusals(t, c) })
	t.Run("other cluster", func(t *testing.T) { testOtherCluster(t, c) })
	if err := c.execute(t, "n1", &fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
		Id: "reg-a", Name: "A", Currency: "EUR", Roid: "R1"}}}); err != nil {
		t.Fatal(err)
	}
	t.Run("leader killed under load", func(t *testing.T) {
		testLeaderLost(t, c, func(ch *child) { ch.kill(t) }, func(ch *child) { ch.start(c.root) })
	})
	t.Run("leader frozen under load", func(t *testing.T) {
		send := func(sig syscall.Signal) func(*child) {
			return func(ch *child) {
				if err := ch.cmd.Process.Signal(sig); err != nil {
					t.Fatal(err)
				}
			}
		}
		testLeaderLost(t, c, send(syscall.SIGSTOP), send(syscall.SIGCONT))
	})
	t.Run("transfer", func(t *testing.T) { testTransfer(t, c) })
	t.Run("replica removed", func(t *testing.T) { testReplicaRemoved(t, c) })
	t.Run("leader removed", func(t *testing.T) { testLeaderRemoved(t, c) })
}

func testJoinRefusals(t *testing.T, c *realCluster) {
	used := c.token(t, "n1", registry.RoleReplica, 0)
	expired := c.token(t, "n1", registry.RoleReplica, 1)
	born := time.Now()
	first := prepareChild(t, c.ca, "n5")
	if _, err := JoinCluster(clustertest.Context(t), c.joinConfig(t, first, "n1", used)); err != nil {
		t.Fatal(err)
	}
	clustertest.Eventually(t, "the short token is old", func() bool { return time.Since(born) > 1200*time.Millisecond })
	second := prepareChild(t, c.ca, "n6")
	for label, tt := range map[string]struct {
		token, want string
		ch          *child
	}{
		"wrong token":        {"wrong", "no such join token", second},
		"no token":           {"", "join token", second},
		"used token":         {used, "used already, by node n5", second},
		"expired token":      {expired, "expired", second},
		"data folder in use": {used, "already holds a state", first},
	} {
		_, err := JoinCluster(clustertest.Context(t), c.joinConfig(t, tt.ch, "n2", tt.token))
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v", label, err)
		}
	}
	// The same node may repeat a join whose answer was lost.
	again := *first
	again.Dir = t.TempDir()
	if _, err := JoinCluster(clustertest.Context(t), c.joinConfig(t, &again, "n3", used)); err != nil {
		t.Errorf("repeated join: %v", err)
	}
	// A certificate of one name does not join another, and a registrar's does not join at all.
	conn, err := Dial(first.creds, "", c.children["n1"].GRPC)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	_, err = clusterpb.NewPeerClient(conn).Join(clustertest.Context(t), &clusterpb.JoinRequest{Token: used,
		Node: &fsmpb.Node{Id: "n6", RaftAddress: second.Raft, GrpcAddress: second.GRPC}})
	if !errors.Is(clusterpb.ErrorFromStatus(err), registry.CodeAuthorization) {
		t.Errorf("join under another name: %v", err)
	}
	if _, err := c.admin(t, "n1").Remove(clustertest.Context(t), &clusterpb.RemoveRequest{NodeId: "n5"}); err != nil {
		t.Errorf("remove n5, which never started: %v", err)
	}
}

func testOtherCluster(t *testing.T, c *realCluster) {
	foreign := clustertest.NewCA(t)
	ch := prepareChild(t, foreign, "n2")
	_, err := JoinCluster(clustertest.Context(t), c.joinConfig(t, ch, "n1", c.token(t, "n1", registry.RoleVoter, 0)))
	if err == nil {
		t.Fatal("a node of another cluster joined")
	}
	// The other way round: our certificate, a folder that another cluster filled.
	mine := prepareChild(t, c.ca, "n6")
	cfg := c.joinConfig(t, mine, "n1", c.token(t, "n1", registry.RoleReplica, 0))
	if _, err := JoinCluster(clustertest.Context(t), cfg); err != nil {
		t.Fatal(err)
	}
	other := prepareChild(t, foreign, "n6")
	cfg.Credentials = other.creds
	if _, err := JoinCluster(clustertest.Context(t), cfg); err == nil || !strings.Contains(err.Error(), "data directory of another cluster") {
		t.Errorf("a foreign data folder: %v", err)
	}
	if _, err := c.admin(t, "n1").Remove(clustertest.Context(t), &clusterpb.RemoveRequest{NodeId: "n6"}); err != nil {
		t.Errorf("remove n6: %v", err)
	}
}

// testLeaderLost sends deposits of one minor unit through every follower while the leader
// is lost. The balance then says how often they were applied.
func testLeaderLost(t *testing.T, c *realCluster, lose, revive func(*child)) {
	leader := c.leader(t, "n1")
	followers := slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(id string) bool { return id == leader })
	start := c.balance(t, followers[0])
	acked, stopLoad := c.deposit(t, followers)
	awaitDeposits := func(what string) { // in steps, since how fast they go is not the question
		for first, n := acked.Load(), int64(30); n <= 300; n += 30 {
			clustertest.Eventually(t, what, func() bool { return acked.Load() > first+n })
		}
	}
	awaitDeposits("deposits flow")
	lose(c.children[leader])
	lostAt, before := time.Now(), acked.Load()
	awaitDeposits("deposits flow again")
	t.Logf("%d deposits, then the leader was lost; 300 more by %s later", before, time.Since(lostAt).Round(time.Millisecond))
	stopLoad()
	want := start + acked.Load()
	for _, id := range followers {
		if got := c.balance(t, id); got != want {
			t.Errorf("%s: balance %d, %d deposits were acknowledged", id, got, want)
		}
	}
	revive(c.children[leader])
	c.awaitServing(t, leader)
	appliedAt := func(id string) uint64 { return c.stateHash(t, id).GetIndex() }
	for goal, applied := appliedAt(followers[0]), appliedAt(leader); applied < goal; applied = appliedAt(leader) { // in steps too
		clustertest.Eventually(t, "the lost node catches up", func() bool { return appliedAt(leader) > applied })
	}
	clustertest.Eventually(t, "the lost node is level with the others", func() bool { return c.sameHash(t, "n1", "n2", "n3") })
	if got := c.balance(t, leader); got != want {
		t.Errorf("%s after its return: balance %d, want %d", leader, got, want)
	}
}

// stateHash returns nil if the node does not answer. It closes its connection, because tests ask it often
// and a node takes only so many.
func (c *realCluster) stateHash(t *testing.T, id string) *clusterpb.StateHashResponse {
	t.Helper()
	conn, err := Dial(c.operator, id, c.children[id].GRPC)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	got, _ := clusterpb.NewAdminClient(conn).StateHash(clustertest.Context(t), &clusterpb.StateHashRequest{})
	return got
}

// balance is a linearizable read at the node.
func (c *realCluster) balance(t *testing.T, id string) int64 {
	t.Helper()
	got, err := c.admin(t, id).GetRegistrar(clustertest.Context(t), &clusterpb.GetRegistrarRequest{Id: "reg-a"})
	if err != nil {
		t.Fatalf("read the balance at %s: %v", id, err)
	}
	return got.BalanceMinor
}

// deposit makes deposits from several callers at the nodes until stop is called.
func (c *realCluster) deposit(t *testing.T, ids []string) (acked *atomic.Int64, stop func()) {
	t.Helper()
	const callers = 16
	var wg sync.WaitGroup
	acked = new(atomic.Int64)
	stopped := make(chan struct{})
	one := int64(1)
	command := &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: "reg-a", DepositMinor: &one}}}
	for i := range callers {
		admin := c.admin(t, ids[i%len(ids)])
		wg.Go(func() {
			for {
				select {
				case <-stopped:
					return
				default:
				}
				resp, err := admin.Execute(clustertest.Context(t), &clusterpb.ExecuteRequest{Command: command})
				if err == nil {
					err = fsm.ResultError(resp.Result)
				}
				if err != nil {
					t.Errorf("a deposit was not held through the loss of the leader: %v", err)
					return
				}
				acked.Add(1)
			}
		})
	}
	return acked, func() {
		close(stopped)
		wg.Wait()
	}
}

// sameHash says whether the nodes have the same hash at the same index.
func (c *realCluster) sameHash(t *testing.T, ids ...string) bool {
	t.Helper()
	var first *clusterpb.StateHashResponse
	for _, id := range ids {
		got := c.stateHash(t, id)
		if got == nil {
			return false
		}
		if first == nil {
			first = got
		}
		if got.Index != first.Index {
			return false
		}
		if !bytes.Equal(got.Hash, first.Hash) {
			t.Fatalf("%s and %s differ at index %d", id, ids[0], got.Index)
		}
	}
	return true
}

func testTransfer(t *testing.T, c *realCluster) {
	for _, to := range []string{"n2", "n3", "n1"} {
		ask := map[string]string{"n1": "n3", "n2": "n1", "n3": "n2"}[to]
		if _, err := c.admin(t, ask).TransferLeader(clustertest.Context(t), &clusterpb.TransferLeaderRequest{ToNodeId: to}); err != nil {
			t.Fatalf("transfer to %s: %v", to, err)
		}
		clustertest.Eventually(t, to+" leads", func() bool { return c.members(t, ask).GetLeaderId() == to })
	}
	_, err := c.admin(t, "n2").TransferLeader(clustertest.Context(t), &clusterpb.TransferLeaderRequest{ToNodeId: "n9"})
	if !errors.Is(clusterpb.ErrorFromStatus(err), registry.CodeStatusProhibits) {
		t.Errorf("transfer to nobody: %v", err)
	}
}

func testReplicaRemoved(t *testing.T, c *realCluster) {
	c.join(t, "n4", "n3", registry.RoleReplica)
	n4 := c.children["n4"]
	clustertest.Eventually(t, "n4 has caught up", func() bool {
		return slices.ContainsFunc(c.members(t, "n1").GetMembers(), func(m *clusterpb.Member) bool {
			return m.Id == "n4" && m.Reachable && m.InRaft && !m.Votes && m.AppliedIndex > 0
		})
	})
	if got, err := c.admin(t, "n4").GetRegistrar(clustertest.Context(t), &clusterpb.GetRegistrarRequest{Id: "reg-a"}); err != nil || got.BalanceMinor == 0 {
		t.Errorf("a linearizable read at the replica: %v, %v", got, err)
	}
	peers := NewPeers(n4.creds, func(id string) (string, bool) { return c.children[id].GRPC, true })
	defer func() { _ = peers.Close() }()
	if _, err := peers.Status(clustertest.Context(t), "n1"); err != nil {
		t.Fatalf("n4 before its removal: %v", err)
	}
	resp, err := c.admin(t, "n2").Remove(clustertest.Context(t), &clusterpb.RemoveRequest{NodeId: "n4", Reason: "test"})
	if err != nil || resp.Unnotified {
		t.Fatalf("remove n4: %v, %v", resp, err)
	}
	n4.awaitRemovedExit(t)
	for _, id := range []string{"n1", "n2", "n3"} {
		command := registrarCommand()
		command.RequestId = &fsmpb.RequestID{OriginNode: "n4", BootEpoch: 1, Counter: 1}
		_, proposeErr := proposeOne(t, peers, id, command)
		_, readErr := peers.ReadIndex(clustertest.Context(t), id, 0)
		for call, err := range map[string]error{"propose": proposeErr, "read index": readErr, "seed": trySeed(clustertest.Context(t), n4.creds, c.children[id].GRPC)} {
			if !errors.Is(err, registry.CodeAuthorization) {
				t.Errorf("%s at %s by a removed node: %v", call, id, err)
			}
		}
	}
	_, err = c.admin(t, "n2").Remove(clustertest.Context(t), &clusterpb.RemoveRequest{NodeId: "n4"})
	if !errors.Is(clusterpb.ErrorFromStatus(err), registry.CodeObjectDoesNotExist) {
		t.Errorf("remove n4 again: %v", err)
	}
}

func trySeed(ctx context.Context, creds *identity.Credentials, address string) error {
	conn, err := Dial(creds, "", address)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	stream, err := clusterpb.NewPeerClient(conn).SeedManifest(ctx, &clusterpb.SeedManifestRequest{})
	if err != nil {
		return clusterpb.ErrorFromStatus(err)
	}
	_, err = stream.Recv()
	return clusterpb.ErrorFromStatus(err)
}

func testLeaderRemoved(t *testing.T, c *realCluster) {
	leader := c.leader(t, "n1")
	ask := map[string]string{"n1": "n2", "n2": "n3", "n3": "n1"}[leader]
	if _, err := c.admin(t, ask).Remove(clustertest.Context(t), &clusterpb.RemoveRequest{NodeId: leader}); err != nil {
		t.Fatalf("remove the leader %s: %v", leader, err)
	}
	c.children[leader].awaitRemovedExit(t)
	if voters := c.voters(t, ask); len(voters) != 2 || slices.Contains(voters, leader) {
		t.Errorf("voters %v", voters)
	}
	err := c.execute(t, ask, &fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
		Id: "reg-b", Name: "B", Currency: "EUR", Roid: "R2"}}})
	if err != nil {
		t.Errorf("the two that are left do not work: %v", err)
	}
	// Registrars find no door here at all.
	registrar := clustertest.Credentials(t, c.ca, identity.KindRegistrar, "reg-a")
	conn, err := Dial(registrar, "", c.children[ask].GRPC)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	_, err = clusterpb.NewAdminClient(conn).Members(clustertest.Context(t), &clusterpb.MembersRequest{})
	if status.Code(err) != codes.Unavailable {
		t.Errorf("a registrar's call: %v", err)
	}
}
