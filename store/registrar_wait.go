package store

import (
	"math"
	"strconv"
	"strings"
	"time"

	"cadastre/registry"
)

// A name is not lost because its registrar cannot renew it. This file says when that is so, and notes
// the names that have outlasted a deadline for that reason. fsm/core/registrar_wait.go keeps and wakes them.

// TaskAwaitsRegistrar notes a RegistrarWait.
const TaskAwaitsRegistrar TaskKind = 171

// TaskWakeWaits looks at the names that wait for the registrar in its subject, or at all that wait if the subject is empty.
const TaskWakeWaits TaskKind = 172

// maxRegistrarVersions bounds the search through a registrar's versions of the last week.
const maxRegistrarVersions = 1000

// RegistrarWait is a name that would have been deleted, have left its redemption period or have lost
// its restore, if its registrar could act.
type RegistrarWait struct {
	Registrar registry.RegistrarID
	Name      registry.DomainName
	Since     time.Time
}

func waitSubject(d *registry.Domain) string { return string(d.Sponsor) + " " + string(d.Name) }

// BeginRegistrarWait notes that a name waits from now on, unless it does already.
func (tx *Tx) BeginRegistrarWait(d *registry.Domain) {
	if !tx.hasRegistrarWait(d) {
		tx.PutTask(TaskAwaitsRegistrar, waitSubject(d), strconv.FormatInt(tx.Now().UnixMilli(), 10))
	}
}

// EndRegistrarWait removes the note of a name, if it has one.
func (tx *Tx) EndRegistrarWait(d *registry.Domain) {
	if tx.hasRegistrarWait(d) {
		tx.EndTask(TaskAwaitsRegistrar, waitSubject(d))
	}
}

func (tx *ReadTx) hasRegistrarWait(d *registry.Domain) bool {
	_, found := tx.Task(TaskAwaitsRegistrar, waitSubject(d))
	return found
}

// EachRegistrarWait calls fn for the names that wait, by registrar and name, until it returns false.
func (tx *ReadTx) EachRegistrarWait(fn func(RegistrarWait) bool) {
	tx.EachTask(TaskAwaitsRegistrar, func(note Task) bool {
		id, name, _ := strings.Cut(note.Subject, " ")
		ms, err := strconv.ParseInt(note.Cursor, 10, 64)
		if err != nil {
			corrupt("wait for a registrar", errRow)
		}
		return fn(RegistrarWait{Registrar: registry.RegistrarID(id), Name: registry.DomainName(name), Since: time.UnixMilli(ms).UTC()})
	})
}

// EachWaitingName calls fn for the names that wait for a registrar, or for any if id is empty, until it returns false.
// It begins after a place that it has passed to fn before.
func (tx *ReadTx) EachWaitingName(id registry.RegistrarID, after string, fn func(place string, name registry.DomainName) bool) {
	prefix := ""
	if id != "" {
		prefix = string(id) + " "
	}
	start := append(taskKey(TaskAwaitsRegistrar, prefix+after), 0)
	tx.scan(taskKey(TaskAwaitsRegistrar, prefix), start, func(rest, _ []byte) bool {
		place := string(rest)
		return fn(place, registry.DomainName(place[strings.LastIndexByte(place, ' ')+1:]))
	})
}

// wakeWaits has ticks look again at the names that wait for a registrar, or for any if id is empty. Every write of a
// registrar or a TLD calls it, since AwaitsRegistrar depends on nothing else outside the name.
func (tx *Tx) wakeWaits(id registry.RegistrarID) {
	if tx.FeatureLevel() < registry.LevelWaitsUnchanged {
		return
	}
	isAnyWaiting := false
	tx.EachWaitingName(id, "", func(string, registry.DomainName) bool {
		isAnyWaiting = true
		return false
	})
	if isAnyWaiting {
		tx.PutTask(TaskWakeWaits, string(id), "")
	}
}

// WillWake reports whether a name that is marked as waiting has its note, and either has to wait or is about to be looked at.
func (tx *ReadTx) WillWake(d *registry.Domain) bool {
	_, isWaking := tx.FirstTask(TaskWakeWaits)
	return tx.hasRegistrarWait(d) && (isWaking || tx.AwaitsRegistrar(d))
}

// awaitedRegistrar returns the registrar of a name, unless the name never waits for it. Nothing is
// renewed in a TLD that follows, and nothing is restored in one without a redemption period.
func (tx *ReadTx) awaitedRegistrar(d *registry.Domain) (*registry.Registrar, bool) {
	if tx.FeatureLevel() < registry.LevelAwaitsRegistrar {
		return nil, false
	}
	tld, found := tx.TLD(d.TLD)
	if !found || tld.IsFollowing() {
		return nil, false
	}
	isRestorable := d.Phase == registry.PhaseRedemption && tld.Policy.RedemptionDays > 0
	lacksReport := d.Phase == registry.PhasePendingRestore && tx.FeatureLevel() >= registry.LevelWaitsUnchanged
	if d.IsDeletedByStaff || (d.Phase != registry.PhaseNone && !isRestorable && !lacksReport) {
		return nil, false
	}
	return tx.Registrar(d.Sponsor)
}

// AwaitsRegistrar reports whether the name's registrar cannot renew it, so that the name is kept when
// its time to be renewed or restored, or the time for its restore report, ends.
func (tx *ReadTx) AwaitsRegistrar(d *registry.Domain) bool {
	registrar, found := tx.awaitedRegistrar(d)
	return found && !registrar.MayRenewIn(d.TLD)
}

// WeekAfterReturn returns until when a name is kept at least, because its registrar could not renew it
// until recently. It is zero if there is no such time. A name that has waited gets its whole week
// from now, since a lock or a freeze may have used up the week after the registrar's return.
func (tx *ReadTx) WeekAfterReturn(d *registry.Domain) (until time.Time) {
	registrar, found := tx.awaitedRegistrar(d)
	if !found {
		return until
	}
	if tx.hasRegistrarWait(d) {
		return tx.Now().Add(registry.TimeToRenew)
	}
	weekAgo := tx.Now().Add(-registry.TimeToRenew)
	if !registrar.UpdatedAt.After(weekAgo) {
		return until
	}
	ableSince := tx.Now()
	seen := 0
	tx.VersionsBack(registrar.ROID, math.MaxUint64, 0, func(v *Version) bool {
		then := v.Registrar()
		if then.AwaitsActivation { // an import has brought it, and until then it could renew in the old registry
			return false
		}
		if !then.MayRenewIn(d.TLD) {
			until = ableSince.Add(registry.TimeToRenew)
			return false
		}
		ableSince = v.At
		seen++
		return ableSince.After(weekAgo) && seen < maxRegistrarVersions
	})
	return until
}
