package core

import (
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// maxUnlockSeconds is the longest time for which a registry lock can be lifted before it comes
// back. It allows for some days of work.
const maxUnlockSeconds = 7 * 24 * 3600

// domainLock puts a name under registry lock: no command of its registrar changes it or the hosts
// below it. Renewal goes on.
func (r *Context) domainLock(c *fsmpb.DomainLock) (*fsmpb.Result, error) {
	old, _, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if old.IsLocked() && old.UnlockedUntil.IsZero() {
		return nil, Refuse(registry.CodeStatusProhibits, "name", c.GetName(), "the name is under registry lock already")
	}
	return OK(), r.setLock(old, true, time.Time{})
}

// domainUnlock lifts a registry lock, for a while or for good.
func (r *Context) domainUnlock(c *fsmpb.DomainUnlock) (*fsmpb.Result, error) {
	old, _, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if !old.IsLocked() {
		return nil, Refuse(registry.CodeStatusProhibits, "name", c.GetName(), "the name is not under registry lock")
	}
	if r.actor.GetPerson() != "" {
		return r.unlockByTwo(old, c)
	}
	until := time.Time{}
	if c.GetSeconds() > 0 {
		until = r.now.Add(time.Duration(c.GetSeconds()) * time.Second)
	}
	return OK(), r.setLock(old, c.GetSeconds() > 0, until)
}

func (r *Context) setLock(old *registry.Domain, isLocked bool, unlockedUntil time.Time) error {
	if !old.UnlockedUntil.IsZero() {
		r.tx.EndRelock(old.UnlockedUntil, old.Name)
	}
	next := *old
	next.HasRegistryLock = isLocked
	next.UnlockedUntil = unlockedUntil
	next.UnlockAsk = nil
	if !unlockedUntil.IsZero() {
		r.tx.PutRelock(unlockedUntil, next.Name)
	}
	r.putDomain(old, &next)
	r.layCases(&next, r.changeBy(registry.ChangeUpdate, nil), false)
	return nil
}

// relock brings back the locks that were lifted for a while.
func (r *Context) relock() {
	for range tickDueLimit {
		at, name, due := r.tx.NextRelock(r.now)
		if !due {
			return
		}
		r.tx.EndRelock(at, name)
		d, found := r.tx.Domain(name)
		if !found || !d.UnlockedUntil.Equal(at) {
			continue
		}
		next := *d
		next.UnlockedUntil = time.Time{}
		r.putDomain(d, &next)
		r.layCases(&next, registry.Change{Operation: registry.ChangeUpdate, Cause: registry.CauseLockReturned}, false)
	}
}

// requireHostUnlocked refuses a registrar's change of a host below a name under registry lock,
// because such a change could redirect the name.
func (r *Context) requireHostUnlocked(name registry.DomainName) error {
	above, inside := NameAbove(&r.tx.ReadTx, name)
	if !inside || !r.Has(registry.LevelRegistryLock) {
		return nil
	}
	if d, found := r.tx.Domain(above); found && d.IsLocked() && d.UnlockedUntil.IsZero() {
		return Refuse(registry.CodeStatusProhibits, "name", string(name), "%s is under registry lock, and with it the hosts below it", above)
	}
	return nil
}

func (k *Checker) domainLock(c *fsmpb.DomainLock) {
	k.Name("name", c.GetName())
	k.decision(nil)
}

func (k *Checker) domainUnlock(c *fsmpb.DomainUnlock) {
	k.Name("name", c.GetName())
	k.Require(c.GetSeconds() <= maxUnlockSeconds, "for", fmt.Sprint(c.GetSeconds()), "a temporary unlock can last at most %d days", maxUnlockSeconds/86400)
	k.decision(nil)
}
