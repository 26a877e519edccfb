package portal

import (
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/listing"
	"cadastre/query/mailbox"
	"cadastre/query/typed"
	"cadastre/registry"
)

// maxLineChars and maxPostalCodeChars are the maximum lengths of a postal line and of a postal code
// (RFC 5733 section 4).
const maxLineChars, maxPostalCodeChars = 255, 16

// addressFields returns the form fields for a postal address and a telephone number, filled in from
// c. required is the policy's required_fields.
func (v *visit) addressFields(c *registry.Contact, required []string) []field {
	p := mailbox.PostalOf(c)
	street := make([]string, 3)
	copy(street, p.Street)
	fields := []field{
		v.personField("street", "address-line1", street[0], true),
		v.personField("street2", "address-line2", street[1], false),
		v.personField("street3", "address-line3", street[2], false),
		v.personField("postal_code", "postal-code", p.PostalCode, slices.Contains(required, "postal_code")),
		v.personField("city", "address-level2", p.City, true),
		v.personField("state", "address-level1", p.StateProvince, slices.Contains(required, "state")),
		v.countryField("country", "country", p.CountryCode),
		v.personField("voice", "tel", strings.Replace(c.Voice.Number, ".", " ", 1), slices.Contains(required, "voice")),
	}
	fields[6].Hint, fields[7].Hint, fields[7].Type = v.text("person.country_hint"), v.text("person.voice_hint"), "tel"
	fields[7].Placeholder = v.server.cfg.CallingCode
	return slices.DeleteFunc(fields, func(f field) bool { return f.Name == "street3" && f.Value == "" })
}

func (v *visit) personField(name, complete, value string, isRequired bool) field {
	f := field{Name: name, Label: v.text("person." + name), Complete: complete, Value: value, IsRequired: isRequired}
	if !isRequired {
		f.Label = v.text("site.optional", "label", f.Label)
	}
	return f
}

// countryField offers all countries, in the order of their names in the visitor's language.
func (v *visit) countryField(name, complete, code string) field {
	f := v.personField(name, complete, code, true)
	f.Type = "country"
	for _, country := range registry.ContactCountries() {
		f.Options = append(f.Options, option{country, v.locale().Country(country)})
	}
	listing.SortAsWritten(listing.NewAlphabet(v.language), f.Options, func(o option) string { return o.Label })
	f.Options = slices.Insert(f.Options, 0, option{"", v.text("servers.ds_choose")})
	return f
}

func (v *visit) emailField(hint string) field {
	return field{Name: "email", Label: v.text("person.email"), Hint: v.text(hint), Type: "email", Complete: "email", IsRequired: true}
}

// personFields returns the form fields for a person's name and organisation, followed by
// addressFields.
func (v *visit) personFields(required []string) []field {
	return append([]field{v.personField("person", "name", "", true), v.personField("org", "organization", "", slices.Contains(required, "org"))},
		v.addressFields(&registry.Contact{}, required)...)
}

// holderFields returns personFields together with the further fields that the TLD requires of a
// registrant.
func (v *visit) holderFields(tld *registry.TLD) []field {
	p := &tld.Policy
	kind := field{Name: "kind", Label: v.text("person.kind"), IsRequired: true}
	for _, k := range []registry.ContactKind{registry.ContactPerson, registry.ContactOrganisation} {
		if len(p.RegistrantKinds) == 0 || slices.Contains(p.RegistrantKinds, string(k)) {
			kind.Options = append(kind.Options, option{string(k), v.text("kind." + string(k))})
		}
	}
	fields := append([]field{kind}, v.personFields(p.RequiredFields)...)
	if p.RequireRegistrantID {
		kinds := field{Name: "id_type", Label: v.text("person.id_type"), IsRequired: true}
		for _, name := range registry.IdentityTypes() {
			kinds.Options = append(kinds.Options, option{name, v.text("identity." + name)})
		}
		fields = append(fields, kinds, v.countryField("id_country", "", ""), v.personField("id_number", "", "", true))
	}
	for i := range fields {
		if fields[i].Type == "country" && len(p.RegistrantCountries) == 1 {
			fields[i].Value = p.RegistrantCountries[0]
		}
	}
	return fields
}

// checkEntries validates the submitted values of the fields, and refuses all wrong ones at once.
func (v *visit) checkEntries(fields []field) error {
	var wrong []error
	for _, f := range fields {
		wrong = append(wrong, v.checkEntry(f))
	}
	return allWrong(wrong...)
}

// checkEntry refuses a value that is missing, too long, not of the field's type, or not among its options.
func (v *visit) checkEntry(f field) (err error) {
	longest := maxLineChars
	if f.Name == "postal_code" {
		longest = maxPostalCodeChars
	}
	switch value := v.value(f.Name); {
	case value == "" && f.IsRequired:
		return v.invalid(f.Name, "error.missing", "label", f.Label)
	case utf8.RuneCountInString(value) > longest || strings.ContainsFunc(value, registry.IsDeceptive):
		return v.invalid(f.Name, "error.text", "label", f.Label)
	case f.Type == "tel":
		_, err = v.parsePhone(f.Name)
	case f.Type == "country":
		if v.country(f.Name) == "" {
			return v.invalid(f.Name, "error.country")
		}
	case f.Options != nil && !slices.ContainsFunc(f.Options, func(o option) bool { return o.Value == value }):
		return v.invalid(f.Name, "error.missing", "label", f.Label)
	}
	return err
}

// country returns the code of the country in a field, "" if it has none.
func (v *visit) country(field string) string {
	code, _ := typed.Country(v.value(field), v.locale())
	return code
}

// parsePhone reads a telephone number, which may be one of the form's country. The number that the
// contact has is never refused.
func (v *visit) parsePhone(field string) (string, error) {
	text := v.value(field)
	if whole, _ := registry.ParsePhoneNumber(text); text == "" || (v.contact != nil && whole != "" && whole == v.contact.Voice.Number) {
		return whole, nil
	}
	number, err := typed.Phone(text, v.country("country"))
	switch wrong, isWrong := errors.AsType[*typed.Error](err); {
	case !isWrong:
		return number, nil
	case wrong.Problem == typed.Ambiguous:
		return "", v.invalid(field, "error.voice_doubt")
	default:
		return "", v.invalid(field, "error.voice")
	}
}

// parsePerson reads the entries of personFields or addressFields.
func (v *visit) parsePerson(fields []field) (postal eppxml.PostalInfo, voice string, err error) {
	if err := v.checkEntries(fields); err != nil {
		return postal, "", err
	}
	voice, err = v.parsePhone("voice")
	street := slices.DeleteFunc([]string{v.value("street"), v.value("street2"), v.value("street3")}, func(line string) bool { return line == "" })
	return orders.WithPostalType(eppxml.PostalInfo{Name: v.value("person"), Org: v.value("org"), Addr: eppxml.PostalAddr{
		Street: street, City: v.value("city"), SP: v.value("state"), PC: v.value("postal_code"), CC: v.country("country"),
	}}), voice, err
}

// parseHolder reads the entries of holderFields.
func (v *visit) parseHolder(tld *registry.TLD) (*fsmpb.PortalHolder, error) {
	p, voice, err := v.parsePerson(v.holderFields(tld))
	isAskedFor := slices.Contains(tld.Policy.RequiredFields, "org")
	if !isAskedFor && v.value("kind") == string(registry.ContactOrganisation) && v.value("org") == "" {
		err = allWrong(v.invalid("org", "error.org"), err)
	}
	if err := allWrong(err, v.checkTerms(tld)); err != nil {
		return nil, err
	}
	h := &registry.Holder{Voice: registry.Phone{Number: voice}, Kind: registry.ContactKind(v.value("kind")), Postal: registry.PostalInfo{
		Type: p.Type, Name: p.Name, Organization: p.Org, Street: p.Addr.Street,
		City: p.Addr.City, StateProvince: p.Addr.SP, PostalCode: p.Addr.PC, CountryCode: p.Addr.CC,
	}}
	if tld.Policy.RequireRegistrantID {
		h.Identity = registry.IdentityNumber{Type: v.value("id_type"), Country: v.country("id_country"), Number: v.value("id_number")}
	}
	holder := house.HolderToProto(h)
	holder.TermsVersion = tld.Policy.PortalTermsVersion
	return holder, nil
}

func (v *visit) personFacts(p *registry.PostalInfo, voice registry.Phone, email string) []fact {
	return facts(
		v.fact("person.person", p.Name), v.fact("person.org", p.Organization),
		v.fact("person.address", append(slices.Clone(p.Street), strings.TrimSpace(p.PostalCode+" "+p.City), p.StateProvince, v.locale().Country(p.CountryCode))...),
		v.fact("person.voice", strings.Replace(voice.Number, ".", " ", 1)), v.fact("person.email", email),
	)
}
