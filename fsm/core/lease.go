package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// RequireLease refuses a node's report about a job if the node no longer holds the job's lease,
// because another node has taken over.
func (r *Context) RequireLease(c *fsmpb.OutboxLease) error {
	if lease := r.tx.OutboxLease(c.GetJob()); lease.Attempt == 0 || lease.Node != c.GetNode() || lease.Attempt != c.GetAttempt() {
		return Refuse(registry.CodeStatusProhibits, "node", c.GetNode(), "another node has taken over sending")
	}
	return nil
}
