package core

import (
	"cmp"
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// approvalDecide approves or refuses a proposal. Anybody who may send the proposed command may
// decide on it, except the author, who may only withdraw a proposal that has not been carried out.
// Approving a proposal that can no longer be carried out is not an error: it ends the proposal, and
// the result says how it ended (see DecisionError).
func (r *Context) approvalDecide(c *fsmpb.ApprovalDecide) (*fsmpb.Result, error) {
	if r.tx.FeatureLevel() < registry.LevelProposalLife {
		return r.approvalDecideAtLevel5(c)
	}
	p, found := r.tx.Proposal(c.GetNumber())
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "proposal", fmt.Sprint(c.GetNumber()), "there is no such proposal; see: cadastre approval list")
	}
	if err := r.requireDecidable(p, c); err != nil {
		return nil, err
	}
	result := OK()
	err := error(nil)
	switch {
	case p.Group == registry.ApproveRegistration:
		err = r.reviewRegistration(p, c.GetApprove())
	case p.IsUnsettled():
		result.Confirmed, err = c.GetApprove(), r.settleUrgent(p, c)
	case c.GetApprove():
		result = r.approveProposal(p)
	default:
		r.moveProposal(p, registry.ProposalRefused, registry.CodeOK)
	}
	if err != nil {
		return nil, err
	}
	if now, found := r.tx.Proposal(p.Number); found {
		result.ProposalState = uint32(now.State)
		result.ProposalCode = uint32(now.Code)
	}
	result.Proposal = p.Number
	return result, nil
}

// requireDecidable refuses a decision that the actor may not make, or that comes too late.
func (r *Context) requireDecidable(p *registry.Proposal, c *fsmpb.ApprovalDecide) error {
	tx, number, isAuthor := &r.tx.ReadTx, fmt.Sprint(p.Number), IsAuthor(p, r.actor.GetId())
	if !isAuthor {
		if err := r.rules.requireRoleToDecide(tx, r.actor.GetId(), p); err != nil {
			return err
		}
	}
	switch {
	case p.State == registry.ProposalApproved, p.State == registry.ProposalRefused:
		return Refuse(registry.CodeStatusProhibits, "proposal", number, "%s has already decided on this proposal", p.DecidedBy)
	case !p.IsOpen():
		return Refuse(registry.CodeStatusProhibits, "proposal", number, "it ended at %s (%s), and nothing was done", p.DecidedAt.Format(time.RFC3339), p.State)
	case isAuthor && (c.GetApprove() || p.IsUnsettled()):
		return Refuse(registry.CodeAuthorization, "proposal", number, "a second person must decide, because the proposal's author is %s", p.Author)
	case IsExecuting(tx, p):
		return Refuse(registry.CodeStatusProhibits, "proposal", number, "%s has approved the proposal, and it is running", p.DecidedBy)
	case HasLapsed(tx, p):
		return Refuse(registry.CodeStatusProhibits, "proposal", number, "the proposal expired at %s: send the command again", LapsesAt(tx, p).Format(time.RFC3339))
	case c.GetUndone() && (c.GetApprove() || !p.IsUnsettled()):
		return Refuse(registry.CodeParameterPolicy, "undone", "", "--undone applies only when an urgent command is refused")
	case c.GetApprove() && p.Group != registry.ApproveRegistration:
		return cmp.Or(r.requireOtherHolder(p), requireTurnOfPart(tx, p))
	}
	return nil
}

// requireRoleToDecide refuses an operator who could not have made the proposal.
func (rules *Rules) requireRoleToDecide(tx *store.ReadTx, operator string, p *registry.Proposal) error {
	if p.Method != "" {
		person, found := tx.StaffPerson(operator)
		switch {
		case found && !person.Has(p.Group.Role()):
			return Refuse(registry.CodeAuthorization, "role", p.Group.Role().String(), "this needs the role %s, which %s does not have", p.Group.Role(), operator)
		case found && len(person.TLDs) > 0: // calls are about the whole cluster
			return Refuse(registry.CodeAuthorization, "role", p.Group.Role().String(),
				"the roles of %s are for %s only, but this command affects more than that", operator, joinTLDs(person.TLDs))
		}
		return nil
	}
	command := rules.Proposed(p)
	if p.Group == registry.ApproveRegistration {
		return requireRoleOf(tx, operator, command, ForSupport)
	}
	if invitesStaff(command.GetPersonSet()) && operator != p.Author && mayApproveInvitation(tx, operator) {
		return nil
	}
	return requireRoleOf(tx, operator, command, command.row.From)
}

// mayStillDecide reports whether the earlier consent of an operator to the proposal still counts.
func (r *Context) mayStillDecide(operator string, p *registry.Proposal) bool {
	return !r.tx.IsRevokedAfter(operator, p.At) && r.rules.requireRoleToDecide(&r.tx.ReadTx, operator, p) == nil
}

// reviewRegistration records one staff member's decision in the manual review of a registrar's
// change, and ends the proposal if this settles the review.
func (r *Context) reviewRegistration(p *registry.Proposal, approve bool) error {
	isDecided, err := r.decideRegistration(p, approve)
	switch {
	case err != nil || !isDecided:
	case approve:
		r.endProposal(p.Number, registry.ProposalApproved, registry.CodeOK)
	default:
		r.endProposal(p.Number, registry.ProposalRefused, registry.CodeOK)
	}
	return err
}

// approveProposal checks a staff proposal again and applies its command. A proposed call is only
// marked as running, and the approver's node then makes the call. If the proposal cannot be carried
// out, the result has the reason but still the code OK.
func (r *Context) approveProposal(p *registry.Proposal) *fsmpb.Result {
	state := registry.ProposalVoid
	err := r.requireStillValid(p)
	if err == nil && p.Method != "" {
		r.moveProposal(p, registry.ProposalRunning, registry.CodeOK)
		return OK()
	}
	if err == nil {
		var result *fsmpb.Result
		if result, err = r.applyProposed(p); err == nil {
			r.moveProposal(p, registry.ProposalApproved, registry.CodeOK)
			return result
		}
		r.Drop()
		state = registry.ProposalFailed
	}
	result := Refusal(err)
	r.moveProposal(p, state, registry.Code(result.GetCode()))
	result.Code = uint32(registry.CodeOK)
	return result
}

// requireStillValid refuses a staff proposal if its author has lost the right to make it or its
// object has changed.
func (r *Context) requireStillValid(p *registry.Proposal) error {
	switch tx := &r.tx.ReadTx; {
	case r.tx.IsRevokedAfter(p.Author, p.At):
		return Refuse(registry.CodeAuthentication, "author", p.Author, "a certificate of its author has been revoked since")
	case r.rules.IsOutdated(tx, p):
		return cmp.Or(RequireUnchanged(tx, p.Bindings),
			Refuse(registry.CodeConflict, "proposal", fmt.Sprint(p.Number), "the object has changed since the proposal was made: review it and send the command again"))
	default:
		return r.rules.requireRoleToDecide(tx, p.Author, p)
	}
}

// applyProposed runs the proposed command with its author as the actor.
func (r *Context) applyProposed(p *registry.Proposal) (*fsmpb.Result, error) {
	command := r.rules.Proposed(p)
	cause := r.tx.Cause()
	defer r.tx.SetCause(cause)
	cause.Approver = r.actor.GetId()
	cause.Actor = p.Author
	cause.Reason = p.Reason
	causeVerb(&cause, command, r.tx.FeatureLevel())
	cause.Case, cause.SecretCase = casesOfCause(&r.tx.ReadTx, command)
	r.tx.SetCause(cause)
	approver := r.actor
	reason := r.reason
	defer func() {
		r.actor = approver
		r.reason = reason
		r.behalf = ""
		r.isApproved = false
		r.proposedOn = time.Time{}
	}()
	r.actor = command.GetActor()
	r.reason = command.GetReason()
	r.proposedOn = p.Day
	r.isApproved = r.tx.FeatureLevel() >= registry.LevelProposalLife
	// the author must still have the rights when the command takes effect
	if err := r.admit(command, command.row.From); err != nil {
		return nil, err
	}
	return r.run(command)
}
