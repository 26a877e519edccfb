package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// handedOver returns the transfer record for a change of sponsor that the registry decides. Such a
// transfer costs nothing and adds nothing to the term. Grace periods keep running, and their
// refunds go to the registrar that paid.
func (r *Context) handedOver(old *registry.Domain, to registry.RegistrarID) *registry.Transfer {
	return &registry.Transfer{
		Status: registry.TransferServerApproved, Requester: to, RequestedAt: r.now, Losing: old.Sponsor, ActAt: r.now, ExpiresAt: old.ExpiresAt,
	}
}

// notifyTransfer notifies both registrars of a transfer, if they still read messages.
func (r *Context) notifyTransfer(d *registry.Domain, t *registry.Transfer) {
	for _, recipient := range []registry.RegistrarID{t.Losing, t.Requester} {
		if registrar, found := r.tx.Registrar(recipient); found && registrar.State != registry.RegistrarDisabled {
			r.notifyDomain(recipient, d, registry.PollMessage{Kind: registry.PollTransfer, Transfer: t})
		}
	}
}

// actAs makes the history attribute the following writes to cause, until the returned function is
// called. A tick uses it when it finishes work that somebody else began. A nil cause changes
// nothing.
func (r *Context) actAs(cause *store.Cause) (end func()) {
	own := r.tx.Cause()
	if cause == nil {
		return func() {}
	}
	theirs := *cause
	theirs.At = r.now
	theirs.Report = nil
	r.tx.SetCause(theirs)
	return func() { r.tx.SetCause(own) }
}

// causeOfSponsor returns the cause of the version in which the domain came to its current sponsor.
// It returns nil if that lies MaxLaterVersions or more versions back.
func (r *Context) causeOfSponsor(d *registry.Domain) *store.Cause {
	var cause *store.Cause
	examined := 0
	r.tx.HistoryBack(d.ROID, func(v *store.Version) bool {
		examined++
		if v.Domain().Sponsor != d.Sponsor || examined == MaxLaterVersions {
			return false
		}
		cause = &v.Cause
		return true
	})
	if examined == MaxLaterVersions {
		return nil
	}
	return cause
}

// withSuccessor checks whether the objects of the registrar that requested the domain's pending
// transfer are moving to another registrar. If so, it makes that successor the requester. It
// returns the resulting domain.
func (r *Context) withSuccessor(d *registry.Domain) *registry.Domain {
	if d.Transfer.IsPending() && r.Has(registry.LevelRegistrarMove) {
		if move, found := r.tx.RegistrarMove(d.Transfer.Requester); found && move.Concerns(d.TLD) {
			return r.requestInstead(move, d)
		}
	}
	return d
}

// requestInstead makes a registrar's successor the requester of a pending transfer. The former
// requester gets back the amount that was reserved, and the successor pays it. If the successor
// already sponsors the domain, the transfer is cancelled.
func (r *Context) requestInstead(move *store.RegistrarMove, d *registry.Domain) *registry.Domain {
	if d.Sponsor == move.To {
		return r.FailDomainTransfer(d, registry.TransferServerCancelled, r.now)
	}
	transfer := *d.Transfer
	transfer.Requester = move.To
	transfer.ReservedRow = r.reserveInstead(r.releaseReserved(d.Transfer), move.To)
	next := *d
	next.Transfer = &transfer
	r.putDomain(d, &next)
	r.notifyDomain(move.To, &next, registry.PollMessage{Kind: registry.PollTransfer, Transfer: &transfer})
	return &next
}

// reserveInstead reserves the amount of a released reservation on the account of the registrar to.
// It returns the new ledger row, or 0 if nothing was released.
func (r *Context) reserveInstead(released store.LedgerRow, to registry.RegistrarID) uint64 {
	if released.Number == 0 {
		return 0
	}
	return r.Post(store.LedgerRow{
		Kind: store.LedgerReserve, From: store.RegistrarAccount(to), To: store.AccountReserved,
		Amount: released.Amount, Currency: released.Currency, Object: released.Object, Years: released.Years, At: r.now,
	})
}

// withContactSuccessor is withSuccessor for a contact.
func (r *Context) withContactSuccessor(c *registry.Contact) *registry.Contact {
	if c.Transfer.IsPending() && r.Has(registry.LevelRegistrarMove) {
		if move, found := r.tx.RegistrarMove(c.Transfer.Requester); found && move.TLD == "" {
			return r.requestContactInstead(move, c)
		}
	}
	return c
}

func (r *Context) requestContactInstead(move *store.RegistrarMove, c *registry.Contact) *registry.Contact {
	if c.Sponsor == move.To {
		return r.failContactTransfer(c, registry.TransferServerCancelled, r.now)
	}
	transfer := *c.Transfer
	transfer.Requester = move.To
	next := *c
	next.Transfer = &transfer
	r.PutContact(c, &next)
	r.notifyContactTransfer(move.To, &next)
	return &next
}
