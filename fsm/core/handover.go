package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// handedOver is the transfer that stands for a change of sponsor by the registry. That costs
// nothing and adds nothing to the term. Grace periods run on, and give what they refund to whoever
// paid.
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

// actAs has the writes of a tick caused by whoever began what it finishes, until the returned
// function is called.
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

// causeOfSponsor returns who gave the domain to its sponsor, nil if it always was with that
// registrar or that is long ago.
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

// withSuccessor returns the domain as it is once the registrar that asked for it has been replaced
// by the one to which its objects are moving.
func (r *Context) withSuccessor(d *registry.Domain) *registry.Domain {
	if d.Transfer.IsPending() && r.Has(registry.LevelRegistrarMove) {
		if move, found := r.tx.RegistrarMove(d.Transfer.Requester); found && move.Concerns(d.TLD) {
			return r.requestInstead(move, d)
		}
	}
	return d
}

// requestInstead puts the successor of a registrar into its request for a domain: the former gets
// back what it had set aside, the latter pays. If the domain is the successor's, the request is
// void.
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

// reserveInstead sets aside for one registrar what another had set aside before.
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
