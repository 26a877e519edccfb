package fsm

import (
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// accept keeps the first refusal.
func (k *checker) accept(err error) {
	if k.err == nil {
		k.err = err
	}
}

func (k *checker) party(p *fsmpb.BillingParty) {
	k.count("street", len(p.GetStreet()), maxStreetLines)
	for _, line := range p.GetStreet() {
		k.require(line != "", "street", "", "leave out empty lines")
		k.optionalLine("street", line)
	}
	for _, f := range [...][2]string{
		{"name", p.GetName()}, {"postal_code", p.GetPostalCode()}, {"city", p.GetCity()}, {"region", p.GetRegion()}, {"tax_number", p.GetTaxNumber()},
		{"registration_number", p.GetRegistrationNumber()}, {"email", p.GetEmail()}, {"electronic_address", p.GetElectronicAddress()},
	} {
		k.optionalLine(f[0], f[1])
	}
	if k.level < registry.LevelListedCodes {
		k.partyBeforeLists(p)
		return
	}
	k.accept(new(partyFromProto(p)).Check())
}

// buyer is party for the details of a registrar.
func (k *checker) buyer(details *fsmpb.BillingDetails) {
	if k.party(details.GetParty()); k.level >= registry.LevelListedCodes {
		k.accept(new(partyFromProto(details.GetParty())).CheckBuyer(registry.TaxCategory(details.GetTax().GetCategory())))
	}
}

// partyBeforeLists has the rules of the levels below registry.LevelListedCodes, by which old entries replay.
func (k *checker) partyBeforeLists(p *fsmpb.BillingParty) {
	hasAddress := len(p.GetStreet()) > 0 || p.GetPostalCode()+p.GetCity()+p.GetRegion()+p.GetCountry() != ""
	k.require(!hasAddress || registry.IsAssignedCountry(p.GetCountry()), "country", p.GetCountry(),
		"an address needs its country as two capital letters, such as NL")
	local, host, _ := strings.Cut(p.GetEmail(), "@")
	k.require(p.GetEmail() == "" || local != "" && host != "" && !strings.ContainsAny(local+host, " @,;<>"), "email", p.GetEmail(),
		"want one address, such as billing@example.com")
	scheme, id, _ := strings.Cut(p.GetElectronicAddress(), ":")
	k.require(p.GetElectronicAddress() == "" || len(scheme) == 4 && isMadeOf(scheme, decimalDigits) && id != "",
		"electronic_address", p.GetElectronicAddress(), "want a scheme of four digits and an identifier, such as 0208:0123456749")
}
