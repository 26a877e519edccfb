package core

import (
	"slices"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxPeopleOfRegistrar keeps one registrar from using up maxPeople.
	maxPeopleOfRegistrar = 200
	// assuredPeople is how many people a registrar can have even when the others have used up maxPeople.
	assuredPeople = 20
	// unlockAskTime is how long the first person's request to lift a registry lock waits for the
	// second person's.
	unlockAskTime = 24 * time.Hour
	// newPersonWait is how long a person whom a registrar's manager has named must wait before they
	// count for lifting registry locks. It gives the registrar's other people time to notice.
	newPersonWait = 7 * 24 * time.Hour
)

// requirePersonOfRegistrar refuses a command that the acting person of a registrar may not send.
func (r *Context) requirePersonOfRegistrar(command Command, from Senders) error {
	person, found := r.tx.Person(r.RegistrarID(), r.actor.GetPerson())
	if !found {
		return Refuse(registry.CodeAuthorization, "person", r.actor.GetPerson(), "the registrar has no such person")
	}
	isAllowed := from&fromRegistrar != 0 && keepsNames(person)
	if may := command.row.Person; may != nil {
		isAllowed = may(r.RegistrarID(), person, command)
	}
	if !isAllowed {
		return Refuse(registry.CodeAuthorization, "role", person.Name, "the roles of %s do not allow this", person.Name)
	}
	return nil
}

// The following functions are the values of Row.Person, which says which of a registrar's people
// may send a command.

func everyPerson(registry.RegistrarID, *registry.Person, Command) bool { return true }

func noPerson(registry.RegistrarID, *registry.Person, Command) bool { return false }

func keeperOfNames(_ registry.RegistrarID, p *registry.Person, _ Command) bool {
	return keepsNames(p)
}

// ofRegistrar is the body of a command about something that may belong to a registrar.
type ofRegistrar interface{ GetRegistrar() string }

func OwnKeeperOfNames[C ofRegistrar](registrar registry.RegistrarID, p *registry.Person, command Command) bool {
	return keepsNames(p) && bodyOf[C](command).GetRegistrar() == string(registrar)
}

func ownManager[C ofRegistrar](registrar registry.RegistrarID, p *registry.Person, command Command) bool {
	return p.Has(registry.ManagerRole) && bodyOf[C](command).GetRegistrar() == string(registrar)
}

func MaySetOwnMail(registrar registry.RegistrarID, p *registry.Person, command Command) bool {
	return p.Has(registry.ManagerRole) && registry.Recipient(command.GetMailSet().GetRecipient()) == registry.RegistrarRecipient(registrar)
}

func maySetOwnAccount(registrar registry.RegistrarID, p *registry.Person, command Command) bool {
	c := command.GetRegistrarUpdate()
	return c.GetId() == string(registrar) && maySetOwn(p, c)
}

func keepsNames(p *registry.Person) bool {
	return p.Has(registry.TechnicalRole) || p.Has(registry.ManagerRole)
}

// maySetOwn reports whether the person may set every field of the update for their own registrar.
// Only the registry may set the fields that are not listed here.
func maySetOwn(p *registry.Person, c *fsmpb.RegistrarUpdate) bool {
	may := true
	c.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, _ protoreflect.Value) bool {
		switch field.Name() {
		case "id":
		case "add_certificate_sha256", "add_own_certificates", "issued_certificates", "remove_certificate_sha256",
			"add_sources", "remove_sources", "from_anywhere", "no_automation":
			may = keepsNames(p)
		case "low_balance_minor", "account_currency":
			may = p.Has(registry.BillingRole) || p.Has(registry.ManagerRole)
		default:
			may = false
		}
		return may
	})
	return may
}

// requirePersonCapacity bounds the people of one registrar, or the staff. people includes the new one.
func requirePersonCapacity(people []*registry.Person, registrar registry.RegistrarID) error {
	count := 0
	for _, p := range people {
		if p.Registrar == registrar {
			count++
		}
	}
	if count > maxPeople || (registrar != "" && count > assuredPeople && len(people) > maxPeople) {
		return Refuse(registry.CodeParameterPolicy, "registrar", string(registrar), "the limit of %d people is reached: remove one first", maxPeople)
	}
	if registrar != "" && count > maxPeopleOfRegistrar {
		return Refuse(registry.CodeParameterPolicy, "registrar", string(registrar),
			"the registrar has reached the limit of %d people: remove one first", maxPeopleOfRegistrar)
	}
	return nil
}

// unlockByTwo lifts a registry lock for a while, once two people of the registrar have asked for
// the same duration. The first person's request is kept for a day.
func (r *Context) unlockByTwo(old *registry.Domain, c *fsmpb.DomainUnlock) (*fsmpb.Result, error) {
	if err := r.requireSponsor(&old.Provenance, "name", c.GetName()); err != nil {
		return nil, err
	}
	if err := r.requireActiveRegistrar(fromRegistrar); err != nil {
		return nil, err
	}
	if c.GetSeconds() == 0 {
		return nil, Refuse(registry.CodeParameterPolicy, "for", "", "give a duration; only the registry can remove a registry lock permanently")
	}
	able := r.unlockersOf(old.Sponsor)
	request := old.UnlockAsk
	person := r.actor.GetPerson()
	if len(able) < 2 || !slices.Contains(able, person) {
		return nil, Refuse(registry.CodeAuthorization, "person", person,
			"this needs two of the registrar's people, each added by the registry, or by a manager at least %d days ago; otherwise ask the registry",
			int(newPersonWait.Hours()/24))
	}
	if err := r.requireOwnToken(); err != nil {
		return nil, err
	}
	isSecond := request != nil && request.Registrar == old.Sponsor && request.Seconds == c.GetSeconds() && r.now.Before(request.At.Add(unlockAskTime)) &&
		request.Person != person && slices.Contains(able, request.Person)
	if !isSecond {
		next := *old
		next.UnlockAsk = &registry.UnlockAsk{Registrar: old.Sponsor, Person: person, Seconds: c.GetSeconds(), At: r.now}
		r.putDomain(old, &next)
		result := OK()
		result.Code = uint32(registry.CodeOKPending)
		return result, nil
	}
	cause := r.tx.Cause()
	cause.Approver = request.Person + ", " + person
	r.tx.SetCause(cause)
	return OK(), r.setLock(old, true, r.now.Add(time.Duration(c.GetSeconds())*time.Second))
}

// unlockersOf returns the people of a registrar who count for registry locks.
func (r *Context) unlockersOf(registrar registry.RegistrarID) []string {
	var names []string
	for _, p := range r.tx.People() {
		if p.Registrar == registrar && keepsNames(p) && !r.now.Before(p.UnlocksFrom) {
			names = append(names, p.Name)
		}
	}
	return names
}
