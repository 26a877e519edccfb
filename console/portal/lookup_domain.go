package portal

import (
	"slices"
	"strconv"
	"strings"

	"cadastre/query/disclose"
	"cadastre/query/lookup"
	"cadastre/query/namestate"
	"cadastre/registry/policy"
)

// publicDomain returns the sections with the data of a domain that RDAP and WHOIS give to the
// public.
func (v *visit) publicDomain(a *lookup.Answer) []section {
	d, l := a.Domain, v.locale()
	var servers []string
	for _, server := range d.NameServers {
		servers = append(servers, server.Unicode)
	}
	if len(servers) == 0 {
		servers = v.texts("lookup.no_servers")
	}
	security := v.text("lookup.unsigned")
	if len(d.Signers) > 0 {
		security = v.text("lookup.signed", "count", strconv.Itoa(len(d.Signers)))
	}
	about := section{Title: d.Unicode, Facts: facts(
		v.fact("name.state", namestate.InLanguage(l, a.States)...), v.fact("lookup.statuses", v.statusTexts(a)...),
		v.fact("name.registered", l.Time(d.CreatedAt)), v.fact(expiryLabel(d.ExpiresAt, a.Fresh.At), l.Time(d.ExpiresAt)), v.fact("lookup.free", l.Time(d.FreeAt)),
		v.fact("lookup.updated", l.Time(d.UpdatedAt)), v.fact("lookup.transferred", l.Time(d.TransferredAt)),
		v.fact("servers.title", servers...), v.fact("dnssec.title", security), v.fact("lookup.roid", string(d.ROID)),
	)}
	sections := []section{about, v.publicRegistrar(d)}
	for _, c := range d.Contacts {
		sections = append(sections, v.publicContact(c))
	}
	return sections
}

// statusTexts explains the domain's EPP statuses in words. If the page links to ICANN's list of
// statuses, each line also has the English code by which that list knows it.
func (v *visit) statusTexts(a *lookup.Answer) (lines []string) {
	for _, status := range a.Domain.Statuses {
		text := v.text("status." + strings.ToLower(strings.TrimPrefix(strings.TrimPrefix(status, "client"), "server")))
		if !a.OmitsICANN {
			text += " (" + status + ")"
		}
		if !slices.Contains(lines, text) {
			lines = append(lines, text)
		}
	}
	return lines
}

func (v *visit) linkedFact(key, address string) fact {
	f := v.fact(key, strings.TrimPrefix(address, "mailto:"))
	f.URL = address
	return f
}

func (v *visit) publicRegistrar(d *disclose.Domain) section {
	r := d.Sponsor
	number := ""
	reseller := ""
	if r.IANAID != 0 {
		number = strconv.FormatUint(uint64(r.IANAID), 10)
	}
	for _, org := range d.Orgs {
		if org.Role == disclose.RoleReseller {
			reseller = org.Name
		}
	}
	return section{Title: v.text("name.registrar"), Facts: facts(
		v.fact("lookup.registrar_name", r.Name), v.fact("lookup.iana", number), v.linkedFact("lookup.web", r.URL),
		v.linkedFact("lookup.abuse_email", "mailto:"+r.Public.AbuseEmail), v.fact("lookup.abuse_phone", r.Public.AbusePhone), v.fact("lookup.reseller", reseller),
	)}
}

func (v *visit) publicContact(c *disclose.Contact) section {
	s := section{Title: v.text("role." + string(c.Role))}
	var withheld []string
	add := func(field, key, value string) {
		if c.Withholds(field) {
			withheld = append(withheld, v.text(key))
		} else {
			s.Facts = append(s.Facts, v.fact(key, value))
		}
	}
	add(policy.FieldName, "person.person", c.Postal.Name)
	add(policy.FieldOrg, "person.org", c.Postal.Organization)
	add(policy.FieldStreet, "person.street", strings.Join(c.Postal.Street, ", "))
	add(policy.FieldPostalCode, "person.postal_code", c.Postal.PostalCode)
	add(policy.FieldCity, "person.city", c.Postal.City)
	s.Facts = append(s.Facts, v.fact("person.state", c.Postal.StateProvince), v.fact("person.country", v.locale().Country(c.Postal.CountryCode)))
	add(policy.FieldPhone, "person.voice", c.Voice.Number)
	add(policy.FieldEmail, "person.email", c.Email)
	if c.Email == "" {
		s.Facts = append(s.Facts, v.linkedFact("lookup.reach", c.ContactURI))
	}
	s.Facts = facts(append(s.Facts, v.fact("lookup.withheld", strings.Join(withheld, ", ")))...)
	return s
}
