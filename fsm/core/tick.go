package core

import (
	"bytes"
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Bounds of the work of one tick, so that a clock that jumps ahead by years catches up in
// entries that each take milliseconds.
const (
	tickDueLimit    = 200
	tickPurgeLimit  = 2000
	tickTokensLimit = 100
	// tickAddGraceLimit bounds the rows of the limit of refunds that one tick looks at.
	tickAddGraceLimit = 500
)

// resultWindow is how long results are kept by request id. A forwarder gives up after half
// a minute, so this leaves room for a node that is paused in between.
const resultWindow = 15 * time.Minute

// autoRenewYears is by how much an expired registration is extended.
const autoRenewYears = 1

// tick compares state hashes and runs the jobs.
func (r *Context) tick(c *fsmpb.Tick) (*fsmpb.Result, error) {
	if c.GetActivity() != nil {
		return r.addActivity(c.GetActivity()), nil
	}
	mine, known := r.tx.StateHashAt(c.GetHashIndex())
	known = known && len(c.GetHash()) > 0
	if known && !bytes.Equal(mine, c.GetHash()) {
		panic(&Halt{Index: r.tx.At().Index, Diverged: true,
			Reason: fmt.Sprintf("this node's state differs from the leader's: its state hash at index %d is another one", c.GetHashIndex())})
	}
	if known {
		r.effects.HashComparedIndex = c.GetHashIndex()
	}
	if c.GetIsClosed() {
		r.stopJob(c.GetFailedJob())
		return OK(), nil
	}
	r.noteOpen(c.GetIsRegular())
	more, err := r.runJobs(int(c.GetPart()), max(1, int(c.GetParts())))
	if err != nil {
		return nil, err
	}
	result := OK()
	result.MoreDue = more
	return result, nil
}

// domainDue does the one thing that is due for the domain, as of the instant at which it
// fell due.
func (r *Context) domainDue(due store.Due) error {
	d, found := r.tx.Domain(due.Domain)
	if !found && r.Has(registry.LevelRepair) { // level 5 could leave a due row behind
		r.tx.ForgetDue(due)
		return nil
	}
	if !found {
		return Refuse(registry.CodeInternal, "domain", string(due.Domain), "something is due for a domain that does not exist")
	}
	tld, err := r.RequireTLD(d.TLD)
	if err != nil {
		return err
	}
	if r.Has(registry.LevelPausedPeriods) {
		if r.StandsStill(AllPeriods, d) && (tld.IsFollowing() || !r.isPurgeDecided(d)) {
			r.tx.Park(due)
			return nil
		}
		if r.takeOverOverdue(tld, d, due) {
			return nil
		}
		if d = r.WithStoppedTime(d); !d.FirstDueAt().Equal(due.At) {
			r.tx.ForgetDue(due)
			return nil
		}
	}
	r.takeDueStep(tld, d, due)
	return nil
}

// takeDueStep is domainDue for a name whose periods run.
func (r *Context) takeDueStep(tld *registry.TLD, d *registry.Domain, due store.Due) {
	at := Later(due.At, d.PeriodsAsOf) // a period that follows does not begin in a freeze
	switch {
	case d.Verification.DueAt().Equal(due.At):
		r.verificationDue(tld, d)
	case r.StandsStill(reviewPeriod, d):
		r.extendReview(d)
	case d.Pending != nil && (!d.Pending.EndsAt.After(due.At) || (IsUngranted(d) && r.Has(registry.LevelRequestLife))):
		r.refuseRequest(tld, d, registry.ProposalLapsed, registry.CodeOK)
	case d.Transfer.IsPending() && !d.Transfer.ActAt.After(due.At):
		r.endDomainTransfer(tld, d)
	case d.Phase == registry.PhasePendingRestore:
		if !r.keepForRegistrar(d) {
			r.endPendingRestore(d, at)
		}
	case d.Phase == registry.PhaseRedemption:
		r.endRedemption(tld, d, at)
	case d.Phase == registry.PhasePendingDelete:
		r.endPendingDelete(tld, d, due.At)
	default:
		r.endTerm(tld, d, due.At, at)
	}
}

// endRedemption begins the last period of a deleted name, in which nothing brings it back.
func (r *Context) endRedemption(tld *registry.TLD, d *registry.Domain, at time.Time) {
	if keep := r.keepName(tld, d); keep != nil {
		keep()
		return
	}
	if r.keepForRegistrar(d) {
		return
	}
	next := *d
	next.Phase = registry.PhasePendingDelete
	next.PhaseEndsAt = policy.PurgeAt(tld, policy.AddDays(at, tld.Policy.PendingDeleteDays))
	r.touched(&next.Provenance, at)
	r.putDomain(d, &next)
}

// MoveDeadline gives a name more time that has expired, is in its redemption period, or is being restored.
func (r *Context) MoveDeadline(d *registry.Domain, to time.Time) {
	next := *d
	setDeadline(&next, to)
	r.putDomain(d, &next)
}

func setDeadline(d *registry.Domain, to time.Time) {
	if d.Phase == registry.PhaseNone {
		d.ExpiryGraceEndsAt = to
	} else {
		d.PhaseEndsAt = to
	}
}
