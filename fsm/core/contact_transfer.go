package core

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// pendingContact returns a contact, of which a transfer may be pending.
func (r *Context) pendingContact(id string) (*registry.Contact, error) {
	contact, found := r.tx.Contact(registry.ContactID(id))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", id, "there is no such contact")
	}
	return contact, nil
}

// completeContactTransfer gives the contact to the registrar that asked for it. Domains go
// on naming it, whoever sponsors them; the organisations of the losing registrar do not.
func (r *Context) completeContactTransfer(c *registry.Contact, status registry.TransferStatus, at time.Time) *registry.Contact {
	next := *c
	next.Sponsor, next.TransferredAt = c.Transfer.Requester, at
	next.AuthInfo, next.Orgs, next.IsCopy = registry.AuthInfo{}, nil, false
	done := r.endContactTransfer(c, &next, status, at)
	defer r.As(ByRegistry)() // the names keep the same data
	r.replaceLeftContact(c)
	return done
}

// failContactTransfer ends a transfer that leaves the contact where it is.
func (r *Context) failContactTransfer(c *registry.Contact, status registry.TransferStatus, at time.Time) *registry.Contact {
	next := *c
	return r.endContactTransfer(c, &next, status, at)
}

func (r *Context) endContactTransfer(old, next *registry.Contact, status registry.TransferStatus, at time.Time) *registry.Contact {
	next.Transfer = ended(old.Transfer, status, at, time.Time{})
	next.Statuses = old.Statuses.Without(registry.StatusPendingTransfer)
	r.touched(&next.Provenance, at)
	r.PutContact(old, next)
	for _, told := range toldOfEnd(next.Transfer) {
		r.notifyContactTransfer(told, next)
	}
	return next
}

// contactDue approves the transfer of a contact whose sponsor did not answer in time, if the
// registrar that asked for it may have it.
func (r *Context) contactDue(due store.Due) error {
	contact, found := r.tx.Contact(due.Contact)
	if !found || !contact.Transfer.IsPending() {
		return Refuse(registry.CodeInternal, "contact", string(due.Contact), "something is due for a contact that does not wait for anything")
	}
	if r.Has(registry.LevelPausedPeriods) && r.postponesContact(contact, due) {
		return nil
	}
	contact = r.withContactSuccessor(contact)
	if !contact.Transfer.IsPending() {
		return nil
	}
	_, isLocked := r.tx.LockedUser(contactLink(contact))
	if mayNot := r.requireReceiver(contact.Transfer.Requester, ""); mayNot == nil && !isLocked {
		r.completeContactTransfer(contact, registry.TransferServerApproved, due.At)
	} else {
		r.failContactTransfer(contact, registry.TransferServerCancelled, due.At)
	}
	return nil
}

// contactTransferRequest asks for a contact of another registrar (RFC 5733 section 3.2.4).
func (r *Context) contactTransferRequest(c *fsmpb.ContactTransferRequest) (*fsmpb.Result, error) {
	contact, err := r.pendingContact(c.GetId())
	if err != nil {
		return nil, err
	}
	if err := r.requireNotOwn(&contact.Provenance, "id", c.GetId()); err != nil {
		return nil, err
	}
	if roid := registry.ROID(c.GetAuthProof().GetRoid()); roid != "" && roid != contact.ROID {
		return nil, errAuthInfo()
	}
	if err := r.requireProof(contact.ROID, contact.AuthInfo, c.GetAuthProof()); err != nil {
		return nil, err
	}
	if err := requireTransferable(contact.Statuses); err != nil {
		return nil, err
	}
	next := *contact
	next.Transfer = &registry.Transfer{
		Status: registry.TransferPending, Requester: r.RegistrarID(), RequestedAt: r.now, Losing: contact.Sponsor,
		ActAt: policy.AddDays(r.now, policy.DefaultTransferPendingDays),
	}
	next.Statuses = contact.Statuses.With(registry.StatusPendingTransfer)
	r.touched(&next.Provenance, r.now)
	r.PutContact(contact, &next)
	r.notifyContactTransfer(contact.Sponsor, &next)
	return transferResult(next.Transfer), nil
}

// contactTransferApprove lets a contact go to the registrar that asked for it (RFC 5733
// section 3.2.4).
func (r *Context) contactTransferApprove(c *fsmpb.ContactTransferApprove) (*fsmpb.Result, error) {
	contact, err := r.pendingContact(c.GetId())
	if err != nil {
		return nil, err
	}
	if err := r.requireAnswerable(&contact.Provenance, contact.Transfer, "id", c.GetId()); err != nil {
		return nil, err
	}
	contact = r.withContactSuccessor(contact)
	if err := requirePending(contact.Transfer, "id", c.GetId()); err != nil {
		return nil, err
	}
	if err := r.requireReceiver(contact.Transfer.Requester, ""); err != nil {
		return nil, err
	}
	return transferResult(r.completeContactTransfer(contact, registry.TransferClientApproved, r.now).Transfer), nil
}

// contactTransferReject keeps a contact that another registrar asked for (RFC 5733 section
// 3.2.4).
func (r *Context) contactTransferReject(c *fsmpb.ContactTransferReject) (*fsmpb.Result, error) {
	contact, err := r.pendingContact(c.GetId())
	if err != nil {
		return nil, err
	}
	if err := r.requireAnswerable(&contact.Provenance, contact.Transfer, "id", c.GetId()); err != nil {
		return nil, err
	}
	return transferResult(r.failContactTransfer(contact, registry.TransferClientRejected, r.now).Transfer), nil
}

// contactTransferCancel takes the request for a contact back (RFC 5733 section 3.2.4).
func (r *Context) contactTransferCancel(c *fsmpb.ContactTransferCancel) (*fsmpb.Result, error) {
	contact, err := r.pendingContact(c.GetId())
	if err != nil {
		return nil, err
	}
	if err := r.requireCancellable(contact.Transfer, "id", c.GetId()); err != nil {
		return nil, err
	}
	return transferResult(r.failContactTransfer(contact, registry.TransferClientCancelled, r.now).Transfer), nil
}
