package store

import "cadastre/registry"

// OrgsOfContact returns the organisations that name the contact. Each id is in the form that
// OrgID.Key returns.
func (tx *ReadTx) OrgsOfContact(id registry.ContactID) (orgs []registry.OrgID) {
	tx.scan(tableOrgContact.key().str(id.Key()), nil, func(rest, _ []byte) bool {
		orgs = append(orgs, registry.OrgID(rest))
		return true
	})
	return orgs
}
