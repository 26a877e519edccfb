package store

import (
	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry"
)

// Contact returns the contact with the id, compared without case.
func (tx *ReadTx) Contact(id registry.ContactID) (*registry.Contact, bool) {
	value, ok := tx.get(tableContact.key().tail(id.Key()))
	if !ok {
		return nil, false
	}
	return decodeContact(value), true
}

// HasContact says whether the id is taken.
func (tx *ReadTx) HasContact(id registry.ContactID) bool {
	return tx.has(tableContact.key().tail(id.Key()))
}

// ContactUsers returns up to limit domains that name the contact, by name.
func (tx *ReadTx) ContactUsers(id registry.ContactID, limit int) []registry.DomainName {
	var users []registry.DomainName
	tx.EachContactUser(id, "", func(name registry.DomainName) bool {
		users = append(users, name)
		return len(users) < limit
	})
	return users
}

// EachContactUser calls fn for the domains that name the contact and come after the given one, by name, until it
// returns false.
func (tx *ReadTx) EachContactUser(id registry.ContactID, after string, fn func(registry.DomainName) bool) {
	tx.eachNameIn(tableContactUse.key().str(id.Key()), after, fn)
}

// PutContact writes c with its index and history. old is the version that it replaces, nil for a new
// contact.
func (tx *Tx) PutContact(old, c *registry.Contact) {
	row := writeRow(c, contactFields)
	id := c.ID.Key()
	tx.set(tableContact.key().tail(id), row)
	tx.contactWrites.changed = append(tx.contactWrites.changed, id)
	if old == nil {
		tx.noteName(registry.KindContact, c.ID.Key(), c.ROID)
	}
	tx.moveContactDue(old, c)
	tx.moveOfRegistrar(requestedContactKeys(old), requestedContactKeys(c))
	tx.moveIdentityCounts(old, c)
	tx.moveIndexes(contactOrgKeys(old), contactOrgKeys(c))
	tx.moveIndexes(contactCodeKeys(old), contactCodeKeys(c))
	tx.moveSearchRows(tx.contactSearchKeys(old), tx.contactSearchKeys(c))
	tx.endPortalSessions(old, c)
	tx.addHistory(registry.KindContact, c.ROID, string(c.ID), row)
}

// DeleteContact removes c; its history stays.
func (tx *Tx) DeleteContact(c *registry.Contact) {
	tx.del(tableContact.key().tail(c.ID.Key()))
	tx.del(tableUnusedNotice.key().tail(c.ID.Key()))
	tx.forgetNoticesOf(registry.ContactRecipient(c.ID))
	tx.moveContactDue(c, nil)
	tx.moveOfRegistrar(requestedContactKeys(c), nil)
	tx.noteEnded(registry.KindContact, c.ID.Key(), c.ROID)
	tx.moveIndexes(contactOrgKeys(c), nil)
	tx.moveIndexes(contactCodeKeys(c), nil)
	tx.moveSearchRows(tx.contactSearchKeys(c), nil)
	tx.endPortalSessions(c, nil)
	tx.addHistory(registry.KindContact, c.ROID, string(c.ID), nil)
}

// moveContactDue replaces the row that says when time next changes the contact.
func (tx *Tx) moveContactDue(old, c *registry.Contact) {
	if old != nil && !old.NextDueAt().IsZero() {
		tx.del(dueContactKey(old.NextDueAt(), old.ID))
	}
	if c != nil && !c.NextDueAt().IsZero() {
		tx.set(dueContactKey(c.NextDueAt(), c.ID), nil)
	}
}

// contactOrgKeys returns the index rows of the organisations that the contact is linked to.
func contactOrgKeys(c *registry.Contact) []key {
	if c == nil {
		return nil
	}
	return orgUseKeys(c.Orgs, registry.KindContact, c.ID.Key())
}

// These numbers are also read without contactFields.
const (
	fieldContactPostal          = 13
	fieldContactVoice           = 14
	fieldContactEmail           = 16
	fieldContactTransfer        = 18
	fieldContactAdditionalEmail = 30
	fieldContactIdentity        = 561
	fieldContactCheck           = 650

	// These are within an additional address and an identity.
	fieldAdditionalEmailAddress = 1
	fieldIdentityNumber         = 3
)

func contactFields(f *fields, c *registry.Contact) {
	objectFields(f, &c.Provenance, &c.Statuses)
	authInfo(f, &c.AuthInfo)
	text(f, fieldObjectName, &c.ID)
	messages(f, fieldContactPostal, &c.Postal, postalFields)
	phone(f, fieldContactVoice, &c.Voice)
	phone(f, 15, &c.Fax)
	text(f, fieldContactEmail, &c.Email)
	optional(f, 17, &c.Disclose, func(f *fields, d *registry.Disclose) {
		f.flag(1, &d.Flag)
		texts(f, 2, &d.Fields)
	})
	optional(f, fieldContactTransfer, &c.Transfer, transferFields)
	message(f, fieldContactAdditionalEmail, &c.AdditionalEmail, c.AdditionalEmail.Address != "", func(f *fields, e *registry.AdditionalEmail) {
		text(f, fieldAdditionalEmailAddress, &e.Address)
		f.flag(2, &e.Primary)
	})
	messages(f, 120, &c.Orgs, orgLinkFields)
	f.flag(121, &c.IsCopy)
	f.flag(652, &c.HasUnconfirmedEmail)
	messages(f, 1180, &c.AcceptedTerms, acceptedTermsFields)
	f.time(122, &c.Verified.Until)
	f.bytes(123, &c.Verified.EvidenceSHA256)
	messages(f, fieldContactCheck, &c.Checks, contactCheckFields)
	messages(f, 651, &c.WrongValues, wrongValueFields)
	text(f, 560, &c.Kind)
	message(f, fieldContactIdentity, &c.Identity, !c.Identity.IsZero(), func(f *fields, n *registry.IdentityNumber) {
		text(f, 1, &n.Type)
		text(f, 2, &n.Country)
		text(f, fieldIdentityNumber, &n.Number)
	})
}

// These numbers are also read without postalFields.
const (
	fieldPostalName         = 2
	fieldPostalOrganization = 3
	fieldPostalStreet       = 4
	fieldPostalCity         = 5
	fieldPostalCode         = 7
)

func postalFields(f *fields, p *registry.PostalInfo) {
	text(f, 1, &p.Type)
	text(f, fieldPostalName, &p.Name)
	text(f, fieldPostalOrganization, &p.Organization)
	texts(f, fieldPostalStreet, &p.Street)
	text(f, fieldPostalCity, &p.City)
	text(f, 6, &p.StateProvince)
	text(f, fieldPostalCode, &p.PostalCode)
	text(f, 8, &p.CountryCode)
}

// This number is also read without phone.
const fieldPhoneNumber = 1

func phone(f *fields, num protowire.Number, p *registry.Phone) {
	message(f, num, p, *p != registry.Phone{}, func(f *fields, p *registry.Phone) {
		text(f, fieldPhoneNumber, &p.Number)
		text(f, 2, &p.Extension)
	})
}

func decodeContact(value []byte) *registry.Contact {
	c := &registry.Contact{}
	readTextRow("contact", value, c, contactFields)
	return c
}
