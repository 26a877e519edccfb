package core

import (
	"cadastre/registry"
)

// Staff can give orders as the house registrar. gate_second_person.go applies the two-person rules
// to these orders, and this file keeps staff from getting around the rules.

// requireOtherReviewer keeps staff from approving their own order in manual review while a
// two-person rule covers names. It also refuses the approval if either step used a token that they
// created for a colleague.
func (r *Context) requireOtherReviewer(p *registry.Proposal) error {
	staff := ProposedCommand(p).GetActor().GetStaff()
	if staff == "" || !r.orderNeedsApprovalFor(effectRegistrant|effectHold|When(r.Has(registry.LevelOrdersAtGate), EffectUnlock)) {
		return nil
	}
	creator, err := r.tokenCreator()
	for _, holder := range []string{r.actor.GetId(), creator} {
		if holder != "" && (holder == staff || holder == p.TokenCreator) {
			return Refuse(registry.CodeAuthorization, "proposal", "",
				"a second person must approve this order, because %s gave it or created the token that did", holder)
		}
	}
	return err
}
