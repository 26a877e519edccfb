package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// After an entry that halted the nodes is skipped, the cause is still in the state or in a
// registrar's program. So a skip begins a hold of periods that only an operator can end. Until then
// the registrars that sent the entry's commands are stopped, and the leader tries each command
// before it proposes it. A job that panics in such a trial of a tick is stopped, and any other
// command that panics is refused.

// HoldAfterSkip begins the hold that follows a skipped entry, or adds the registrars to the
// existing hold.
func HoldAfterSkip(tx *store.Tx, registrars []registry.RegistrarID) {
	if tx.FeatureLevel() < registry.LevelSkipHold {
		return
	}
	hold, isHeld := tx.PeriodHold()
	if !isHeld {
		hold.From = tx.Now()
		addFreeze(tx, tx.Freezes(), store.Freeze{From: hold.From, IsAutomatic: true})
	}
	hold.Until, hold.SkippedEntry = time.Time{}, tx.At().Index
	hold.Registrars = slices.Compact(slices.Sorted(slices.Values(append(hold.Registrars, registrars...))))
	tx.PutPeriodHold(hold)
}

// stopJob keeps a job from running until the hold ends.
func (r *Context) stopJob(name string) {
	hold, _ := r.tx.PeriodHold()
	if hold.SkippedEntry != 0 && slices.ContainsFunc(r.rules.runningJobs(&r.tx.ReadTx), func(j *Job) bool { return j.Name == name }) {
		hold.Jobs = append(hold.Jobs, name)
		r.tx.PutPeriodHold(hold)
	}
}

// requireUnstopped refuses every command of a registrar that the hold has stopped. It runs before
// any other code looks at the command.
func (r *Context) requireUnstopped() error {
	if r.party != byRegistrar {
		return nil
	}
	if hold, _ := r.tx.PeriodHold(); slices.Contains(hold.Registrars, r.RegistrarID()) {
		return Refuse(registry.CodeOverloaded, "registrar", string(r.RegistrarID()),
			"one of your commands may have stopped the registry, which takes none of them until its operators have looked: ask them")
	}
	return nil
}

// resumeRegistrar lets one stopped registrar go on.
func (r *Context) resumeRegistrar(hold store.PeriodHold, id registry.RegistrarID) error {
	at := slices.Index(hold.Registrars, id)
	if at < 0 {
		return Refuse(registry.CodeStatusProhibits, "registrar", string(id), "it is not stopped; see: cadastre periods status")
	}
	hold.Registrars = slices.Delete(hold.Registrars, at, at+1)
	r.tx.PutPeriodHold(hold)
	return nil
}

// Try runs a command at the leader's time on a trial of the state. fails reports whether the
// command panics. job is the name of the job in which it panics, if any.
func (rules *Rules) Try(tx *store.ReadTx, command *fsmpb.Command, now time.Time) (job string, fails bool) {
	trial := tx.Trial()
	effects := &Effects{}
	defer func() {
		reason := recover()
		if fault, isFault := reason.(*store.Fault); isFault {
			panic(fault)
		}
		job = effects.Job
		fails = reason != nil
	}()
	rules.Apply(trial, command, AdvanceClock(trial, now.UnixMilli()), effects)
	return "", false
}

// TryTick tries a tick that runs all jobs that are not stopped.
func (rules *Rules) TryTick(tx *store.ReadTx, now time.Time) (job string, fails bool) {
	return rules.Try(tx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}},
	}, now)
}
