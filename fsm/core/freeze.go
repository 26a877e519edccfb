package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// freeze starts or lifts a freeze, for one TLD or for all. A freeze stops registrars' changes and
// the events that fall due. Reading and the name service go on.
func (r *Context) freeze(c *fsmpb.Freeze) (*fsmpb.Result, error) {
	tld := registry.DomainName(c.GetTld())
	if tld != "" {
		if _, err := r.RequireTLD(tld); err != nil {
			return nil, err
		}
	}
	frozen := r.tx.Frozen()
	at := slices.Index(frozen, tld)
	switch {
	case c.GetOn() && at < 0:
		frozen = append(slices.Clone(frozen), tld)
		slices.Sort(frozen)
	case !c.GetOn() && at >= 0:
		frozen = slices.Delete(slices.Clone(frozen), at, at+1)
	case c.GetOn():
		return nil, Refuse(registry.CodeStatusProhibits, "tld", c.GetTld(), "the freeze is already in effect")
	default:
		return nil, Refuse(registry.CodeStatusProhibits, "tld", c.GetTld(), "there is no freeze to lift")
	}
	r.tx.PutFrozen(frozen)
	switch {
	case !r.Has(registry.LevelPausedPeriods):
	case c.GetOn():
		r.recordFreeze(store.Freeze{TLD: tld, From: r.now})
	default:
		r.endFreeze(func(f store.Freeze) bool { return f.TLD == tld && !f.IsAutomatic })
		if tld == "" {
			r.restartPeriodHold()
		}
	}
	return OK(), nil
}

const (
	// maxFreezes limits the freezes that are remembered. Beyond it, the oldest freeze that has
	// ended is forgotten.
	maxFreezes = 500
	// thawStep limits how many objects that were parked during a freeze one command examines.
	thawStep = 1000
)

func (r *Context) recordFreeze(begun store.Freeze) {
	freezes := r.tx.Freezes()
	if !r.Has(registry.LevelKeptFreezes) {
		freezes = r.recentFreezes()
	}
	addFreeze(r.tx, freezes, begun)
}

func addFreeze(tx *store.Tx, freezes []store.Freeze, begun store.Freeze) {
	hasEnded := func(f store.Freeze) bool { return !f.Until.IsZero() }
	if at := slices.IndexFunc(freezes, hasEnded); len(freezes) >= maxFreezes && at >= 0 {
		freezes = slices.Delete(freezes, at, at+1)
	}
	freezes = append(freezes, begun)
	if begun.IsAutomatic { // an automatic freeze begins in the past
		slices.SortStableFunc(freezes, func(a, b store.Freeze) int { return a.From.Compare(b.From) })
	}
	tx.PutFreezes(freezes)
}

func (r *Context) endFreeze(matches func(store.Freeze) bool) {
	freezes := r.tx.Freezes()
	for i := range freezes {
		if matches(freezes[i]) && freezes[i].Until.IsZero() {
			freezes[i].Until = r.now
		}
	}
	r.tx.PutFreezes(freezes)
	r.tx.PutTask(store.TaskStoppedTime, "", "")
	r.tx.PutTask(store.TaskThaw, "", "")
	r.continueThaw()
}

// continueThaw takes the next batch of objects whose due events were set aside (parked) during a
// freeze, and makes them due again.
func (r *Context) continueThaw() {
	cursor, found := r.tx.Task(store.TaskThaw, "")
	if !found {
		return
	}
	if cursor = r.tx.Unpark(cursor, r.Bound(thawStep)); cursor == "" {
		r.tx.EndTask(store.TaskThaw, "")
		return
	}
	r.tx.PutTask(store.TaskThaw, "", cursor)
}

func errFrozen(name string) error {
	return Refuse(registry.CodeOverloaded, "name", name, "operators have stopped all changes: try again later")
}

// requireThawed refuses a registrar's change while its TLD, or everything, is frozen. The gate
// refuses what reaches a frozen TLD through a host or contact.
func (r *Context) requireThawed(command Command, from Senders) error {
	if from&FromSuspended != 0 || !r.Has(registry.LevelFreeze) {
		return nil
	}
	frozen := r.tx.Frozen()
	if len(frozen) == 0 {
		return nil
	}
	tld, _ := r.tldOfCommand(command)
	if slices.Contains(frozen, "") || (tld != "" && slices.Contains(frozen, tld)) {
		return errFrozen(storedTarget(&r.tx.ReadTx, command))
	}
	return nil
}

func (k *Checker) freeze(c *fsmpb.Freeze) {
	if c.GetTld() != "" {
		k.Name("tld", c.GetTld())
	}
	k.Require(k.Reason != "", "reason", "", "give a reason; it is recorded in the history")
}
