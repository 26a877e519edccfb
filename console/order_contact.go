package console

import (
	"fmt"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/registry"
)

func contactOrders() []order {
	const kind = registry.KindContact
	return []order{{
		kind: kind, verb: "create", title: "Create a contact", how: "You choose its id, of 3 to 16 characters, by which names refer to it.",
		deed: "Create", done: "Created", line: "create", isForeign: true, compose: composeNewContact,
		fields: func(*ordering, *orderItem) []field { return contactFormFields(blankContact()) },
	}, {
		kind: kind, verb: "update", title: "Change a contact", how: "It changes for every name that uses it.",
		deed: "Change", done: "Changed", line: "update", isEdit: true, compose: composeContactUpdate,
		fields: func(_ *ordering, i *orderItem) []field {
			return append(contactFormFields(i.contact), clientStatusField(kind, i.statuses))
		},
	}, {
		kind: kind, verb: "delete", title: "Delete a contact", how: "No name may use it.", deed: "Delete", done: "Deleted", line: "delete",
		compose: func(o *ordering, i *orderItem) error {
			o.composeRemoval(i, &eppxml.ContactDelete{ID: i.name}, o.tx.ContactUsers(i.contact.ID, 1))
			return nil
		},
	}}
}

func blankContact() *registry.Contact {
	return &registry.Contact{Postal: make([]registry.PostalInfo, 1)}
}

// contactFormFields has each form of the address, with its type before the names of its fields.
func contactFormFields(c *registry.Contact) (fields []field) {
	for _, p := range c.Postal {
		for _, f := range []field{
			{Name: "person", Label: "Name", Value: p.Name, Required: true}, {Name: "org", Label: "Organisation", Value: p.Organization},
			{Name: "street", Label: "Street", Value: strings.Join(p.Street, "\n"), Kind: fieldLines}, {Name: "pc", Label: "Postal code", Value: p.PostalCode},
			{Name: "city", Label: "City", Value: p.City, Required: true}, {Name: "sp", Label: "State or province", Value: p.StateProvince},
			{Name: "cc", Label: "Country code", Hint: "Two letters, such as DE.", Value: p.CountryCode, Required: true},
		} {
			if f.Name = p.Type + f.Name; p.Type == eppxml.PostalInt {
				f.Label += ", in ASCII"
			}
			fields = append(fields, f)
		}
	}
	return append(fields,
		field{Name: "email", Label: "E-mail", Value: c.Email, Required: true},
		field{Name: "voice", Label: "Phone", Hint: "Such as +49.301234567.", Value: c.Voice.Number})
}

func (o *ordering) typedPostal(form string) eppxml.PostalInfo {
	return eppxml.PostalInfo{Type: form, Name: o.value(form + "person"), Org: o.value(form + "org"), Addr: eppxml.PostalAddr{
		Street: typedLines(o.value(form + "street")), City: o.value(form + "city"), SP: o.value(form + "sp"), PC: o.value(form + "pc"),
		CC: strings.ToUpper(o.value(form + "cc")),
	}}
}

func composeNewContact(o *ordering, i *orderItem) error {
	postal := o.typedPostal("")
	if postal.Type = eppxml.PostalInt; strings.ContainsFunc(fmt.Sprint(postal), func(r rune) bool { return r > '~' }) {
		postal.Type = eppxml.PostalLoc
	}
	create := &eppxml.ContactCreate{ID: i.name, PostalInfos: []eppxml.PostalInfo{postal}, Email: o.value("email"), AuthInfo: &eppxml.AuthInfo{}}
	if o.value("voice") != "" {
		create.Voice = &eppxml.Phone{Number: o.value("voice")}
	}
	i.body, i.flags = create, []string{"--type", postal.Type}
	for _, f := range contactFormFields(blankContact()) {
		i.shows(f.Label, "", o.value(f.Name))
		i.flags = append(i.flags, flagEach("--"+strings.Replace(f.Name, "person", "name", 1), typedLines(o.value(f.Name)))...)
	}
	return nil
}

func composeContactUpdate(o *ordering, i *orderItem) error {
	update, chg := &eppxml.ContactUpdate{ID: i.name}, &eppxml.ContactChg{}
	for _, f := range contactFormFields(i.contact) {
		typed := o.value(f.Name)
		if typed == f.Value {
			continue
		}
		i.shows(f.Label, f.Value, typed)
		switch update.Chg = chg; f.Name {
		case "email":
			chg.Email, i.flags = typed, append(i.flags, "--email", typed)
		case "voice":
			chg.Voice, i.flags = &eppxml.Phone{Number: typed}, append(i.flags, "--voice", typed)
		default:
			chg.PostalInfos, i.hasNoLine = nil, true
			for _, form := range i.contact.Postal {
				p := o.typedPostal(form.Type)
				chg.PostalInfos = append(chg.PostalInfos, eppxml.PostalInfoChg{Type: p.Type, Name: p.Name, Org: &p.Org, Addr: &p.Addr})
			}
		}
	}
	update.Add, update.Rem = o.changeLocks(i)
	i.body = update
	return nil
}
