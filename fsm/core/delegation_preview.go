package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// A registrar's command is tried out before it is proposed, so that the delegations that it would
// create can be tested. The changes that pass the gate show which names it affects. This is not
// part of Apply.

// maxPreviewed is the number of domains that are tested on behalf of all domains that use a changed
// host. With only one, a single broken domain could keep its provider from changing the host.
const maxPreviewed = 3

// testedEffects are the effects that give a name a new or different delegation.
const testedEffects = effectCreate | effectDelegation | effectDS

// PreviewDelegations tries a registrar's command at the leader's time now, as if staff had approved
// it. It returns the resulting state, which is valid for as long as tx is, and the registrar's
// names whose delegation changes and is to be tested. These are the command's domain or the domain
// above its host, and otherwise a few domains that use the host. It returns no names if the command
// would be refused.
func PreviewDelegations(tx *store.ReadTx, command Command, now time.Time) (after *store.ReadTx, names []registry.DomainName) {
	trial := tx.Trial()
	r := &Context{
		rules: command.rules, tx: trial, now: AdvanceClock(trial, now.UnixMilli()), level: trial.FeatureLevel(), effects: &Effects{},
		actor: command.GetActor(), party: partyOf(command.GetActor()), isApproved: true,
	}
	var affected affectedNames
	r.observe = func(c change) { affected.add(r, c) }
	// a deletion is never delayed by a test
	if _, err := r.apply(command); err != nil || affected.effects.has(effectEnd) {
		return nil, nil
	}
	return &r.tx.ReadTx, affected.toTest(r)
}

// affectedNames collects the names that are affected by the changes that pass the gate during one
// command.
type affectedNames struct {
	effects Effect
	// subject is the domain of the first change or, for a host, the domain above the host. It may
	// be "".
	subject registry.DomainName
	// names are the domains whose delegation changes. A name may be listed twice.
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

// toTest selects the names to test, judging by the state after the command. It prefers the subject.
// Otherwise it picks, among the domains that use a changed host, some that are in the zone and
// belong to the TLDs with the strictest setting.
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

// testOf returns a domain and its TLD's setting for tests before a change. It returns BeforeOff for
// a name without name servers, and for a name of another registrar, about which the sender must
// learn nothing.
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
