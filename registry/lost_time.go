package registry

// A restore of an older copy drops the time up to the newest copy. An intruder may have written the newest copy,
// so the restore takes from it only reasons to refuse something.

// AccessChange is a part of a registrar's access that differs between the restored copy and the newest one. The
// values are stored.
type AccessChange string

// The parts. The newest copy has the registrar as disabled or suspended, or in any other state than the restored one.
const (
	AccessDisabled      AccessChange = "disabled"
	AccessSuspended     AccessChange = "suspended"
	AccessState         AccessChange = "state"
	AccessPassword      AccessChange = "password"
	AccessCertificates  AccessChange = "certificates"
	AccessNetworks      AccessChange = "networks"
	AccessPeople        AccessChange = "people"
	AccessAccreditation AccessChange = "accreditation"
)

// AccessChanges lists all parts.
func AccessChanges() []AccessChange {
	return []AccessChange{
		AccessDisabled, AccessSuspended, AccessState, AccessPassword, AccessCertificates, AccessNetworks, AccessPeople, AccessAccreditation,
	}
}

// AccessHeldText tells a registrar why IsAccessHeld keeps it out.
const AccessHeldText = "the registry was restored, and the registrar's access waits for a decision of the registry's staff"

// IsAccessHeld reports whether the registrar waits for staff to admit it after a restore.
func (r *Registrar) IsAccessHeld() bool { return len(r.LostAccessChanges) > 0 }

// IsShutOut reports whether neither the registrar's software nor its people may log in.
func (r *Registrar) IsShutOut() bool { return r.State == RegistrarDisabled || r.IsAccessHeld() }

// MaxLostSales bounds the names that one restore keeps. It is a year's sales of a registry with half a million names.
const MaxLostSales = 100_000

// LostSale is a name that the newest copy has and the restored one lacks. Only its registrar can register it.
type LostSale struct {
	Name      DomainName
	Registrar RegistrarID
	// VariantKey is the same for the name's variants, which are kept too.
	VariantKey string
}
