package epp

import (
	"context"
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/mailbox"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
)

// otherContact is a further contact that an update by staff concerns.
type otherContact struct {
	id registry.ContactID
	// shown is the contact with its first names.
	shown string
	// update is set if the contact is corrected too.
	update *fsmpb.ContactUpdate
}

func (o otherContact) remark(text string) eppxml.ExtValue {
	return eppxml.ExtValue{Value: eppxml.Value{NS: eppxml.NSContact, Name: "id", Text: string(o.id)}, Reason: text}
}

// updateContact carries out the update of a contact. If staff correct a customer, it goes on to the customer's other
// contacts, also after a refusal: a lock on one name must not leave the others with a lost mailbox. The answer names
// those contacts, and the contacts through which a replaced e-mail address keeps its rights.
func (c *call) updateContact(ctx context.Context, update *fsmpb.ContactUpdate) (*commandResult, error) {
	corrected, atOldMailbox, err := c.otherContacts(ctx, update)
	if err != nil {
		return nil, err
	}
	a, err := c.transform(ctx, &fsmpb.Command{Body: &fsmpb.Command_ContactUpdate{ContactUpdate: update}})
	if err != nil {
		return nil, err
	}
	isCut := len(atOldMailbox) == person.MaxAtOldMailbox
	for _, other := range corrected {
		if _, err := c.carryOut(ctx, &fsmpb.Command{Body: &fsmpb.Command_ContactUpdate{ContactUpdate: other.update}}); err != nil {
			a.extValues = append(a.extValues, other.remark("NOT corrected: the contact "+other.shown+": "+err.Error()))
			continue
		}
		a.extValues = append(a.extValues, other.remark("also corrected: the contact "+other.shown))
		atOldMailbox = slices.DeleteFunc(atOldMailbox, func(o otherContact) bool { return o.id == other.id && other.update.Email != nil })
	}
	for _, other := range atOldMailbox {
		a.extValues = append(a.extValues,
			other.remark("the old e-mail address keeps the rights of the contact "+other.shown+"; if the mailbox is lost, correct it too"))
	}
	if isCut {
		a.extValues[len(a.extValues)-1].Reason += ", and search for the old address to find any further contacts"
	}
	return a, nil
}

// otherContacts returns the contacts that are corrected along with an update, and those that have an e-mail address
// which it replaces. Only staff learn of them, since they may be other customers'.
func (c *call) otherContacts(ctx context.Context, update *fsmpb.ContactUpdate) (corrected, atOldMailbox []otherContact, err error) {
	if c.person == nil || c.person.Staff == "" || (update.Email == nil && !c.person.CorrectsCustomer) {
		return nil, nil, nil
	}
	err = c.view(ctx, func(tx *store.ReadTx) error {
		old, found := tx.Contact(registry.ContactID(update.GetId()))
		if !found {
			return nil // refused when it is applied
		}
		if update.Email != nil {
			for _, other := range person.AtOldMailbox(tx, old, update.GetEmail()) {
				atOldMailbox = append(atOldMailbox, otherContact{id: other.ID, shown: person.WithNames(tx, other.ID)})
			}
		}
		if c.person.CorrectsCustomer {
			corrected = correctedWith(tx, old, update)
		}
		return nil
	})
	return corrected, atOldMailbox, err
}

// correctedWith returns the customer's other contacts that lack the new e-mail address, telephone number, kind or
// identity number of the update. It returns none if the update may describe somebody else.
func correctedWith(tx *store.ReadTx, old *registry.Contact, update *fsmpb.ContactUpdate) (others []otherContact) {
	wanted := *old
	if update.Email != nil {
		wanted.Email = update.GetEmail()
	}
	if update.Voice != nil {
		wanted.Voice = core.PhoneFromProto(update.GetVoice())
	}
	if update.Kind != nil {
		wanted.Kind = registry.ContactKind(update.GetKind())
	}
	if update.Identity != nil {
		wanted.Identity = core.IdentityFromProto(update.GetIdentity())
	}
	correction := mailbox.Correction{Old: old, Wanted: &wanted}
	if correction.MayBeSomebodyElse(tx) {
		return nil
	}
	for _, other := range correction.OtherContacts(tx) {
		next := correction.Apply(other)
		change := &fsmpb.ContactUpdate{Id: string(other.ID)}
		if next.Email != other.Email {
			change.Email = update.Email
		}
		if next.Voice != other.Voice {
			change.Voice = update.GetVoice()
		}
		if next.Kind != other.Kind {
			change.Kind = update.Kind
		}
		if next.Identity != other.Identity {
			change.Identity = update.GetIdentity()
		}
		if !changesNoContact(change) {
			others = append(others, otherContact{id: other.ID, shown: person.WithNames(tx, other.ID), update: change})
		}
	}
	return others
}
