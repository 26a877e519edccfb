package core

import (
	"strings"

	"cadastre/registry"
)

// Whoever creates a token for somebody else has seen the token, and can act as that person. Such a
// token therefore ends with its creator's access, and its owner never counts as a second person
// next to its creator.

// tokenCreator returns the creator of the API token with which the command was sent. It returns ""
// if the sender created the token or no token was used.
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

// requireOwnToken refuses a command that was sent with a token that somebody else created. It is
// for decisions that need the consent of several people.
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
