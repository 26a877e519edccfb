package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// The two-person rules depend on the effects of what staff do, whether they act as the registry or
// give an order for the house registrar. groupsOfEffects maps effects to rules in both cases. A
// command that staff send as the registry is run first and then, if a rule applies, held back as a
// whole (second_person.go). An order that updates a name waits like an update under manual review.
// Any other order cannot wait, and is refused.

const (
	// accessEffects let somebody else take a name. Only a registrar's commands are meant to have them.
	accessEffects = effectTransferCode | effectLogin
	// routineEffects are the effects of orders that take nothing from a holder, and so need no
	// second person.
	routineEffects = effectTerm | effectRestore
)

// judgeSecondPerson notes the effects of a command of staff, and refuses an order that would need a
// second person.
func (r *Context) judgeSecondPerson(c change) error {
	if r.party == byStaff {
		r.staffEffects |= c.effects() | r.effectsInState(c)
	}
	if r.party != byRegistrar || !r.orderNeedsSecondPerson(c) {
		return nil
	}
	instead := "create another host or contact, and update the names"
	switch c := c.(type) {
	case *domainChange:
		instead = "decide it as the registry, for example with: cadastre domain delete"
	case *contactChange:
		if e := r.effectsInState(c); e.has(EffectUnlock) || (c.changesLogin && !r.changesMailbox(c.old, c.next)) {
			instead = "record the check as the registry, with: cadastre contact verify"
		} else if e != 0 {
			instead = "the change would start a deadline for the contact's names; check the new value, and report that in the same order"
		}
	}
	return Refuse(registry.CodeStatusProhibits, "name", "", "this takes a second person, and such an order cannot wait for one: %s", instead)
}

// orderNeedsSecondPerson reports whether the change is an order of staff, and comes under a rule.
func (r *Context) orderNeedsSecondPerson(c change) bool {
	if r.actor.GetStaff() == "" || r.isApproved {
		return false
	}
	if !r.Has(registry.LevelOrdersAtGate) {
		return r.orderNeededSecondPersonAtLevel6(c)
	}
	return r.orderNeedsApprovalFor(r.effectsOfOrder(c))
}

// orderNeedsApprovalFor reports whether an enabled two-person rule covers one of the effects of an
// order.
func (r *Context) orderNeedsApprovalFor(e Effect) bool {
	rules := r.tx.ApprovalRules()
	return slices.ContainsFunc(groupsOfEffects(e&^routineEffects), rules.Asks) || (e.has(accessEffects) && rules.Asks(registry.ApproveNames))
}

// effectsOfOrder returns the effects of a change on names that are already granted to somebody.
func (r *Context) effectsOfOrder(c change) Effect {
	e := c.effects()
	if e == 0 {
		return r.effectsInState(c)
	}
	switch reached := c.reach(r, e); {
	case e.has(effectSponsor): // a transfer is authorised by the holder's code
		return 0
	case !reached.isIndirect && reached.domain != nil && IsUngranted(reached.domain):
		return 0
	case !reached.isIndirect:
	case slices.ContainsFunc(reached.links, r.hasUser):
		e |= reached.userEffects
	default:
		e = 0
	}
	return e | r.effectsInState(c)
}

func (r *Context) hasUser(link registry.ObjectLink) (found bool) {
	r.tx.EachUser(link, func(registry.DomainName) bool {
		found = true
		return false
	})
	return found
}

// effectsInState returns the effects that the two versions of an object do not show by themselves:
// a parked name leaves the DNS, or a deadline for the verification of a registrant begins or is
// settled. They are kept apart from change.effects because locks must not block them.
func (r *Context) effectsInState(c change) Effect {
	if !r.Has(registry.LevelOrdersAtGate) {
		return 0
	}
	switch c := c.(type) {
	case *domainChange:
		if c.old != nil {
			return deadlineEffects(c.old, c.next) | parkingEffects(&r.tx.ReadTx, c.old, c.next) | When(r.shedsFindings(c.old, c.next), EffectUnlock)
		}
	case *contactChange:
		if c.old != nil && c.next != nil {
			return When(r.settlesCheck(c.old, c.next), EffectUnlock) | r.recheckEffects(c.old, c.next)
		}
	}
	return 0
}

// deadlineEffects returns the effects of ending a domain's verification deadline, or the future
// effects of a new deadline.
func deadlineEffects(old, next *registry.Domain) Effect {
	switch {
	case next == nil || (old.Verification == nil) == (next.Verification == nil):
		return 0
	case next.Verification == nil:
		return EffectUnlock
	default:
		return effectHold | When(!next.Verification.DeleteAt.IsZero(), effectEnd)
	}
}

// settlesCheck reports whether the change of a contact verifies a field that was due.
func (r *Context) settlesCheck(old, next *registry.Contact) bool {
	return !slices.Equal(old.Checks, next.Checks) && slices.ContainsFunc(DueFields(&r.tx.ReadTx, old), func(field registry.CheckedField) bool {
		check := next.Checks.Of(field)
		return check.State == registry.CheckVerified && check != old.Checks.Of(field)
	})
}

// recheckEffects returns the effects that a change of a contact can have on its domains, if a TLD
// then requires the contact to be verified again.
func (r *Context) recheckEffects(old, next *registry.Contact) (e Effect) {
	fields := r.fieldsToRecheck(old, next)
	if len(fields) == 0 {
		return 0
	}
	for _, tld := range r.tldsOfRegistrant(old.ID) {
		if slices.ContainsFunc(policy.FieldsToVerify(tld, next), func(field registry.CheckedField) bool { return slices.Contains(fields, field) }) {
			e |= effectHold | When(tld.Policy.VerifyDeleteAfterDays != 0, effectEnd)
		}
	}
	return e
}

// parkingEffects returns effectHold if a parked name stops resolving. next is nil for one that is removed.
func parkingEffects(tx *store.ReadTx, old, next *registry.Domain) Effect {
	if tx.FeatureLevel() < registry.LevelOrdersAtGate || (next != nil && (next.IsParkable() || next.IsDelegated())) {
		return 0
	}
	tld, found := tx.TLD(old.TLD)
	return When(found && policy.IsParked(tld, old), effectHold)
}

// withComingDeadline returns the next version of a domain with the verification deadline and the
// hold that its new registrant would bring. This lets an order wait for approval, where the gate
// would otherwise refuse it. Unlike inheritDeadline, it writes nothing.
func (r *Context) withComingDeadline(tld *registry.TLD, old, next *registry.Domain) *registry.Domain {
	if r.actor.GetStaff() == "" || !r.Has(registry.LevelOrdersAtGate) || old.Registrant.Key() == next.Registrant.Key() {
		return next
	}
	registrant, found := r.tx.Contact(next.Registrant)
	if !found {
		return next
	}
	coming := *next
	asked := *registrant
	if former, found := r.tx.Contact(old.Registrant); !found || !r.standsInFor(former, registrant) {
		coming.Verification = pastWithdrawals(next.Verification, registrant.Checks, r.now)
		r.requestChecks(&asked, policy.FieldsToVerify(tld, registrant), "")
	}
	if coming.Verification = r.deadlineWith(&coming, asked.Checks); coming.Verification.Holds() {
		coming.SetStatuses(coming.OwnStatuses(), coming.CaseStatuses.With(registry.StatusServerHold))
	}
	return &coming
}
