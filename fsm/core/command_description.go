package core

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Traits are the yes-or-no facts about a command. Most commands have none.
type Traits uint16

const (
	// IsImport is for a command that brings data from another registry.
	IsImport Traits = 1 << iota
	// ComesInBatches is for a command that is sent many times in a row, with no wait after each.
	ComesInBatches
	// IsVital is for a command that the cluster needs to keep going, and admits under any load.
	IsVital
	// TellsReason is for a decision of staff whose reason the registrar gets in a message.
	TellsReason
	// MayChangeSponsor is for a command that can give an object to another registrar.
	MayChangeSponsor
	// IsEdit is for a command that can set many fields, so that the difference says more than its title.
	IsEdit
	// SetsServerStatuses is for an edit that only adds and removes server statuses.
	SetsServerStatuses
	// ChangesRoles is for a command that changes what a person may do.
	ChangesRoles
	// isAlwaysAudited puts a command into the audit log although no person sent it.
	isAlwaysAudited
	// isNeverAudited keeps a refusal about another registrar's object out of the audit log.
	isNeverAudited
	// isNoHouseOrder is for a registrar's command that staff cannot send for the house registrar.
	isNoHouseOrder
	// isNeededInEveryTLD is for an order that belongs to no TLD, but that staff who are limited to
	// some TLDs need for their names.
	isNeededInEveryTLD
)

// Has reports whether any of the traits is set.
func (t Traits) Has(traits Traits) bool { return t&traits != 0 }

// Traits returns the traits of a command.
func (command Command) Traits() Traits { return command.row.Traits }

// Description is what other packages know about a kind of command. It is zero for an unknown one.
type Description struct {
	Traits
	// Title says what was done, such as "Transfer requested".
	Title string
	// Request is the title of a proposal of the command, to which the subject is appended. It is
	// empty if the command never waits for approval.
	Request string
	// Event is the text in the cluster's events, with @ for the subject and # for a count.
	Event string
	// Kind is the kind of object that the command is about, or 0 if there is none.
	Kind registry.ObjectKind
}

// Describe returns the description of the command with the given name, as Verb and CauseVerb return
// it.
func (rules *Rules) Describe(verb string) Description {
	row := rules.rowNamed(protoreflect.Name(verb))
	return Description{Traits: row.Traits, Title: row.Title, Request: row.Second.Request, Event: row.Event.Text, Kind: row.Target.kind}
}

// TargetOf returns the name or id of what the body of a command is about. It reports false for any other message.
func (rules *Rules) TargetOf(body proto.Message) (subject string, isCommand bool) {
	bodies := (&fsmpb.Command{}).ProtoReflect().Descriptor().Oneofs().Get(0).Fields()
	for i := range bodies.Len() {
		if field := bodies.Get(i); field.Message() == body.ProtoReflect().Descriptor() {
			return rules.rowNamed(field.Name()).Target.name(body), true
		}
	}
	return "", false
}

// ClusterEvent describes how a command appears in the list of the cluster's events. Changes to
// single objects appear in the audit log instead.
type ClusterEvent struct {
	Text string
	// of returns the details of the event. If it is nil, the event has just the command's subject.
	of func(Command) (subject string, count int, isEvent bool)
}

// Event returns the details of the event that a command causes, or false if it causes none.
func (command Command) Event() (subject string, count int, isEvent bool) {
	switch event := command.row.Event; {
	case event.Text == "":
		return "", 0, false
	case event.of != nil:
		return event.of(command)
	default:
		return command.Target(), 0, true
	}
}

func counting(rows func(Command) int) func(Command) (string, int, bool) {
	return func(command Command) (string, int, bool) { return command.Target(), rows(command), true }
}

func withoutSubject(Command) (subject string, count int, isEvent bool) { return "", 0, true }

// Since returns the feature level from which on the command exists.
func (command Command) Since() uint32 { return command.row.Since }
