package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// operatorRevoke makes one certificate of an operator worthless, or all so far.
func (r *Context) operatorRevoke(c *fsmpb.OperatorRevoke) (*fsmpb.Result, error) {
	r.tx.PutRevocation(c.GetName(), c.GetSha256(), r.tx.LeaderNow())
	r.onCertificateRevoked(c.GetName(), len(c.GetSha256()) == 0)
	if r.Has(registry.LevelAllEffects) { // what it ends would otherwise take its place in the audit log
		r.tx.RecordClusterChange(c.GetName())
	}
	r.voidProposalsOf(c.GetName())
	if len(c.GetSha256()) == 0 && r.Has(registry.LevelStaffInvitations) {
		r.endMailTo(c.GetName())
	}
	return OK(), nil
}
