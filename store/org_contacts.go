package store

import "cadastre/registry"

// OrgsOfContact returns the organisations that name the contact, each in the form of its key.
func (tx *ReadTx) OrgsOfContact(id registry.ContactID) (orgs []registry.OrgID) {
	tx.scan(tableOrgContact.key().str(id.Key()), nil, func(rest, _ []byte) bool {
		orgs = append(orgs, registry.OrgID(rest))
		return true
	})
	return orgs
}
