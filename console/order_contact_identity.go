package console

import (
	"errors"

	"cadastre/epp/eppxml"
	"cadastre/registry"
)

// identityFields are the fields for the kind and the identity number of a contact.
func identityFields(c *registry.Contact) []field {
	return []field{
		{Name: "contact_kind", Label: "Kind", Kind: fieldSelect, Value: string(c.Kind), Hint: "Some TLDs need the kind and the identity number of a registrant.",
			Options: []option{{"", "Not stated"}, {string(registry.ContactPerson), "Person"}, {string(registry.ContactOrganisation), "Organisation"}}},
		{Name: "identity", Label: "Identity number", Value: c.Identity.Number, Hint: "It is not shown in WHOIS or RDAP for a person. Leave it empty for none."},
		{Name: "identity_type", Label: "Type of the number", Kind: fieldSelect, Value: c.Identity.Type, Options: []option{
			{"", "No number"}, {"national", "Personal number or identity card"}, {"passport", "Passport"},
			{"company", "Register of companies or associations"}, {"tax", "Tax or VAT number"}, {"other", "Other"},
		}},
		{Name: "identity_country", Label: "Country that issued it", Kind: fieldCountry, Value: c.Identity.Country},
	}
}

// enteredIdentity returns the kind and the identity number of the form.
func (o *ordering) enteredIdentity() (kind registry.ContactKind, number registry.IdentityNumber) {
	if text := o.value("identity"); text != "" {
		number = registry.IdentityNumber{Type: o.value("identity_type"), Country: o.value("identity_country"), Number: text}
	}
	return registry.ContactKind(o.value("contact_kind")), number
}

// composeIdentity adds the form's changes of a contact's kind and identity number to a create or an
// update.
func (o *ordering) composeIdentity(i *orderItem, verb string, old *registry.Contact) error {
	wanted := &registry.Contact{}
	wanted.Kind, wanted.Identity = o.enteredIdentity()
	if o.value("identity") == "" && old.Identity.IsZero() && o.value("identity_type")+o.value("identity_country") != "" {
		return invalid("identity", "Enter the identity number, or leave its type and country empty")
	}
	if refused, is := errors.AsType[*registry.Error](wanted.Identity.Check()); is && wanted.Identity != old.Identity {
		return invalid("identity", upperFirst(refused.Reason))
	}
	i.changeIdentity(verb, old, wanted)
	return nil
}

// changeIdentity adds to the item the kind and the identity number of wanted, where old has others.
func (i *orderItem) changeIdentity(verb string, old, wanted *registry.Contact) {
	var given eppxml.Registrant
	if kind := string(wanted.Kind); kind != string(old.Kind) {
		given.Kind = &kind
		i.flags = append(i.flags, "--kind", kind)
		i.shows("Kind", string(old.Kind), kind)
	}
	if number := wanted.Identity; number != old.Identity {
		given.Identity = new(eppxml.RegistrantIdentity(number))
		i.flags = append(i.flags, "--identity", number.String())
		i.shows("Identity number", old.Identity.String(), number.String())
	}
	if given.Kind != nil || given.Identity != nil {
		i.extensions = append(i.extensions, eppxml.AppendRegistrant(nil, verb, &given))
	}
}
