package core

import (
	"bytes"
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// This file ends a registrar's request that has waited for staff. The request is checked again when
// it takes effect, and its proposal records the outcome.

// decideRegistration records one staff member's vote on a registrar's change. The change is made
// once enough staff have approved it, and is refused at the first refusal. isDecided is false while
// more approvals are needed.
func (r *Context) decideRegistration(p *registry.Proposal, approve bool) (isDecided bool, err error) {
	d, found := r.tx.Domain(registry.DomainName(r.rules.Proposed(p).Target()))
	if !found || d.Pending == nil || d.Pending.Proposal != p.Number {
		r.endProposal(p.Number, registry.ProposalVoid, registry.CodeObjectDoesNotExist)
		return true, nil
	}
	tld, err := r.RequireTLD(d.TLD)
	if err != nil {
		return false, err
	}
	if tld.IsFollowing() {
		return false, ErrMirror(tld.Name)
	}
	d = r.WithStoppedTime(d)
	if !approve {
		r.refuseRequest(tld, d, registry.ProposalRefused, registry.CodeOK)
		return true, nil
	}
	if slices.Contains(d.Pending.ApprovedBy, r.actor.GetId()) {
		return false, Refuse(registry.CodeStatusProhibits, "proposal", "", "you have already approved this: a second person must approve it too")
	}
	if err := r.requireOtherReviewer(p); err != nil {
		return false, err
	}
	if err := r.requireOwnToken(); err != nil && tld.Policy.Approval.People > 1 {
		return false, err
	}
	voices := slices.Clone(d.Pending.ApprovedBy)
	if r.Has(registry.LevelRequestLife) {
		if r.tx.IsFrozen(d.TLD) {
			return false, Refuse(registry.CodeStatusProhibits, "tld", string(d.TLD),
				"the TLD is frozen: approve the request afterwards, its time does not run meanwhile")
		}
		if IsUngranted(d) && d.IsLockInForce() {
			return false, Refuse(registry.CodeStatusProhibits, "name", string(d.Name), "the registry has locked the name: lift the lock first, or refuse the request")
		}
		voices = slices.DeleteFunc(voices, func(name string) bool { return !r.mayStillDecide(name, p) })
	}
	voices = append(voices, r.actor.GetId())
	if uint32(len(voices)) >= max(1, tld.Policy.Approval.People) {
		r.grantRequest(tld, d, p)
		return true, nil
	}
	pending := *d.Pending
	pending.ApprovedBy = voices
	next := *d
	next.Pending = &pending
	r.putDomain(d, &next)
	return false, nil
}

// grantRequest does what the registrar asked for, in its name, or ends the request if that has
// become impossible.
func (r *Context) grantRequest(tld *registry.TLD, d *registry.Domain, p *registry.Proposal) {
	end := r.As(byRegistrar)
	r.behalf = d.Sponsor
	r.isApproved = true
	err := cmp.Or(r.requireStillEntitled(d, r.rules.Proposed(p)), r.requireAsRequested(tld, d, p))
	if err == nil {
		switch d.Pending.Need {
		case registry.NeedCreate:
			r.grantCreate(tld, d)
		case registry.NeedTransfer:
			err = r.grantTransfer(tld, d)
		default:
			err = r.grantUpdate(tld, d, ProposedCommand(p).GetActor())
		}
	}
	r.behalf = ""
	r.isApproved = false
	end()
	if err != nil {
		r.refuseRequest(tld, d, registry.ProposalFailed, registry.Code(Refusal(err).GetCode()))
	}
}

// requireStillEntitled refuses a request whose registrar, or the person who sent it, could not send
// it now. grantTransfer checks the receiver of a transfer.
func (r *Context) requireStillEntitled(d *registry.Domain, request Command) error {
	if !r.Has(registry.LevelRequestLife) {
		return nil
	}
	if actor := request.GetActor(); actor.GetPerson() != "" {
		if person, found := r.tx.Person(registry.RegistrarID(actor.GetId()), actor.GetPerson()); !found || !keepsNames(person) {
			return Refuse(registry.CodeAuthorization, "person", actor.GetPerson(), "the person who asked for it may not change names any more")
		}
	}
	if actor := request.GetActor(); !agentOf(actor).IsZero() {
		if err := r.requireAgent(actor, request); err != nil {
			return err
		}
	}
	switch {
	case d.Phase != registry.PhaseNone:
		return Refuse(registry.CodeStatusProhibits, "status", string(registry.StatusPendingDelete), "the name is being deleted")
	case len(d.Pending.Links) > 0 && !bytes.Equal(d.Pending.Links, r.digestOfLinks(request)):
		return Refuse(registry.CodeConflict, "name", string(d.Name), "the registrant or a name server that the request names has changed since")
	case d.Pending.Need == registry.NeedCreate:
		return cmp.Or(r.requireReceiver(d.Sponsor, d.TLD), r.requireStillEligible(d))
	case d.Pending.Need == registry.NeedTransfer:
		return nil
	case request.GetActor().GetId() != string(d.Sponsor):
		return Refuse(registry.CodeAuthorization, "name", string(d.Name), "the name now belongs to another registrar")
	default:
		return r.requireActiveRegistrar(fromRegistrar)
	}
}

// requireAsRequested refuses a request whose objects have changed, and a registration that its
// registrar could not ask for now. An update is checked again by grantUpdate. A request that was
// imported, or made below registry.LevelBindings, has no bindings.
func (r *Context) requireAsRequested(tld *registry.TLD, d *registry.Domain, p *registry.Proposal) error {
	if err := RequireUnchanged(&r.tx.ReadTx, p.Bindings); err != nil || len(p.Bindings) == 0 || d.Pending.Need != registry.NeedCreate {
		return err
	}
	return r.requireStillAllowed(tld, d.Sponsor, ProposedCommand(p).GetDomainCreate(), d.Pending.Years)
}

func (r *Context) grantCreate(tld *registry.TLD, d *registry.Domain) {
	r.endProposal(d.Pending.Proposal, registry.ProposalApproved, registry.CodeOK)
	reserved := r.releaseRow(d.Pending.ReservedRow)
	next := *d
	next.Pending, next.Statuses = nil, d.Statuses.Without(registry.StatusPendingCreate)
	next.CreatedAt, next.ExpiresAt = r.now, policy.AddYears(r.now, d.Pending.Years)
	row := r.postSale(d, r.now, store.LedgerRow{
		Kind: store.LedgerCreate, From: store.RegistrarAccount(d.Sponsor), To: store.AccountRevenue, Request: reserved.Request,
		Amount:   reserved.Amount.Minus(money.Of(d.Pending.DropFeeMinor)),
		Currency: cmp.Or(reserved.Currency, tld.Policy.Currency), Object: string(d.Name), Years: d.Pending.Years, At: r.now,
	})
	next.Graces = []registry.Grace{{Kind: registry.GraceAdd, EndsAt: policy.AddDays(r.now, tld.Policy.AddGraceDays), ChargeRow: row}}
	var paid *Paid
	if reserved.Request != "" {
		paid = &Paid{Reference: reserved.Request}
	}
	r.chargeDropFee(tld, &next, money.Of(d.Pending.DropFeeMinor), paid)
	if paid != nil {
		next.Graces = nil
	}
	r.countAdd(&next)
	r.queueLordn(&next, d.CreatedAt)
	r.setDelegation(d, &next)
	r.adoptHosts(&next)
	r.tellDecision(d, true)
}

// grantTransfer lets a reviewed transfer continue. It sends no message about the decision, because
// transfers have messages of their own.
func (r *Context) grantTransfer(tld *registry.TLD, d *registry.Domain) error {
	if !d.Transfer.IsPending() {
		return Refuse(registry.CodeNotPendingTransfer, "name", string(d.Name), "no transfer of the name is pending")
	}
	if r.Has(registry.LevelRequestLife) {
		receiver := d.Transfer.Requester
		if move, found := r.tx.RegistrarMove(receiver); found && move.Concerns(d.TLD) {
			receiver = move.To
		}
		if receiver == d.Sponsor {
			return Refuse(registry.CodeNotTransferable, "clID", string(receiver), "the domain already belongs to this registrar")
		}
		if err := cmp.Or(r.requireReceiver(receiver, d.TLD), r.requireVariantsUnlocked(tld, d)); err != nil {
			return err
		}
		d = r.withSuccessor(d)
	}
	r.endProposal(d.Pending.Proposal, registry.ProposalApproved, registry.CodeOK)
	next := *d
	next.Pending = nil
	if r.Has(registry.LevelRequestLife) {
		transfer := *d.Transfer
		transfer.IsReviewed, next.Transfer = true, &transfer
	}
	r.putDomain(d, &next)
	if d.Pending.IsDue {
		r.completeDomainTransfer(tld, &next, registry.TransferServerApproved, r.now)
	}
	return nil
}

// grantUpdate does an update as if its registrar sent it now.
func (r *Context) grantUpdate(tld *registry.TLD, d *registry.Domain, sender *fsmpb.Actor) error {
	if len(d.Pending.Update) == 0 {
		return Refuse(registry.CodeParameterMissing, "name", string(d.Name),
			"the request was imported without its details: refuse it, so that the registrar can send it again")
	}
	update := pendingUpdate(d)
	next, err := r.updatedDomain(tld, withoutRequest(d), update)
	if err != nil {
		return err
	}
	if update.AuthInfo != nil {
		next.AuthInfo.MadeBy = r.codeFrom(sender, update.GetAuthInfo()).MadeBy
	}
	r.endProposal(d.Pending.Proposal, registry.ProposalApproved, registry.CodeOK)
	r.putUpdate(d, next)
	r.tellDecision(d, true)
	return nil
}

// pendingUpdate returns the update of a domain that waits for staff.
func pendingUpdate(d *registry.Domain) *fsmpb.DomainUpdate {
	update := &fsmpb.DomainUpdate{}
	if err := proto.Unmarshal(d.Pending.Update, update); err != nil {
		panic(&store.Fault{Op: "read a pending update", Err: err})
	}
	return update
}

func withoutRequest(d *registry.Domain) *registry.Domain {
	next := *d
	next.Pending, next.Statuses = nil, d.Statuses.Without(registry.StatusPendingUpdate)
	return &next
}

// refuseRequest ends a request without doing it. A name that was asked for is free again.
func (r *Context) refuseRequest(tld *registry.TLD, d *registry.Domain, state registry.ProposalState, code registry.Code) {
	isCreate := d.Pending.Need == registry.NeedCreate
	d = r.closeRequest(d, state, code)
	switch {
	case !isCreate:
	case r.Has(registry.LevelRequestLife):
		r.endName(tld, d, ending{at: r.now})
	default:
		r.putDomain(d, nil)
	}
}

// closeRequest records how a request ended, releases the money that was reserved for it, and tells
// its registrar. It returns the domain without the request.
func (r *Context) closeRequest(d *registry.Domain, state registry.ProposalState, code registry.Code) *registry.Domain {
	r.endProposal(d.Pending.Proposal, state, code)
	if d.Pending.Need == registry.NeedTransfer {
		return r.FailDomainTransfer(d, registry.TransferServerCancelled, r.now)
	}
	r.releaseRow(d.Pending.ReservedRow)
	r.postponeRelease(d)
	next := withoutRequest(d)
	r.putDomain(d, next)
	r.tellDecision(d, false)
	return next
}

// voidUpdate ends a domain's waiting update, if it has one, because another change of the domain
// overrides it. It returns the resulting domain.
func (r *Context) voidUpdate(d *registry.Domain) *registry.Domain {
	if !d.Pending.IsUpdate() || !r.Has(registry.LevelRequestLife) {
		return d
	}
	return r.closeRequest(d, registry.ProposalVoid, registry.CodeConflict)
}

// endsUngranted is called when a domain is to go to another registrar. If the domain's registration
// still waits for review, it ends the registration, because that registrar never asked for it. It
// reports whether it did so.
func (r *Context) endsUngranted(tld *registry.TLD, d *registry.Domain) bool {
	if !IsUngranted(d) || !r.Has(registry.LevelRequestLife) {
		return false
	}
	r.endName(tld, d, ending{at: r.now})
	return true
}

func (r *Context) tellDecision(d *registry.Domain, isGranted bool) {
	r.notifyDomain(d.Sponsor, d, registry.PollMessage{Kind: registry.PollDecision, Action: d.Pending.Action, ActAt: r.now, IsRefused: !isGranted})
	r.reviewEnded(d, isGranted)
}
