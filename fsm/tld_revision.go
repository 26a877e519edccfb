package fsm

import (
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// checkRevision says whether the policy in force, nil for none, is still the one that the operator has seen, and whether all prices of
// the new one take effect. It gives the new one its revision.
func (r *applier) checkRevision(old, next *registry.TLD, c *fsmpb.TLDPut) error {
	if !r.has(registry.LevelTLDRevision) {
		return nil
	}
	next.Revision = 1
	if old == nil {
		return nil
	}
	if c.ExpectedRevision != nil && c.GetExpectedRevision() != old.Revision {
		return refuse(registry.CodeConflict, "expected_revision", fmt.Sprint(c.GetExpectedRevision()), "the policy of .%s was changed meanwhile; look at the difference again", old.Name)
	}
	next.Revision = old.Revision + 1
	return policy.CheckPricesHold(old, next, r.now)
}
