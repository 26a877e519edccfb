package fsm

import (
	"fmt"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// settleUrgent takes a second person's decision on what was done at once. A refusal ends the
// proposal only once that is undone. The registry sees so itself for a hold; for work on keys and
// nodes the second person says so.
func (r *applier) settleUrgent(p *registry.Proposal, c *fsmpb.ApprovalDecide) error {
	isInForce, isKnown := r.isHoldInForce(p)
	switch {
	case c.GetApprove():
		r.moveProposal(p, registry.ProposalApproved, registry.CodeOK)
	case isInForce && c.GetUndone():
		return refuse(registry.CodeStatusProhibits, "proposal", fmt.Sprint(p.Number), "its hold is still in force: lift it first")
	case c.GetUndone(), isKnown && !isInForce:
		r.moveProposal(p, registry.ProposalRefused, registry.CodeOK)
	default:
		r.moveProposal(p, registry.ProposalDisputed, registry.CodeOK)
	}
	return nil
}

// isHoldInForce reports whether the hold that an urgent command has set still is. isKnown is false
// for a command that did something else.
func (r *applier) isHoldInForce(p *registry.Proposal) (isInForce, isKnown bool) {
	if p.Method != "" || p.Group != registry.ApproveHold {
		return false, false
	}
	switch c := proposedCommand(p).GetBody().(type) {
	case *fsmpb.Command_DomainServerUpdate:
		d, found := r.tx.Domain(registry.DomainName(c.DomainServerUpdate.GetName()))
		return found && Concerns(p, d.ROID) && d.OwnStatuses().Has(registry.StatusServerHold), true
	case *fsmpb.Command_ContactVerificationRequest, *fsmpb.Command_ContactVerify:
		contact, found := r.tx.Contact(registry.ContactID(commandSubject(proposedCommand(p))))
		return found && Concerns(p, contact.ROID) && slices.ContainsFunc(contact.Checks, registry.ContactCheck.IsOpen), true
	case *fsmpb.Command_CaseAct:
		file, found := r.tx.CaseFile(c.CaseAct.GetId())
		return found && file.ClosedAt.IsZero() && (c.CaseAct.GetHold() && file.Holds || c.CaseAct.GetRedirect() != nil && file.Redirect != nil), true
	case *fsmpb.Command_CaseOpen:
		file, found := r.tx.CaseFile(c.CaseOpen.GetId())
		isInCase := func(name string) bool { return r.tx.HasCaseName(file.ID, registry.DomainName(name)) }
		return found && file.ClosedAt.IsZero() && (file.Holds || file.Redirect != nil) && slices.ContainsFunc(c.CaseOpen.GetNames(), isInCase), true
	}
	return false, false
}

// endUndoneProposals ends the refused holds that have been lifted. It looks at the oldest unsettled
// proposals only; a later one also ends when it is refused again.
func (r *applier) endUndoneProposals() {
	read := 0
	r.tx.EachOpenProposal(store.QueueOfUnsettled, 0, func(p *registry.Proposal) bool {
		if p.State == registry.ProposalDisputed {
			if isInForce, isKnown := r.isHoldInForce(p); isKnown && !isInForce {
				p.State = registry.ProposalRefused // by whoever disputed it
				r.tx.PutProposal(p)
			}
		}
		read++
		return read < tickLapseLimit
	})
}
