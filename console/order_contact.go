package console

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/registry"
)

// The length of a clIDType (RFC 5730 section 4.2).
const minContactIDChars, maxContactIDChars = 3, 16

func contactOrders() []order {
	const kind = registry.KindContact
	return []order{{
		kind: kind, verb: "create", title: "Create a contact", subtitle: "You choose its id, of 3 to 16 characters, by which names refer to it.",
		action: "Create", done: "Created", line: "create", isForeign: true, compose: composeNewContact,
		fields: func(*ordering, *orderItem) []field {
			return append(contactFormFields(blankContact()), identityFields(blankContact())...)
		},
	}, {
		kind: kind, verb: "update", title: "Change a contact", subtitle: "It changes for every name that uses it.",
		action: "Change", done: "Changed", line: "update", isEdit: true, compose: composeContactUpdate,
		fields: func(_ *ordering, i *orderItem) []field {
			return slices.Concat(contactFormFields(i.contact), identityFields(i.contact), []field{clientStatusField(kind, i.statuses)})
		},
	}, {
		kind: kind, verb: "delete", title: "Delete a contact",
		subtitle: "It can be deleted only when no name uses it.", action: "Delete", done: "Deleted", line: "delete",
		compose: func(o *ordering, i *orderItem) error {
			o.composeRemoval(i, &eppxml.ContactDelete{ID: i.name})
			return nil
		},
	}}
}

func blankContact() *registry.Contact {
	return &registry.Contact{Postal: make([]registry.PostalInfo, 1)}
}

// contactFormFields returns the fields for a contact. There is a set of fields for each form of the
// postal address, and the form's type ("int" or "loc") begins their names.
func contactFormFields(c *registry.Contact) (fields []field) {
	country := ""
	for _, p := range c.Postal {
		country = p.Type + "cc"
		for _, f := range []field{
			{Name: "person", Label: "Name", Value: p.Name, Required: true}, {Name: "org", Label: "Organisation", Value: p.Organization},
			{Name: "street", Label: "Street", Value: strings.Join(p.Street, "\n"), Kind: fieldLines}, {Name: "pc", Label: "Postal code", Value: p.PostalCode},
			{Name: "city", Label: "City", Value: p.City, Required: true}, {Name: "sp", Label: "State or province", Value: p.StateProvince},
			{Name: "cc", Label: "Country", Kind: fieldCountry, Value: p.CountryCode, Required: true},
		} {
			f.Name = p.Type + f.Name
			if p.Type == eppxml.PostalInt && len(c.Postal) > 1 {
				f.Label += ", international"
			}
			if f.Name == eppxml.PostalInt+"person" && len(c.Postal) > 1 {
				f.Hint = "Name and address in Latin letters without accents."
			}
			fields = append(fields, f)
		}
	}
	return append(fields,
		field{Name: "email", Label: "E-mail", Kind: fieldEmail, Value: c.Email, Required: true},
		field{Name: "voice", Label: "Phone", Kind: fieldPhone, CountryField: country, Value: c.Voice.Number,
			Hint: "As it is dialled in that country, or with a plus and the code of another."})
}

func (o *ordering) parsePostal(form string) eppxml.PostalInfo {
	return eppxml.PostalInfo{Type: form, Name: o.value(form + "person"), Org: o.value(form + "org"), Addr: eppxml.PostalAddr{
		Street: splitLines(o.value(form + "street")), City: o.value(form + "city"), SP: o.value(form + "sp"), PC: o.value(form + "pc"),
		CC: o.value(form + "cc"),
	}}
}

func composeNewContact(o *ordering, i *orderItem) error {
	if chars := utf8.RuneCountInString(i.name); chars < minContactIDChars || chars > maxContactIDChars {
		return invalid("name", "A contact's id has 3 to 16 characters")
	}
	postal := orders.WithPostalType(o.parsePostal(""))
	create := &eppxml.ContactCreate{ID: i.name, PostalInfos: []eppxml.PostalInfo{postal}, AuthInfo: &eppxml.AuthInfo{}}
	i.body = create
	i.flags = []string{"--type", postal.Type}
	for _, f := range contactFormFields(blankContact()) {
		input := o.value(f.Name)
		if f.Name == "email" {
			create.Email = input
		}
		if f.Name == "voice" && input != "" {
			create.Voice = &eppxml.Phone{Number: input}
		}
		i.shows(f.Label, "", input)
		i.flags = append(i.flags, flagEach("--"+strings.Replace(f.Name, "person", "name", 1), splitLines(input))...)
	}
	return o.composeIdentity(i, "create", blankContact())
}

func composeContactUpdate(o *ordering, i *orderItem) error {
	update := &eppxml.ContactUpdate{ID: i.name, Chg: i.changeContact(o.enteredContact(i.contact))}
	update.Add, update.Rem = o.changeLocks(i)
	i.body = update
	return o.composeIdentity(i, "update", i.contact)
}

// enteredContact returns the contact with the details of the form.
func (o *ordering) enteredContact(old *registry.Contact) *registry.Contact {
	wanted := *old
	wanted.Email, wanted.Voice.Number = o.value("email"), o.value("voice")
	wanted.Kind, wanted.Identity = o.enteredIdentity()
	wanted.Postal = nil
	for _, form := range old.Postal {
		p := o.parsePostal(form.Type)
		wanted.Postal = append(wanted.Postal, registry.PostalInfo{
			Type: p.Type, Name: p.Name, Organization: p.Org, Street: p.Addr.Street,
			City: p.Addr.City, StateProvince: p.Addr.SP, PostalCode: p.Addr.PC, CountryCode: p.Addr.CC,
		})
	}
	return &wanted
}

// changeContact compares the item's contact with the wanted version, adds a preview row for each
// difference, and returns the EPP change. It returns nil if nothing differs.
func (i *orderItem) changeContact(wanted *registry.Contact) (chg *eppxml.ContactChg) {
	after := contactFormFields(wanted)
	for n, f := range contactFormFields(i.contact) {
		input := after[n].Value
		if input == f.Value {
			continue
		}
		i.shows(f.Label, f.Value, input)
		chg = cmp.Or(chg, &eppxml.ContactChg{})
		switch f.Name {
		case "email":
			chg.Email = input
			i.flags = append(i.flags, "--email", input)
		case "voice":
			chg.Voice = &eppxml.Phone{Number: input}
			i.flags = append(i.flags, "--voice", input)
		default:
			chg.PostalInfos = postalChanges(wanted.Postal)
			i.hasNoLine = true
		}
	}
	return chg
}

// postalChanges returns the changes that set all forms of a postal address. The international form
// may have only ASCII (RFC 5733 section 2.3). If it is the only form and gets other letters, it is
// replaced by a local form.
func postalChanges(forms []registry.PostalInfo) (changes []eppxml.PostalInfoChg) {
	for _, p := range forms {
		addr := eppxml.PostalAddr{Street: p.Street, City: p.City, SP: p.StateProvince, PC: p.PostalCode, CC: p.CountryCode}
		change := eppxml.PostalInfoChg{Type: p.Type, Name: p.Name, Org: &p.Organization, Addr: &addr}
		needed := orders.WithPostalType(eppxml.PostalInfo{Name: p.Name, Org: p.Organization, Addr: addr}).Type
		if len(forms) == 1 && p.Type == eppxml.PostalInt && needed == eppxml.PostalLoc {
			change.Type = needed
			return []eppxml.PostalInfoChg{change, {Type: eppxml.PostalInt}} // a form without values is removed
		}
		changes = append(changes, change)
	}
	return changes
}
