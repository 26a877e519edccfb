package portal

import (
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/policy"
	"cadastre/store"
)

func contactRoutes() []route {
	return []route{{Path: "/names/{name}/contacts", Access: changesContacts, Show: showContacts, Submit: changeContacts}}
}

func (v *visit) roleText(role registry.ContactRole) string {
	return v.text("role." + string(disclose.RoleOf(role)))
}

// newContactFields are about somebody else, so browsers do not fill them in.
func (v *visit) newContactFields() []field {
	role := field{Name: "role", Label: v.text("contacts.role"), IsRequired: true}
	for _, r := range []registry.ContactRole{registry.RoleTech, registry.RoleAdmin, registry.RoleBilling} {
		role.Options = append(role.Options, option{string(r), v.roleText(r)})
	}
	fields := slices.Concat([]field{role}, v.personFields(nil), []field{v.emailField("contacts.email_hint")})
	for i := range fields {
		fields[i].Complete = "off"
	}
	return fields
}

// showContacts names the other contacts, so that one can tell whom one removes.
func showContacts(v *visit) (*page, error) {
	present := section{Text: v.texts("contacts.about")}
	err := v.view(func(tx *store.ReadTx) error {
		for _, link := range v.domain.Contacts {
			entry := item{Title: string(link.ID), Lines: []string{v.roleText(link.Role)}, Form: &form{
				Action: v.namePath("contacts"), Button: v.text("contacts.remove"), IsHarmful: true,
				Fields: []field{hidden("remove", string(link.Role)+":"+string(link.ID))},
			}}
			if c, found := tx.Contact(link.ID); found && c.Sponsor == v.domain.Sponsor {
				entry.Title, entry.Lines = postalOf(c).Name, append(entry.Lines, c.MailAddress(), string(c.ID))
			}
			present.Items = append(present.Items, entry)
		}
		return nil
	})
	return v.namePage("contacts.title", present,
		section{Title: v.text("contacts.add"), Form: &form{Button: v.text("contacts.add"), Fields: v.newContactFields()}}), err
}

func changeContacts(v *visit) (*page, error) {
	want := orders.PartsOf(v.domain)[orders.Contacts]
	if removed := v.value("remove"); removed != "" {
		want = orders.Missing([]string{removed}, want)
	} else {
		id, err := v.createContact()
		if err != nil {
			return nil, err
		}
		want = append(want, v.value("role")+":"+id)
	}
	if err := v.update(orders.Contacts, want); err != nil {
		return nil, err
	}
	if strings.HasSuffix(v.value("remove"), ":"+string(v.rights.Contact)) && !v.isPending { // the name may not be theirs any more
		return seeOther("/names?done=saved"), nil
	}
	return v.saved(), nil
}

func (v *visit) createContact() (id string, err error) {
	postal, voice, err := v.parsePerson(v.newContactFields())
	if err != nil {
		return "", err
	}
	create := &eppxml.ContactCreate{ID: "w" + strings.ToLower(newReference()), PostalInfos: []eppxml.PostalInfo{postal}, AuthInfo: &eppxml.AuthInfo{}}
	if create.Email, err = v.parseAddress("email"); err != nil {
		return "", err
	}
	if !unicode15.IsASCII(create.Email) { // EPP has no room for it in a contact's first address
		return "", v.invalid("email", "contacts.email_ascii")
	}
	if voice != "" {
		create.Voice = &eppxml.Phone{Number: voice}
	}
	if err := policy.CheckContactCount(v.tld, len(v.domain.Contacts)+1); err != nil {
		return "", err
	}
	if err := v.requireUnlocked(); err != nil {
		return "", err
	}
	return create.ID, v.order(create)
}
