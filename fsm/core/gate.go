package core

import (
	"cmp"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Party says on whose authority objects are changed. It decides which rules of the gate apply.
type Party uint8

const (
	// ByRegistry is for changes that time brings, and for consequences of a change that the gate
	// has already checked. No rules apply.
	ByRegistry Party = iota
	// byRegistrar is subject to locks, freezes, manual review and its change limit.
	byRegistrar
	// byStaff is exempt from the rules for registrars, and is subject to the two-person rule.
	byStaff
	// ByImport creates new objects, and completes existing objects that nothing protects.
	ByImport
	// byAutomation follows what a domain's own zone asks for. A freeze or the need for manual
	// review stops it. The domain's locks stop it unless policy.CheckFollowDS and the related
	// checks allow the change.
	byAutomation
	// byRollback undoes an automatic change that broke the name, and is checked like byAutomation.
	// The restored DS records need not meet the current rules, because the name would otherwise
	// stay broken.
	byRollback
)

func partyOf(actor *fsmpb.Actor) Party {
	switch actor.GetKind() {
	case fsmpb.ActorKind_ACTOR_KIND_REGISTRAR:
		return byRegistrar
	case fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		return byStaff
	default:
		return ByRegistry
	}
}

// As makes p the party of the changes that follow, until the returned function is called.
func (r *Context) As(p Party) (end func()) {
	own := r.party
	r.party = p
	return func() { r.party = own }
}

// asSideEffect makes the registry the party of the changes that a registrar's command entails for
// other objects, whose data stay the same. The freeze of another TLD that uses these objects then
// does not block the command.
func (r *Context) asSideEffect() (end func()) {
	if r.party != byRegistrar || !r.Has(registry.LevelWholeFreeze) {
		return func() {}
	}
	return r.As(ByRegistry)
}

// change is one write that passes the gate. It holds the old and the new version of a domain, host,
// contact, organisation or launch application.
type change interface {
	effects() Effect
	// validate refuses a new version that nobody may write.
	validate(r *Context) error
	// reach returns the domains that the change affects. e is the result of effects.
	reach(r *Context, e Effect) reach
	write(tx *store.Tx)
}

// reach describes the domains that a change affects.
type reach struct {
	// domain is the changed domain in its old version, or the domain above a changed host. It may
	// be nil.
	domain *registry.Domain
	// isIndirect reports that a host or contact is changed, not domain itself.
	isIndirect bool
	// isHarmless reports that the host has no address, so that it cannot lead anybody anywhere.
	isHarmless bool
	// effects are the effects on domain. registrant is the domain's registrant after the change.
	effects    Effect
	registrant registry.ContactID
	// links are the objects through which other domains, their users, are affected: hosts, a
	// contact, or a domain that has name servers below it.
	links []registry.ObjectLink
	// userEffects are all effects that the change can have on a user of links. effectsOn returns
	// the effects on one particular user.
	userEffects Effect
	effectsOn   func(*registry.Domain) Effect
}

// gate is the only function that writes the objects of registrars. It derives the effects of the
// change and applies the rules of the acting party to them. A refusal is kept in r.refusal, and run
// then drops all that the command wrote, so that callers need no error path of their own.
func (r *Context) gate(c change) {
	if r.party != ByRegistry && !r.isMirroring && r.refusal == nil && r.Has(registry.LevelGate) {
		if r.refusal = cmp.Or(r.requireNotMirrored(c), r.judge(c)); r.refusal == nil {
			r.refusal = cmp.Or(r.judgeSecondPerson(c), r.requireUsersUnfrozen(c))
		}
	}
	r.countDelegations(c)
	r.watchFrozen(c)
	if r.observe != nil {
		r.observe(c)
	}
	c.write(r.tx)
}

// judge validates a change and applies the rules of the acting party to it.
func (r *Context) judge(c change) error {
	e := c.effects()
	if e == 0 {
		return nil
	}
	if err := cmp.Or(r.requireHostNames(c), c.validate(r)); err != nil && r.party != byRollback {
		return err
	}
	switch r.party {
	case byRegistrar:
		return r.judgeRegistrar(c.reach(r, e))
	case byAutomation, byRollback:
		return r.judgeAutomation(c.reach(r, e))
	case ByImport:
		if reached := c.reach(r, e); reached.domain != nil && !reached.isHarmless {
			return checkImportMayChange(&r.tx.ReadTx, reached.domain)
		}
	default:
		// Staff are exempt from these rules. judgeSecondPerson applies the rules for staff.
		if r.obeysLocks {
			return r.judgeUndo(c, c.reach(r, e))
		}
	}
	return nil
}

// importWindow is how long after importing a name a further import counts as part of the same move.
const importWindow = 24 * time.Hour

// checkImportMayChange refuses an import's change of a protected existing domain, or of a host
// below it. The reason is that an import asks no second person and sends no message.
func checkImportMayChange(tx *store.ReadTx, d *registry.Domain) error {
	if tx.FeatureLevel() < registry.LevelGate || !tx.HasDomain(d.Name) {
		return nil
	}
	refusal := func(why string) error {
		return Refuse(registry.CodeStatusProhibits, "name", string(d.Name), "%s, so an import leaves it as it is; use: cadastre domain set", why)
	}
	rules := tx.ApprovalRules()
	switch {
	case d.IsLocked():
		return refusal("the name is under registry lock")
	case tx.HasOpenCases() && len(tx.CasesOf(d.Name)) > 0:
		return refusal("the name is in an open case")
	case d.Statuses.Has(registry.StatusServerUpdateProhibited) && !isBeingImported(tx, d):
		return refusal("the registry has forbidden updates of the name")
	case rules.Asks(registry.ApproveNames) && !isBeingImported(tx, d):
		return refusal("a change of the name needs a second person's approval")
	}
	return nil
}

// isBeingImported reports whether the domain came by an import within importWindow, and an import
// changed it last.
func isBeingImported(tx *store.ReadTx, d *registry.Domain) bool {
	is := false
	tx.History(d.ROID, func(first *store.Version) bool {
		is = isByAnyImport(first) && tx.Now().Sub(first.At) < importWindow
		return false
	})
	tx.HistoryBack(d.ROID, func(last *store.Version) bool {
		is = is && isByAnyImport(last)
		return false
	})
	return is
}
