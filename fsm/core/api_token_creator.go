package core

import (
	"strings"

	"cadastre/registry"
)

// Whoever creates a token for somebody else has seen it, and can act as that person. Such a token
// therefore ends with its creator's access, and is never a second person beside its creator.

// tokenCreator returns who created the token with which the command came, "" if that was its sender
// or there is no token.
func (r *Context) tokenCreator() (string, error) {
	id, hasToken := strings.CutPrefix(r.clTRID, registry.APITokenTransaction)
	if !hasToken || !r.Has(registry.LevelAPI) {
		return "", nil
	}
	if sender, found := r.actingPerson(); found {
		logins := r.tx.LoginsOf(sender.Registrar, sender.Name)
		for _, t := range logins.APITokens {
			switch {
			case t.ID() != id:
			case t.IsCreatedBy(logins, sender.Registrar, sender.Name):
				return "", nil
			default:
				return t.CreatedBy, nil
			}
		}
	}
	return "", Refuse(registry.CodeAuthentication, "token", id, "the token has ended while the request was under way")
}

// requireOwnToken refuses one of several voices that comes with a token which somebody else created.
func (r *Context) requireOwnToken() error {
	creator, err := r.tokenCreator()
	if creator == "" {
		return err
	}
	return Refuse(registry.CodeAuthorization, "token", "",
		"this needs two of the people themselves, and %s created this token: use a token of your own making, the command line or the console", creator)
}

// requireOtherHolder refuses an approval if one person could have sent both it and the proposal.
func (r *Context) requireOtherHolder(p *registry.Proposal) error {
	creator, err := r.tokenCreator()
	for _, holder := range []string{r.actor.GetId(), creator} {
		if holder != "" && IsSender(p, holder) {
			return Refuse(registry.CodeAuthorization, "proposal", "",
				"a second person must decide, because %s could send both the proposal and this approval, with a token created for somebody else", holder)
		}
	}
	return err
}
