package core

import (
	"cmp"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A following TLD is a copy of a TLD that another registry still runs. This file has the commands
// that begin and end the following. mirror.go makes the copy, and gate_mirror.go keeps everybody
// else from changing it.

// forgetMirroredStep bounds the rows that one tick deletes after a TLD has stopped following.
const forgetMirroredStep = 2000

func (r *Context) importFollow(c *fsmpb.ImportFollow) (*fsmpb.Result, error) {
	tld, err := r.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	_, isForgetting := r.tx.Task(store.TaskMirrored, c.GetTld())
	switch {
	case tld.IsFollowing():
		return nil, Refuse(registry.CodeStatusProhibits, "tld", c.GetTld(), "the TLD follows another registry already")
	case !tld.FollowedUntil.IsZero():
		return nil, Refuse(registry.CodeStatusProhibits, "tld", c.GetTld(), "the TLD has been live since %s, and cannot follow again", FormatTime(tld.FollowedUntil))
	case !r.tx.HasNameCounts() || isForgetting:
		return nil, Refuse(registry.CodeStatusProhibits, "tld", c.GetTld(),
			"the registry is still counting names, or clearing away a removed TLD: try again in a minute")
	case r.tx.HasNames(tld.Name):
		return nil, Refuse(registry.CodeAssociationForbids, "tld", c.GetTld(),
			"only an empty TLD can follow another registry, and this one has names or open applications; see: cadastre domain list --tld %s", tld.Name)
	}
	r.putMirroring(tld, &registry.Following{Since: r.now})
	r.tldChanged(tld, nil)
	return OK(), nil
}

func (r *Context) putMirroring(tld *registry.TLD, state *registry.Following) {
	next := *tld
	next.Following = state
	if state == nil {
		next.FollowedUntil = r.now
	}
	r.tx.PutTLD(&next)
}

// MirrorTLD returns the TLD of the name, or a refusal unless it follows another registry.
func MirrorTLD(tx *store.ReadTx, name string) (*registry.TLD, error) {
	switch tld, found := tx.TLD(registry.DomainName(name)); {
	case !found:
		return nil, Refuse(registry.CodeObjectDoesNotExist, "tld", name, "there is no such TLD")
	case !tld.IsFollowing():
		return nil, Refuse(registry.CodeStatusProhibits, "tld", name, "the TLD does not follow another registry; see: cadastre import follow --help")
	default:
		return tld, nil
	}
}

func errOtherRun(tld *registry.TLD) error {
	return Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name), "another import has begun or ended meanwhile; see: cadastre import status")
}

// importRun begins or ends one run of an import. A run that begins replaces any run that has not
// ended.
func (r *Context) importRun(c *fsmpb.ImportRun) (*fsmpb.Result, error) {
	tld, err := MirrorTLD(&r.tx.ReadTx, c.GetTld())
	if err != nil {
		return nil, err
	}
	state, asOf := *tld.Following, importedTime(c.GetAsOfMs())
	switch {
	case c.GetEnds() && c.GetRun() == state.Run && state.RunAsOf.Equal(asOf):
		state.RunAsOf = time.Time{}
		state.AsOf = asOf
		state.Deposit = c.GetDeposit()
		state.Misfits = c.GetMisfits()
		state.Resend = c.GetResend()
		state.Transient = c.GetTransient()
	case c.GetEnds() || c.GetRun() != state.Run+1:
		return nil, errOtherRun(tld)
	case c.GetContinues() != "" && (c.GetContinues() != state.Deposit || asOf.Before(Later(state.AsOf, state.RunAsOf))):
		return nil, Refuse(registry.CodeStatusProhibits, "deposit", c.GetContinues(),
			"the deposits do not lead from the last import to %s or later: name all that are missing, or a full one", FormatTime(Later(state.AsOf, state.RunAsOf)))
	default:
		state.Run = c.GetRun()
		state.RunAsOf = asOf
		state.Deposit = c.GetContinues()
	}
	r.putMirroring(tld, &state)
	return OK(), nil
}

// importFinish makes a following TLD live. It does no work for single names: ticks deal with the
// names that are overdue.
func (r *Context) importFinish(c *fsmpb.ImportFinish) (*fsmpb.Result, error) {
	tld, err := MirrorTLD(&r.tx.ReadTx, c.GetTld())
	switch {
	case err != nil:
		return nil, err
	case c.GetRun() != tld.Following.Run,
		c.GetAsOfMs() != 0 && (c.GetAsOfMs() != tld.Following.AsOf.UnixMilli() || c.GetMisfits() != tld.Following.Misfits):
		return nil, errOtherRun(tld)
	case !tld.Following.RunAsOf.IsZero():
		return nil, Refuse(registry.CodeStatusProhibits, "tld", c.GetTld(), "the last import has not ended, so the data are partly old: wait for it, or run it again")
	}
	r.putMirroring(tld, nil)
	r.endMirroring(tld)
	return OK(), nil
}

// endMirroring has ticks clear up after a TLD that goes live or is removed.
func (r *Context) endMirroring(tld *registry.TLD) {
	if tld.IsFollowing() {
		r.tx.PutTask(store.TaskMirrored, string(tld.Name), "")
		r.tx.PutTask(store.TaskThaw, "", "")
	}
}

func (r *Context) forgetMirrored() {
	task, found := r.tx.FirstTask(store.TaskMirrored)
	if !found {
		return
	}
	if cursor := r.tx.ForgetMirrored(registry.DomainName(task.Subject), task.Cursor, r.Bound(forgetMirroredStep)); cursor != "" {
		r.tx.PutTask(store.TaskMirrored, task.Subject, cursor)
		return
	}
	r.tx.EndTask(store.TaskMirrored, task.Subject)
}

// takeOverOverdue treats a name that fell due while its TLD followed as if it were imported now, so
// that going live purges nothing. It reports whether the name was such a name, which then has a new
// due time. The imports have announced this with reportOverdue.
func (r *Context) takeOverOverdue(tld *registry.TLD, d *registry.Domain, due store.Due) bool {
	if !due.At.Before(tld.FollowedUntil) || !d.PeriodsAsOf.Before(tld.FollowedUntil) {
		return false
	}
	next := *d
	(&importer{tx: &r.tx.ReadTx, now: r.now, result: OK()}).beginOverdue(tld, &next)
	next.PeriodsAsOf = r.now
	if d.Pending != nil {
		pending := *d.Pending
		pending.EndsAt, next.Pending = policy.AddDays(r.now, cmp.Or(tld.Policy.Approval.Days, defaultStaffDays)), &pending
	}
	r.putDomain(d, &next)
	return true
}

func (k *Checker) importRun(c *fsmpb.ImportRun) {
	k.Name("tld", c.GetTld())
	k.Require(c.GetAsOfMs() > 0, "as_of", "", "an import says which time its source describes")
	k.TimeInRange("as_of", c.GetAsOfMs())
	k.Require(c.GetTransient() <= c.GetMisfits(), "transient", "", "these are a part of the misfits")
	k.lines("deposit", c.GetContinues(), c.GetDeposit())
}
