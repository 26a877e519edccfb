package logtest

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
)

// Parse reads a command from the members of its JSON object, such as `"tick": {}`. The actor is
// staff (who give a reason), operator (who gives none), system, offline, a registrar, or
// REGISTRAR/PERSON, where PERSON may be an agent such as staff:ann.
func Parse(actor, members string) (*fsmpb.Command, error) {
	c := &fsmpb.Command{}
	if err := protojson.Unmarshal([]byte("{"+members+"}"), c); err != nil {
		return nil, fmt.Errorf("%s: %w", members, err)
	}
	id, user, _ := strings.Cut(actor, "/")
	c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: id, Person: user}
	if agent := registry.ParseAgent(user); !agent.IsZero() {
		c.Actor.Person = ""
		c.Actor.Staff = agent.Staff
		c.Actor.Contact = string(agent.Contact)
	}
	switch id {
	case "staff":
		c.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_OPERATOR
		c.Reason = "a test"
	case "operator":
		c.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_OPERATOR
	case "system":
		c.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_SYSTEM
	case "offline":
		c.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_OFFLINE
	}
	return c, nil
}

// Build makes a command with exactly the given fields. fields is a format string for args that
// gives JSON without the outer braces.
func (r *Registry) Build(actor, verb, fields string, args ...any) *fsmpb.Command {
	r.T.Helper()
	c, err := Parse(actor, fmt.Sprintf("%q: {%s}", verb, fmt.Sprintf(fields, args...)))
	Check(r.T, err)
	return c
}

// Do builds and applies a command that has to succeed.
func (r *Registry) Do(actor, verb, fields string, args ...any) *fsmpb.Result {
	r.T.Helper()
	return r.MustApply(r.Build(actor, verb, fields, args...))
}

// Send builds and applies a command, and returns its refusal.
func (r *Registry) Send(actor, verb, fields string, args ...any) error {
	r.T.Helper()
	return fsm.ResultError(r.Apply(r.Build(actor, verb, fields, args...))[0])
}

// Command parses a line of the form "ACTOR VERB JSON", and adds what a front end would add to the
// command, such as a ROID.
func (r *Registry) Command(line string) *fsmpb.Command {
	r.T.Helper()
	words := strings.SplitN(line, " ", 3)
	c, err := Parse(words[0], fmt.Sprintf("%q: %s", words[1], words[2]))
	Check(r.T, err)
	roid := fmt.Sprint("X", r.made.Add(1)) // normally chosen by the node that accepts the command
	if create := c.GetDomainCreate(); create != nil {
		create.Roid = roid
	} else if create := c.GetContactCreate(); create != nil {
		create.Roid = roid
	} else if erase := c.GetContactErase(); erase != nil { // staff confirm the suggestion
		r.View(func(tx *store.ReadTx) {
			if plan, err := person.SuggestErasure(tx, erase, nil); err == nil {
				c.Body = &fsmpb.Command_ContactErase{ContactErase: plan.Command}
			}
		})
	}
	return c
}

// Try applies the commands as one entry, and returns the first refusal.
func (r *Registry) Try(lines ...string) error {
	r.T.Helper()
	var commands []*fsmpb.Command
	for _, line := range lines {
		commands = append(commands, r.Command(line))
	}
	results, err := r.apply(commands...)
	for i, result := range results {
		if err := fsm.ResultError(result); err != nil {
			return fmt.Errorf("%s: %w", lines[i], err)
		}
	}
	return err
}

// Must is Try for commands that have to succeed.
func (r *Registry) Must(lines ...string) {
	r.T.Helper()
	if err := r.Try(lines...); err != nil {
		r.T.Fatal(err)
	}
}
