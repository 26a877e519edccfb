package core

import (
	"math"
	"reflect"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// PolicyFromProto converts a policy from its form in the log.
func PolicyFromProto(p *fsmpb.TLDPolicy) registry.TLDPolicy {
	if p == nil {
		p = &fsmpb.TLDPolicy{}
	}
	out := registry.TLDPolicy{
		TTLBounds: ttlBoundsFromProto(p.GetTtlBounds()), LaunchPhases: launchPhasesFromProto(p.GetLaunchPhases()),
		PriceChanges: priceChangesFromProto(p.GetPriceChanges()),
	}
	copyMatchingFields(&out, p)
	out.DataModel = registry.DataModel(min(p.GetDataModel(), math.MaxUint8))
	out.ContactsAtTransfer = registry.ContactsAtTransfer(min(p.GetContactsAtTransfer(), math.MaxUint8))
	out.TransferCodes = registry.TransferCodes(min(p.GetTransferCodes(), math.MaxUint8))
	out.Approval = staffApprovalFromProto(p.GetApproval())
	out.Promotions = promotionsFromProto(p.GetPromotions())
	out.DirectPriceChanges = directPriceChangesFromProto(p.GetDirectPriceChanges())
	out.DropFees = dropFeesFromProto(p.GetDropFees())
	out.Records = ownRecordsFromProto(p.GetRecords())
	out.Parking = registry.ParkingPolicy{Addresses: addressesFromProto(p.GetParking().GetAddresses()), TTLSeconds: p.GetParking().GetTtlSeconds()}
	out.Automation = automationFromProto(p.GetAutomation())
	if p.GetSigning() != nil {
		copyMatchingFields(&out.Signing, p.GetSigning())
	}
	if p.GetRdds() != nil {
		copyMatchingFields(&out.RDDS, p.GetRdds())
		out.RDDS.Disclosed = slices.Clone(out.RDDS.Disclosed)
	}
	for _, name := range p.GetPremiumNames() {
		out.PremiumNames = append(out.PremiumNames, registry.PremiumName{
			Label: name.GetLabel(), Class: name.GetClass(), CreatePriceMinor: name.GetCreatePriceMinor(),
			RenewPriceMinor: name.GetRenewPriceMinor(), RestorePriceMinor: name.GetRestorePriceMinor(),
		})
	}
	for i, recipient := range p.GetEscrow() {
		out.Escrow = append(out.Escrow, registry.EscrowRecipient{})
		copyMatchingFields(&out.Escrow[i], recipient)
	}
	for _, server := range p.GetApexServers() {
		out.ApexServers = append(out.ApexServers, registry.ApexServer{
			Name: registry.DomainName(server.GetName()), Addresses: addressesFromProto(server.GetAddresses()),
		})
	}
	return out
}

// PolicyToProto converts a policy to its form in the log.
func PolicyToProto(p *registry.TLDPolicy) *fsmpb.TLDPolicy {
	out := &fsmpb.TLDPolicy{
		TtlBounds: ttlBoundsToProto(p.TTLBounds), LaunchPhases: launchPhasesToProto(p.LaunchPhases), PriceChanges: priceChangesToProto(p.PriceChanges),
	}
	copyMatchingFields(out, p)
	out.Approval = staffApprovalToProto(&p.Approval)
	out.Promotions = promotionsToProto(p.Promotions)
	out.DirectPriceChanges = directPriceChangesToProto(p.DirectPriceChanges)
	out.DropFees = dropFeesToProto(p.DropFees)
	out.Records = ownRecordsToProto(p.Records)
	if p.Parking.IsOn() || p.Parking.TTLSeconds != 0 {
		out.Parking = &fsmpb.ParkingPolicy{Addresses: AddressesToProto(p.Parking.Addresses), TtlSeconds: p.Parking.TTLSeconds}
	}
	out.Automation = automationToProto(&p.Automation)
	if p.Signing != (registry.SigningPolicy{}) {
		out.Signing = &fsmpb.SigningPolicy{}
		copyMatchingFields(out.Signing, &p.Signing)
	}
	if !p.RDDS.IsZero() {
		out.Rdds = &fsmpb.RDDSPolicy{}
		copyMatchingFields(out.Rdds, &p.RDDS)
	}
	for _, name := range p.PremiumNames {
		out.PremiumNames = append(out.PremiumNames, &fsmpb.PremiumName{
			Label: name.Label, Class: name.Class, CreatePriceMinor: name.CreatePriceMinor,
			RenewPriceMinor: name.RenewPriceMinor, RestorePriceMinor: name.RestorePriceMinor,
		})
	}
	for i := range p.Escrow {
		out.Escrow = append(out.Escrow, &fsmpb.EscrowRecipient{})
		copyMatchingFields(out.Escrow[i], &p.Escrow[i])
	}
	for _, server := range p.ApexServers {
		out.ApexServers = append(out.ApexServers, &fsmpb.ApexServer{
			Name: string(server.Name), Addresses: AddressesToProto(server.Addresses),
		})
	}
	return out
}

// copyMatchingFields copies each field of the struct from to the field of the struct to that has
// the same name, ignoring case. It skips structs and lists of structs, whose types differ between
// package registry and the protobuf messages.
func copyMatchingFields(to, from any) {
	target := reflect.ValueOf(to).Elem()
	source := reflect.ValueOf(from).Elem()
	indexes := make(map[string]int, source.NumField())
	for i := range source.NumField() {
		indexes[unicode15.Lower(source.Type().Field(i).Name)] = i
	}
	for i := range target.NumField() {
		f := target.Type().Field(i)
		if at, has := indexes[unicode15.Lower(f.Name)]; has && isPlain(f.Type) {
			target.Field(i).Set(source.Field(at).Convert(f.Type))
		}
	}
}

func isPlain(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Slice:
		return isPlain(t.Elem())
	case reflect.Struct, reflect.Pointer:
		return false
	default:
		return true
	}
}

func staffApprovalFromProto(a *fsmpb.StaffApproval) registry.StaffApproval {
	out := registry.StaffApproval{People: a.GetPeople(), Days: a.GetDays(), VerifiedPasses: a.GetVerifiedPasses(), IsGiven: a.GetIsGiven()}
	for _, need := range a.GetNeededFor() {
		out.NeededFor = append(out.NeededFor, registry.StaffNeed(min(need, 255)))
	}
	return out
}

func staffApprovalToProto(a *registry.StaffApproval) *fsmpb.StaffApproval {
	if a.IsZero() {
		return nil // older nodes do not know this field
	}
	out := &fsmpb.StaffApproval{People: a.People, Days: a.Days, VerifiedPasses: a.VerifiedPasses, IsGiven: a.IsGiven}
	for _, need := range a.NeededFor {
		out.NeededFor = append(out.NeededFor, uint32(need))
	}
	return out
}
