package core

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Command is a command of the log together with its Row in the table of commands.
type Command struct {
	*fsmpb.Command
	rules *Rules
	// row is zero, and body and field are nil, for a command that this program does not know.
	row   *Row
	body  proto.Message
	field protoreflect.FieldDescriptor
	paid  *Paid
}

// Lookup finds the row of a command.
func (rules *Rules) Lookup(command *fsmpb.Command) Command {
	message := command.ProtoReflect()
	field := message.WhichOneof(message.Descriptor().Oneofs().Get(0)) // the body is a command's only oneof
	if field == nil {
		return Command{Command: command, rules: rules, row: &Row{}}
	}
	return Command{Command: command, rules: rules, row: rules.rowNamed(field.Name()), body: message.Get(field).Message().Interface(), field: field}
}

func (rules *Rules) rowNamed(verb protoreflect.Name) *Row {
	if row := rules.rows[verb]; row != nil {
		return row
	}
	return &Row{}
}

// bodyOf returns the body of a command that is known to be a C.
func bodyOf[C any](command Command) C { return bodyAs[C](command.body) }

// Senders is a set of flags that says who may send a command. A sender that the command's row does
// not admit is refused. Which objects a registrar may change is decided by each command, from the
// object's sponsor.
type Senders uint16

const (
	// FromCluster: the nodes themselves and the leader's own loops.
	FromCluster Senders = 1 << iota
	// FromOperatorCall: an operator, through an admin call that exists for this command.
	FromOperatorCall
	// viaExecute: the tools of operators and of registrars' people may send the command directly
	// (see MayExecute).
	viaExecute
	// fromRegistrar: an active registrar, through its software or through the people who manage its
	// names.
	fromRegistrar
	// FromSuspended: a suspended registrar too, because the command changes nothing but the
	// registrar's own poll queue or count of failures.
	FromSuspended

	// FromPerson: one of a registrar's people.
	FromPerson
	// FromOffline: whoever restores or recovers the cluster from a data directory.
	FromOffline
	// answersTransfer: a suspended registrar too, from registry.LevelSuspendedAnswers on. Unlike
	// FromSuspended, it does not pass a freeze.
	answersTransfer

	FromOperator = FromOperatorCall | viaExecute

	// The For flags name the role that an operator needs to send the command. Without one of them,
	// the role is keeper.
	ForSupport Senders = 1 << 8
	ForPolicy  Senders = 1 << 9
	// ForAnyStaff: the row demands no role, because the content of the command decides which role
	// is needed.
	ForAnyStaff Senders = 1 << 10
	ForFinance  Senders = 1 << 13
)

// Row is a command's entry in the table of commands. It says everything about the command that does
// not follow from its effects, and is zero for an unknown command. TestTableOfCommands reports the
// fields that a row still lacks.
type Row struct {
	// Title says what was done, for the audit log and the history.
	Title string
	// Since is the feature level from which on the command exists; 4 is the first release.
	Since uint32
	From  Senders
	// Relay tells when another node than the leader may send a command that is FromCluster.
	Relay Relay
	// roles replaces the role in From, for a command whose content decides which roles are needed.
	roles func(Command) []registry.PersonRole
	// Person reports whether one of a registrar's people may send the command. If it is nil, the
	// people who manage names may send whatever the registrar's software may send.
	Person func(registry.RegistrarID, *registry.Person, Command) bool
	Traits Traits

	Target Target
	// tld returns the single TLD that the command affects. It is set where that is not the TLD of
	// the command's target.
	tld func(*store.ReadTx, Command) registry.DomainName
	// within reports whether staff whose roles are limited to tlds may send a command that has no
	// single TLD.
	within func(tx *store.ReadTx, operator string, tlds []registry.DomainName, command Command) bool
	// Event is set if the command changes how the registry as a whole behaves.
	Event ClusterEvent

	Second  SecondPerson
	Handler Handler
}

// Handler checks and applies the body of a command.
type Handler struct {
	// check validates the shape of a body, which is everything that can be checked without the
	// state.
	check func(*Checker, proto.Message)
	// apply carries out the command.
	apply func(*Context, proto.Message, *Paid) (*fsmpb.Result, error)
}

// Handle returns the handler for a body of type C. check is nil if the body needs no validation.
func Handle[C proto.Message](check func(*Checker, C), apply func(*Context, C) (*fsmpb.Result, error)) Handler {
	return handlePayable(check, func(r *Context, c C, _ *Paid) (*fsmpb.Result, error) { return apply(r, c) })
}

// handlePayable is Handle for a command that can be the order of a direct customer who has paid for it.
func handlePayable[C proto.Message](check func(*Checker, C), apply func(*Context, C, *Paid) (*fsmpb.Result, error)) Handler {
	return Handler{
		check: func(k *Checker, body proto.Message) {
			c := bodyAs[C](body)
			if check != nil {
				check(k, c)
			}
		},
		apply: func(r *Context, body proto.Message, paid *Paid) (*fsmpb.Result, error) {
			return apply(r, bodyAs[C](body), paid)
		},
	}
}

// Using binds the argument other of a command's apply function. It is how a subject passes its
// handlers what they need from another subject.
func Using[T, C any](other T, apply func(*Context, T, C) (*fsmpb.Result, error)) func(*Context, C) (*fsmpb.Result, error) {
	return func(r *Context, c C) (*fsmpb.Result, error) { return apply(r, other, c) }
}

func bodyAs[C any](body proto.Message) C {
	c, is := body.(C)
	if !is {
		panic("a row of the table of commands has a function for another command")
	}
	return c
}

// commandFamilies have the rows of the core's own commands.
var commandFamilies = []map[protoreflect.Name]Row{
	domainCommands, importCommands, contactCommands, hostCommands, delegationCommands, planCommands,
	registrarCommands, accessCommands, tldCommands, launchCommands, caseCommands, clusterCommands,
}
