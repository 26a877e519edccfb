package visible

import (
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// Person returns somebody of a registrar or of the staff, or a person without roles if the viewer sees none of this name.
func (v *View) Person(id registry.RegistrarID, name string) *registry.Person {
	if p, found := v.tx.Person(id, name); found && v.seesRegistrar(id) {
		return p
	}
	return &registry.Person{Name: name, Registrar: id}
}

// HasPerson reports whether the viewer sees somebody of this name, in upper or lower case.
func (v *View) HasPerson(name string) bool {
	return slices.ContainsFunc(v.tx.People(), func(p *registry.Person) bool { return v.seesRegistrar(p.Registrar) && strings.EqualFold(p.Name, name) })
}

// HasOtherManager reports whether somebody else manages the people of a person's registrar.
func (v *View) HasOtherManager(p *registry.Person) bool {
	return v.seesRegistrar(p.Registrar) && slices.ContainsFunc(v.tx.People(), func(other *registry.Person) bool {
		return other.Registrar == p.Registrar && other.Name != p.Name && slices.Contains(other.Roles, registry.ManagerRole)
	})
}

// LoginsOf reports whether a person has a passkey, and whether they have an invitation that is open at a time.
func (v *View) LoginsOf(p *registry.Person, at time.Time) (hasPasskey, isInvited bool) {
	if !v.seesRegistrar(p.Registrar) {
		return false, false
	}
	logins := v.tx.LoginsOf(p.Registrar, p.Name)
	return len(logins.Passkeys) > 0, logins.Invitation.IsOpen(at)
}

// ApprovalRules returns the rules in force. Only staff see any.
func (v *View) ApprovalRules() registry.ApprovalRules {
	if !v.isStaff() {
		return registry.ApprovalRules{}
	}
	return v.tx.ApprovalRules()
}

// Approvers returns the members of staff who are known to have the role of a rule for all TLDs.
// The registry does not know the holders of a certificate who are not listed and have never logged in.
func (v *View) Approvers(group registry.ApprovalGroup) (names []string) {
	if !v.isStaff() {
		return nil
	}
	add := func(p *registry.Person) {
		if p.Registrar == "" && p.Name != registry.Others && p.Has(group.Role()) && len(p.TLDs) == 0 {
			names = append(names, p.Name)
		}
	}
	for _, p := range v.tx.People() {
		add(p)
	}
	v.tx.EachLogins(func(logins *registry.Logins) {
		if p, found := v.tx.ConsolePerson(logins.Registrar, logins.Name); found {
			add(p)
		}
	})
	return slices.Compact(slices.Sorted(slices.Values(names)))
}
