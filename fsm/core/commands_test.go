package core

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// eachEmptyCommand calls fn with a command of each kind that has no field set.
func eachEmptyCommand(fn func(field protoreflect.FieldDescriptor, command *fsmpb.Command)) {
	bodies := (&fsmpb.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
	for i := range bodies.Len() {
		command := &fsmpb.Command{}
		command.ProtoReflect().Set(bodies.Get(i), command.ProtoReflect().NewField(bodies.Get(i)))
		fn(bodies.Get(i), command)
	}
}

// openQuestions returns what the row of a command still has to say.
func openQuestions(command Command) (open []string) {
	row := command.row
	need := func(isAnswered bool, what string) {
		if !isAnswered {
			open = append(open, what)
		}
	}
	second, isOfOperators := row.Second, row.From&FromOperatorCall != 0
	need(row.Title != "", "Title: what the audit log calls it")
	need(row.From != 0, "From: who may send it")
	need(row.Handler.apply != nil, "Handler: Handle(check, apply)")
	need(row.Target.name != nil, "Target: About(kind, getter), Named(getter) or NoTarget()")
	need((row.From&FromCluster != 0) == (row.Relay.allows != nil), "Relay, if and only if it is FromCluster: LeaderOnly(), AnyNode(), OwnNode or leaseHolder")
	need(row.From&FromPerson == 0 || row.Person != nil, "Person: which of a registrar's people may send it")
	need(!isOfOperators || (second.neverBecause != "") != (second.Request != "" && second.Version != nil),
		"Second: either Never(reason), or the request and version of its proposal")
	need(second.neverBecause == "" || (second.Groups == nil && second.Later == nil), "Second: no groups or later effects for what never waits")
	if row.Relay.allows != nil && row.Relay.node == nil && row.Relay.allows(Command{}) {
		for _, name := range []protoreflect.Name{"node", "nodes", "lease"} {
			field := command.body.ProtoReflect().Descriptor().Fields().ByName(name)
			isNewNode := field != nil && field.Message() == (&fsmpb.Node{}).ProtoReflect().Descriptor()
			need(field == nil || isNewNode, "Relay: OwnNode or leaseHolder, since it names a node")
		}
	}
	return open
}

// CheckTableOfCommands proves that each command of the log has one row that answers every question.
func CheckTableOfCommands(t *testing.T, rules *Rules) {
	spare := len(rules.rows)
	eachEmptyCommand(func(field protoreflect.FieldDescriptor, command *fsmpb.Command) {
		spare--
		for _, question := range openQuestions(rules.Lookup(command)) {
			t.Errorf("the row of %s needs %s", field.Name(), question)
		}
	})
	if spare > 0 {
		t.Errorf("%d rows are for no command", spare)
	}
}

func TestOpenQuestionsAreFound(t *testing.T) {
	for question, forget := range map[string]func(*Row){
		"Title":  func(row *Row) { row.Title = "" },
		"Target": func(row *Row) { row.Target = Target{} },
		"Second": func(row *Row) { row.Second.Version = nil },
		"Person": func(row *Row) { row.Person = nil },
		"Relay":  func(row *Row) { row.From |= FromCluster },
	} {
		command := NewRules().Lookup(&fsmpb.Command{Body: &fsmpb.Command_DomainUnlock{DomainUnlock: &fsmpb.DomainUnlock{}}})
		forget(command.row)
		if open := openQuestions(command); len(open) != 1 || !strings.HasPrefix(open[0], question) {
			t.Errorf("a row without %s is asked for %q", question, open)
		}
	}
}

// CheckRowsFitTheirCommands calls the functions of each row, which panic if they are for another command.
func CheckRowsFitTheirCommands(t *testing.T, rules *Rules) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	err = st.Update(func(tx *store.Tx) error {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		eachEmptyCommand(func(field protoreflect.FieldDescriptor, empty *fsmpb.Command) {
			command := rules.Lookup(empty)
			row := command.row
			if len(openQuestions(command)) > 0 {
				return // TestTableOfCommands reports it
			}
			row.Handler.check(&Checker{rules: rules}, command.body)
			row.Second.groupsOf(command, &registry.ApprovalRules{})
			tldOf(&tx.ReadTx, command)
			command.Event()
			if row.Person != nil {
				row.Person("acme", &registry.Person{Roles: []registry.PersonRole{registry.ManagerRole}}, command)
			}
			if row.Relay.node != nil {
				row.Relay.node(command)
			}
			if subject, isCommand := rules.TargetOf(command.body); subject != "" || !isCommand {
				t.Errorf("an empty %s is about %q, %v", field.Name(), subject, isCommand)
			}
			if row.Second.Version != nil && baseVersion(&tx.ReadTx, command) == "" {
				t.Errorf("a proposal of %s has an empty version", field.Name())
			}
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestAPasswordIsNoSubject(t *testing.T) {
	command := &fsmpb.Command{Body: &fsmpb.Command_RegistrarPassword{RegistrarPassword: &fsmpb.RegistrarPassword{PasswordHash: "hash"}}}
	if subject := NewRules().Lookup(command).Target(); subject != "" {
		t.Errorf("refusals would quote %q", subject)
	}
}
