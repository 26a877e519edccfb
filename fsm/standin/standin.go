// Package standin turns a copy of a state into one that a rehearsal can run forward. It writes
// what no command may write, so it must never see the state of a node.
//
// Start with standin.go.
package standin

import (
	"cadastre/registry"
	"cadastre/store"
)

// Operator is the staff user who may do everything in a prepared copy, without a second person's
// approval.
const Operator = "cadastre-rehearse"

// Node is the only node of a prepared copy. It has all private keys.
const Node = "rehearsal"

// Prepare gives the copy a manual clock, its Node and its Operator. Each of keys replaces the zone
// key with the same id, and the publisher then signs those zones anew.
func Prepare(scratch *store.Store, keys []registry.ZoneKey) error {
	return scratch.Update(func(tx *store.Tx) error {
		index, term := tx.Applied()
		tx.BeginEntry(index+1, term)
		tx.SetClockMode(registry.ClockManual)
		for _, node := range tx.Nodes() {
			tx.DeleteNode(node.ID)
		}
		tx.PutNode(&registry.Node{ID: Node, Role: registry.RoleVoter})
		tx.PutPerson(&registry.Person{Name: Operator, Roles: registry.StaffRoles()})
		if rules := tx.ApprovalRules(); len(rules.Groups) > 0 {
			rules.Groups = nil
			tx.PutApprovalRules(&rules)
		}
		for i := range keys {
			k := &keys[i]
			tx.PutZoneKey(k)
			tx.MarkDirty(k.TLD, k.TLD)
			if parent, found := tx.TLDOf(k.TLD); found {
				tx.MarkDirty(parent.Name, k.TLD) // its DS record
			}
		}
		tx.EndEntry()
		return nil
	})
}
