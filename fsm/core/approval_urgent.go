package core

import (
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// settleUrgent takes a second person's decision on what was done at once. A refusal ends the
// proposal only once that is undone. The registry sees so itself for a hold; for work on keys and
// nodes the second person says so.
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

// isHoldInForce reports whether the hold that an urgent command has set still is. isKnown is false
// for a command that did something else.
func (r *Context) isHoldInForce(p *registry.Proposal) (isInForce, isKnown bool) {
	if p.Method != "" || p.Group != registry.ApproveHold {
		return false, false
	}
	command := r.rules.Proposed(p)
	holds := command.row.Second.isHoldInForce
	return holds != nil && holds(r, p, command), holds != nil
}

// endUndoneProposals ends the refused holds that have been lifted. It looks at the oldest unsettled
// proposals only; a later one also ends when it is refused again.
func (r *Context) endUndoneProposals() {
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
