package console

import (
	"slices"
	"strings"

	"cadastre/cluster/calls"
)

// lackedRole names the role without which the viewer cannot use the form at the address, as in "the
// finance role". It returns "" if they can, if no role would help, or if the address is no form.
func (req *request) lackedRole(address string) string {
	r := req.server.routeOf(address)
	if r == nil || (r.Change == nil && r.Post == nil) || req.viewer == nil || admits(r.Access, req.viewer) || lacksHouse(r.Access, req.viewer) {
		return ""
	}
	switch verdict := r.Access.Judge(&req.Person); {
	case verdict == calls.LacksRegistrarRole:
		return "the " + r.Access.Registrar[0].String() + " role"
	case verdict != calls.LacksStaffRole && verdict != calls.NeedsAllTLDs:
		return ""
	case len(req.TLDs) > 0 && !r.Access.Scoped:
		return "the " + r.Access.Staff.String() + " role for all TLDs"
	default:
		return "the " + r.Access.Staff.String() + " role"
	}
}

// rolesNeeded says which roles the viewer lacks for some of the actions, "" if none.
func (req *request) rolesNeeded(actions []link) string {
	var roles, sentences []string
	texts := map[string][]string{}
	for _, action := range actions {
		role, text := req.lackedRole(action.URL), "“"+action.Text+"”"
		if role == "" || slices.Contains(texts[role], text) {
			continue
		}
		if texts[role] == nil {
			roles = append(roles, role)
		}
		texts[role] = append(texts[role], text)
	}
	for _, role := range roles {
		sentences = append(sentences, "You need "+role+" for "+strings.Join(texts[role], ", ")+".")
	}
	return strings.Join(sentences, " ")
}

// allowedOrExplained returns the links that the viewer may follow, and then a text that says which
// roles the others need.
func (req *request) allowedOrExplained(actions []link) []link {
	if needed := req.rolesNeeded(actions); needed != "" {
		return append(req.allowed(actions), link{Text: needed})
	}
	return req.allowed(actions)
}
