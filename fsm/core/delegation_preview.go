package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// A registrar's command is tried before it is proposed, so that the delegations which it would make
// can be tested. The gate says which names it affects. This is no part of Apply.

// maxPreviewed bounds the users of a host that stand for all of them in a test. One would let a
// single broken name keep its provider from changing the host.
const maxPreviewed = 3

// testedEffects are those that give a name a delegation which it did not have.
const testedEffects = effectCreate | effectDelegation | effectDS

// PreviewDelegations tries a registrar's command at the leader's time now, as if staff had agreed to
// it. It returns the state afterwards, which is good for as long as tx is, and the registrar's names
// whose delegation changes and is to be tested. That is the name of the command, or the one above its
// host, and otherwise some users of the host. There are none if the command would be refused.
func PreviewDelegations(tx *store.ReadTx, command Command, now time.Time) (after *store.ReadTx, names []registry.DomainName) {
	trial := tx.Trial()
	r := &Context{
		rules: command.rules, tx: trial, now: AdvanceClock(trial, now.UnixMilli()), level: trial.FeatureLevel(), effects: &Effects{},
		actor: command.GetActor(), party: partyOf(command.GetActor()), isApproved: true,
	}
	var affected affectedNames
	r.observe = func(c change) { affected.add(r, c) }
	if _, err := r.apply(command); err != nil || affected.effects.has(effectEnd) { // a deletion is never held up
		return nil, nil
	}
	return &r.tx.ReadTx, affected.toTest(r)
}

// affectedNames gathers what passes the gate during one command.
type affectedNames struct {
	effects Effect
	// subject is the domain of the first change, or the one above its host. It may be "".
	subject registry.DomainName
	// names are those whose delegation changes. One may be listed twice.
	names []registry.DomainName
}

func (a *affectedNames) add(r *Context, c change) {
	e := c.effects()
	if r.party != byRegistrar || e == 0 {
		return
	}
	reached := c.reach(r, e)
	if a.effects == 0 && reached.domain != nil {
		a.subject = reached.domain.Name
	}
	a.effects |= e
	if reached.domain != nil && reached.effects.has(testedEffects) {
		a.names = append(a.names, reached.domain.Name)
	}
	if reached.userEffects.has(testedEffects) && !e.has(effectEnd) {
		users, _ := r.usersOf(reached.links)
		a.names = append(a.names, users...)
	}
}

// toTest chooses among the names by the state after the command. Of the users of a host it takes
// those that are in the zone, from the TLDs with the strictest setting.
func (a *affectedNames) toTest(r *Context) (names []registry.DomainName) {
	if slices.Contains(a.names, a.subject) {
		if _, before := r.testOf(a.subject); before != registry.BeforeOff {
			return []registry.DomainName{a.subject}
		}
	}
	strictest := registry.BeforeWarn
	for _, name := range a.names[:min(len(a.names), maxAffectedRead)] {
		d, before := r.testOf(name)
		if before < strictest || !d.IsTestable() || slices.Contains(names, name) {
			continue
		}
		if before > strictest {
			strictest = before
			names = nil
		}
		if len(names) < maxPreviewed {
			names = append(names, name)
		}
	}
	return names
}

// testOf returns a domain, and what its TLD does before a change. Nothing is tested for a name without
// name servers, or for that of another registrar, of which the sender is to learn nothing.
func (r *Context) testOf(name registry.DomainName) (*registry.Domain, registry.BeforeChange) {
	tld, found := r.tx.TLD(name.Parent())
	if !found || tld.Policy.Automation.Before == registry.BeforeOff {
		return nil, registry.BeforeOff
	}
	d, found := r.tx.Domain(name)
	if !found || d.Sponsor != r.RegistrarID() || !d.HasNameServers() {
		return nil, registry.BeforeOff
	}
	return d, tld.Policy.Automation.Before
}
