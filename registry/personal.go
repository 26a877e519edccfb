package registry

import (
	"encoding/hex"
	"slices"
)

// These are the placeholders for erased data, where the protocols require a value. Deposits and
// messages that show an erased version thus stay valid.
const (
	ErasedText  = "[erased]"
	ErasedEmail = "erased@erased.invalid"
)

// PersonalField names a part of a contact that is personal data. The names are stored.
type PersonalField string

// These fields have constants because code outside the table personalFields refers to them.
const (
	// AllFields stands for every personal field.
	AllFields PersonalField = "all"

	fieldName            PersonalField = "name"
	fieldAddress         PersonalField = "address"
	fieldVoice           PersonalField = "voice"
	fieldFax             PersonalField = "fax"
	fieldEmail           PersonalField = "email"
	fieldAdditionalEmail PersonalField = "additional-email"
	fieldIdentity        PersonalField = "identity"
)

type personalField struct {
	name PersonalField
	// values returns what the contact has in the field.
	values func(*Contact) []string
	// erase removes the values. It may change Postal in place, but no other slice.
	erase func(*Contact)
}

// personalFields is all that an erasure removes from a contact. The country stays: deposits need a
// country, and the public sees it anyway.
var personalFields = []personalField{
	{fieldName, namesOf, eraseNames},
	{fieldAddress, addressesOf, eraseAddresses},
	{fieldVoice, func(c *Contact) []string { return []string{c.Voice.Number, c.Voice.Extension} }, func(c *Contact) { c.Voice = Phone{} }},
	{fieldFax, func(c *Contact) []string { return []string{c.Fax.Number, c.Fax.Extension} }, func(c *Contact) { c.Fax = Phone{} }},
	{fieldEmail, func(c *Contact) []string { return []string{c.Email} }, func(c *Contact) { c.Email = ErasedEmail }},
	{fieldAdditionalEmail, func(c *Contact) []string { return []string{c.AdditionalEmail.Address} }, func(c *Contact) { c.AdditionalEmail = AdditionalEmail{} }},
	{fieldIdentity, func(c *Contact) []string { return []string{c.Identity.Number, c.Identity.significant()} }, func(c *Contact) { c.Identity = IdentityNumber{} }},
	{"check_references", referencesOf, eraseReferences},
	{"evidence", func(c *Contact) []string { return []string{hex.EncodeToString(c.Verified.EvidenceSHA256)} }, func(c *Contact) { c.Verified = Verification{} }},
}

func referencesOf(c *Contact) (values []string) {
	for _, check := range c.Checks {
		values = append(values, check.Reference)
	}
	return values
}

func eraseReferences(c *Contact) {
	c.Checks = slices.Clone(c.Checks)
	for i := range c.Checks {
		c.Checks[i].Reference = ""
	}
}

func namesOf(c *Contact) (values []string) {
	for i := range c.Postal {
		values = append(values, c.Postal[i].Name, c.Postal[i].Organization)
	}
	return values
}

func eraseNames(c *Contact) {
	for i := range c.Postal {
		c.Postal[i].Name = ErasedText
		c.Postal[i].Organization = ""
	}
}

func addressesOf(c *Contact) (values []string) {
	for i := range c.Postal {
		p := &c.Postal[i]
		values = append(append(values, p.Street...), p.City, p.StateProvince, p.PostalCode)
	}
	return values
}

func eraseAddresses(c *Contact) {
	for i := range c.Postal {
		p := &c.Postal[i]
		p.Street = nil
		p.City = ErasedText
		p.StateProvince = ""
		p.PostalCode = ""
	}
}

// fieldsAmong returns the named fields, followed by the named parts of fields.
func fieldsAmong(names []PersonalField) (fields []personalField) {
	for _, f := range personalFields {
		if slices.Contains(names, f.name) || slices.Contains(names, AllFields) {
			fields = append(fields, f)
		}
	}
	for _, part := range postalParts {
		if slices.Contains(names, part.name) {
			fields = append(fields, part.field)
		}
	}
	return fields
}

// realValues leaves out what is empty or stands for erased data.
func (f *personalField) realValues(c *Contact) []string {
	return slices.DeleteFunc(f.values(c), func(v string) bool { return v == "" || v == ErasedText || v == ErasedEmail })
}

// PersonalFields lists the personal fields of a contact.
func PersonalFields() []PersonalField {
	names := make([]PersonalField, len(personalFields))
	for i := range personalFields {
		names[i] = personalFields[i].name
	}
	return names
}

// Without returns a copy of the contact in which the fields are erased.
func (c *Contact) Without(fields ...PersonalField) *Contact {
	erased := *c
	erased.Postal = slices.Clone(c.Postal)
	for _, f := range fieldsAmong(fields) {
		f.erase(&erased)
	}
	return &erased
}

// HasValuesIn reports whether any of the fields holds personal data.
func (c *Contact) HasValuesIn(fields ...PersonalField) bool {
	return slices.ContainsFunc(fieldsAmong(fields), func(f personalField) bool { return len(f.realValues(c)) > 0 })
}

// SameValuesIn reports whether two contacts have the same personal data in the field.
func (c *Contact) SameValuesIn(other *Contact, field PersonalField) bool {
	return !slices.ContainsFunc(fieldsAmong([]PersonalField{field}), func(f personalField) bool {
		return !slices.Equal(f.realValues(c), f.realValues(other))
	})
}

// IsNameless reports whether the contact's name is erased.
func (c *Contact) IsNameless() bool {
	return !c.HasValuesIn(fieldName) || !slices.ContainsFunc(c.Postal, func(p PostalInfo) bool { return p.Name != ErasedText })
}
