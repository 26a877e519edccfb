package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Whoever makes a transfer code has seen it, and can take the name with it. The code therefore ends
// with that person's access.

// codeFrom returns a transfer code that the actor sets, without its expiry.
func (r *Context) codeFrom(actor *fsmpb.Actor, a *fsmpb.AuthInfo) registry.AuthInfo {
	code := registry.AuthInfo{Salt: a.GetSalt(), Hash: a.GetHash()}
	if len(code.Hash) > 0 && r.Has(registry.LevelCodeMakers) {
		code.MadeBy = registry.CodeMaker{Agent: agentOf(actor), Person: actor.GetPerson()}
	}
	return code
}

// endCodesBeyondRoles ends the transfer codes that their makers could no longer make, now that a person
// is set. hadTLDs are the TLDs to which that person was limited before. Losing one ends all their codes.
func (r *Context) endCodesBeyondRoles(set *registry.Person, hadTLDs []registry.DomainName) {
	if !r.Has(registry.LevelCodeMakers) {
		return
	}
	isLost := func(tld registry.DomainName) bool { return !slices.Contains(set.TLDs, tld) }
	losesTLD := set.Registrar == "" && len(set.TLDs) > 0 && (len(hadTLDs) == 0 || slices.ContainsFunc(hadTLDs, isLost))
	for _, maker := range r.tx.CodeMakers() {
		person, found := r.tx.StaffPerson(maker.Name)
		if !r.mayMakeCodes(maker) || losesTLD && maker.Registrar == "" && found && person.Name == set.Name {
			r.endCodesMadeBy(maker.Registrar, maker.Name)
		}
	}
}

func (r *Context) mayMakeCodes(maker store.CodeMaker) bool {
	if maker.Registrar == "" {
		person, found := r.tx.StaffPerson(maker.Name)
		return !found || person.Has(registry.SupportRole)
	}
	person, found := r.tx.Person(maker.Registrar, maker.Name)
	return found && keepsNames(person)
}

// endCodesMadeBy has the next ticks end the transfer codes of a person; registrar is empty for staff.
// The command itself changes no object, and so stays in the audit log as one about that person.
func (r *Context) endCodesMadeBy(registrar registry.RegistrarID, name string) {
	if r.Has(registry.LevelCodeMakers) && len(r.tx.CodesMadeBy(store.CodeMaker{Registrar: registrar, Name: name}, 1)) > 0 {
		r.tx.PutTask(store.TaskCodesOfPerson, joinFields(string(registrar), name), "")
	}
}

func (r *Context) continueCodesOfPerson() {
	task, found := r.tx.FirstTask(store.TaskCodesOfPerson)
	if !found {
		return
	}
	person := splitFields(task.Subject, 2)
	most := r.Bound(SecretStep)
	objects := r.tx.CodesMadeBy(store.CodeMaker{Registrar: registry.RegistrarID(person[0]), Name: person[1]}, most)
	for _, object := range objects {
		r.endCodeOf(object)
	}
	if len(objects) < most {
		r.tx.EndTask(store.TaskCodesOfPerson, task.Subject)
	}
}

func (r *Context) endCodeOf(object registry.ObjectLink) {
	if object.Kind == registry.KindDomain {
		if d, found := r.tx.Domain(registry.DomainName(object.ID)); found {
			r.removeDomainCode(d)
		}
	} else if c, found := r.tx.Contact(registry.ContactID(object.ID)); found {
		r.removeContactCode(c)
	}
}
