package core

import (
	"cadastre/registry"
)

// Staff can act as a registrar. gate_second_person.go applies the two-person rules to their orders,
// and this file closes the ways around that.

// requireOtherReviewer keeps staff from passing their own order while a two-person rule covers names,
// also with a token that they created for a colleague.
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
