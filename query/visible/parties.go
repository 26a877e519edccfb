package visible

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// Party is what everybody may know of a registrar. Name is the id if the registrar has none.
type Party struct {
	ID   registry.RegistrarID
	Name string
}

// Parties returns all registrars.
func (v *View) Parties() (all []Party) {
	for _, r := range v.tx.Registrars() {
		all = append(all, Party{r.ID, cmp.Or(r.Name, string(r.ID))})
	}
	return all
}

// IsAccredited reports whether a registrar is accredited for a TLD. A registrar is told only of itself.
func (v *View) IsAccredited(id registry.RegistrarID, tld registry.DomainName) bool {
	r, found := v.tx.Registrar(id)
	return found && v.seesRegistrar(id) && slices.Contains(r.TLDs, tld)
}

// NameOfRegistrar returns the name of a registrar for staff and for its own people. Others get the
// id, as does everybody if there is no such registrar.
func (v *View) NameOfRegistrar(id registry.RegistrarID) string {
	if r, found := v.tx.Registrar(id); found && r.Name != "" && v.seesRegistrar(id) {
		return r.Name
	}
	return string(id)
}
