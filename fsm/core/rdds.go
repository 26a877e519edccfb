package core

import (
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// changePublic sets the fields that are present.
func changePublic(public *registry.RegistrarPublic, c *fsmpb.RegistrarPublic) {
	if c == nil {
		return
	}
	if c.Street != nil {
		public.Street = nil
		if c.GetStreet() != "" {
			public.Street = strings.Split(c.GetStreet(), "\n")
		}
	}
	setIf(&public.City, c.City)
	setIf(&public.StateProvince, c.StateProvince)
	setIf(&public.PostalCode, c.PostalCode)
	setIf(&public.CountryCode, c.CountryCode)
	setIf(&public.Phone, c.Phone)
	setIf(&public.Fax, c.Fax)
	setIf(&public.AbuseEmail, c.AbuseEmail)
	setIf(&public.AbusePhone, c.AbusePhone)
	setIf(&public.RDAPBaseURL, c.RdapBaseUrl)
	setIf(&public.WHOISServer, c.WhoisServer)
}

// PublicToProto converts what everybody may know of a registrar, nil for nothing.
func PublicToProto(p *registry.RegistrarPublic) *fsmpb.RegistrarPublic {
	if p.IsZero() {
		return nil
	}
	street := strings.Join(p.Street, "\n")
	return &fsmpb.RegistrarPublic{
		Street: &street, City: &p.City, StateProvince: &p.StateProvince, PostalCode: &p.PostalCode, CountryCode: &p.CountryCode,
		Phone: &p.Phone, Fax: &p.Fax, AbuseEmail: &p.AbuseEmail, AbusePhone: &p.AbusePhone, RdapBaseUrl: &p.RDAPBaseURL, WhoisServer: &p.WHOISServer,
	}
}

// registrarPublic checks what is to be shown to everybody, as far as the answers depend on it.
func (k *Checker) registrarPublic(c *fsmpb.RegistrarPublic) {
	for _, s := range []string{c.GetCity(), c.GetStateProvince(), c.GetPostalCode(), c.GetPhone(), c.GetFax(), c.GetAbuseEmail(), c.GetAbusePhone(), c.GetRdapBaseUrl(), c.GetWhoisServer()} {
		k.Text("public", s)
		k.Require(!strings.ContainsAny(s, "\r\n\x00"), "public", "", "the text has no line breaks")
	}
	lines := strings.Split(c.GetStreet(), "\n")
	k.Count("street", len(lines), maxStreetLines)
	k.Text("street", c.GetStreet())
	if cc := c.GetCountryCode(); cc != "" {
		k.Require(len(cc) == 2 && cc[0] >= 'A' && cc[0] <= 'Z' && cc[1] >= 'A' && cc[1] <= 'Z', "country_code", cc, "a country code has two upper-case letters (ISO 3166-1)")
	}
	for _, number := range []string{c.GetPhone(), c.GetFax(), c.GetAbusePhone()} {
		k.Require(number == "" || registry.IsPhoneNumber(number), "phone", number, "a telephone number is +, country code, dot, number (RFC 5733 section 2.5)")
	}
	k.Require(c.GetAbuseEmail() == "" || strings.Contains(c.GetAbuseEmail(), "@"), "abuse_email", c.GetAbuseEmail(), "an e-mail address has an @")
	if url := c.GetRdapBaseUrl(); url != "" {
		k.Require(strings.HasPrefix(url, "https://") && strings.HasSuffix(url, "/"), "rdap_base_url", url, "the base URL of an RDAP service begins with https:// and ends with a slash")
	}
	if host := c.GetWhoisServer(); host != "" {
		k.Name("whois_server", host)
	}
}
