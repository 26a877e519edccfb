package migration

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"cadastre/escrow"
	"cadastre/fsm/fsmpb"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// prepareContact converts a contact to the form that EPP requires, and reports the values that
// escrow agents would object to in every later deposit. Anything that prevents the import is added
// to the record's problems.
func (m *importer) prepareContact(r *record) {
	c := r.GetContact()
	if len(c.GetPostal()) == 0 {
		r.postal("int")
	}
	m.prepareEmail(r)
	m.requireValue(r, "email", &c.Email)
	r.StandInEmail = m.defaults["email"]
	if c.GetEmail() == r.GetStandInEmail() && m.has(registry.LevelImportColumns) {
		r.HasUnconfirmedEmail = true // whoever reads that mailbox is not the holder
	}
	for _, p := range c.GetPostal() {
		if p.GetName() == "" && p.GetOrganization() != "" {
			p.Name = p.GetOrganization()
			m.note(r, "it has no name, and takes that of its organisation")
		}
		m.requireValue(r, "name", &p.Name)
		m.requireValue(r, "city", &p.City)
		m.requireValue(r, "country_code", &p.CountryCode)
		m.readAddressCells(r, &p.CountryCode, &p.PostalCode)
		if len(p.GetCountryCode()) > 2 {
			r.fail("country_code", p.GetCountryCode(), "two letters; for tables the map can translate it, under [values.country_code]")
		}
	}
	for _, p := range c.GetPostal() {
		if len(p.GetCountryCode()) == 2 && !escrow.IsCountry(p.GetCountryCode()) {
			m.loseNamed(lossPostal, r, "%q is no country of ISO 3166-1, which escrow agents object to (CONTACT_HAS_INVALID_CC)", p.GetCountryCode())
		}
	}
	if c.GetEmail() != "" && !escrow.IsEmail(c.GetEmail()) {
		m.loseNamed(lossEmail, r, "%.*q is no e-mail address, which escrow agents object to (CONTACT_HAS_INVALID_EMAIL)", maxQuotedChars, c.GetEmail())
	} else if _, err := registry.ParseMailAddress(c.GetEmail()); err != nil && c.GetEmail() != "" {
		m.note(r, "its e-mail address is kept, but the registry sends no mail there: %v", err)
	}
	if p := c.GetPostal()[0]; len(c.GetPostal()) == 1 && // the international form is ASCII (RFC 5733 section 2.4)
		!unicode15.IsASCII(p.GetName()+p.GetOrganization()+strings.Join(p.GetStreet(), "")+p.GetCity()+p.GetStateProvince()+p.GetPostalCode()) {
		p.Type = "loc"
	}
	for _, phone := range []*fsmpb.Phone{c.GetVoice(), c.GetFax()} {
		if phone != nil {
			m.preparePhones(r, &phone.Number)
		}
	}
}

// requireValue fills an empty value with the default from the map (see tableMap). If the map has
// none, it adds a problem to the contact.
func (m *importer) requireValue(r *record, field string, value *string) {
	m.standIn(r, field, value)
	if *value == "" {
		r.addProblem("a contact has an e-mail address, a name, a city and a country (RFC 5733), and this one has no " + field +
			"; for tables the map can give a stand-in: " + field + " = '...' under [defaults]")
	}
}

// standIn fills an empty value with the map's default for the field, if the map has one, and writes
// a note about it.
func (m *importer) standIn(r *record, field string, value *string) {
	if *value != "" {
		return
	}
	if *value = m.defaults[field]; *value == "" {
		return
	}
	m.note(r, "it has no %s, and gets %q from the map", field, *value)
}

// prepareEmail splits a list of e-mail addresses, which some registries allow in one field. A
// contact has room for two addresses (RFC 9873).
func (m *importer) prepareEmail(r *record) {
	c := r.GetContact()
	if address, err := registry.ParseTypedMailAddress(c.GetEmail()); err == nil && !escrow.IsEmail(c.GetEmail()) {
		m.note(r, "its e-mail address %.*q becomes %s", maxQuotedChars, c.GetEmail(), address)
		c.Email = address
	}
	addresses := strings.FieldsFunc(c.GetEmail(), func(c rune) bool { return c == ',' || c == ';' || unicode.IsSpace(c) })
	if len(addresses) == 0 || escrow.IsEmail(c.GetEmail()) || slices.ContainsFunc(addresses, func(a string) bool { return !escrow.IsEmail(a) }) {
		return
	}
	c.Email, addresses = addresses[0], addresses[1:]
	if len(addresses) > 0 && c.GetAdditionalEmail() == nil {
		c.AdditionalEmail, addresses = &fsmpb.AdditionalEmail{Address: addresses[0]}, addresses[1:]
		m.note(r, "it has a list of e-mail addresses: the first is its address, and the second its additional one")
	}
	if len(addresses) > 0 {
		m.loseNamed(lossEmail, r, "without the e-mail addresses %.*q: a contact has two at most", maxQuotedChars, strings.Join(addresses, ", "))
	}
}

// preparePhones converts numbers such as +49 221 1234-5 and +492211234 to EPP's form. One that
// the map does not explain is read as it is dialled in the country of the address. A number that is
// still unclear is dropped and reported, which is better than refusing its object.
func (m *importer) preparePhones(r *record, numbers ...*string) {
	for _, number := range numbers {
		if number == nil || *number == "" {
			continue
		}
		whole, doubt := m.wholePhone(r, *number)
		written, err := registry.ParsePhoneNumber(whole)
		if err != nil {
			if written, err = m.phones.ReadImported(*number, r.country(m.defaults)); err == nil {
				m.note(r, "its number %.*q becomes %s", maxQuotedChars, *number, written)
			}
		}
		if typed.IsAmbiguous(err) {
			m.loseNamed(lossPhone, r, "without the number %.*q, which could be read in several ways: write it in the form +49.2211234, "+
				"or for national numbers give country_code and calling_code under [defaults] in the map", maxQuotedChars, *number)
		} else if err != nil {
			m.loseNamed(lossPhone, r, "without the number %.*q, which is not of the form +49.2211234 (RFC 5733 section 2.5)", maxQuotedChars, *number)
		} else if doubt = cmp.Or(registry.PhoneNumberDoubt(whole), doubt); doubt != "" {
			// doubt is part of the format, so that each doubt counts as a separate cause
			m.loseNamed(lossPhone, r, "the number %.*q becomes %s; "+doubt, maxQuotedChars, *number, written)
		}
		*number = written
	}
}
