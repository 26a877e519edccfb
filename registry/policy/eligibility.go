package policy

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// roleRegistrant stands for the registrant among the roles of required_contacts.
const roleRegistrant = "registrant"

// Contacts finds the contacts of a domain; *store.ReadTx implements it.
type Contacts interface {
	Contact(id registry.ContactID) (*registry.Contact, bool)
}

// Violation is a rule on who may hold a name that a domain does not meet.
type Violation struct {
	// Key is the setting, and Item the role or field where the setting lists several.
	Key, Item string
	// Err is the refusal. It holds no personal data.
	Err *registry.Error
}

// IsMissingRole reports whether the domain lacks a required contact other than the registrant.
func (v Violation) IsMissingRole() bool {
	return v.Key == "required_contacts" && v.Item != roleRegistrant
}

// KeyRequireDS is the Key of the one rule that is about the delegation and not about contacts.
const KeyRequireDS = "require_ds"

// HasContactRules reports whether the policy has rules on the contacts of a domain.
func HasContactRules(p *registry.TLDPolicy) bool {
	return len(p.RequiredContacts) > 0 || hasRegistrantRules(p)
}

// hasRegistrantRules reports whether any rule looks at the registrant, so that a domain must have a
// registrant.
func hasRegistrantRules(p *registry.TLDPolicy) bool {
	return len(p.RequiredFields)+len(p.RegistrantCountries)+len(p.RegistrantKinds) > 0 || p.RequireRegistrantID || p.MaxDomainsPerRegistrant > 0 ||
		p.VerifyOnCreate || p.VerifyDeleteAfterDays > 0
}

// UsesRegistrantExtension reports whether registrars are to be offered the EPP extension that
// carries the kind and the identity number of contacts.
func UsesRegistrantExtension(tld *registry.TLD) bool {
	p := &tld.Policy
	return p.OfferRegistrantExtension || len(p.RegistrantKinds) > 0 || p.RequireRegistrantID || p.MaxDomainsPerRegistrant > 0
}

// violations collects what Violations returns.
type violations []Violation

// add appends a violation, and returns its Rule so that the caller can add the values that the
// rule's text needs.
func (v *violations) add(key, item string, code registry.Code, field string, id registry.ContactID, format string, args ...any) *registry.Rule {
	rule := registry.NewRule(key, "item", item)
	*v = append(*v, Violation{
		Key: key, Item: item, Err: &registry.Error{Code: code, Field: field, Value: string(id), Reason: fmt.Sprintf(format, args...), Rule: rule},
	})
	return rule
}

// Violations returns the rules that a domain with its contacts does not meet. The limit of names
// for each registrant is not among them: see CheckNamesOfRegistrant.
func Violations(contacts Contacts, tld *registry.TLD, d *registry.Domain) []Violation {
	p := &tld.Policy
	var found violations
	var registrant *registry.Contact
	if d.Registrant != "" && hasRegistrantRules(p) {
		registrant, _ = contacts.Contact(d.Registrant)
	}
	if (registrant == nil && hasRegistrantRules(p)) || (d.Registrant == "" && slices.Contains(p.RequiredContacts, roleRegistrant)) {
		found.add("required_contacts", roleRegistrant, registry.CodeParameterMissing, "registrant", "", "a registrant is required under .%s", tld.Name)
	}
	for _, role := range p.RequiredContacts {
		if role != roleRegistrant && !slices.ContainsFunc(d.Contacts, func(link registry.DomainContact) bool { return string(link.Role) == role }) {
			found.add("required_contacts", role, registry.CodeParameterMissing, "contact", "", "a contact of type %s is required under .%s", role, tld.Name)
		}
	}
	if registrant != nil {
		found.ofRegistrant(tld, registrant, hasLocalContact(contacts, p, d))
	}
	if p.RequireDS && d.HasNameServers() && len(d.DS)+len(d.Keys) == 0 {
		found.add(KeyRequireDS, "", registry.CodeParameterPolicy, "ns", "",
			"a domain with name servers needs DNSSEC under .%s: add a DS record or key in the same command, or leave it without name servers", tld.Name)
	}
	return found
}

// RegistrantViolations returns the rules that a contact would not meet as the registrant of a
// domain without a local contact.
func RegistrantViolations(tld *registry.TLD, c *registry.Contact) []Violation {
	var found violations
	found.ofRegistrant(tld, c, false)
	return found
}

func (v *violations) ofRegistrant(tld *registry.TLD, c *registry.Contact, hasLocal bool) {
	p := &tld.Policy
	for _, field := range p.RequiredFields {
		if !hasField(c, field) {
			v.add("required_fields", field, registry.CodeParameterMissing, "registrant", c.ID, "a registrant's contact needs the field %s under .%s", field, tld.Name)
		}
	}
	if len(p.RegistrantKinds) > 0 && !slices.Contains(p.RegistrantKinds, string(c.Kind)) {
		code := registry.CodeParameterPolicy
		advice := ""
		if c.Kind == "" {
			code = registry.CodeParameterMissing
			advice = ": state it with the registrant extension"
		}
		v.add("registrant_kinds", "", code, "registrant", c.ID,
			"a registrant must be of the kind %s under .%s%s", strings.Join(p.RegistrantKinds, " or "), tld.Name, advice)
	}
	if p.RequireRegistrantID && c.Identity.IsZero() {
		v.add("require_registrant_id", "", registry.CodeParameterMissing, "registrant", c.ID,
			"a registrant's contact needs an identity number under .%s: state it with the registrant extension", tld.Name)
	}
	if len(p.RegistrantCountries) > 0 && !hasLocal && !isLocal(p, c) {
		exception := ""
		if p.LocalContact != "" {
			exception = ", unless the domain has a contact of type " + p.LocalContact + " there"
		}
		rule := v.add("registrant_countries", "", registry.CodeParameterPolicy, "registrant", c.ID,
			"a registrant's address must be in %s under .%s%s", strings.Join(p.RegistrantCountries, " or "), tld.Name, exception)
		rule.Values = []string{"countries", strings.Join(p.RegistrantCountries, " "), "local_contact", p.LocalContact}
	}
}

// isLocal reports whether each form of the contact's address is in one of the TLD's countries.
func isLocal(p *registry.TLDPolicy, c *registry.Contact) bool {
	return len(c.Postal) > 0 &&
		!slices.ContainsFunc(c.Postal, func(form registry.PostalInfo) bool { return !slices.Contains(p.RegistrantCountries, form.CountryCode) })
}

func hasLocalContact(contacts Contacts, p *registry.TLDPolicy, d *registry.Domain) bool {
	return slices.ContainsFunc(d.Contacts, func(link registry.DomainContact) bool {
		if string(link.Role) != p.LocalContact {
			return false
		}
		c, found := contacts.Contact(link.ID)
		return found && isLocal(p, c)
	})
}

// hasField reports whether the contact has a field of required_fields, in either form of its address.
func hasField(c *registry.Contact, field string) bool {
	switch field {
	case "voice":
		return c.Voice.Number != ""
	case "fax":
		return c.Fax.Number != ""
	}
	return slices.ContainsFunc(c.Postal, func(form registry.PostalInfo) bool {
		text := form.PostalCode
		switch field {
		case "org":
			text = form.Organization
		case "street":
			text = strings.Join(form.Street, "")
		case "state":
			text = form.StateProvince
		}
		return strings.TrimFunc(text, unicode15.IsSpace) != ""
	})
}

// FirstNew returns the refusal for the first violation that was not there before, or nil. A name
// that was registered before a rule may be changed as long as it breaks no further rule.
func FirstNew(before, after []Violation) *registry.Error {
	for _, v := range after {
		if !slices.ContainsFunc(before, func(other Violation) bool { return other.Key == v.Key && other.Item == v.Item }) {
			return v.Err
		}
	}
	return nil
}

// CheckNamesOfRegistrant refuses a number of names that one registrant may not hold. The refusal
// does not tell how many there are, since other registrars may sponsor them.
func CheckNamesOfRegistrant(tld *registry.TLD, id registry.ContactID, names uint64) error {
	limit := tld.Policy.MaxDomainsPerRegistrant
	if limit == 0 || names <= uint64(limit) {
		return nil
	}
	return &registry.Error{Code: registry.CodeParameterPolicy, Field: "registrant", Value: string(id), Reason: fmt.Sprintf(
		"a registrant may hold at most %d names under .%s, counted over all contacts with the same identity number; deleted names count until they are purged",
		limit, tld.Name),
		Rule: registry.NewRule("max_names", "most", fmt.Sprint(limit))}
}

// checkEligibility refuses settings on labels and registrants that are malformed or that no name
// could meet.
func checkEligibility(p *registry.TLDPolicy) error {
	bad := func(key, value, reason string) error {
		return &registry.Error{Code: registry.CodeParameterPolicy, Field: key, Value: value, Reason: reason}
	}
	roles := []string{string(registry.RoleAdmin), string(registry.RoleTech), string(registry.RoleBilling)}
	for _, list := range []struct {
		key            string
		given, allowed []string
	}{
		{"required_contacts", p.RequiredContacts, append([]string{roleRegistrant}, roles...)},
		{"required_fields", p.RequiredFields, []string{"voice", "fax", "org", "street", "state", "postal_code"}},
		{"registrant_kinds", p.RegistrantKinds, []string{string(registry.ContactPerson), string(registry.ContactOrganisation)}},
	} {
		for i, value := range list.given {
			if !slices.Contains(list.allowed, value) || slices.Contains(list.given[:i], value) {
				return bad(list.key, value, "the values are "+strings.Join(list.allowed, ", ")+", each at most once")
			}
		}
	}
	for i, country := range p.RegistrantCountries {
		if !registry.IsAssignedCountry(country) || slices.Contains(p.RegistrantCountries[:i], country) {
			return bad("registrant_countries", country, "the values are codes of ISO 3166-1 in capitals, such as CH or GB, each at most once")
		}
	}
	needed := slices.DeleteFunc(slices.Clone(roles), func(role string) bool { return role != p.LocalContact && !slices.Contains(p.RequiredContacts, role) })
	switch {
	case p.MaxLabelLength > 0 && p.MinLabelLength > p.MaxLabelLength:
		return bad("min_label_length", fmt.Sprint(p.MinLabelLength), "it is above max_label_length, so that no name could be registered")
	case p.LocalContact != "" && !slices.Contains(roles, p.LocalContact):
		return bad("local_contact", p.LocalContact, "the values are "+strings.Join(roles, ", "))
	case p.LocalContact != "" && len(p.RegistrantCountries) == 0:
		return bad("local_contact", p.LocalContact, "it needs registrant_countries, which says what is local")
	case len(needed) > int(p.MaxContacts):
		return bad("max_contacts", fmt.Sprint(p.MaxContacts), "required_contacts and local_contact need room for these contacts: "+strings.Join(needed, ", "))
	case HasContactRules(p) && p.DataModel != registry.DataModelThick:
		return bad("data_model", p.DataModel.String(),
			"rules on contacts and registrants need the thick data model, in which every domain has its contacts in the registry")
	}
	return nil
}
