package fsm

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
func openQuestions(row commandRow) (open []string) {
	need := func(isAnswered bool, what string) {
		if !isAnswered {
			open = append(open, what)
		}
	}
	second, isOfOperators := row.second, row.from&fromOperatorCall != 0
	need(row.title != "", "title: what the audit log calls it")
	need(row.from != 0, "from: who may send it")
	need(row.rules.apply != nil, "rules: rulesOf(check, apply)")
	need(row.subject.name != nil, "subject: about(kind, getter), named(getter) or noSubject()")
	need((row.from&fromCluster != 0) == (row.relay.allows != nil), "relay, if and only if it is fromCluster: leaderOnly(), anyNode(), ownNode or leaseHolder")
	need(row.from&fromPerson == 0 || row.person != nil, "person: which of a registrar's people may send it")
	need(!isOfOperators || (second.neverBecause != "") != (second.request != "" && second.version != nil),
		"second: either never(reason), or the request and version of its proposal")
	need(second.neverBecause == "" || second.groups == nil && second.later == nil, "second: no groups or later effects for what never waits")
	if row.relay.allows != nil && row.relay.node == nil && row.relay.allows(nil) {
		for _, name := range []protoreflect.Name{"node", "nodes", "lease"} {
			field := row.body.ProtoReflect().Descriptor().Fields().ByName(name)
			isNewNode := field != nil && field.Message() == (&fsmpb.Node{}).ProtoReflect().Descriptor()
			need(field == nil || isNewNode, "relay: ownNode or leaseHolder, since it names a node")
		}
	}
	return open
}

// TestTableOfCommands proves that each command of the log has one row that answers every question,
// with the level whose language knew it first.
func TestTableOfCommands(t *testing.T) {
	levels, err := NewLevels()
	if err != nil {
		t.Fatal(err)
	}
	spare := 0
	for _, family := range commandFamilies {
		spare += len(family)
	}
	eachEmptyCommand(func(field protoreflect.FieldDescriptor, command *fsmpb.Command) {
		spare--
		row := rowOf(command)
		for _, question := range openQuestions(row) {
			t.Errorf("the row of %s in fsm/*_commands.go needs %s", field.Name(), question)
		}
		want := registry.MaxFeatureLevel
		for older := len(levels.frozen) - 1; older >= 0 && levels.frozen[older].Fields().ByNumber(field.Number()) != nil; older-- {
			want = registry.MinFeatureLevel + uint32(older)
		}
		if row.since != want {
			t.Errorf("%s exists from level %d on, the table says %d", field.Name(), want, row.since)
		}
	})
	if spare > 0 {
		t.Errorf("%d rows are there twice, or are for no command", spare)
	}
}

func TestOpenQuestionsAreFound(t *testing.T) {
	for question, forget := range map[string]func(*commandRow){
		"title":   func(row *commandRow) { row.title = "" },
		"subject": func(row *commandRow) { row.subject = subject{} },
		"second":  func(row *commandRow) { row.second.version = nil },
		"person":  func(row *commandRow) { row.person = nil },
		"relay":   func(row *commandRow) { row.from |= fromCluster },
	} {
		row := rowNamed("domain_unlock")
		forget(&row)
		if open := openQuestions(row); len(open) != 1 || !strings.HasPrefix(open[0], question) {
			t.Errorf("a row without %s is asked for %q", question, open)
		}
	}
}

// TestRowsFitTheirCommands calls the functions of each row, which panic if they are for another command.
func TestRowsFitTheirCommands(t *testing.T) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	err = st.Update(func(tx *store.Tx) error {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		eachEmptyCommand(func(field protoreflect.FieldDescriptor, command *fsmpb.Command) {
			row := rowOf(command)
			if len(openQuestions(row)) > 0 {
				return // TestTableOfCommands reports it
			}
			row.rules.check(&checker{}, row.body)
			row.second.groupsOf(command, &registry.ApprovalRules{})
			tldOf(&tx.ReadTx, command)
			EventOf(command)
			if row.person != nil {
				row.person("acme", &registry.Person{Roles: []registry.PersonRole{registry.ManagerRole}}, command)
			}
			if row.relay.node != nil {
				row.relay.node(command)
			}
			if subject, isCommand := SubjectOf(row.body); subject != "" || !isCommand {
				t.Errorf("an empty %s is about %q, %v", field.Name(), subject, isCommand)
			}
			if row.second.version != nil && baseVersion(&tx.ReadTx, command) == "" {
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
	if subject := CommandSubject(command); subject != "" {
		t.Errorf("refusals would quote %q", subject)
	}
}
