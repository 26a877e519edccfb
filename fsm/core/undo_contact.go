package core

import (
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// undoContact takes back the changes of a contact. One that was deleted is created again under its id.
func (c *itemChange) undoContact() error {
	last, isDeleted, err := c.lastContent()
	if err != nil {
		return err
	}
	wanted := last.Contact()
	present, exists := c.tx.Contact(wanted.ID)
	if !isDeleted {
		if !exists || present.ROID != wanted.ROID {
			return staysError(registry.LeftGone)
		}
		*wanted = *present
	}
	c.behalf = wanted.Sponsor
	undoContacts().takeBack(c, wanted, func(part string, _ *registry.Contact, v PartVersions) error {
		endsTransfer := part == partTransfer || (part == partCode && !samePendingTransfer(wanted.Transfer, v.Last.Contact().Transfer))
		if endsTransfer && !isDeleted && present.Transfer.IsPending() {
			present = c.failContactTransfer(present, registry.TransferServerCancelled, c.now)
			*wanted = *present
		}
		return requireStatusFits(part, wanted.Statuses)
	})
	switch {
	case len(c.undone) == 0:
		return nil
	case !exists:
		return c.createContactAgain(last.Contact(), wanted)
	case isDeleted:
		wanted.AuthInfo = registry.AuthInfo{}
		if wanted, err = undoContacts().overwrite(c, present.ROID, present, wanted, c.usageOfContact(present.ID)); wanted == nil {
			return err
		}
		if _, hasApplied := c.tx.OpenApplicationOf(present.ID); hasApplied || c.tx.ContactIsOfOrg(present.ID) {
			return staysError(registry.LeftConflict)
		}
		c.tx.NoteCopy(c.roid(), present.ROID)
	}
	if present.Statuses.Has(registry.StatusServerUpdateProhibited) {
		return staysError(registry.LeftLocked)
	}
	c.ServerUpdated(&wanted.Provenance)
	c.PutContact(present, wanted)
	c.notifyChange(registry.KindContact, &wanted.Provenance, string(wanted.ID), nil)
	c.isChanged = true
	return nil
}

// createContactAgain creates a deleted contact again with the values of wanted. It keeps only the
// checks of values that the contact still had when it was deleted.
func (c *itemChange) createContactAgain(deleted, wanted *registry.Contact) (err error) {
	if err := c.completeChecks(deleted, wanted, nil); err != nil {
		return err
	}
	wanted.AuthInfo = registry.AuthInfo{}
	wanted.Transfer = nil
	wanted.IsCopy = false
	wanted.Orgs = c.orgsOf(wanted.Orgs, wanted.Sponsor)
	if wanted.Provenance, err = c.createdAgain(registry.KindContact, "C", string(wanted.ID)); err == nil {
		c.PutContact(nil, wanted)
		c.tx.NoteCopy(c.roid(), wanted.ROID) // an erasure of either reaches both
	}
	return err
}

func (c *itemChange) usageOfContact(id registry.ContactID) usage {
	return usage{users: c.tx.ContactUsers(id, maxRenameUsers+1), roles: func(d *registry.Domain) (roles []string) {
		if d.Registrant.Key() == id.Key() {
			roles = append(roles, partRegistrant)
		}
		for _, link := range d.Contacts {
			if link.ID.Key() == id.Key() {
				roles = append(roles, fmt.Sprint(link.Role))
			}
		}
		return roles
	}}
}

// contactAt returns the first version of the contact that had the id at a position in the log, or
// nil if it finds none.
func contactAt(tx *store.ReadTx, id registry.ContactID, at registry.LogPlace) *registry.Contact {
	holders := tx.ROIDsOf(registry.KindContact, id.Key())
	for _, roid := range slices.Backward(holders[max(0, len(holders)-maxVersionsWalked):]) {
		if first := tx.FirstVersionOf(roid); first != nil && !first.Deleted && !at.Precedes(first.Place()) {
			return first.Contact()
		}
	}
	return nil
}

// isSuccessor reports whether a contact can stand for the original contact, which had the same id
// at the time of change. It can if an undo has created it from the original, or if it has the data
// that the original had before the actor's changes.
func (c *itemChange) isSuccessor(contact *registry.Contact, change *store.Version) bool {
	original := contactAt(c.past, contact.ID, change.Place())
	if original == nil || c.tx.IsErased(original.ROID) || c.tx.IsBeingErased(original.ROID) {
		return false
	}
	if related, _ := c.tx.RelatedContacts(contact.ROID); slices.Contains(related, original.ROID) {
		return true
	}
	isSame := false
	isComplete := c.walkBack(original.ROID, func(v *store.Version) bool {
		isSame = !v.Deleted && !v.IsErased && hasSameData(v.Contact(), contact)
		return v.Deleted || isToUndo(c.action.GetUndo(), v)
	})
	return isComplete && isSame
}
