package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// isForSecretCase reports whether an operator's decision names a secret case as the one that it
// belongs to.
func isForSecretCase(tx *store.ReadTx, command *fsmpb.Command) bool {
	if command.GetActor().GetKind() != fsmpb.ActorKind_ACTOR_KIND_OPERATOR || tx.FeatureLevel() < registry.LevelSecretReason {
		return false
	}
	var id string
	command.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		if field.ContainingOneof() == nil || field.Message() == nil {
			return true
		}
		if decision, is := value.Message().Interface().(interface{ GetCase() *fsmpb.Case }); is {
			id = decision.GetCase().GetId()
		}
		return true
	})
	if id == "" {
		return false
	}
	file, found := tx.CaseFile(id)
	return found && file.IsSecret
}
