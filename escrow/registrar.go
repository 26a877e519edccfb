package escrow

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"cadastre/registry"
)

// maxLineChars, maxPostalCodeChars and maxPhoneChars are the lengths that the schema allows. A
// registrar's record may have longer values. They are cut, so that they do not make the whole
// deposit invalid.
const maxLineChars, maxPostalCodeChars, maxPhoneChars = 255, 16, 17

func cut(text string, chars int) string { return fmt.Sprintf("%.*s", chars, text) }

// hasRegistrar reports whether the written objects name the registrar, or it may register under the
// TLD.
func (c *content) hasRegistrar(r *registry.Registrar) bool {
	mayRegister := c.request.Type != Thin && c.request.Registrar == "" && (c.isOnly || slices.Contains(r.TLDs, c.tld.Name))
	return c.named[r.ID] > 0 || (mayRegister && c.takesPart(r.ID))
}

// eachRegistrar writes the registrars, by id.
func (c *content) eachRegistrar(emit func(key string) bool) {
	for _, id := range slices.Sorted(maps.Keys(c.registrars)) {
		r := c.registrars[id]
		if !c.hasRegistrar(r) {
			continue
		}
		c.registrar(r)
		if !emit(string(id)) {
			return
		}
	}
}

func (c *content) registrar(r *registry.Registrar) {
	w := &c.w
	w.open("registrar")
	w.leaf("id", string(r.ID))
	name := r.Name
	if name == "" {
		name = string(r.ID)
	}
	w.leaf("name", cut(name, maxLineChars))
	if r.IANAID != 0 {
		w.leaf("gurid", strconv.FormatUint(uint64(r.IANAID), 10))
	}
	status := "ok"
	switch r.State {
	case registry.RegistrarSuspended, registry.RegistrarTesting:
		status = "readonly"
	case registry.RegistrarDisabled:
		status = "terminated"
	}
	w.leaf("status", status)
	p := &r.Public
	if p.City != "" && p.CountryCode != "" {
		w.open("postalInfo", "type", addressForm(p))
		var street []string
		for _, line := range p.Street {
			street = append(street, cut(line, maxLineChars))
		}
		w.address("", street, cut(p.City, maxLineChars), cut(p.StateProvince, maxLineChars), cut(p.PostalCode, maxPostalCodeChars), p.CountryCode)
		w.close("postalInfo")
	}
	w.optional("voice", cut(p.Phone, maxPhoneChars))
	w.optional("fax", cut(p.Fax, maxPhoneChars))
	w.optional("email", r.Email)
	w.optional("url", r.URL)
	if p.WHOISServer != "" {
		w.open("whoisInfo")
		w.leaf("name", p.WHOISServer)
		w.close("whoisInfo")
	}
	w.time("crDate", r.CreatedAt)
	if r.UpdatedAt.After(r.CreatedAt) {
		w.time("upDate", r.UpdatedAt)
	}
	if c.request.Type != Thin {
		w.extra("abuse_email", p.AbuseEmail)
		w.extra("abuse_phone", p.AbusePhone)
		w.extra("rdap_base_url", p.RDAPBaseURL)
		// a rebuilt registry needs the account that pays for this TLD
		account, found := r.Account(c.tld.Policy.Currency)
		if !found {
			account.Currency = r.Currency
		}
		w.extra("currency", account.Currency)
		c.notHeld.count("mark of the house registrar ("+string(r.ID)+")", r.House)
		c.notHeld.count("registrars' billing details", r.Billing != nil)
		c.notHeld.add("registrars' accounts in other currencies than the TLD's", uint64(len(r.OtherAccounts)))
		c.notHeld.count("registrars' opt-outs from automatic updates", r.NoAutomation)
		c.notHeld.count("registrars' source networks and barred certificates", len(r.Sources)+len(r.BarredCertificates) > 0)
		c.notHeld.count("registrars' certificates that need no CA", len(r.OwnCertificates) > 0)
		c.notHeld.count("registrars' change limits and rates", r.ChangeLimit > 0 || r.QueryRate > 0 || r.TransformRate > 0)
		c.notHeld.count("registrars' credit limits and warnings of a low balance", r.CreditLimit != 0 || r.LowBalanceMinor != 0)
		c.notHeld.count("marks of registrars that keep their contacts themselves", slices.Contains(r.ThinTLDs, c.tld.Name))
	}
	w.close("registrar")
}

// addressForm returns the postal type of an address: "int" if it is all ASCII, and "loc" otherwise.
func addressForm(p *registry.RegistrarPublic) string {
	for _, line := range append(slices.Clone(p.Street), p.City, p.StateProvince, p.PostalCode) {
		for i := range len(line) {
			if line[i] > '~' {
				return "loc"
			}
		}
	}
	return "int"
}
