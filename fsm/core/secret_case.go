package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// CitedCase returns the case that a staff decision cites, or nil if it cites none.
func CitedCase(command Command) *fsmpb.Case {
	if decision, is := command.body.(interface{ GetCase() *fsmpb.Case }); is {
		return decision.GetCase()
	}
	return nil
}

// casesOfCause returns the id of the case that an operator's command cites or works on. secret is
// the same id if the case is secret, and otherwise "". The command's Cause stores both, and
// messages and the history use only secret.
func casesOfCause(tx *store.ReadTx, command Command) (cited, secret string) {
	if command.GetActor().GetKind() != fsmpb.ActorKind_ACTOR_KIND_OPERATOR || tx.FeatureLevel() < registry.LevelSecretReason {
		return "", ""
	}
	id := CitedCase(command).GetId()
	if command.row.Target.kind == registry.KindCase {
		id = command.Target()
	}
	if id == "" {
		return "", ""
	}
	if tx.FeatureLevel() >= registry.LevelCaseOfReason {
		cited = id
	}
	if file, found := tx.CaseFile(id); (found && file.IsSecret) || (!found && command.GetCaseOpen().GetSecret()) {
		secret = id
	}
	return cited, secret
}

// requireCitedCase refuses a decision that cites a case that the operator cannot see, or a secret
// case that does not cover the decision. Otherwise staff could hide any decision from its
// registrar.
func (r *Context) requireCitedCase(command Command) error {
	cited := CitedCase(command)
	if cited == nil || r.tx.FeatureLevel() < registry.LevelCitedCase {
		return nil
	}
	var tlds []registry.DomainName
	if person, found := r.tx.StaffPerson(r.actor.GetId()); found {
		tlds = person.TLDs
	}
	file, found := r.tx.CaseFile(cited.GetId())
	switch name := command.Target(); {
	case !found && cited.GetType() != "": // the case is tracked outside this registry
		return nil
	case !found || !SeesCase(&r.tx.ReadTx, r.actor.GetId(), tlds, file):
		return noSuchCase(cited.GetId())
	case !file.IsSecret:
		return nil
	case !file.ClosedAt.IsZero():
		return Refuse(registry.CodeStatusProhibits, "case", file.ID,
			"the secret case is closed: cite an open one, or none, and the registrar is told of the change and its reason")
	case command.row.Target.kind == registry.KindDomain && !r.tx.HasCaseName(file.ID, registry.DomainName(name)):
		return Refuse(registry.CodeStatusProhibits, "case", file.ID,
			"%s is not in the secret case: add it with \"cadastre case open\", or cite no case, and the registrar is told of the change and its reason", name)
	}
	return nil
}

func noSuchCase(id string) error {
	return Refuse(registry.CodeObjectDoesNotExist, "case", id,
		"there is no such case; see: cadastre case list. For a case that is tracked elsewhere, give its type too")
}

// SeesSecret reports whether a member of staff may read the reasons of the secret case with the id.
// Everybody may if the id is empty.
func SeesSecret(tx *store.ReadTx, operator string, tlds []registry.DomainName, id string) bool {
	if id == "" || len(tlds) == 0 {
		return true
	}
	file, found := tx.CaseFile(id)
	return !found || SeesCase(tx, operator, tlds, file)
}
