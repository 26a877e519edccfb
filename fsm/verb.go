package fsm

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

// causeVerb notes the command as history keeps it: by the number of its body from
// registry.LevelCauseDetails on, by its name below.
func causeVerb(cause *store.Cause, command *fsmpb.Command, level uint32) {
	if level < registry.LevelCauseDetails {
		cause.Verb = Verb(command)
		return
	}
	cause.VerbNumber = verbNumber(command)
}

func verbNumber(command *fsmpb.Command) uint32 {
	message := command.ProtoReflect()
	body := message.WhichOneof(message.Descriptor().Oneofs().Get(0)) // a command has this one only
	if body == nil {
		return 0
	}
	return uint32(body.Number())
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
	if cause.VerbNumber == 0 {
		return cause.Verb == "domain_delete"
	}
	return cause.VerbNumber == verbNumber(&fsmpb.Command{Body: &fsmpb.Command_DomainDelete{DomainDelete: &fsmpb.DomainDelete{}}})
}
