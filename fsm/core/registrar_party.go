package core

import (
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func (k *Checker) Party(p *fsmpb.BillingParty) {
	k.Count("street", len(p.GetStreet()), maxStreetLines)
	for _, line := range p.GetStreet() {
		k.Require(line != "", "street", "", "leave out empty lines")
		k.OptionalLine("street", line)
	}
	for _, f := range [...][2]string{
		{"name", p.GetName()}, {"postal_code", p.GetPostalCode()}, {"city", p.GetCity()}, {"region", p.GetRegion()}, {"tax_number", p.GetTaxNumber()},
		{"registration_number", p.GetRegistrationNumber()}, {"email", p.GetEmail()}, {"electronic_address", p.GetElectronicAddress()},
	} {
		k.OptionalLine(f[0], f[1])
	}
	if k.Level < registry.LevelListedCodes {
		k.partyBeforeLists(p)
		return
	}
	k.Accept(new(PartyFromProto(p)).Check())
}

// buyer is Party for the billing details of a registrar, with the additional checks for a buyer.
func (k *Checker) buyer(details *fsmpb.BillingDetails) {
	k.Party(details.GetParty())
	if k.Level >= registry.LevelListedCodes {
		k.Accept(new(PartyFromProto(details.GetParty())).CheckBuyer(registry.TaxCategory(details.GetTax().GetCategory())))
	}
}

func PartyFromProto(p *fsmpb.BillingParty) registry.Party {
	return registry.Party{
		Name: p.GetName(), Street: p.GetStreet(), PostalCode: p.GetPostalCode(), City: p.GetCity(), Region: p.GetRegion(), Country: p.GetCountry(),
		TaxNumber: p.GetTaxNumber(), RegistrationNumber: p.GetRegistrationNumber(), Email: p.GetEmail(), ElectronicAddress: p.GetElectronicAddress(),
	}
}

func IsMadeOf(text, characters string) bool { return strings.Trim(text, characters) == "" }

const (
	DecimalDigits  = "0123456789"
	CapitalLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
)
