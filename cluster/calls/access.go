package calls

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/registry"
)

// Access says who may make a call, or use a route of the HTTP API or the console. The zero value
// admits nobody.
type Access struct {
	// Staff is the role that staff need. Each role includes registry.ViewerRole.
	Staff registry.PersonRole
	// Scoped also admits staff whose roles are for some TLDs only.
	Scoped bool
	// Zone and Auction also admit outsiders who have only the role zone or the role auction.
	Zone, Auction bool
	// Registrar lists the roles that admit a registrar's user; one of them is enough. A manager
	// counts as having all of them.
	Registrar []registry.PersonRole

	// House marks a route on which staff act for the house registrar, and Public marks a route that
	// needs no login. Judge ignores both; the front end has to handle them.
	House, Public bool
}

// AccessTo returns the access of a route that makes the call, by the full name of its method.
func AccessTo(method string) Access { return Of(method).Access() }

// AccessToSend returns the access of a route on which staff send a command with a body of this type.
func AccessToSend(body proto.Message) Access {
	role, ofSomeTLDs := fsm.Rules().StaffSenders(body)
	return Access{Staff: role, Scoped: ofSomeTLDs}
}

// ForStaff narrows the access so that it admits no user of a registrar.
func (a Access) ForStaff() Access {
	a.Registrar = nil
	return a
}

// ForAllTLDs narrows the access so that it admits no staff whose roles are limited to some TLDs.
func (a Access) ForAllTLDs() Access {
	a.Scoped = false
	return a
}

// Technicians returns the roles of the people who look after a registrar's names.
func Technicians() []registry.PersonRole {
	return []registry.PersonRole{registry.TechnicalRole, registry.ManagerRole}
}

// Accountants returns the roles of the people who look after a registrar's money.
func Accountants() []registry.PersonRole {
	return []registry.PersonRole{registry.BillingRole, registry.ManagerRole}
}

// Verdict says whether a person is admitted, or why not. Each front end has its own words for it.
type Verdict uint8

// The verdicts. The zero value is none of them, and so admits nobody.
const (
	Admitted Verdict = iota + 1
	// OnlyForStaff and LacksRegistrarRole refuse one of a registrar's people.
	OnlyForStaff
	LacksRegistrarRole
	// The others refuse a member of staff.
	OnlyForRegistrars
	HasNoRoles
	NotForZoneRole
	NotForAuctionRole
	LacksStaffRole
	NeedsAllTLDs
)

// Judge says whether the person's roles are enough.
func (a Access) Judge(p *registry.Person) Verdict {
	isStaff := p.Registrar == ""
	switch {
	case !isStaff && len(a.Registrar) == 0:
		return OnlyForStaff
	case !isStaff && !slices.ContainsFunc(a.Registrar, p.Has) && !p.Has(registry.ManagerRole):
		return LacksRegistrarRole
	case !isStaff:
		return Admitted
	case a.Staff == 0:
		return OnlyForRegistrars
	case len(p.Roles) == 0:
		return HasNoRoles
	case p.ReadsZoneOnly() && !a.Zone:
		return NotForZoneRole
	case p.Has(registry.AuctionRole) && !a.Auction:
		return NotForAuctionRole
	case a.Staff != registry.ViewerRole && !p.Has(a.Staff) && !p.IsOutsider():
		return LacksStaffRole
	case len(p.TLDs) > 0 && !a.Scoped:
		return NeedsAllTLDs
	default:
		return Admitted
	}
}
