package core

import (
	"cmp"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// freeze starts or lifts a freeze, for one TLD or for all. A freeze stops registrars' changes and
// the events that fall due. Reading and the name service go on.
//
// A second level can have two freezes at once: its own, and one that follows its parent's. It goes on when both have ended.
func (r *Context) freeze(c *fsmpb.Freeze) (*fsmpb.Result, error) {
	tld := registry.DomainName(c.GetTld())
	if tld != "" {
		if _, err := r.RequireTLD(tld); err != nil {
			return nil, err
		}
	}
	if !r.Has(registry.LevelReachesSecondLevels) {
		return r.freezeAtLevel12(tld, c)
	}
	coversLevels := c.GetWithSecondLevels() && tld != ""
	var levels []registry.DomainName
	if coversLevels {
		levels = r.listLevelsInReach(tld)
	}
	if c.GetOn() {
		return r.beginFreeze(store.Freeze{TLD: tld, From: r.now, CoversLevels: coversLevels}, levels)
	}
	return r.liftFreeze(tld, levels)
}

// isLastingFreeze reports whether a freeze was made by staff, and still lasts.
func isLastingFreeze(f store.Freeze) bool { return !f.IsAutomatic && f.Until.IsZero() }

// findFreeze returns the place of the lasting freeze that a TLD has with another TLD, or -1. Its own freeze is with "".
func findFreeze(freezes []store.Freeze, tld, with registry.DomainName) int {
	return slices.IndexFunc(freezes, func(f store.Freeze) bool { return isLastingFreeze(f) && f.TLD == tld && f.With == with })
}

// beginFreeze gives a TLD a freeze of its own, and has the levels follow it. A freeze that is in effect can gain levels.
func (r *Context) beginFreeze(own store.Freeze, levels []registry.DomainName) (*fsmpb.Result, error) {
	freezes := r.tx.Freezes()
	lacking := slices.DeleteFunc(levels, func(level registry.DomainName) bool { return findFreeze(freezes, level, own.TLD) >= 0 })
	switch at := findFreeze(freezes, own.TLD, ""); {
	case at < 0:
		r.recordFreeze(own)
	case len(lacking) > 0:
		freezes[at].CoversLevels = true
		r.tx.PutFreezes(freezes)
	default:
		return nil, Refuse(registry.CodeStatusProhibits, "tld", string(own.TLD), "the freeze is already in effect")
	}
	for _, level := range lacking {
		r.recordFreeze(store.Freeze{TLD: level, From: r.now, With: own.TLD})
	}
	r.putFrozenZones(r.tx.Freezes())
	return OK(), nil
}

// liftFreeze ends the own freeze of a TLD. If the TLD has none, it leaves the freeze that it follows. The given levels
// go on with it. Any other level that has followed the TLD now has a freeze of its own.
func (r *Context) liftFreeze(tld registry.DomainName, levels []registry.DomainName) (*fsmpb.Result, error) {
	freezes := r.tx.Freezes()
	at := findFreeze(freezes, tld, "")
	if at < 0 {
		at = slices.IndexFunc(freezes, func(f store.Freeze) bool { return isLastingFreeze(f) && f.TLD == tld })
	}
	if at < 0 {
		return nil, Refuse(registry.CodeStatusProhibits, "tld", string(tld), "there is no freeze to lift")
	}
	lifted := freezes[at]
	for i, f := range freezes {
		if isLastingFreeze(f) && f.With == tld && !slices.Contains(levels, f.TLD) {
			freezes[i].With = ""
		}
	}
	r.tx.PutFreezes(freezes)
	r.endFreezesOfStaff(func(f store.Freeze) bool {
		if f.TLD == tld {
			return f.With == lifted.With
		}
		return slices.Contains(levels, f.TLD) && f.With == cmp.Or(lifted.With, tld)
	})
	if tld == "" {
		r.restartPeriodHold()
	}
	return OK(), nil
}

// endFreezesOfStaff ends the lasting freezes by staff that match, if there are any.
func (r *Context) endFreezesOfStaff(matches func(store.Freeze) bool) {
	ends := func(f store.Freeze) bool { return isLastingFreeze(f) && matches(f) }
	if freezes := r.tx.Freezes(); slices.ContainsFunc(freezes, ends) {
		r.putFrozenZones(slices.DeleteFunc(freezes, ends))
		r.endFreeze(ends)
	}
}

// putFrozenZones lists the zones that have a lasting freeze by staff among the given ones.
func (r *Context) putFrozenZones(freezes []store.Freeze) {
	var frozen []registry.DomainName
	for _, f := range freezes {
		if isLastingFreeze(f) {
			frozen = append(frozen, f.TLD)
		}
	}
	slices.Sort(frozen)
	r.tx.PutFrozen(slices.Compact(frozen))
}

// followFreezes freezes a new second level while a TLD above it is frozen with its levels.
func (r *Context) followFreezes(level registry.DomainName) {
	for _, f := range r.tx.Freezes() {
		if isLastingFreeze(f) && f.CoversLevels && level.IsBelow(f.TLD) {
			r.recordFreeze(store.Freeze{TLD: level, From: r.now, With: f.TLD})
			r.putFrozenZones(r.tx.Freezes())
		}
	}
}

// endFreezesOfRemoved ends the freeze of a TLD that is removed, and the freezes that follow it.
func (r *Context) endFreezesOfRemoved(tld registry.DomainName) {
	if r.Has(registry.LevelReachesSecondLevels) {
		r.endFreezesOfStaff(func(f store.Freeze) bool { return f.TLD == tld || f.With == tld })
	}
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
