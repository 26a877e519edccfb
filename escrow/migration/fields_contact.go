package migration

import (
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

// maxProvinceCodeChars is the greatest length of a province's code in ISO 3166-2.
const maxProvinceCodeChars = 3

func (r *record) setContact(field, value string) bool {
	c := r.Contact
	switch field {
	case "id":
		r.Key = value
	case "email":
		c.Email = value
	case "additional_email", "primary_email":
		address, isPrimary := strings.CutSuffix(strings.TrimPrefix(value, "address="), " primary=true")
		r.assign(field, &ensure(&c.AdditionalEmail).Address, address)
		c.AdditionalEmail.Primary = c.AdditionalEmail.GetPrimary() || isPrimary || field == "primary_email"
	case "voice":
		ensure(&c.Voice).Number = value
	case "voice_extension":
		ensure(&c.Voice).Extension = value
	case "fax":
		ensure(&c.Fax).Number = value
	case "fax_extension":
		ensure(&c.Fax).Extension = value
	case "disclosed", "not_disclosed":
		r.setDisclosure(field == "disclosed", items(value))
	default:
		if field, isLocal := strings.CutSuffix(field, "_loc"); isLocal {
			return r.setPostal(field, "loc", value)
		}
		return r.setPostal(strings.TrimSuffix(field, "_int"), "int", value)
	}
	return true
}

// setDisclosure stores a list of fields that are shown (isShown) or withheld. A contact can have
// only one list (RFC 5733 section 2.9), so if the source has both, the list of withheld fields is
// kept.
func (r *record) setDisclosure(isShown bool, words []string) {
	if len(words) == 0 {
		return
	}
	d := ensure(&r.Contact.Disclose)
	if len(d.GetFields()) > 0 && d.GetFlag() != isShown {
		r.addLoss(core.LossDisclosure, "it has fields that are disclosed and others that are not, and can keep one list: "+
			"what is withheld stays so, and the rest is shown as the TLD's policy says")
		if isShown {
			return
		}
		d.Fields = nil
	}
	d.Flag = isShown
	for _, word := range words {
		fields := []string{strings.ToLower(word)}
		if slices.Contains([]string{"name", "org", "addr"}, fields[0]) {
			fields = []string{fields[0] + ".int", fields[0] + ".loc"}
		}
		d.Fields = append(d.Fields, slices.DeleteFunc(fields, func(f string) bool { return slices.Contains(d.GetFields(), f) })...)
	}
}

// postal returns the contact's postal information of the given form, "int" or "loc". It adds that
// form if the contact lacks it.
func (r *record) postal(form string) *fsmpb.PostalInfo {
	c := r.Contact
	for _, p := range c.GetPostal() {
		if p.GetType() == form {
			return p
		}
	}
	c.Postal = append(c.Postal, &fsmpb.PostalInfo{Type: form})
	return c.Postal[len(c.Postal)-1]
}

func (r *record) setPostal(field, form, value string) bool {
	switch field {
	case "name":
		r.assign(field, &r.postal(form).Name, value)
	case "organization":
		r.assign(field, &r.postal(form).Organization, value)
	case "street":
		p := r.postal(form)
		p.Street = append(p.Street, value)
	case "city":
		r.assign(field, &r.postal(form).City, value)
	case "state_province":
		r.assign(field, &r.postal(form).StateProvince, value)
	case "postal_code":
		r.assign(field, &r.postal(form).PostalCode, value)
	case "country_code":
		r.assign(field, &r.postal(form).CountryCode, strings.ToUpper(value))
	case "address":
		p := r.postal(form)
		whole := &fsmpb.PostalInfo{}
		divideAddress(whole, strings.Split(value, ", "))
		p.Street = append(p.Street, whole.GetStreet()...)
		r.assign(field, &p.City, whole.GetCity())
		r.assign(field, &p.StateProvince, whole.GetStateProvince())
		r.assign(field, &p.PostalCode, whole.GetPostalCode())
		r.assign(field, &p.CountryCode, strings.ToUpper(whole.GetCountryCode()))
	default:
		return false
	}
	return true
}

// divideAddress parses "street, city, province, postal code, country" from its end. All parts but
// city and country may be missing. So a postal code is recognised by containing a digit, and a
// province by being a short code in capitals.
func divideAddress(p *fsmpb.PostalInfo, parts []string) {
	take := func(into *string, is func(string) bool) {
		if last := len(parts) - 1; last > 0 && is(parts[last]) {
			*into, parts = parts[last], parts[:last]
		}
	}
	take(&p.CountryCode, func(string) bool { return true })
	take(&p.PostalCode, func(s string) bool { return strings.ContainsAny(s, "0123456789") })
	take(&p.StateProvince, func(s string) bool { return len(s) <= maxProvinceCodeChars && s == strings.ToUpper(s) })
	p.City, p.Street = parts[len(parts)-1], parts[:len(parts)-1]
}

func (r *record) setRegistrar(field, value string) bool {
	c := r.Registrar
	p := r.Registrar.GetPublic()
	public := map[string]**string{
		"city": &p.City, "state_province": &p.StateProvince, "postal_code": &p.PostalCode, "phone": &p.Phone, "voice": &p.Phone, "fax": &p.Fax,
		"abuse_email": &p.AbuseEmail, "abuse_phone": &p.AbusePhone, "rdap_base_url": &p.RdapBaseUrl,
	}
	switch field {
	case "id":
		r.Key = value
	case "name":
		c.Name = value
	case "email":
		c.Email = value
	case "url":
		c.Url = value
	case "iana_id":
		c.IanaId = r.number(field, value)
	case "currency":
		c.Currency = strings.ToUpper(value)
	case "state":
		r.Statuses = []string{value}
	case "street":
		p.Street = new(strings.TrimSpace(p.GetStreet() + "\n" + value))
	case "country_code":
		p.CountryCode = new(strings.ToUpper(value))
	case "whois_server":
		p.WhoisServer = new(canonicalName(value))
	default:
		if public[field] == nil {
			return false
		}
		*public[field] = &value
	}
	return true
}
