package cluster

import (
	"context"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/clustertest"
)

// followerCalls starts a cluster whose node n2 follows, and returns calls to that node by their names.
func followerCalls(t *testing.T) (*fakeCluster, map[string]func(context.Context) error) {
	t.Helper()
	c := startFakeCluster(t, "n1", "n1", "n2")
	clustertest.Update(t, c.nodes["n1"].store, func(tx *store.Tx) { tx.PutNode(&registry.Node{ID: "n3", Role: registry.RoleReplica}) })
	admin := operatorOf(t, c, "n2")
	execute := func(command *fsmpb.Command) func(context.Context) error {
		return func(ctx context.Context) error {
			_, err := admin.Execute(ctx, &clusterpb.ExecuteRequest{Command: command})
			return err
		}
	}
	return c, map[string]func(context.Context) error{
		"operator revoke": func(ctx context.Context) error {
			_, err := admin.RevokeOperator(ctx, &clusterpb.RevokeOperatorRequest{Name: "bob"})
			return err
		},
		"cluster raise-level": func(ctx context.Context) error {
			_, err := admin.RaiseLevel(ctx, &clusterpb.RaiseLevelRequest{})
			return err
		},
		"cluster token": func(ctx context.Context) error {
			_, err := admin.CreateToken(ctx, &clusterpb.CreateTokenRequest{Role: uint32(registry.RoleVoter)})
			return err
		},
		"cluster promote": func(ctx context.Context) error {
			_, err := admin.SetRole(ctx, &clusterpb.SetRoleRequest{NodeId: "n3", Role: uint32(registry.RoleVoter)})
			return err
		},
		"cluster remove": func(ctx context.Context) error {
			_, err := admin.Remove(ctx, &clusterpb.RemoveRequest{NodeId: "n3"})
			return err
		},
		"person set":     execute(&fsmpb.Command{Body: &fsmpb.Command_PersonSet{PersonSet: &fsmpb.PersonSet{Name: "bob"}}}),
		"person remove":  execute(&fsmpb.Command{Body: &fsmpb.Command_PersonRemove{PersonRemove: &fsmpb.PersonRemove{Name: "bob"}}}),
		"approval rules": execute(&fsmpb.Command{Body: &fsmpb.Command_ApprovalRules{ApprovalRules: &fsmpb.ApprovalRules{}}}),
		"registrar set":  execute(&fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: "acme"}}}),
	}
}

// followerWait returns the last committed index, and for which index and until when n2 has last waited.
func followerWait(c *fakeCluster) (committed, awaited uint64, until time.Time) {
	c.group.mu.Lock()
	defer c.group.mu.Unlock()
	return c.group.index, c.rafts["n2"].awaited, c.rafts["n2"].awaitedUntil
}

func TestFollowerAppliesBeforeItAnswers(t *testing.T) {
	c, calls := followerCalls(t)
	for name, call := range calls {
		before, _, _ := followerWait(c)
		err := call(clustertest.Context(t))
		if committed, awaited, _ := followerWait(c); err != nil || committed == before || awaited != committed {
			t.Errorf("%s: %v; the log went from index %d to %d, and the node has waited for %d", name, err, before, committed, awaited)
		}
	}
}

// A follower that is hours behind must still tell the caller that the command is done.
func TestFollowerDoesNotWaitAsLongAsTheCaller(t *testing.T) {
	c, calls := followerCalls(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	err := calls["operator revoke"](ctx)
	if _, _, until := followerWait(c); err != nil || until.IsZero() || time.Until(until) > maxReadWait {
		t.Errorf("%v; the node was ready to wait for %s more", err, time.Until(until))
	}
}

func TestFollowerDoesNotWaitAfterABatch(t *testing.T) {
	c, _ := followerCalls(t)
	batch := &fsmpb.Command{Body: &fsmpb.Command_TmchLoad{TmchLoad: &fsmpb.TmchLoad{}}}
	_, err := operatorOf(t, c, "n2").Execute(clustertest.Context(t), &clusterpb.ExecuteRequest{Command: batch})
	if committed, awaited, _ := followerWait(c); err != nil || committed == 0 || awaited != 0 {
		t.Errorf("%v; the command is at index %d, and the node has waited for %d", err, committed, awaited)
	}
}
