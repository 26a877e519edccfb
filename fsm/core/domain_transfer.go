package core

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// pendingDomain returns a domain, of which a transfer may be pending.
func (r *Context) pendingDomain(name string) (*registry.Domain, *registry.TLD, error) {
	domain, found := r.tx.Domain(registry.DomainName(name))
	if !found {
		return nil, nil, Refuse(registry.CodeObjectDoesNotExist, "name", name, "the name is not registered")
	}
	tld, err := r.RequireTLD(domain.TLD)
	return r.WithStoppedTime(domain), tld, err
}

// completeDomainTransfer gives the domain, and the hosts below it, to the registrar that
// asked for it. Its contacts follow the policy of the TLD. The transfer adds to the term and is
// charged; an automatic renewal whose grace period runs is undone and given back to the
// losing registrar. What the losing registrar knew as authorisation information is void, and
// its organisations have no part in the domain any more.
func (r *Context) completeDomainTransfer(tld *registry.TLD, d *registry.Domain, status registry.TransferStatus, at time.Time) *registry.Domain {
	variants := r.VariantsInTransfer(tld, d)
	voided, voidedYears := r.voidAutoRenewals(d, at)
	before := r.undoneTerm(d.ExpiresAt, voided)
	expiresAt := policy.CapTerm(at, d.ExpiresAt, policy.TransferExpiry(d.ExpiresAt, d.Transfer.PeriodYears, voidedYears))
	reserved := r.releaseReserved(d.Transfer)
	row := r.postSale(d, before, store.LedgerRow{
		Kind: store.LedgerTransfer, From: store.RegistrarAccount(d.Transfer.Requester), To: store.AccountRevenue,
		Amount: reserved.Amount, Currency: cmp.Or(reserved.Currency, tld.Policy.Currency), Object: string(d.Name), Years: d.Transfer.PeriodYears, At: r.now,
	})
	own := r.copierForTransfer()
	moved := r.changeSponsor(d, d.Transfer.Requester, at, func(next *registry.Domain) {
		next.Transfer, next.Orgs = ended(d.Transfer, status, at, expiresAt), nil
		next.Pending, next.Statuses = nil, d.Statuses.Without(registry.StatusPendingTransfer)
		r.takeContacts(tld, next, own)
		next.ExpiresAt, next.Graces = before, nil
		r.extendTerm(tld, next, extension{until: expiresAt, years: d.Transfer.PeriodYears, row: row, grace: registry.GraceTransfer, at: at})
	}, r.notifyDomainTransfer)
	r.takeVariantsAlong(tld, moved, variants, own, at)
	return moved
}

// FailDomainTransfer ends a transfer that leaves the domain where it is.
func (r *Context) FailDomainTransfer(d *registry.Domain, status registry.TransferStatus, at time.Time) *registry.Domain {
	if !r.Has(registry.LevelWeekToRenew) {
		return r.failTransfer(d, status, at, r.leaveWeekAtLevel10)
	}
	return r.failTransfer(d, status, at, r.leaveWeekAfterFailure)
}

// cancelForMove ends the transfer of a name that goes to another registrar in the same command. The
// week to renew is then that registrar's.
func (r *Context) cancelForMove(d *registry.Domain) *registry.Domain {
	if !r.Has(registry.LevelWeekToRenew) {
		return r.FailDomainTransfer(d, registry.TransferServerCancelled, r.now)
	}
	return r.failTransfer(d, registry.TransferServerCancelled, r.now, leaveNoWeek)
}

// weekRule gives the new version of a name whose transfer has failed time to renew, and reports
// whether that moves its last day.
type weekRule func(old, next *registry.Domain, at time.Time) (hasMoved bool)

// leaveNoWeek is the weekRule for a name that is being deleted or moved.
func leaveNoWeek(_, _ *registry.Domain, _ time.Time) bool { return false }

// failTransfer is FailDomainTransfer for a caller who chooses the rule.
func (r *Context) failTransfer(d *registry.Domain, status registry.TransferStatus, at time.Time, leaveWeek weekRule) *registry.Domain {
	r.releaseReserved(d.Transfer)
	next := *d
	next.Transfer = ended(d.Transfer, status, at, time.Time{})
	next.Pending, next.Statuses = nil, d.Statuses.Without(registry.StatusPendingTransfer)
	next.ExpiryWaits = false
	switch {
	case d.ExpiryWaits && r.StandsStill(AllPeriods, d): // its registrar cannot renew it even now
		next.ExpiryGraceEndsAt = at.Add(timeToRenew)
	case d.ExpiryWaits:
		next.ExpiryGraceEndsAt = at
	}
	hasMoved := leaveWeek(d, &next, at)
	r.touched(&next.Provenance, at)
	r.putDomain(d, &next)
	r.notifyDomainTransfer(&next)
	r.giveMissedNotice(&next, d.Transfer.RequestedAt)
	if hasMoved {
		r.tellOfLastDay(&next)
	}
	return &next
}

// voidAutoRenewals refunds the automatic renewals whose grace period runs and returns these
// and by how many years they had extended the registration.
func (r *Context) voidAutoRenewals(d *registry.Domain, at time.Time) (voided []registry.Grace, years uint32) {
	voided = slices.DeleteFunc(runningGraces(d.Graces, at), func(g registry.Grace) bool { return g.Kind != registry.GraceAutoRenew })
	if most := int(d.Transfer.PeriodYears); len(voided) > most && r.Has(registry.LevelPausedPeriods) {
		voided = voided[len(voided)-most:] // after a long freeze; the transfer replaces no more years than it adds
	}
	for _, g := range voided {
		r.refundGrace(g)
		years += autoRenewYears
	}
	return voided, years
}

// reserve sets the price of a transfer aside, so that the requester can pay whenever it ends.
func (r *Context) reserve(tld *registry.TLD, d *registry.Domain, years uint32, amount money.Amount, paid *Paid) uint64 {
	return r.Post(store.LedgerRow{
		Kind: store.LedgerReserve, From: store.RegistrarAccount(r.RegistrarID()), To: store.AccountReserved,
		Amount: amount, Currency: tld.Policy.Currency, Object: string(d.Name), Years: years, At: r.now, Request: paid.request(),
	})
}

// releaseReserved gives the price back and returns the row that had set it aside.
func (r *Context) releaseReserved(t *registry.Transfer) store.LedgerRow {
	return r.releaseRow(t.ReservedRow)
}

// releaseRow is releaseReserved for the number of a row.
func (r *Context) releaseRow(number uint64) store.LedgerRow {
	row, found := r.tx.LedgerRow(number)
	if !found {
		return store.LedgerRow{}
	}
	r.Post(store.LedgerRow{
		Kind: store.LedgerRelease, From: row.To, To: row.From, Amount: row.Amount,
		Currency: row.Currency, Object: row.Object, Years: row.Years, Undoes: row.Number, At: r.now,
	})
	return *row
}

// moveSubordinateHosts gives the hosts below a domain to its new sponsor (RFC 5732 section
// 2): all of them, because one left behind would lie below a domain of somebody else.
func (r *Context) moveSubordinateHosts(d *registry.Domain, at time.Time) {
	if r.Has(registry.LevelHostsFollow) {
		r.passSponsorToHosts(d, "")
		return
	}
	r.moveAllHosts(d, at)
}

func (r *Context) notifyDomainTransfer(d *registry.Domain) {
	for _, told := range toldOfEnd(d.Transfer) {
		r.notifyDomain(told, d, registry.PollMessage{Kind: registry.PollTransfer, Transfer: d.Transfer})
	}
}

// domainTransferRequest asks for a domain of another registrar (RFC 5731 section 3.2.4).
func (r *Context) domainTransferRequest(c *fsmpb.DomainTransferRequest) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	registrar, err := r.requireAccredited(tld.Name)
	if err != nil {
		return nil, err
	}
	if err := r.requireNotOwn(&domain.Provenance, "name", c.GetName()); err != nil {
		return nil, err
	}
	if err := r.requireDomainProof(domain, c.GetAuthProof()); err != nil {
		return nil, err
	}
	if err := requireTransferable(domain.Statuses); err != nil {
		return nil, err
	}
	if err := r.requireNotDue(tld, domain); err != nil {
		return nil, err
	}
	if err := r.includeVariants(tld, domain); err != nil {
		return nil, err
	}
	transfer := &registry.Transfer{
		Status: registry.TransferPending, Requester: registrar.ID, RequestedAt: r.now, Losing: domain.Sponsor,
		ActAt: policy.AddDays(r.now, policy.TransferPendingDays(tld)),
	}
	if err := r.setTransferTerm(tld, domain, transfer, c.GetPeriodYears()); err != nil {
		return nil, err
	}
	token, err := r.presentedToken(c.GetAllocationTokenSha256(), tld, domain.Name)
	if err != nil {
		return nil, err
	}
	quote := policy.Price(r.tx, tld, policy.Sale{Operation: registry.OperationTransfer, Domain: domain, Registrar: registrar.ID, Years: transfer.PeriodYears, Token: token, At: r.now})
	prices, price := quote.List, quote.Amount
	if err := r.requirePayment(tld, registrar, &prices, c.GetFee(), price); err != nil {
		return nil, err
	}
	transfer.ReservedRow = r.reserve(tld, domain, transfer.PeriodYears, price, nil)
	r.spendToken(token, domain.Name)
	next := *domain
	next.Transfer = transfer
	next.Statuses = domain.Statuses.With(registry.StatusPendingTransfer)
	if r.needsStaff(tld, registry.NeedTransfer, domain.Registrant) {
		request := &fsmpb.Command{Actor: r.actor, Body: &fsmpb.Command_DomainTransferRequest{DomainTransferRequest: c}}
		if next.Pending, err = r.pend(tld, registry.NeedTransfer, request); err != nil {
			return nil, err
		}
	}
	r.touched(&next.Provenance, r.now)
	r.putDomain(domain, &next)
	r.notifyDomain(domain.Sponsor, &next, registry.PollMessage{Kind: registry.PollTransfer, Transfer: transfer})
	result := transferResult(transfer)
	r.settled(result, tld, price, transfer.PeriodYears)
	return result, nil
}

// setTransferTerm sets the period and the expiry that a transfer leads to. A period that the
// requester names must fit into the longest term allowed; the usual year is cut to fit, so
// that a long registration can be transferred too.
func (r *Context) setTransferTerm(tld *registry.TLD, d *registry.Domain, t *registry.Transfer, requestedYears uint32) error {
	var err error
	if t.PeriodYears, err = policy.TransferPeriodYears(tld, requestedYears); err != nil {
		return err
	}
	var voidedYears uint32
	for _, g := range runningGraces(d.Graces, r.now) {
		if g.Kind == registry.GraceAutoRenew {
			voidedYears += autoRenewYears
		}
	}
	wanted := policy.TransferExpiry(d.ExpiresAt, t.PeriodYears, voidedYears)
	t.ExpiresAt = policy.CapTerm(r.now, d.ExpiresAt, wanted)
	if requestedYears > 0 && !t.ExpiresAt.Equal(wanted) {
		return Refuse(registry.CodeParameterPolicy, "period", "", "the registration would run longer than %d years from now", policy.MaxTermYears)
	}
	return nil
}

// domainTransferApprove lets a domain go to the registrar that asked for it (RFC 5731 section
// 3.2.4).
func (r *Context) domainTransferApprove(c *fsmpb.DomainTransferApprove) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireAnswerable(&domain.Provenance, domain.Transfer, "name", c.GetName()); err != nil {
		return nil, err
	}
	domain = r.withSuccessor(domain)
	if err := requirePending(domain.Transfer, "name", c.GetName()); err != nil {
		return nil, err
	}
	if err := cmp.Or(r.requireReceiver(domain.Transfer.Requester, tld.Name), r.requireVariantsUnlocked(tld, domain)); err != nil {
		return nil, err
	}
	if domain, err = r.sendTransferToReview(tld, domain, true); err != nil {
		return nil, err
	}
	if waitsOnlyForStaff(domain) {
		result := transferResult(domain.Transfer)
		return r.accounted(result, tld, r.balance(tld)), nil
	}
	before := r.balance(tld)
	r.isApproved = domain.Transfer.IsReviewed
	result := transferResult(r.completeDomainTransfer(tld, domain, registry.TransferClientApproved, r.now).Transfer)
	return r.accounted(result, tld, before), nil
}

// domainTransferReject keeps a domain that another registrar asked for (RFC 5731 section 3.2.4).
func (r *Context) domainTransferReject(c *fsmpb.DomainTransferReject) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireAnswerable(&domain.Provenance, domain.Transfer, "name", c.GetName()); err != nil {
		return nil, err
	}
	kept := r.FailDomainTransfer(domain, registry.TransferClientRejected, r.now)
	if r.actor.GetContact() != "" { // whoever asked against the holder's will knows the code
		r.RemoveCodesThatOpen(kept)
	}
	return r.accounted(transferResult(kept.Transfer), tld, r.balance(tld)), nil
}

// domainTransferCancel takes the request for a domain back (RFC 5731 section 3.2.4), and with it
// the price that was set aside.
func (r *Context) domainTransferCancel(c *fsmpb.DomainTransferCancel) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireCancellable(domain.Transfer, "name", c.GetName()); err != nil {
		return nil, err
	}
	reserved, found := r.tx.LedgerRow(domain.Transfer.ReservedRow)
	result := transferResult(r.FailDomainTransfer(domain, registry.TransferClientCancelled, r.now).Transfer)
	if found {
		r.settled(result, tld, reserved.Amount.Neg(), 0)
	}
	return result, nil
}
