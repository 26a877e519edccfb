package core

import (
	"bytes"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// A transfer code, an offer of a name, and an order from the site that waits for staff are valid
// only for whoever held the name when they were made. The gate ends these secrets when the holder
// changes, whichever command causes that. They are removed from the state, so they stay ended even
// if the former values come back.

// SecretStep bounds the names, or the codes, that one command or tick looks at to end secrets.
const SecretStep = 200

// endSecretsOfName ends the offer and the transfer code of a name that changes hands. A code that
// the same change sets is kept. next is nil for a name that is removed.
func (r *Context) endSecretsOfName(old, next *registry.Domain) {
	if old == nil || !r.Has(registry.LevelSecretsFollowHolder) {
		return
	}
	isReplaced := next != nil && old.Registrant != "" && old.Registrant.Key() != next.Registrant.Key()
	// The registry itself only ever replaces a contact with its copy, which is no new holder.
	if isReplaced && r.party != ByRegistry && isSameCode(old.AuthInfo, next.AuthInfo) {
		next.AuthInfo = registry.AuthInfo{}
	}
	// The new sponsor counts too, because lower feature levels kept the offer of a name that left
	// the house registrar.
	isOfHouse := func() bool { return r.isHouse(old.Sponsor) || (next != nil && r.isHouse(next.Sponsor)) }
	if isReplaced && r.party != ByRegistry && old.Sponsor == next.Sponsor && isOfHouse() {
		r.removeContactCodes(next, next.Registrant)
		r.replaceFormerContacts(old, next)
	}
	if (isReplaced || next == nil || old.Sponsor != next.Sponsor || old.Phase != next.Phase) && isOfHouse() {
		if offer := r.tx.HandoverOf(old.Name); offer != nil {
			r.EndOffer(offer)
		}
	}
}

// endRequestsOfHolder ends the pending requests of a name that is about to get another registrant,
// and returns the name without them. If staff make the change, a pending transfer ends too, because
// it would take the name from the registrant whom they have chosen.
func (r *Context) endRequestsOfHolder(d *registry.Domain) *registry.Domain {
	if d.Transfer.IsPending() && r.party == byStaff && r.Has(registry.LevelSecretsFollowHolder) {
		d = r.FailDomainTransfer(d, registry.TransferServerCancelled, r.now)
	}
	return r.voidUpdate(d)
}

func isSameCode(a, b registry.AuthInfo) bool {
	return bytes.Equal(a.Hash, b.Hash) && a.ExpiresAt.Equal(b.ExpiresAt)
}

// EndOffer ends an offer of a name that nobody has accepted.
func (r *Context) EndOffer(offer *registry.PortalRequest) {
	r.offerEnded(offer)
	r.tx.DeletePortalRequest(offer)
}

// changeContact writes a new version of a contact through the gate. If a contact of the house
// registrar gets another name or mailbox, or its mailbox is found wrong, the contact counts as
// another person, and its secrets end.
func (r *Context) changeContact(old, next *registry.Contact) {
	r.recordEmailOrigin(old, next)
	isFollowed := r.Has(registry.LevelSecretsFollowHolder) && r.isHouse(old.Sponsor)
	isOther := isFollowed && (!KeepsName(old, next) || r.changesMailbox(old, next) || isEmailDisowned(old, next))
	if isOther && isSameCode(old.AuthInfo, next.AuthInfo) {
		next.AuthInfo = registry.AuthInfo{}
	}
	r.gate(&contactChange{old: old, next: next, changesLogin: r.changesLogin(old, next)})
	if isOther || (isFollowed && old.Sponsor != next.Sponsor) {
		for _, offer := range r.tx.HandoversBy(old.ID) {
			r.EndOffer(offer)
		}
	}
	if isOther {
		r.endSecretsOfContact(store.Task{Subject: old.ID.Key()})
	}
}

func isEmailDisowned(old, next *registry.Contact) bool {
	return old.Sponsor == next.Sponsor && !old.HasUnconfirmedEmail && next.HasUnconfirmedEmail
}

func (r *Context) continueSecretsOfContact() {
	if task, found := r.tx.FirstTask(store.TaskSecretsOfContact); found {
		r.endSecretsOfContact(task)
	}
}

// endSecretsOfContact ends the transfer codes of the names that a contact holds at the house
// registrar, and the contact's orders that wait for staff. If there are too many names for one
// command, ticks continue with the rest.
func (r *Context) endSecretsOfContact(task store.Task) {
	defer r.As(ByRegistry)()
	id := registry.ContactID(task.Subject)
	users := r.usersOfContact(id)
	Walk(r, store.TaskSecretsOfContact, task, r.Bound(SecretStep), users, func(name registry.DomainName) bool {
		if d, found := r.tx.Domain(name); found && r.isHouse(d.Sponsor) {
			if r.waitsWithOrderOf(d, id) {
				d = r.voidUpdate(d)
			}
			if d.Registrant.Key() == id.Key() {
				r.removeDomainCode(d)
			}
		}
		return true
	})
}

// waitsWithOrderOf reports whether an update that the contact ordered on the site waits for staff.
func (r *Context) waitsWithOrderOf(d *registry.Domain, id registry.ContactID) bool {
	if !d.Pending.IsUpdate() {
		return false
	}
	p, found := r.tx.Proposal(d.Pending.Proposal)
	return found && agentOf(ProposedCommand(p).GetActor()).Contact.Key() == id.Key()
}

// isEndOfCodeOnSite reports whether an update is a holder's order from the site that does nothing
// but remove the transfer code.
func (r *Context) isEndOfCodeOnSite(c *fsmpb.DomainUpdate) bool {
	return r.actor.GetContact() != "" && r.Has(registry.LevelHolderStopsTransfer) && c.AuthInfo != nil && len(c.GetAuthInfo().GetHash()) == 0 &&
		proto.Equal(c, &fsmpb.DomainUpdate{Name: c.GetName(), AuthInfo: c.GetAuthInfo()})
}

// RemoveCodesThatOpen removes every transfer code that gives access to a name: its own code, a
// waiting update that would set one, and the codes of its contacts.
func (r *Context) RemoveCodesThatOpen(d *registry.Domain) {
	defer r.As(ByRegistry)()
	if d.Pending.IsUpdate() && len(pendingUpdate(d).GetAuthInfo().GetHash()) > 0 {
		d = r.voidUpdate(d)
	}
	r.removeDomainCode(d)
	r.removeContactCodes(d, "")
}

// removeContactCodes removes the transfer codes of a name's contacts, apart from the contact
// except.
func (r *Context) removeContactCodes(d *registry.Domain, except registry.ContactID) {
	defer r.As(ByRegistry)()
	for _, c := range r.tx.ContactsWithCode(d) {
		if c.ID.Key() != except.Key() {
			r.removeContactCode(c)
		}
	}
}

// HasCodeAtHouse reports whether a contact of the house registrar has a transfer code. Such a
// contact must not be reused for a customer, since whoever knows its code could take the name.
func (r *Context) HasCodeAtHouse(c *registry.Contact) bool {
	return len(c.AuthInfo.Hash) > 0 && r.Has(registry.LevelSecretsFollowHolder) && r.isHouse(c.Sponsor)
}

// removeDomainCode removes the transfer code of a name. That gives nobody access, so no lock
// prevents it.
func (r *Context) removeDomainCode(d *registry.Domain) {
	if len(d.AuthInfo.Hash) == 0 {
		return
	}
	defer r.As(ByRegistry)()
	next := *d
	next.AuthInfo = registry.AuthInfo{}
	r.ServerUpdated(&next.Provenance)
	r.putDomain(d, &next)
}

func (r *Context) removeContactCode(c *registry.Contact) {
	next := *c
	next.AuthInfo = registry.AuthInfo{}
	r.ServerUpdated(&next.Provenance)
	r.PutContact(c, &next)
}

// areCodesEnding reports whether ticks have yet to remove restored codes of the registrar's names.
func (r *Context) areCodesEnding(sponsor registry.RegistrarID) bool {
	_, found := r.tx.Task(store.TaskRestoredCodes, string(sponsor))
	return found
}
