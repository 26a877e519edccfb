package cli

import (
	"context"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// CheckLevel refuses a command that is newer than feature level 8 unless the cluster is at its level. A node
// of an earlier release would ignore the new fields and log them all the same, and upgraded nodes would obey them.
func (c *Client) CheckLevel(ctx context.Context, command *fsmpb.Command) error {
	if c.levels == nil { // a rehearsal has no other program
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
