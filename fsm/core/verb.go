package core

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Verb returns the name of a command as the history and the logs show it. This is the name of the
// protobuf field that holds the command's body, such as "domain_create".
func Verb(command *fsmpb.Command) string {
	message := command.ProtoReflect()
	body := message.WhichOneof(message.Descriptor().Oneofs().Get(0)) // A command has only one oneof.
	if body == nil {
		return "unknown"
	}
	return string(body.Name())
}

// Verb returns the name of the command; see the function Verb.
func (command Command) Verb() string { return Verb(command.Command) }

// causeVerb records in cause which command was applied. From registry.LevelCauseDetails on it
// stores the field number of the command's body, and below that level the field name.
func causeVerb(cause *store.Cause, command Command, level uint32) {
	switch {
	case command.field == nil: // The command is unknown, and applying it stops the node.
	case level < registry.LevelCauseDetails:
		cause.Verb = string(command.field.Name())
	default:
		cause.VerbNumber = uint32(command.field.Number())
	}
}

// CauseVerb returns the name of the command that caused a version, as Verb has it.
func CauseVerb(cause *store.Cause) string {
	if cause.VerbNumber == 0 {
		return cause.Verb
	}
	fields := (&fsmpb.Command{}).ProtoReflect().Descriptor().Fields()
	body := fields.ByNumber(protoreflect.FieldNumber(cause.VerbNumber))
	if body == nil {
		return "unknown"
	}
	return string(body.Name())
}

// isDomainDelete reports whether a registrar's deletion of a domain was the cause.
func isDomainDelete(cause *store.Cause) bool {
	return CauseVerb(cause) == "domain_delete"
}
