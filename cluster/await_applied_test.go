package cluster

import (
	"context"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/test/clustertest"
)

// TestFollowerAppliesBeforeItAnswers covers the calls whose effects the next call reads from the local state.
func TestFollowerAppliesBeforeItAnswers(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1", "n2")
	admin := operatorOf(t, c, "n2")
	execute := func(command *fsmpb.Command) func(context.Context) error {
		return func(ctx context.Context) error {
			_, err := admin.Execute(ctx, &clusterpb.ExecuteRequest{Command: command})
			return err
		}
	}
	for name, call := range map[string]func(context.Context) error{
		"operator revoke": func(ctx context.Context) error {
			_, err := admin.RevokeOperator(ctx, &clusterpb.RevokeOperatorRequest{Name: "bob"})
			return err
		},
		"cluster raise-level": func(ctx context.Context) error {
			_, err := admin.RaiseLevel(ctx, &clusterpb.RaiseLevelRequest{})
			return err
		},
		"person set":     execute(&fsmpb.Command{Body: &fsmpb.Command_PersonSet{PersonSet: &fsmpb.PersonSet{Name: "bob"}}}),
		"person remove":  execute(&fsmpb.Command{Body: &fsmpb.Command_PersonRemove{PersonRemove: &fsmpb.PersonRemove{Name: "bob"}}}),
		"approval rules": execute(&fsmpb.Command{Body: &fsmpb.Command_ApprovalRules{ApprovalRules: &fsmpb.ApprovalRules{}}}),
	} {
		err := call(clustertest.Context(t))
		c.group.mu.Lock()
		committed, awaited := c.group.index, c.rafts["n2"].awaited
		c.group.mu.Unlock()
		if err != nil || committed == 0 || awaited != committed {
			t.Errorf("%s: %v; the command is at index %d, and the node has waited for %d", name, err, committed, awaited)
		}
	}
}
