package store

import "cadastre/registry"

// ContactBehind returns one of the contacts that have the address of a registry.AddressRecipient.
func (tx *ReadTx) ContactBehind(to registry.Recipient) (first *registry.Contact, found bool) {
	if address, isAddress := to.Address(); isAddress {
		tx.EachContactWithAddress(address, func(c *registry.Contact) bool {
			first = c
			return false
		})
	}
	return first, first != nil
}

// EachLoginNoticeOf calls fn for the notices of the address that the contact has, until it returns false.
func (tx *ReadTx) EachLoginNoticeOf(id registry.ContactID, fn func(*registry.Notice) bool) {
	if c, found := tx.Contact(id); found {
		tx.EachNoticeOf(registry.AddressRecipient(tx.AddressKey(c)), fn)
	}
}

// endPortalSessions ends the sessions and login links of an e-mail address when the last contact
// with that address changes it or is deleted. It also ends them whenever a contact of the house
// registrar gets another address, which is how staff shut out somebody who has broken into a
// mailbox. c is nil for a deletion, and old is nil for a new contact.
func (tx *Tx) endPortalSessions(old, c *registry.Contact) {
	if old == nil || tx.FeatureLevel() < registry.LevelPortal || (c != nil && tx.AddressKey(c) == tx.AddressKey(old)) {
		return
	}
	address := tx.AddressKey(old)
	isOver := false
	if c != nil {
		sponsor, found := tx.Registrar(old.Sponsor)
		isOver = (found && sponsor.House) || tx.FeatureLevel() < registry.LevelAddressLogins
	}
	to := registry.AddressRecipient(address)
	if _, hasContact := tx.ContactBehind(to); hasContact && !isOver {
		return
	}
	for _, s := range tx.PortalSessionsOf(address) {
		tx.DeletePortalSession(s)
	}
	tx.forgetNoticesOf(to)
}
