package simulation_test

import (
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// reasons: every refusal gives a reason, and the reasons that claims lists are true.
const reasons invariant = "reasons"

// refusal is a command that was refused, with the first reason and the value that it is about.
type refusal struct {
	*state
	books         *books
	command       *fsmpb.Command
	subject       object
	reason, value string
}

// claim is something that a refusal can say of the state.
type claim struct {
	words  string
	isTrue func(*refusal) bool
}

func claims() []claim {
	isAbsent := func(r *refusal) bool { return r.registrar(registry.RegistrarID(r.value)) == nil }
	isIn := func(want registry.RegistrarState) func(*refusal) bool {
		return func(r *refusal) bool { return isAbsent(r) || r.registrar(registry.RegistrarID(r.value)).State == want }
	}
	return []claim{
		{"the name is not registered", func(r *refusal) bool { return r.domains.get(r.value) == nil }},
		{"there is no such contact", func(r *refusal) bool { return r.contact(registry.ContactID(r.value)) == nil }},
		{"there is no such host", func(r *refusal) bool { return r.hosts.get(r.value) == nil }},
		{"there is no such TLD here", func(r *refusal) bool { return r.tlds.get(r.value) == nil }},
		{"there is no such registrar; see", isAbsent},
		{"the registrar is suspended", isIn(registry.RegistrarSuspended)},
		{"the registrar is not activated yet", isIn(registry.RegistrarTesting)},
		{"operators have stopped all changes", func(r *refusal) bool { return len(r.frozen) > 0 }},
		{"the status forbids", (*refusal).hasStatus},
		{"the object is sponsored by another registrar", func(r *refusal) bool {
			d := r.domains.get(r.value)
			return d == nil || string(d.Sponsor) != r.command.GetActor().GetId()
		}},
		{"the registry has locked that name", func(r *refusal) bool { return slices.ContainsFunc(r.domains.rows, r.isLocked) }},
		{"uses the contact; to erase", func(r *refusal) bool {
			d := r.domains.get(strings.Fields(r.reason)[2])
			return d != nil && len(contactKeysOf(d)) > 0
		}},
		{"and is in an open case", (*refusal).isCaseAboutContact},
		{"there is no such request to withdraw", (*refusal).hasNoRequest},
		{"the registry found this value wrong", func(r *refusal) bool {
			c := r.contact(registry.ContactID(r.subject.key))
			return c == nil || slices.ContainsFunc(r.books.contact(c.ROID).findings, func(f finding) bool { return string(f.field) == r.value })
		}},
		{"a registrant may hold at most", (*refusal).getsFurtherName},
	}
}

// refused holds a refusal against the state. That of an approval may be about any proposed command.
func (b *books) refused(e *event) {
	errs := e.result.GetErrors()
	if len(errs) == 0 || errs[0].GetReason() == "" {
		b.fail(reasons, e.verb, "it is refused without a reason")
		return
	}
	r := &refusal{state: e.was, books: b, command: e.command, subject: subjectOf(e.command, e.verb), reason: errs[0].GetReason(), value: errs[0].GetValue()}
	for _, c := range claims() {
		if e.proposal == nil && strings.Contains(r.reason, c.words) && !c.isTrue(r) {
			b.fail(reasons, e.verb, "it is not true of %q that \""+c.words+"\": %s", r.value, r.reason)
		}
	}
}

func (r *refusal) hasStatus() bool {
	if d := r.domains.get(r.subject.key); d != nil && r.subject.kind == registry.KindDomain {
		return d.Statuses.Has(registry.Status(r.value))
	}
	c := r.contact(registry.ContactID(r.subject.key))
	return c == nil || r.subject.kind != registry.KindContact || c.Statuses.Has(registry.Status(r.value))
}

// isCaseAboutContact reads "NAME uses or used the contact ID". An earlier registration does not count.
func (r *refusal) isCaseAboutContact() bool {
	words := strings.Fields(r.reason)
	name, id := registry.DomainName(words[0]), registry.ContactID(words[6])
	return r.isInCase(name, func(*openCase) bool { return true }) && slices.Contains(r.books.everNamed[name], id.Key())
}

// followUses writes down the contacts that the latest registration of each name has named or asked for.
func (b *books) followUses(e *event) {
	for _, c := range e.domains {
		if c.next == nil {
			continue
		}
		name := c.next.Name
		if c.old == nil && !e.was.isInCase(name, func(*openCase) bool { return true }) {
			delete(b.everNamed, name)
		}
		update := waitingUpdate(c.next)
		keys := append(contactKeysOf(c.next), registry.ContactID(update.GetRegistrant()).Key())
		for _, link := range update.GetAddContacts() {
			keys = append(keys, registry.ContactID(link.GetId()).Key())
		}
		b.everNamed[name] = slices.Compact(slices.Sorted(slices.Values(append(keys, b.everNamed[name]...))))
	}
}

// hasNoRequest reports whether no name of the contact waits for a check of all that was to be withdrawn.
func (r *refusal) hasNoRequest() bool {
	c, named := r.contact(registry.ContactID(r.value)), r.command.GetContactVerificationRequest().GetFields()
	if c == nil {
		return true
	}
	isAwaited := func(field string) bool {
		return slices.ContainsFunc(r.domains.rows, func(d *registry.Domain) bool {
			return d.Registrant == c.ID && lacksCheck(d, c, registry.CheckedField(field))
		})
	}
	if len(named) == 0 {
		return !slices.ContainsFunc(texts(registry.CheckedFields()), isAwaited)
	}
	return slices.ContainsFunc(named, func(field string) bool { return !isAwaited(field) })
}

// getsFurtherName is false for the commands that the limit of names must not stop.
func (r *refusal) getsFurtherName() bool {
	c := r.contact(registry.ContactID(r.command.GetContactUpdate().GetId()))
	return !allowed("limit of names", r.command.GetDomainTransferRequest() != nil || (c != nil && c.Identity.IsZero()))
}
