package fsm

import (
	"cmp"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// recordClusterChange has it found by time what operators and the people of registrars do beside
// objects, and nodes that join, from registry.LevelAuditIndex on: nodes, roles, authorities and
// revocations have no versions.
func recordClusterChange(tx *store.Tx, command *fsmpb.Command, proposal uint64) {
	isOperator := command.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR
	switch command.GetBody().(type) {
	case *fsmpb.Command_NodeJoin, *fsmpb.Command_NodeUpdate:
	case *fsmpb.Command_AuthInfoFailure: // a refusal, and about another registrar's object
		return
	default:
		isOffline := command.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_OFFLINE
		if !isOperator && !isOffline && personOrAgent(command.GetActor()) == "" {
			return
		}
	}
	if proposal != 0 && isOperator {
		tx.RecordProposal(commandSubject(command), proposal)
	} else if employer := cmp.Or(command.GetPersonSet().GetRegistrar(), command.GetPersonRemove().GetRegistrar()); employer != "" {
		tx.RecordPersonChange(registry.RegistrarID(employer), commandSubject(command))
	} else if tx.FeatureLevel() >= registry.LevelAuditIndex {
		tx.RecordClusterChange(commandSubject(command))
	}
}

// commandSubject returns the name or id that a command begins with, "" if it begins with none.
func commandSubject(command *fsmpb.Command) string {
	message := command.ProtoReflect()
	body := message.WhichOneof(message.Descriptor().Oneofs().ByName("body"))
	if body == nil {
		return ""
	}
	content := message.Get(body).Message()
	fields := content.Descriptor().Fields()
	if fields.Len() == 0 || fields.Get(0).Kind() != protoreflect.StringKind || fields.Get(0).IsList() {
		return ""
	}
	return content.Get(fields.Get(0)).String()
}
