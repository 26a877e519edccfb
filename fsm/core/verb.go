package core

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Verb returns the command's name as history and logs show it: that of its file.
func Verb(command *fsmpb.Command) string {
	message := command.ProtoReflect()
	body := message.WhichOneof(message.Descriptor().Oneofs().Get(0)) // a command has this one only
	if body == nil {
		return "unknown"
	}
	return string(body.Name())
}

// Verb is the function Verb of the command.
func (command Command) Verb() string { return Verb(command.Command) }

// causeVerb notes a command as history keeps it: by the number of its body from
// registry.LevelCauseDetails on, by its name below.
func causeVerb(cause *store.Cause, command Command, level uint32) {
	switch {
	case command.field == nil: // applying it stops the node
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
