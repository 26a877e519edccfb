package console

import (
	"cmp"
	"net/url"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// roleStep is a change of somebody's roles. before is nil if the person was not listed then.
type roleStep struct {
	*store.RoleChange
	before   *roleStep
	isLatest bool
}

// roleStepOf returns what the change did to somebody's roles, or nil if it changed no roles.
func (a *auditReader) roleStepOf(c *store.Change) *roleStep {
	if c.Kind != 0 || c.Proposal != 0 || !describeCause(&c.Cause).Has(core.ChangesRoles) {
		return nil
	}
	before, at, isLatest := a.tx.RoleChangeAt(c.Employer, c.Key, c.Index, c.InEntry)
	if at == nil {
		return nil
	}
	step := &roleStep{RoleChange: at, isLatest: isLatest}
	if before != nil && !isRemoval(before) {
		step.before = &roleStep{RoleChange: before}
	}
	return step
}

// isRemoval reports whether a change has removed the person, who may stay on the list without roles.
func isRemoval(c *store.RoleChange) bool { return c.IsRemoved || len(c.Roles) == 0 }

func (s *roleStep) person() *registry.Person {
	return &registry.Person{Name: s.Name, Registrar: s.Registrar, Roles: s.Roles, TLDs: s.TLDs}
}

func (s *roleStep) rolesText() string {
	text := cmp.Or(strings.Join(personRoles(s.person()), ", "), "none")
	if len(s.TLDs) > 0 {
		text += " for " + strings.Join(asTexts(s.TLDs), ", ")
	}
	return text
}

func (s *roleStep) action() string {
	action := "Roles set to " + s.rolesText()
	if isRemoval(s.RoleChange) {
		action = "Person removed"
	}
	if s.Registrar != "" {
		action += " at " + string(s.Registrar)
	}
	if s.before != nil {
		action += ". Before: " + s.before.rolesText()
	}
	return action
}

// undoHint links to a form that is filled in with the former roles. A removal has ended the
// person's ways to log in for good, so these must be entered again.
func (s *roleStep) undoHint() undoHint {
	switch {
	case !s.isLatest:
		return undoHint{text: changedAgain}
	case s.before == nil && isRemoval(s.RoleChange):
		return undoHint{}
	case s.before == nil:
		return byForm(registry.KeeperRole, personURL("/people/remove", s.person()))
	}
	was := s.before.person()
	back := url.Values{"role": namedValues(personRoles(was)), "tlds": {strings.Join(personTLDs(was), " ")}}
	if !isRemoval(s.RoleChange) {
		back.Set("preview", "1")
		return byForm(registry.KeeperRole, personURL("/people/set", was)+"&"+back.Encode())
	}
	hint := undoHint{text: "Add again", role: registry.KeeperRole, address: personURL("/people/set", was) + "&" + back.Encode()}
	if s.Registrar != "" {
		back.Set("name", s.Name)
		back.Set("registrar", string(s.Registrar))
		hint.address = addressWith("/people/set", back)
	}
	return hint
}
