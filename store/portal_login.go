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

// AddressBehind returns the e-mail address of a registry.AddressRecipient as a contact spells it, or else
// a confirmed application.
func (tx *ReadTx) AddressBehind(to registry.Recipient) (address string, found bool) {
	if c, found := tx.ContactBehind(to); found {
		return c.MailAddress(), true
	}
	if key, isAddress := to.Address(); isAddress && tx.FeatureLevel() >= registry.LevelApplicantLogins {
		for _, r := range tx.PortalRequestsOf(key) {
			if r.Kind == registry.RequestApplication && r.State != registry.RequestUnconfirmed {
				return r.Address, true
			}
		}
	}
	return "", false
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
	if _, hasContact := tx.ContactBehind(registry.AddressRecipient(address)); !hasContact || isOver {
		tx.endLoginsOf(address)
	}
}

// endApplicantSessions ends the sessions and login links of an address that only a deleted request had.
func (tx *Tx) endApplicantSessions(deleted *registry.PortalRequest) {
	if tx.FeatureLevel() < registry.LevelApplicantLogins {
		return
	}
	address := tx.AddressKeyOf(deleted.Address)
	if _, isKnown := tx.AddressBehind(registry.AddressRecipient(address)); !isKnown {
		tx.endLoginsOf(address)
	}
}

func (tx *Tx) endLoginsOf(address registry.AddressKey) {
	for _, s := range tx.PortalSessionsOf(address) {
		tx.DeletePortalSession(s)
	}
	tx.forgetNoticesOf(registry.AddressRecipient(address))
}
