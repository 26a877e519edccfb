package core

import (
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

func (k *Checker) contactCreate(c *fsmpb.ContactCreate) {
	k.ContactID("id", c.GetId())
	k.roid(c.GetRoid())
	k.Require(len(c.GetPostal()) >= 1 && len(c.GetPostal()) <= 2, "postalInfo", fmt.Sprint(len(c.GetPostal())), "a contact has one or two postal addresses (RFC 5733 section 3.2.1)")
	types := map[string]bool{}
	for _, p := range c.GetPostal() {
		k.postalType(p.GetType())
		k.Require(!types[p.GetType()], "postalInfo", p.GetType(), "the two postal addresses are of different types")
		types[p.GetType()] = true
		k.Require(p.GetName() != "", "name", "", "a postal address has a name")
		k.address(p.GetType(), p.GetStreet(), []string{p.GetName(), p.GetOrganization(), p.GetCity(), p.GetStateProvince(), p.GetPostalCode()}, p.GetCity(), p.GetCountryCode())
	}
	k.phone("voice", c.GetVoice())
	k.phone("fax", c.GetFax())
	k.Require(c.GetEmail() != "", "email", "", "a contact has an e-mail address")
	k.Text("email", c.GetEmail())
	k.Text("email", c.GetAdditionalEmail().GetAddress())
	k.contactIdentity(c.GetKind(), c.GetIdentity())
	k.checkReports(c.GetChecks())
	k.authInfo(c.GetAuthInfo())
	k.orgLinks(c.GetOrgs(), nil, nil)
}

func (k *Checker) contactUpdate(c *fsmpb.ContactUpdate) {
	k.ContactID("id", c.GetId())
	k.statuses(c.GetAddStatuses(), c.GetRemoveStatuses())
	k.Count("postalInfo", len(c.GetPostal()), 2)
	for _, p := range c.GetPostal() {
		k.postalType(p.GetType())
		k.Require(p.Name == nil || p.GetName() != "", "name", "", "a postal address has a name")
		k.Require(!p.GetRemove() || p.Name == nil && p.Organization == nil && p.GetAddress() == nil, "postalInfo", p.GetType(), "an address is either removed or changed")
		k.address(p.GetType(), nil, []string{p.GetName(), p.GetOrganization()}, "-", "")
		if a := p.GetAddress(); a != nil {
			k.address(p.GetType(), a.GetStreet(), []string{a.GetCity(), a.GetStateProvince(), a.GetPostalCode()}, a.GetCity(), a.GetCountryCode())
			k.Require(a.GetCountryCode() != "", "cc", "", "an address has a country code")
		}
	}
	k.phone("voice", c.GetVoice())
	k.phone("fax", c.GetFax())
	k.Require(c.Email == nil || c.GetEmail() != "", "email", "", "a contact has an e-mail address")
	k.Text("email", c.GetAdditionalEmail().GetAddress())
	k.contactIdentity(c.GetKind(), c.GetIdentity())
	k.checkReports(c.GetChecks())
	k.Text("email", c.GetEmail())
	k.authInfo(c.GetAuthInfo())
	k.orgLinks(c.GetAddOrgs(), c.GetChangeOrgs(), c.GetRemoveOrgs())
}

func (k *Checker) postalType(t string) {
	k.Require(t == "int" || t == "loc", "postalInfo", t, "a postal address is of type int or loc")
}

// address checks a postal address; the int form is 7-bit ASCII (RFC 5733 section 2.4).
func (k *Checker) address(kind string, street, texts []string, city, country string) {
	k.Require(len(street) <= maxStreetLines, "street", fmt.Sprint(len(street)), "an address has at most three street lines")
	k.Require(city != "", "city", "", "an address has a city")
	for _, s := range append(append([]string{}, street...), texts...) {
		k.Text("postalInfo", s)
		k.Require(kind != "int" || unicode15.IsASCII(s), "postalInfo", s, "the int form of an address is 7-bit ASCII (RFC 5733 section 2.4)")
	}
	upper := len(country) == 2 && isUpper(country[0]) && isUpper(country[1])
	k.Require(country == "" || upper, "cc", country, "a country code is two upper-case letters (ISO 3166-1)")
}

func isUpper(c byte) bool { return c >= 'A' && c <= 'Z' }

// phone checks an E.164 number in the form of RFC 5733 section 2.5: +CC.NNN.
func (k *Checker) phone(field string, p *fsmpb.Phone) {
	n := p.GetNumber()
	if n == "" {
		return
	}
	k.Require(len(n) <= 17 && n[0] == '+', field, n, "a telephone number is +, country code, dot, number (RFC 5733 section 2.5)")
	k.Require(len(p.GetExtension()) <= 32, field, "", "a telephone extension has at most 32 characters")
}

func (k *Checker) hostCreate(c *fsmpb.HostCreate) {
	k.Name("name", c.GetName())
	k.roid(c.GetRoid())
	k.addresses("addr", c.GetAddresses())
	k.ttls(c.GetTtls())
	k.orgLinks(c.GetOrgs(), nil, nil)
}

func (k *Checker) hostUpdate(c *fsmpb.HostUpdate) {
	k.Name("name", c.GetName())
	k.addresses("addr", c.GetAddAddresses())
	k.addresses("addr", c.GetRemoveAddresses())
	k.ttls(c.GetTtls())
	k.orgLinks(c.GetAddOrgs(), c.GetChangeOrgs(), c.GetRemoveOrgs())
	k.statuses(c.GetAddStatuses(), c.GetRemoveStatuses())
	if c.GetNewName() != "" {
		k.Name("name", c.GetNewName())
	}
}

func (k *Checker) hostAttributes(list []*fsmpb.HostAttribute) {
	k.Count("hostAttr", len(list), maxNameServersPerList)
	for _, a := range list {
		k.Name("hostAttr", a.GetName())
		k.addresses("hostAttr", a.GetAddresses())
	}
}

func (k *Checker) domainCreate(c *fsmpb.DomainCreate) {
	k.Name("name", c.GetName())
	k.roid(c.GetRoid())
	k.contactLinks(c.GetContacts())
	k.Count("ns", len(c.GetNameServers()), maxNameServersPerList)
	for _, ns := range c.GetNameServers() {
		k.Name("ns", ns)
	}
	k.hostAttributes(c.GetHostAttributes())
	if c.GetRegistrant() != "" {
		k.ContactID("registrant", c.GetRegistrant())
	}
	k.authInfo(c.GetAuthInfo())
	k.delegationSigners(c.GetDs())
	k.publicKeys(c.GetKeys())
	k.fee(c.GetFee())
	k.ttls(c.GetTtls())
	k.orgLinks(c.GetOrgs(), nil, nil)
	k.Text("table", c.GetIdnTable())
	k.Text("uname", c.GetIdnUname())
	k.presentedToken(c.GetAllocationTokenSha256())
	k.launchPhase(c.GetLaunchPhase())
	k.claimsNotices(c.GetClaimsNotices())
	k.signedMark(c.GetSignedMark())
}

func (k *Checker) domainUpdate(c *fsmpb.DomainUpdate) {
	k.Name("name", c.GetName())
	k.contactLinks(c.GetAddContacts())
	k.contactLinks(c.GetRemoveContacts())
	k.Count("ns", len(c.GetAddNameServers())+len(c.GetRemoveNameServers()), maxNameServersPerList)
	k.hostAttributes(c.GetAddHostAttributes())
	k.Count("hostAttr", len(c.GetRemoveHostAttributes()), maxNameServersPerList)
	for _, name := range c.GetRemoveHostAttributes() {
		k.Name("hostAttr", name)
	}
	for _, ns := range append(append([]string{}, c.GetAddNameServers()...), c.GetRemoveNameServers()...) {
		k.Name("ns", ns)
	}
	k.statuses(c.GetAddStatuses(), c.GetRemoveStatuses())
	if c.GetRegistrant() != "" {
		k.ContactID("registrant", c.GetRegistrant())
	}
	k.authInfo(c.GetAuthInfo())
	k.delegationSigners(c.GetAddDs(), c.GetRemoveDs())
	k.publicKeys(c.GetAddKeys(), c.GetRemoveKeys())
	k.ttls(c.GetTtls())
	k.orgLinks(c.GetAddOrgs(), c.GetChangeOrgs(), c.GetRemoveOrgs())
}

func (k *Checker) contactLinks(links []*fsmpb.DomainContact) {
	k.Count("contact", len(links), maxContactsPerList)
	for _, link := range links {
		k.ContactID("contact", link.GetId())
		switch registry.ContactRole(link.GetRole()) {
		case registry.RoleAdmin, registry.RoleTech, registry.RoleBilling:
		default:
			k.fail(registry.CodeParameterSyntax, "contact", link.GetRole(), "a contact is of type admin, tech or billing (RFC 5731 section 2.2)")
		}
	}
}
