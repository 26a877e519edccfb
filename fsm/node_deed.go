package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// nodeDeed changes nothing: like every command of an operator it leaves who, when and why in the audit log.
func (r *applier) nodeDeed(c *fsmpb.NodeDeed) (*fsmpb.Result, error) {
	if _, found := r.tx.Node(c.GetId()); !found {
		return nil, refuse(registry.CodeObjectDoesNotExist, "node", c.GetId(), "there is no such node; see: cadastre cluster members")
	}
	return ok(), nil
}
