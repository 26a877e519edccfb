package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm/fsmpb"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/test/clustertest"
	"cadastre/test/freeport"
)

// TestNoVoteWithoutRaft: two nodes that are to vote answer on their admin ports, but Raft does
// not reach them. With votes they would be the majority.
func TestNoVoteWithoutRaft(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1", "n2", "n3")
	raft := c.rafts["n1"]
	for i := range raft.servers[1:] {
		raft.servers[1+i].Suffrage = raftnode.Nonvoter
	}
	autopilot := NewAutopilot(AutopilotConfig{NodeID: "n1", Raft: raft, Store: c.nodes["n1"].store, Peers: c.nodes["n1"].peers,
		StableFor: time.Nanosecond, Log: clustertest.Logger(t)})
	step := func() string {
		t.Helper()
		if err := autopilot.step(clustertest.Context(t)); err != nil {
			t.Fatal(err)
		}
		return strings.Join(raft.promoted, " ")
	}
	raft.setSilent("n2", "n3")
	for range 5 {
		if got := step(); got != "" {
			t.Fatalf("%s got votes, though the leader hears nothing of them by Raft", got)
		}
	}
	raft.setSilent()
	clustertest.Eventually(t, "both vote once Raft reaches them", func() bool { return strings.HasPrefix(step(), "n2 n3") })
}

// TestNoVoteIsTakenFromTheLastMajority: n3 answers on its admin port only, so that n1 and n2 are
// all that is left of three voters.
func TestNoVoteIsTakenFromTheLastMajority(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := startFakeCluster(t, "n1", "n1", "n2", "n3")
	c.rafts["n1"].setSilent("n3")
	conn, err := Dial(clustertest.Credentials(t, c.ca, identity.KindOperator, "alice"), "n2", c.nodes["n2"].address)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	admin := clusterpb.NewAdminClient(conn)
	refusals := map[string]chan error{"remove": make(chan error, 1), "demote": make(chan error, 1)}
	go func() {
		_, err := admin.Remove(t.Context(), &clusterpb.RemoveRequest{NodeId: "n2"})
		refusals["remove"] <- err
	}()
	go func() {
		_, err := admin.SetRole(t.Context(), &clusterpb.SetRoleRequest{NodeId: "n2", Role: uint32(registry.RoleReplica)})
		refusals["demote"] <- err
	}()
	for verb, refusal := range refusals {
		err := <-refusal
		if err = clusterpb.ErrorFromStatus(err); !errors.Is(err, registry.CodeStatusProhibits) || !strings.Contains(err.Error(), "n3: the leader hears nothing of it by Raft") {
			t.Errorf("%s n2: %v, want a refusal that names n3", verb, err)
		}
	}
	members, err := admin.Members(clustertest.Context(t), &clusterpb.MembersRequest{})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range members.GetMembers() {
		if wrong := strings.Contains(m.GetProblem(), "by Raft"); wrong != (m.GetId() == "n3") || !m.GetReachable() {
			t.Errorf("a follower says of %s: reachable %v, problem %q", m.GetId(), m.GetReachable(), m.GetProblem())
		}
	}
	if _, err := admin.Remove(clustertest.Context(t), &clusterpb.RemoveRequest{NodeId: "n3"}); err != nil {
		t.Errorf("n3 itself may go: %v", clusterpb.ErrorFromStatus(err))
	}
}

func TestRaftProblem(t *testing.T) {
	leader := &raftnode.Status{LastLogIndex: 5000, Peers: map[string]raftnode.PeerContact{
		"level":   {IsRecent: true, LastLogIndex: 5000},
		"close":   {IsRecent: true, LastLogIndex: 5000 - maxVoterLag},
		"behind":  {IsRecent: true, LastLogIndex: 5000 - maxVoterLag - 1},
		"silent":  {LastLogIndex: 5000},
		"unknown": {},
	}}
	for id, want := range map[string]string{"level": "", "close": "", "behind": "1001 entries behind", "silent": "at a:1", "unknown": "at a:1", "stranger": "at a:1"} {
		if got := fmt.Sprint(raftProblem(leader, raftnode.Server{ID: id, Address: "a:1"})); !strings.Contains(got, want) || (want == "") != (got == "<nil>") {
			t.Errorf("%s: %s, want %q", id, got, want)
		}
	}
}

// TestClosedRaftPort joins two nodes to a registry of one that can be reached on their admin
// ports only. The registry must go on, and say what is wrong.
func TestClosedRaftPort(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := startSingle(t)
	for _, id := range []string{"n2", "n3"} {
		ch := prepareChild(t, c.ca, id)
		cfg := c.joinConfig(t, ch, "n1", c.token(t, "n1", registry.RoleVoter, 0))
		cfg.RaftAddress = freeport.Address(t) // nothing listens there
		if _, err := JoinCluster(clustertest.Context(t), cfg); err != nil {
			t.Fatal(err)
		}
		c.children[id] = ch
		ch.start(c.root)
	}
	clustertest.Eventually(t, "n1 says that it does not hear n2 and n3 by Raft", func() bool {
		unheard := 0
		for _, m := range c.members(t, "n1").GetMembers() {
			if m.GetReachable() && strings.Contains(m.GetProblem(), "by Raft") {
				unheard++
			}
		}
		return unheard == 2
	})
	wellSince := time.Now()
	clustertest.Eventually(t, "the time has passed after which they would get votes", func() bool { return time.Since(wellSince) > 3*childStableFor })
	if voters := c.voters(t, "n1"); !slices.Equal(voters, []string{"n1"}) {
		t.Errorf("voters %v, want n1 alone", voters)
	}
	if err := c.execute(t, "n1", &fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
		Id: "reg-a", Name: "A", Currency: "EUR", Roid: "R1"}}}); err != nil {
		t.Errorf("the registry has stopped: %v", err)
	}
}

// TestVoterStaysWhereItIsReached: a voter announces a Raft address at which the leader cannot
// connect to it. Sent there, it would be lost for the majority that a correction needs.
func TestVoterStaysWhereItIsReached(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1", "n2", "n3")
	c.rafts["n1"].setSilent("n2")
	announce := func() error {
		return c.nodes["n2"].peers.announce(clustertest.Context(t), "n1", &clusterpb.AnnounceRequest{RaftAddress: "127.0.0.1:2", GrpcAddress: c.nodes["n2"].address})
	}
	if err := announce(); !errors.Is(err, registry.CodeStatusProhibits) || !strings.Contains(err.Error(), "the leader cannot connect to the node there") {
		t.Errorf("an address at which nobody listens: %v, want a refusal", err)
	}
	c.rafts["n1"].setSilent()
	if err := announce(); err != nil {
		t.Errorf("an address at which the node is reached: %v", err)
	}
}
