package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/registry"
)

// The house registrar is a registrar that the registry runs itself. Staff and registrants send its
// commands, called orders, as its agents. The actor of an order is the registrar, so all rules for
// registrars apply, and the history names the agent.

func agentOf(actor *fsmpb.Actor) registry.Agent {
	return registry.Agent{Staff: actor.GetStaff(), Contact: registry.ContactID(actor.GetContact())}
}

// personOrAgent returns the person or agent who acts for a registrar, in the form that the history
// stores. It returns "" if the registrar's software sent the command.
func personOrAgent(actor *fsmpb.Actor) string {
	if agent := agentOf(actor); !agent.IsZero() {
		return agent.String()
	}
	return actor.GetPerson()
}

func (k *Checker) agent(actor *fsmpb.Actor) {
	if agentOf(actor).IsZero() {
		return
	}
	k.Require(k.Level >= registry.LevelHouse, "actor", "", "orders for the house registrar need feature level %d", registry.LevelHouse)
	isAlone := actor.GetPerson() == "" && (actor.GetStaff() == "" || actor.GetContact() == "")
	k.Require(actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR && isAlone, "actor", "", "one person, member of staff or contact acts for a registrar")
	k.Require(len(actor.GetStaff()) <= 64 && len(actor.GetContact()) <= 64, "actor", "", "an actor's name has at most 64 bytes")
}

// requireHouseAgent refuses a command that the acting agent may not give for the house registrar.
func (r *Context) requireHouseAgent(command Command) error {
	return r.requireAgent(r.actor, command)
}

func (r *Context) requireAgent(actor *fsmpb.Actor, command Command) error {
	house, found := r.tx.Registrar(registry.RegistrarID(actor.GetId()))
	switch {
	case !found || !house.House:
		return Refuse(registry.CodeAuthorization, "clID", actor.GetId(), "only the house registrar takes orders from staff and registrants")
	case command.row.From&fromRegistrar == 0 || command.row.Traits.Has(isNoHouseOrder):
		return Refuse(registry.CodeAuthorization, "command", command.Verb(), "this command is not an order for the house registrar")
	case actor.GetStaff() != "":
		return r.requireStaffMay(house, actor.GetStaff(), command)
	case r.contactOrder(house, registry.ContactID(actor.GetContact()), command) == nil:
		return Refuse(registry.CodeAuthorization, "contact", actor.GetContact(), "the roles of this contact do not allow this")
	default:
		return nil
	}
}

// runForContact applies an order that a contact has given for the house registrar. admit must have
// accepted the order.
func (r *Context) runForContact(command Command) (*fsmpb.Result, error) {
	house, _ := r.tx.Registrar(r.RegistrarID())
	done := r.contactOrder(house, registry.ContactID(r.actor.GetContact()), command)
	result, err := r.run(command)
	if err != nil {
		return nil, err
	}
	done(result)
	return result, nil
}

// requireStaffMay refuses an order for the house registrar from staff without the role support.
// Staff whose roles are limited to some of the house registrar's TLDs may work on the names in
// these TLDs, and may create the contacts and external hosts that the names need.
func (r *Context) requireStaffMay(house *registry.Registrar, name string, command Command) error {
	person, found := r.tx.StaffPerson(name)
	if !found {
		return nil
	}
	if !person.Has(registry.SupportRole) {
		return Refuse(registry.CodeAuthorization, "role", registry.SupportRole.String(),
			"this needs the role support, which %s does not have; see: cadastre person list", name)
	}
	isOutside := func(tld registry.DomainName) bool { return len(person.TLDs) > 0 && !slices.Contains(person.TLDs, tld) }
	tld, isAboutOne := r.tldOfCommand(command)
	switch {
	case isAboutOne && !isOutside(tld) && command.GetHostUpdate().GetNewName() == "":
	case !isAboutOne && command.row.Traits.Has(isNeededInEveryTLD):
	case isAboutOne && isOutside(tld), slices.ContainsFunc(house.TLDs, isOutside):
		return Refuse(registry.CodeAuthorization, "tld", string(tld),
			"the roles of %s are for %s only, but this command affects more than that", name, joinTLDs(person.TLDs))
	}
	return nil
}

// ActForHouse makes the following commands run as orders that the agent gives for the house
// registrar, until the returned function is called. The caller must authorise the commands.
func (r *Context) ActForHouse(house *registry.Registrar, agent registry.Agent) (end func()) {
	actor, cause, endParty := r.actor, r.tx.Cause(), r.As(byRegistrar)
	r.actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(house.ID), Staff: agent.Staff, Contact: string(agent.Contact)}
	ordered := cause
	ordered.ActorKind, ordered.Actor, ordered.Person = uint32(r.actor.GetKind()), r.actor.GetId(), agent.String()
	r.tx.SetCause(ordered)
	return func() {
		r.actor = actor
		r.tx.SetCause(cause)
		endParty()
	}
}

// requireOnlyHouse refuses a second house registrar.
func (r *Context) requireOnlyHouse(registrar *registry.Registrar) error {
	if !registrar.House {
		return nil
	}
	if other, found := r.tx.HouseRegistrar(); found && other.ID != registrar.ID {
		return Refuse(registry.CodeObjectExists, "house", string(other.ID),
			"the registry has a house registrar already; to end that, run: cadastre registrar set %s --house=false", shellword.Quote(other.ID))
	}
	return nil
}

// requireNoAgentName refuses a person of the house registrar whose name looks like that of an
// agent, because the history could not tell the two apart.
func (r *Context) requireNoAgentName(p *registry.Person) error {
	if employer, found := r.tx.Registrar(p.Registrar); found && employer.House && !registry.ParseAgent(p.Name).IsZero() {
		return Refuse(registry.CodeParameterPolicy, "name", p.Name, "the name of one of the house registrar's people must not begin with staff: or contact:")
	}
	return nil
}
