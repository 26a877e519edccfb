package registry

import (
	"slices"
	"time"
)

// PersonRole is a duty that somebody has in the registry. The values are stored.
type PersonRole uint8

// The roles of staff, and those of a registrar's people.
const (
	// ViewerRole reads, as all staff do.
	ViewerRole PersonRole = 1
	// SupportRole acts on registrars' objects.
	SupportRole PersonRole = 2
	// PolicyRole makes the rules: TLDs, lists, tokens, launches, registrars.
	PolicyRole PersonRole = 3
	// FinanceRole is in charge of the money.
	FinanceRole PersonRole = 4
	// KeeperRole is in charge of people, keys, nodes, the clock, and all that no other role covers.
	KeeperRole PersonRole = 5
	// ZoneRole is for outsiders, such as abuse researchers. It cannot be combined with other roles,
	// and reads nothing but the changes of zones.
	ZoneRole PersonRole = 6
	// AuctionRole is for an outside auction service. It cannot be combined with other roles. It
	// follows the names that are held for an auction, and asks for their winners' tokens.
	AuctionRole PersonRole = 7
	// TechnicalRole is in charge of a registrar's names and messages, and BillingRole of its money.
	// ManagerRole is in charge of both, and of the registrar's people.
	TechnicalRole PersonRole = 10
	BillingRole   PersonRole = 11
	ManagerRole   PersonRole = 12
)

// StaffRoles returns the roles that staff can have.
func StaffRoles() []PersonRole {
	return []PersonRole{ViewerRole, SupportRole, PolicyRole, FinanceRole, KeeperRole}
}

// RegistrarRoles are the roles of a registrar's people.
func RegistrarRoles() []PersonRole { return []PersonRole{TechnicalRole, BillingRole, ManagerRole} }

// String returns the role as people write it.
func (r PersonRole) String() string {
	switch r {
	case ViewerRole:
		return "viewer"
	case SupportRole:
		return "support"
	case PolicyRole:
		return "policy"
	case FinanceRole:
		return "finance"
	case KeeperRole:
		return "keeper"
	case ZoneRole:
		return "zone"
	case AuctionRole:
		return "auction"
	case TechnicalRole:
		return "technical"
	case BillingRole:
		return "billing"
	case ManagerRole:
		return "manager"
	default:
		return "unknown"
	}
}

// ParsePersonRole is the inverse of String.
func ParsePersonRole(text string) (PersonRole, error) {
	for _, role := range slices.Concat(StaffRoles(), []PersonRole{ZoneRole, AuctionRole}, RegistrarRoles()) {
		if role.String() == text {
			return role, nil
		}
	}
	return 0, &Error{
		Code: CodeParameterSyntax, Field: "role", Value: text,
		Reason: "a role is viewer, support, policy, finance, keeper, zone or auction; of a registrar's people technical, billing or manager",
	}
}

// Others is the name of the Person whose roles apply to staff who have no Person record of their
// own.
const Others = ""

// Person is somebody who works for the registry or, with Registrar set, for a registrar.
type Person struct {
	// Name is the person's name. For staff, it is the name in their certificate.
	Name      string
	Registrar RegistrarID
	// Roles is empty for a member of staff who may do nothing, not even read.
	Roles []PersonRole
	// TLDs lists the TLDs to which the roles are limited; empty means all.
	TLDs []DomainName
	// CertificateSHA256 is the fingerprint of a requester's certificate by which a registrar's
	// person is known.
	CertificateSHA256 []byte
	// OpenID is the identity under which an OpenID provider knows the person.
	OpenID OpenIDRequester
	// UnlocksFrom is the time from which a person whom a registrar's manager has added counts for
	// lifting registry locks. The delay keeps a manager from acting as two people at once. Zero
	// means that the person always counts.
	UnlocksFrom time.Time
}

// Has reports whether the person has the role.
func (p *Person) Has(role PersonRole) bool { return slices.Contains(p.Roles, role) }

// IsOutsider reports whether the person, unlike all other staff, may not read the registry.
func (p *Person) IsOutsider() bool { return p.Has(ZoneRole) || p.Has(AuctionRole) }

// ReadsZoneOnly reports whether the person is an outsider who follows the changes of zones.
func (p *Person) ReadsZoneOnly() bool { return p.Has(ZoneRole) }

// SeesZone reports whether the person may follow the changes of a TLD's zone.
func (p *Person) SeesZone(tld DomainName) bool {
	return p.Registrar == "" && !p.Has(AuctionRole) && (len(p.TLDs) == 0 || slices.Contains(p.TLDs, tld))
}
