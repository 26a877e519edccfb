package registry

import (
	"slices"

	"cadastre/registry/idn/unicode15"
)

// postalParts divides the name and the address into the parts that a registrar can change
// separately. The parts' names are stored, and begin with the name of their field.
var postalParts = []struct {
	name  PersonalField
	field personalField
}{
	{"name/int", inForm(false, fieldName, personNameOf, erasePersonName)},
	{"name/loc", inForm(true, fieldName, personNameOf, erasePersonName)},
	{"name/int-org", inForm(false, fieldName, organizationOf, eraseOrganization)},
	{"name/loc-org", inForm(true, fieldName, organizationOf, eraseOrganization)},
	{"address/int", inForm(false, fieldAddress, addressesOf, eraseAddresses)},
	{"address/loc", inForm(true, fieldAddress, addressesOf, eraseAddresses)},
}

// inForm returns a field that is limited to one form of the postal data: the localised form if
// isLocal is set, and otherwise the international one. values and erase are called with a contact
// that has only that form.
func inForm(isLocal bool, name PersonalField, values func(*Contact) []string, erase func(*Contact)) personalField {
	each := func(c *Contact, fn func(*Contact)) {
		for i := range c.Postal {
			if (c.Postal[i].Type == "loc") == isLocal {
				fn(&Contact{Postal: c.Postal[i : i+1]})
			}
		}
	}
	return personalField{
		name: name,
		values: func(c *Contact) (all []string) {
			each(c, func(form *Contact) { all = append(all, values(form)...) })
			return all
		},
		erase: func(c *Contact) { each(c, erase) },
	}
}

func personNameOf(form *Contact) []string { return []string{form.Postal[0].Name} }

func erasePersonName(form *Contact) { form.Postal[0].Name = ErasedText }

func organizationOf(form *Contact) []string { return []string{form.Postal[0].Organization} }

// eraseOrganization leaves a placeholder, so that the name beside it does not pass for one without an organisation.
func eraseOrganization(form *Contact) {
	if form.Postal[0].Organization != "" {
		form.Postal[0].Organization = ErasedText
	}
}

// PersonalParts lists the smallest parts of a contact that can be erased. Together they are all its personal data.
func PersonalParts() (parts []PersonalField) {
	undivided := PersonalFields()
	for _, part := range postalParts {
		parts = append(parts, part.name)
		undivided = slices.DeleteFunc(undivided, func(name PersonalField) bool { return name == part.field.name })
	}
	return append(parts, undivided...)
}

// LowerValuesIn returns the personal data in the field, in lower case.
func (c *Contact) LowerValuesIn(field PersonalField) (values []string) {
	for _, f := range fieldsAmong([]PersonalField{field}) {
		for _, value := range f.realValues(c) {
			values = append(values, unicode15.Lower(value))
		}
	}
	return values
}
