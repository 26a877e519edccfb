package portal

import (
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/query/disclose"
	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/policy"
	"cadastre/store"
)

func contactRoutes() []route {
	return []route{{Path: "/names/{name}/contacts", Access: changesContacts, Show: showContacts, Submit: changeContacts, Answer: answerSaved}}
}

func (v *visit) roleText(role registry.ContactRole) string {
	return v.text("role." + string(disclose.RoleOf(role)))
}

// newContactFields returns the fields for adding a contact. They describe somebody other than the
// visitor, so autocomplete is turned off.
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

// showContacts shows the domain's contacts and the form for adding one. It gives the contacts'
// names, so that the visitor can tell whom they are removing.
func showContacts(v *visit) (*page, error) {
	present := section{Text: v.texts("contacts.about")}
	err := v.view(func(tx *store.ReadTx) error {
		for _, link := range v.domain.Contacts {
			entry := item{Title: v.text("contacts.foreign"), Lines: []string{v.roleText(link.Role)}, Form: &form{
				Action: v.namePath("contacts"), Button: v.text("contacts.remove"), IsHarmful: true,
				Fields: []field{hidden("remove", string(link.Role)+":"+string(link.ID))},
			}}
			if c, found := tx.Contact(link.ID); found && c.Sponsor == v.domain.Sponsor {
				entry.Title, entry.Lines = mailbox.PostalOf(c).Name, append(entry.Lines, c.MailAddress())
			}
			present.Items = append(present.Items, entry)
		}
		return nil
	})
	return v.namePage("contacts.title", present,
		section{Title: v.text("contacts.add"), Form: &form{Button: v.text("contacts.add"), Fields: v.newContactFields()}}), err
}

func changeContacts(v *visit) error {
	have := orders.PartsOf(v.domain)[orders.Contacts]
	if removed := v.value("remove"); removed != "" {
		return v.update(orders.Contacts, orders.Missing([]string{removed}, have))
	}
	create, err := v.newContact()
	if err != nil {
		return err
	}
	return v.update(orders.Contacts, append(have, v.value("role")+":"+create.ID), step{Body: create})
}

func (v *visit) newContact() (*eppxml.ContactCreate, error) {
	postal, voice, errPerson := v.parsePerson(slices.DeleteFunc(v.newContactFields(), func(f field) bool { return f.Type == "email" }))
	email, errEmail := v.parseAddress("email")
	if !unicode15.IsASCII(email) { // EPP does not allow such an address as a contact's primary one
		errEmail = v.invalid("email", "contacts.email_ascii")
	}
	if err := allWrong(errPerson, errEmail); err != nil {
		return nil, err
	}
	create := &eppxml.ContactCreate{
		ID: "w" + strings.ToLower(v.reference("contact")), PostalInfos: []eppxml.PostalInfo{postal}, Email: email, AuthInfo: &eppxml.AuthInfo{},
	}
	if voice != "" {
		create.Voice = &eppxml.Phone{Number: voice}
	}
	if err := v.requireNewInRole(create.Email, registry.ContactRole(v.value("role"))); err != nil {
		return nil, err
	}
	return create, policy.CheckContactCount(v.tld, len(v.domain.Contacts)+1)
}

// requireNewInRole refuses an e-mail address that has the role already.
func (v *visit) requireNewInRole(address string, role registry.ContactRole) error {
	return v.view(func(tx *store.ReadTx) error {
		for _, link := range v.domain.Contacts {
			c, found := tx.Contact(link.ID)
			if found && link.Role == role && core.ActsFor(c, v.domain.Sponsor) && tx.AddressKey(c) == tx.AddressKeyOf(address) {
				return v.invalid("email", "contacts.twice", "email", address)
			}
		}
		return nil
	})
}
