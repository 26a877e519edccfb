package console

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// viewer is the logged-in person, with that person's current roles.
type viewer struct {
	registry.Person
	logins *registry.Logins
	// session is nil for somebody who is known only by the certificate of the connection.
	session          *registry.Session
	showsCertificate bool
	// house is the house registrar, "" if there is none.
	house registry.RegistrarID
}

func (w *viewer) isStaff() bool { return w.Registrar == "" }

// has reports whether the viewer has the role, or one that includes it.
func (w *viewer) has(role registry.PersonRole) bool {
	if w.isStaff() {
		return (role == registry.ViewerRole && !w.IsOutsider()) || w.Has(role)
	}
	return w.Has(role) || (w.Has(registry.ManagerRole) && slices.Contains(registry.RegistrarRoles(), role))
}

// seesTLD reports whether the viewer's roles hold for the TLD.
func (w *viewer) seesTLD(tld registry.DomainName) bool {
	return len(w.TLDs) == 0 || slices.Contains(w.TLDs, tld)
}

// seesRegistrar reports whether the viewer may see the registrar's data.
func (w *viewer) seesRegistrar(id registry.RegistrarID) bool { return w.isStaff() || w.Registrar == id }

// orderer returns the registrar for which the viewer gives orders: their own registrar, or the
// house registrar if they are staff.
func (w *viewer) orderer() registry.RegistrarID { return cmp.Or(w.Registrar, w.house) }
