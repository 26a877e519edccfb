package fsm

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// The two-person rules also hold where staff act as a registrar. An update of a name that they order
// for the house registrar waits like one under manual review, and what cannot wait is refused.

// controlEffects take a name from its holder, or let somebody else do so.
const controlEffects = effectEnd | effectDelegation | effectDS | effectRegistrant | effectTransferCode

// orderNeedsSecondPerson reports whether the change is staff's order, and comes under a rule.
// Contacts and their addresses count, because they open the site for registrants.
func (r *applier) orderNeedsSecondPerson(c change) bool {
	if r.actor.GetStaff() == "" || r.isApproved {
		return false
	}
	rules, e := r.tx.ApprovalRules(), c.effects()
	asksNames := rules.Asks(registry.ApproveNames)
	switch c := c.(type) {
	case *domainChange:
		if c.old == nil || isUngranted(c.old) || e.has(effectSponsor) { // a transfer has the holder's code
			return false
		}
		return rules.Asks(registry.ApproveHold) && e.has(effectHold) ||
			asksNames && (e.has(controlEffects) || !slices.Equal(c.old.Contacts, c.next.Contacts))
	case *hostChange:
		return asksNames && e.has(controlEffects) && r.hasUser(registry.ObjectLink{Kind: registry.KindHost, ID: string(c.old.Name)})
	case *contactChange:
		return asksNames && e != 0 && (e.has(controlEffects) || c.old.AddressKey() != c.next.AddressKey()) && r.hasUser(contactLink(c.old))
	}
	return false
}

func (r *applier) hasUser(link registry.ObjectLink) (found bool) {
	r.tx.EachUser(link, func(registry.DomainName) bool {
		found = true
		return false
	})
	return found
}

// requireNoSecondPerson refuses an order that would need a second person and cannot wait.
func (r *applier) requireNoSecondPerson(c change) error {
	if !r.orderNeedsSecondPerson(c) {
		return nil
	}
	instead := "create another host or contact, and update the names"
	if _, isDomain := c.(*domainChange); isDomain {
		instead = "decide it as the registry, for example with: cadastre domain delete"
	}
	return refuse(registry.CodeStatusProhibits, "name", "", "this takes a second person, and such an order cannot wait for one: %s", instead)
}

// requireOtherReviewer keeps staff from passing their own order while a two-person rule covers names,
// also with a token that they created for a colleague.
func (r *applier) requireOtherReviewer(p *registry.Proposal) error {
	staff, rules := proposedCommand(p).GetActor().GetStaff(), r.tx.ApprovalRules()
	if staff == "" || !rules.Asks(registry.ApproveNames) && !rules.Asks(registry.ApproveHold) {
		return nil
	}
	creator, err := r.tokenCreator()
	for _, holder := range []string{r.actor.GetId(), creator} {
		if holder != "" && (holder == staff || holder == p.TokenCreator) {
			return refuse(registry.CodeAuthorization, "proposal", "", "a second person must approve this order, because %s gave it or created the token that did", holder)
		}
	}
	return err
}

// accessGroups returns the rules for a command that lets its sender act as a registrar: as the house
// registrar's staff, or with a certificate that needs no CA.
func accessGroups(command *fsmpb.Command) []registry.ApprovalGroup {
	create, update := command.GetRegistrarCreate(), command.GetRegistrarUpdate()
	if update.GetHouse() || len(create.GetOwnCertificates())+len(update.GetAddOwnCertificates()) > 0 {
		return []registry.ApprovalGroup{registry.ApprovePeople, registry.ApproveNames}
	}
	return nil
}
