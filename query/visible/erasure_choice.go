package visible

import (
	"math"

	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

// This file has what staff for all TLDs need to prepare an erasure. It gives out ids, and no
// personal data.

// ContactRef identifies a contact, which may be deleted.
type ContactRef struct {
	ID   registry.ContactID
	ROID registry.ROID
	// Sponsor is the registrar that has the contact, or had it last.
	Sponsor registry.RegistrarID
}

// FindContact returns the contact that has the ROID, or the only one that has had the id.
func (v *View) FindContact(idOrROID string) (ContactRef, bool) {
	roid, err := privacy.FindContact(v.tx, "contact", idOrROID)
	if err != nil || !v.seesAllTLDs() {
		return ContactRef{}, false
	}
	ref := ContactRef{ROID: roid}
	v.tx.VersionsBack(roid, math.MaxUint64, 0, func(version *store.Version) bool {
		if !version.Deleted {
			ref.ID, ref.Sponsor = registry.ContactID(version.Key), version.Contact().Sponsor
		}
		return version.Deleted
	})
	return ref, true
}

// UsersOfContact returns the first domains that name a contact in any role.
func (v *View) UsersOfContact(id registry.ContactID, limit int) (users []*registry.Domain) {
	for _, name := range v.tx.ContactUsers(id, limit) {
		if d, found := v.DomainForStaff(name); found {
			users = append(users, d)
		}
	}
	return users
}
