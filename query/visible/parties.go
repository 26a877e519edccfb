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

func partyOf(r *registry.Registrar) Party { return Party{r.ID, cmp.Or(r.Name, string(r.ID))} }

// Party returns a registrar, which need not exist.
func (v *View) Party(id registry.RegistrarID) Party {
	r, _ := v.tx.Registrar(id)
	return partyOf(cmp.Or(r, &registry.Registrar{ID: id}))
}

// Parties returns all registrars.
func (v *View) Parties() (all []Party) {
	for _, r := range v.tx.Registrars() {
		all = append(all, partyOf(r))
	}
	return all
}

// IsAccredited reports whether a registrar is accredited for a TLD. A registrar is told only of itself.
func (v *View) IsAccredited(id registry.RegistrarID, tld registry.DomainName) bool {
	r, found := v.tx.Registrar(id)
	return found && (v.isStaff() || id == v.person.Registrar) && slices.Contains(r.TLDs, tld)
}
