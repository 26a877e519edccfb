package cli

import (
	"context"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// CheckLevel refuses a command that needs a feature level above 8 unless the cluster is at that
// level. A node of an earlier release would ignore the new fields but still write them to the log,
// and upgraded nodes would then obey them.
func (c *Client) CheckLevel(ctx context.Context, command *fsmpb.Command) error {
	if c.levels == nil { // In a rehearsal, no node of another release is involved.
		return nil
	}
	levels, err := c.levels()
	if err != nil || levels.Required(command) <= registry.Level8 {
		return err
	}
	features, err := c.Features(ctx, &clusterpb.FeaturesRequest{})
	if err != nil {
		return UserError(err)
	}
	return levels.CheckLevel(command, features.GetLevel())
}
