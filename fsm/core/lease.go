package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// RequireLease refuses what a node reports after another has taken over its job.
func (r *Context) RequireLease(c *fsmpb.OutboxLease) error {
	if lease := r.tx.OutboxLease(c.GetJob()); lease.Attempt == 0 || lease.Node != c.GetNode() || lease.Attempt != c.GetAttempt() {
		return Refuse(registry.CodeStatusProhibits, "node", c.GetNode(), "another node has taken over sending")
	}
	return nil
}
