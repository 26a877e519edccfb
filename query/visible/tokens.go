package visible

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// APIToken is a token of the HTTP API, with the person as whom it acts.
type APIToken struct {
	registry.APIToken
	Name      string
	Registrar registry.RegistrarID
}

// APITokens returns the tokens that the viewer sees, sorted by registrar and person. Everybody sees
// their own, a manager sees the registrar's, and staff of all TLDs see all.
func (v *View) APITokens() (tokens []APIToken) {
	v.tx.EachLogins(func(l *registry.Logins) {
		if v.person.IsOutsider() || !v.person.SeesLoginsOf(l.Registrar, l.Name) {
			return
		}
		for _, t := range l.APITokens {
			tokens = append(tokens, APIToken{APIToken: t, Name: l.Name, Registrar: l.Registrar})
		}
	})
	slices.SortStableFunc(tokens, func(a, b APIToken) int {
		return cmp.Or(cmp.Compare(a.Registrar, b.Registrar), cmp.Compare(a.Name, b.Name))
	})
	return tokens
}
