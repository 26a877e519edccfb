package fsm

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry/idn/unicode15"
	"cadastre/store"
)

// annotatePanic returns the value with which to panic again after the command at position place of
// the entry has panicked. The panic of a bug becomes a core.Halt that names the entry, so that an
// operator can have the entry skipped. A disk failure and an existing Halt are returned unchanged.
func annotatePanic(reason any, e *Entry, place uint32, job string) any {
	switch reason.(type) {
	case *store.Fault, *core.Halt:
		return reason
	}
	if e == nil || len(e.Data) == 0 {
		return reason
	}
	what := describeCommand(e.Data, place)
	if job != "" {
		what = "the job " + job + " in a " + what
	}
	return &core.Halt{Index: e.Index, Digest: EntryDigest(e.Data), Reason: fmt.Sprintf("%s panicked: %v", what, reason)}
}

// describeCommand returns the name and sender of a command, and none of its content.
func describeCommand(data []byte, place uint32) string {
	envelope := &fsmpb.Envelope{}
	if proto.Unmarshal(data, envelope) != nil || place >= uint32(len(envelope.GetCommands())) {
		return "it"
	}
	command := envelope.GetCommands()[place]
	return fmt.Sprintf("%s of %s (clTRID %s)", core.Verb(command), unicode15.Quote(command.GetActor().GetId()), unicode15.Quote(command.GetCltrid()))
}
