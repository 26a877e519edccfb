package console

import (
	"cmp"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactRoles are the roles, other than the registrant, in which a domain names contacts. The
// fields that replace them have these names.
var contactRoles = []registry.ContactRole{registry.RoleAdmin, registry.RoleTech, registry.RoleBilling}

func roleAdjective(role registry.ContactRole) string {
	return cmp.Or(map[registry.ContactRole]string{registry.RoleAdmin: "administrative", registry.RoleTech: "technical"}[role], string(role))
}

func roleLabel(role registry.ContactRole) string { return upperFirst(roleAdjective(role)) + " contact" }

// contactsInRole returns the ids of a domain's contacts in one role, as a field shows them.
func contactsInRole(d *registry.Domain, role registry.ContactRole) string {
	var ids []string
	for _, c := range d.Contacts {
		if c.Role == role {
			ids = append(ids, string(c.ID))
		}
	}
	return strings.Join(ids, ", ")
}

// roleFields returns a field for each role, with the domain's contacts.
func roleFields(d *registry.Domain, hint string) (fields []field) {
	for _, role := range contactRoles {
		fields = append(fields, field{Name: string(role), Label: roleLabel(role), Hint: hint, Value: contactsInRole(d, role)})
	}
	return fields
}

// setRole makes the command give the role to the contacts in its field, and returns the flags that
// do the same.
func (req *request) setRole(c *fsmpb.DomainServerSet, role string) (flags []string) {
	var ids []string
	for id := range strings.SplitSeq(req.value(role), ",") {
		if id = strings.TrimSpace(id); id != "" {
			ids = append(ids, id)
		}
	}
	c.Contacts = append(c.Contacts, &fsmpb.RoleContacts{Role: role, Ids: ids})
	return []string{"--" + role, strings.Join(ids, ",")}
}

// rolesOfContact names the roles that a contact has in a domain, as in "registrant and technical
// contact".
func rolesOfContact(d *registry.Domain, id registry.ContactID) string {
	var roles []string
	if d.Registrant.Key() == id.Key() {
		roles = append(roles, "registrant")
	}
	for _, c := range d.Contacts {
		if c.ID.Key() == id.Key() {
			roles = append(roles, roleAdjective(c.Role)+" contact")
		}
	}
	return strings.Replace(strings.Join(roles, " and "), " and ", ", ", max(0, len(roles)-2))
}
