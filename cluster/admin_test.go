package cluster

import (
	"context"
	"errors"
	"io"
	"slices"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/gossip"
	"cadastre/cluster/identity"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/clustertest"
)

func operatorOf(t *testing.T, c *fakeCluster, id string) clusterpb.AdminClient {
	t.Helper()
	conn, err := Dial(clustertest.Credentials(t, c.ca, identity.KindOperator, "alice"), id, c.nodes[id].address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() }) // the test is over
	return clusterpb.NewAdminClient(conn)
}

func TestMembersShowsAllSources(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1", "n2")
	c.nodes["n2"].stop()
	c.nodes["n1"].server.hints = func() []gossip.Hint {
		return []gossip.Hint{{NodeID: "n2", State: "dead", EPPAddress: "192.0.2.1:700"}, {NodeID: "stranger", State: "alive"}}
	}
	for _, local := range []bool{false, true} {
		got, err := operatorOf(t, c, "n1").Members(clustertest.Context(t), &clusterpb.MembersRequest{Local: local})
		if err != nil || len(got.Members) != 2 || got.LeaderId != "n1" || got.ClusterId != c.ca.ClusterID() {
			t.Fatalf("members %v, %v", got, err)
		}
		n1, n2 := got.Members[0], got.Members[1]
		if !n1.Reachable || !n1.IsLeader || !n1.Votes || !n1.InRaft || len(n1.StateHash) == 0 {
			t.Errorf("n1: %v", n1)
		}
		if n2.Reachable || n2.Gossip != "dead" || n2.EppAddress != "192.0.2.1:700" || (n2.Problem != "") == local {
			t.Errorf("n2, local %v: %v", local, n2)
		}
	}
}

func TestMembersTellsOfPendingWork(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1")
	for _, isPending := range []bool{true, false} {
		err := c.nodes["n1"].server.store.Update(func(tx *store.Tx) error {
			if tx.PutTask(store.TaskParking, "example", ""); !isPending {
				tx.EndTask(store.TaskParking, "example")
			}
			tx.Keep()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		got, err := operatorOf(t, c, "n1").Members(clustertest.Context(t), &clusterpb.MembersRequest{})
		isParking := func(w *clusterpb.PendingWork) bool { return w.GetJob() == "parking" && w.GetTitle() != "" }
		if err != nil || slices.ContainsFunc(got.GetPendingWork(), isParking) != isPending {
			t.Errorf("parking is pending: %t, but the node tells of %v, %v", isPending, got.GetPendingWork(), err)
		}
	}
}

func TestBackupArrivesWhole(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1")
	data := make([]byte, 5*checkpointChunkBytes/2)
	c.rafts["n1"].checkpoint = data
	stream, err := operatorOf(t, c, "n1").Backup(clustertest.Context(t), &clusterpb.BackupRequest{})
	if err != nil {
		t.Fatal(err)
	}
	reader := NewChunkReader(stream.Recv)
	if got, err := io.ReadAll(reader); err != nil || len(got) != len(data) || reader.Index != 7 {
		t.Errorf("%d octets, index %d, %v", len(got), reader.Index, err)
	}
}

func TestCreateTokenRefuses(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1")
	admin := operatorOf(t, c, "n1")
	for label, req := range map[string]*clusterpb.CreateTokenRequest{
		"no role":     {},
		"other role":  {Role: 3},
		"negative":    {Role: 1, LifetimeSeconds: -1},
		"for ever":    {Role: 1, LifetimeSeconds: 1 << 40},
		"long reason": {Role: 1, Reason: string(make([]byte, maxReasonBytes+1))},
	} {
		if _, err := admin.CreateToken(clustertest.Context(t), req); !errors.Is(clusterpb.ErrorFromStatus(err), registry.CodeParameterRange) {
			t.Errorf("%s: %v", label, err)
		}
	}
	one, err := admin.CreateToken(clustertest.Context(t), &clusterpb.CreateTokenRequest{Role: uint32(registry.RoleVoter)})
	if err != nil {
		t.Fatal(err)
	}
	two, err := admin.CreateToken(clustertest.Context(t), &clusterpb.CreateTokenRequest{Role: uint32(registry.RoleVoter)})
	if err != nil || one.Token == two.Token || len(one.Token) != 52 {
		t.Errorf("tokens %q and %q, %v", one.GetToken(), two.GetToken(), err)
	}
}

func TestRemovalIsNoticedWithoutANotice(t *testing.T) {
	for _, way := range []string{"own state", "others refuse"} {
		t.Run(way, func(t *testing.T) {
			c := startFakeCluster(t, "n1", "n1", "n2")
			n2 := c.nodes["n2"]
			watcher := *n2.server // the one that serves has longer times
			watcher.removalCheck, watcher.leaderless = 10*time.Millisecond, 50*time.Millisecond
			changed := n2
			if way == "others refuse" {
				changed = c.nodes["n1"]
				c.rafts["n2"].setBlind()
			}
			watching := clustertest.Background(t, "watch", func(ctx context.Context) error { watcher.watchRemoval(ctx); return nil })
			select {
			case reason := <-n2.removed:
				t.Fatalf("a member believes that it was removed: %s", reason)
			case <-time.After(150 * time.Millisecond): // longer than both times
			}
			clustertest.Update(t, changed.store, func(tx *store.Tx) { tx.DeleteNode("n2") })
			select {
			case <-n2.removed:
			case <-time.After(clustertest.Timeout):
				t.Error("the removal was not noticed")
			}
			watching()
		})
	}
}
