package core

import (
	"cmp"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// recordClusterChange adds a command to the audit log, so that it can be found by time. This is for
// commands of operators and of registrars' people that change something other than objects, and for
// nodes that join, from registry.LevelAuditIndex on. Nodes, roles, authorities and revocations have
// no versions in the history that would show the change.
func recordClusterChange(tx *store.Tx, command Command, proposal uint64) {
	isOperator := command.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR
	isByPerson := isOperator || command.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_OFFLINE || personOrAgent(command.GetActor()) != ""
	if traits := command.row.Traits; traits.Has(isNeverAudited) || (!isByPerson && !traits.Has(isAlwaysAudited)) {
		return
	}
	subject := storedTarget(&tx.ReadTx, command)
	if proposal != 0 && isOperator {
		tx.RecordProposal(subject, proposal)
	} else if employer := cmp.Or(command.GetPersonSet().GetRegistrar(), command.GetPersonRemove().GetRegistrar()); employer != "" {
		tx.RecordPersonChange(registry.RegistrarID(employer), subject)
	} else if tx.FeatureLevel() >= registry.LevelAuditIndex {
		tx.RecordClusterChange(subject)
	}
}
