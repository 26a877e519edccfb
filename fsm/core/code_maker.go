package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Whoever creates a transfer code has seen it, and can take the name with it. The code therefore
// ends when that person loses access.

// codeFrom returns a transfer code that the actor sets, without its expiry.
func (r *Context) codeFrom(actor *fsmpb.Actor, a *fsmpb.AuthInfo) registry.AuthInfo {
	code := registry.AuthInfo{Salt: a.GetSalt(), Hash: a.GetHash()}
	if len(code.Hash) > 0 && r.Has(registry.LevelCodeMakers) {
		code.MadeBy = registry.CodeMaker{Agent: agentOf(actor), Person: actor.GetPerson()}
	}
	return code
}

// endCodesBeyondRoles is called after the roles of the person set have been written. It ends the
// transfer codes whose makers would no longer be allowed to create them. hadTLDs are the TLDs to
// which the person was limited before. If the person loses a TLD, all their codes end.
func (r *Context) endCodesBeyondRoles(set *registry.Person, hadTLDs []registry.DomainName) {
	if !r.Has(registry.LevelCodeMakers) {
		return
	}
	isLost := func(tld registry.DomainName) bool { return !slices.Contains(set.TLDs, tld) }
	losesTLD := set.Registrar == "" && len(set.TLDs) > 0 && (len(hadTLDs) == 0 || slices.ContainsFunc(hadTLDs, isLost))
	for _, maker := range r.tx.CodeMakers() {
		person, found := r.tx.StaffPerson(maker.Name)
		if !r.mayMakeCodes(maker) || (losesTLD && maker.Registrar == "" && found && person.Name == set.Name) {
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

// endCodesMadeBy makes the next ticks end the transfer codes that a person has created. registrar
// is empty for staff. The command itself thus changes no object, and appears in the audit log as a
// command about that person.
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
