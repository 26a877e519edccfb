// Package calls has one row for each call of the Admin service. The row says who may make the call,
// how a caller is limited to one registrar or to some TLDs, and whether the call can wait for a
// second person. A call without a row is refused. The routes of the HTTP API and of the console
// take their access from the same rows.
//
// Start with table.go.
package calls

import (
	"iter"
	"maps"
	"strings"

	"cadastre/registry"
)

// Row says everything about one call. The zero value admits nobody.
type Row struct {
	// staff, scoped, zone, auction and registrar are the fields of Access with those names.
	staff                 registry.PersonRole
	scoped, zone, auction bool
	registrar             []registry.PersonRole
	// within limits a caller to their registrar or their TLDs. A row that sets scoped or registrar
	// needs it.
	within within
	// second is set if the registry's rules can make the call wait for a second person.
	second second

	// InParts has the answer sent in parts, so that it need not fit into one message. It is for
	// calls that change nothing and answer with rows.
	InParts bool
	// isSlow marks a call that changes nothing and can take seconds, although its answer is short.
	isSlow bool
	// WrapsCall leaves all checks of roles to the call that this one makes.
	WrapsCall bool
	// IsProbe marks the call by which programs see that a node answers. The people of a disabled
	// registrar may still make it, or their programs would take the node for dead.
	IsProbe bool
}

// Of returns the row of a call, by the full name of its method.
func Of(method string) Row { return rows[method] }

// All yields the full name of each method with its row, in no particular order.
func All() iter.Seq2[string, Row] { return maps.All(rows) }

// Access returns who may make the call.
func (r Row) Access() Access {
	return Access{Staff: r.staff, Scoped: r.scoped, Zone: r.zone, Auction: r.auction, Registrar: r.registrar}
}

// ChecksAgain reports whether a unary call checks the caller's rights again before it answers.
// Streams always do. A call that changes something never does.
func (r Row) ChecksAgain() bool { return (r.InParts || r.isSlow) && r.second.group == 0 }

// second says how a call is proposed to a second person.
type second struct {
	group registry.ApprovalGroup
	// title is what the second person is asked to approve. The subject follows it.
	title   string
	subject func(request any) Subject
	// unless, if set, reports whether a request changes nothing and so never waits.
	unless func(request any) bool
}

// Subject is what a proposed call is about. At most one field is set, and none for a call about the
// whole cluster.
type Subject struct{ NodeID, TLD, Operator string }

// String returns the field that is set.
func (s Subject) String() string { return s.NodeID + s.TLD + s.Operator }

// Group returns the rule under which the request waits for a second person, 0 if it never does.
func (r Row) Group(request any) registry.ApprovalGroup {
	if r.second.unless != nil && r.second.unless(request) {
		return 0
	}
	return r.second.group
}

// Subject returns what a proposed request is about.
func (r Row) Subject(request any) Subject {
	if r.second.subject == nil {
		return Subject{}
	}
	return r.second.subject(request)
}

// Title says what a proposed request does, and is "" for a call that cannot be proposed.
func (r Row) Title(request any) string {
	return strings.TrimSpace(r.second.title + " " + r.Subject(request).String())
}

// field turns a getter for one type of request into a function that takes any request. A request of
// another type is read as an empty request.
func field[R, V any](get func(*R) V) func(request any) V {
	return func(request any) V {
		typed, _ := request.(*R)
		return get(typed)
	}
}

func aboutNode[R any](get func(*R) string) func(any) Subject {
	return func(request any) Subject { return Subject{NodeID: field(get)(request)} }
}

func aboutTLD[R any](get func(*R) string) func(any) Subject {
	return func(request any) Subject { return Subject{TLD: field(get)(request)} }
}

func aboutOperator[R any](get func(*R) string) func(any) Subject {
	return func(request any) Subject { return Subject{Operator: field(get)(request)} }
}

func aboutCluster(any) Subject { return Subject{} }
