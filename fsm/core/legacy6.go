package core

import (
	"cmp"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// Rules of feature level 6 that level 7 has replaced.

// targetAtLevel6 is Command.Target as level 6 had it, which took the first field of any command as
// its target.
func targetAtLevel6(command Command) string {
	return cmp.Or(command.Target(), command.GetRegistrarPassword().GetPasswordHash(), command.GetRetentionSet().GetUnusedContacts())
}

// withoutParking hides the TTL of parked names below registry.LevelParkingTTL.
func withoutParking(tld registry.TLD) *registry.TLD {
	tld.Policy.Parking = registry.ParkingPolicy{}
	return &tld
}

// requireNoVariants refuses the transfer of a name with variants below registry.LevelVariantSets.
func (r *Context) requireNoVariants(tld *registry.TLD, d *registry.Domain) error {
	if others := policy.VariantsOf(r.tx, tld, d.Name, d.IDN); len(others) > 0 {
		return Refuse(registry.CodeNotTransferable, "name", string(d.Name), "variants of a name have one registrar: %s is registered too", others[0].Name)
	}
	return nil
}

// partyBeforeLists validates a billing party by the rules below registry.LevelListedCodes, so that
// old entries replay.
func (k *Checker) partyBeforeLists(p *fsmpb.BillingParty) {
	hasAddress := len(p.GetStreet()) > 0 || p.GetPostalCode()+p.GetCity()+p.GetRegion()+p.GetCountry() != ""
	k.Require(!hasAddress || registry.IsAssignedCountry(p.GetCountry()), "country", p.GetCountry(),
		"an address needs its country as two capital letters, such as NL")
	local, host, _ := strings.Cut(p.GetEmail(), "@")
	k.Require(p.GetEmail() == "" || (local != "" && host != "" && !strings.ContainsAny(local+host, " @,;<>")), "email", p.GetEmail(),
		"want one address, such as billing@example.com")
	scheme, id, _ := strings.Cut(p.GetElectronicAddress(), ":")
	k.Require(p.GetElectronicAddress() == "" || (len(scheme) == 4 && IsMadeOf(scheme, DecimalDigits) && id != ""),
		"electronic_address", p.GetElectronicAddress(), "want a scheme of four digits and an identifier, such as 0208:0123456749")
}
