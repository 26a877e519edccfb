package core

import (
	"cmp"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// If a TLD's policy asks for manual review, registrars' changes wait for the staff of the registry.
// The EPP result code is 1001, the domain's status says what is pending, and the outcome arrives as
// a poll message (RFC 5731 section 3.3).

// defaultStaffDays is how long a change waits before it is refused.
const defaultStaffDays = 14

// needsStaff reports whether a change of the kind need must wait for manual review. The policy may
// exempt a registrant whose identity has been verified. A restore that has dropped sales and could not
// list them exempts no registration, because any name may have been sold in the lost time.
func (r *Context) needsStaff(tld *registry.TLD, need registry.StaffNeed, registrant registry.ContactID) bool {
	if r.isApproved {
		return false
	}
	if need == registry.NeedCreate {
		if hold, _ := r.tx.PeriodHold(); hold.ReviewsRegistrations {
			return true
		}
	}
	rules := &tld.Policy.Approval
	if !rules.Needs(need) {
		return false
	}
	if !rules.VerifiedPasses {
		return true
	}
	contact, found := r.tx.Contact(registrant)
	return !found || !contact.Verified.Until.After(r.now)
}

// pend adds a proposal for a registrar's command, so that staff find it, and returns the
// PendingAction to store in the domain.
func (r *Context) pend(tld *registry.TLD, need registry.StaffNeed, command *fsmpb.Command) (*registry.PendingAction, error) {
	p := &registry.Proposal{
		Group: registry.ApproveRegistration, State: registry.ProposalWaits, Author: string(r.RegistrarID()), At: r.tx.LeaderNow(), Command: Marshal(command),
	}
	if r.actor.GetStaff() != "" {
		var err error
		if p.TokenCreator, err = r.tokenCreator(); err != nil {
			return nil, err
		}
	}
	p.Bindings = r.Bind(command)
	if err := r.addProposal(p); err != nil {
		return nil, err
	}
	at := r.tx.At()
	pending := &registry.PendingAction{
		Need: need, Proposal: p.Number, EndsAt: policy.AddDays(r.now, cmp.Or(tld.Policy.Approval.Days, defaultStaffDays)),
		Action: registry.Action{CLTRID: r.clTRID, Term: at.Term, Index: at.Index, InEntry: at.InEntry},
	}
	if !r.Has(registry.LevelBindings) {
		pending.Links = r.digestOfLinks(r.rules.Lookup(command))
	}
	return pending, nil
}

// staffNeedOf returns the kind of manual review that an update needs, or 0 for none. An update also
// waits if the registrar is over its change limit, or if it is an order that needs a second person.
func (r *Context) staffNeedOf(tld *registry.TLD, old, next *registry.Domain, setsAuthInfo bool) registry.StaffNeed {
	if !r.Has(registry.LevelGate) {
		return r.staffNeedOfCommand(tld, old, next, setsAuthInfo)
	}
	c := &domainChange{old: old, next: next}
	reached := c.reach(r, c.effects())
	found := r.reviewOf(&reached)
	if found.need == 0 && (found.isOverLimit || r.orderNeedsSecondPerson(&domainChange{old: old, next: r.withComingDeadline(tld, old, next)})) {
		return registry.NeedDelegation
	}
	return found.need
}

// createPending registers a name as pendingCreate, and reserves its price until staff have decided.
func (r *Context) createPending(o *offer, c *fsmpb.DomainCreate) (*fsmpb.Result, error) {
	pending, err := r.pend(o.tld, registry.NeedCreate, &fsmpb.Command{Actor: r.actor, Body: &fsmpb.Command_DomainCreate{DomainCreate: c}})
	if err != nil {
		return nil, err
	}
	pending.Years, pending.DropFeeMinor, pending.ReservedRow = o.years, o.dropFee.Minor(), r.reserve(o.tld, o.domain, o.years, o.price.Plus(o.dropFee), o.paid)
	pending.OpensReserved = r.Has(registry.LevelLabelsAtGrant) && o.token != nil && o.token.UnlocksReserved
	o.domain.Pending = pending
	o.domain.Statuses = o.domain.Statuses.With(registry.StatusPendingCreate)
	r.spendToken(o.token, o.domain.Name)
	r.putDomain(nil, o.domain)
	result := r.createdResult(o.domain.ROID)
	result.Code, result.ExpiresAtMs, result.IdnTable = uint32(registry.CodeOKPending), o.domain.ExpiresAt.UnixMilli(), o.domain.IDN.Table
	result.DropFeeMinor = o.dropFee.Minor()
	result.IsGift = r.isGift(o.tld, o.domain, o.paid)
	r.settled(result, o.tld, o.price.Plus(o.dropFee), o.years)
	return result, nil
}

// updatePending stores a valid update in the domain until staff have decided on it.
func (r *Context) updatePending(old *registry.Domain, tld *registry.TLD, c *fsmpb.DomainUpdate, need registry.StaffNeed) (*fsmpb.Result, error) {
	if old.Pending != nil {
		return nil, Refuse(registry.CodeStatusProhibits, "status", string(registry.StatusPendingUpdate), "another change of this name is waiting for manual review")
	}
	pending, err := r.pend(tld, need, &fsmpb.Command{Actor: r.actor, Body: &fsmpb.Command_DomainUpdate{DomainUpdate: c}})
	if err != nil {
		return nil, err
	}
	pending.Update = Marshal(c)
	r.keepRequestedContacts(old, c)
	next := *old
	next.Pending, next.Statuses = pending, old.Statuses.With(registry.StatusPendingUpdate)
	r.putDomain(old, &next)
	result := OK()
	result.Code = uint32(registry.CodeOKPending)
	return r.accounted(result, tld, r.balance(tld)), nil
}

// transferNeedsStaff reports whether staff have to approve a transfer that is about to complete.
// The policy may have begun to require that since the transfer was requested, or the sponsor may be
// over its change limit.
func (r *Context) transferNeedsStaff(tld *registry.TLD, d *registry.Domain) bool {
	if !r.Has(registry.LevelGate) {
		return r.Has(registry.LevelRoles) && r.exceedsChangeLimit(d.Sponsor)
	}
	names := 1 + len(r.VariantsInTransfer(tld, d))
	return !d.Transfer.IsReviewed && (r.needsStaff(tld, registry.NeedTransfer, d.Registrant) || r.exceedsLimit(d.Sponsor, r.changeLimit(d.Sponsor), names))
}

// sendTransferToReview makes a transfer that could otherwise be completed wait for staff, and
// returns the resulting domain. It does so if the transfer is already under review, or if counts is
// set and transferNeedsStaff says so.
func (r *Context) sendTransferToReview(tld *registry.TLD, d *registry.Domain, counts bool) (*registry.Domain, error) {
	pending := d.Pending
	if pending == nil && counts && r.transferNeedsStaff(tld, d) {
		actor := r.actor
		if r.party == ByRegistry {
			actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(d.Sponsor)}
		}
		approve := &fsmpb.DomainTransferApprove{Name: string(d.Name)}
		var err error
		r.behalf = d.Sponsor
		pending, err = r.pend(tld, registry.NeedTransfer, &fsmpb.Command{Actor: actor, Body: &fsmpb.Command_DomainTransferApprove{DomainTransferApprove: approve}})
		r.behalf = ""
		if err != nil {
			return d, err
		}
	}
	if pending == nil || pending.Need != registry.NeedTransfer {
		return d, nil
	}
	next := *d
	due := *pending
	due.IsDue, next.Pending = true, &due
	old := d
	if r.Has(registry.LevelRequestLife) { // the losing registrar's time no longer decides anything
		transfer := *d.Transfer
		transfer.ActAt, next.Transfer = due.EndsAt, &transfer
	} else {
		old = withPending(d, pending)
	}
	r.putDomain(old, &next)
	return &next, nil
}

// waitsOnlyForStaff reports whether nothing but the consent of staff is missing for a transfer.
func waitsOnlyForStaff(d *registry.Domain) bool { return d.Pending != nil && d.Pending.IsDue }

// extendReview extends the review of a registration that staff cannot approve while it is locked.
// It moves the expiry too, because the term begins only with the approval.
func (r *Context) extendReview(d *registry.Domain) {
	next := *d
	pending := *d.Pending
	pending.EndsAt = policy.AddDays(r.now, defaultStaffDays)
	next.Pending, next.ExpiresAt = &pending, policy.AddYears(r.now, pending.Years)
	r.putDomain(d, &next)
}

// keepRequestedContacts records a use of the contacts that a waiting update names, which restarts
// the period for which they are kept.
func (r *Context) keepRequestedContacts(d *registry.Domain, c *fsmpb.DomainUpdate) {
	var ids []registry.ContactID
	if c.GetRegistrant() != "" {
		ids = append(ids, registry.ContactID(c.GetRegistrant()))
	}
	for _, link := range c.GetAddContacts() {
		ids = append(ids, registry.ContactID(link.GetId()))
	}
	r.tx.NoteRequestedUse(d, ids)
}
