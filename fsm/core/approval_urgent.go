package core

import (
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// settleUrgent records a second person's decision on an urgent command, which took effect without
// waiting. A refusal ends the proposal only once the command has been undone; until then the
// proposal is disputed. For a hold, the registry can see itself whether it was undone. For work on
// keys and nodes, the second person has to say so.
func (r *Context) settleUrgent(p *registry.Proposal, c *fsmpb.ApprovalDecide) error {
	isInForce, isKnown := r.isHoldInForce(p)
	switch {
	case c.GetApprove():
		r.moveProposal(p, registry.ProposalApproved, registry.CodeOK)
	case isInForce && c.GetUndone():
		return Refuse(registry.CodeStatusProhibits, "proposal", fmt.Sprint(p.Number), "its hold is still in force: lift it first")
	case c.GetUndone(), isKnown && !isInForce:
		r.moveProposal(p, registry.ProposalRefused, registry.CodeOK)
	default:
		r.moveProposal(p, registry.ProposalDisputed, registry.CodeOK)
	}
	return nil
}

// isHoldInForce reports whether the hold that an urgent command has set is still in force. isKnown
// is false for a command that did something else.
func (r *Context) isHoldInForce(p *registry.Proposal) (isInForce, isKnown bool) {
	if p.Method != "" || p.Group != registry.ApproveHold {
		return false, false
	}
	command := r.rules.Proposed(p)
	holds := command.row.Second.isHoldInForce
	return holds != nil && holds(r, p, command), holds != nil
}

// endUndoneProposals ends the disputed urgent proposals whose hold has been lifted. It looks only
// at the oldest unsettled proposals. A later proposal can also be ended by refusing it again.
func (r *Context) endUndoneProposals() {
	read := 0
	r.tx.EachOpenProposal(store.QueueOfUnsettled, 0, func(p *registry.Proposal) bool {
		if p.State == registry.ProposalDisputed {
			if isInForce, isKnown := r.isHoldInForce(p); isKnown && !isInForce {
				p.State = registry.ProposalRefused // counts as refused by the person who disputed it
				r.tx.PutProposal(p)
			}
		}
		read++
		return read < tickLapseLimit
	})
}
