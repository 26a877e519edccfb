package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// changeRun is a series of changes that the actor made to one part. first and last are the log
// positions of its ends. former is the object before the run, and left is the object as the run
// left it.
type changeRun[T any] struct {
	first, last  *fsmpb.LogPlace
	former, left *T
	// isOver is set while the part has a value that somebody else has given it.
	isOver bool
	// undoneAt is set while somebody else's value comes from a narrower undo (see isOfShorterUndo).
	// Such an undo does not end the run.
	undoneAt *fsmpb.LogPlace
	// isMixed is set if somebody else has changed the part in between, and has kept something that the actor added.
	isMixed bool
}

// goesOn reports whether the actor's next change would continue the run. run may be nil.
func (run *changeRun[T]) goesOn() bool { return run != nil && (!run.isOver || run.undoneAt != nil) }

// absence is a time that an object has spent at other registrars.
type absence[T any] struct {
	// before is the object as it left, and after is the object as it returned. after is nil until
	// then.
	before, after *T
	// links holds, by part name, the runs that a domain's registrant and contacts continue when the
	// domain returns. It is empty if the actor was not involved in the transfer, or if staff have
	// chosen a registrant since.
	links map[string]*changeRun[T]
}

// runFinder finds the actor's runs of changes to one object. It reads the object's versions,
// starting with the actor's first change. It does not run as part of Apply.
type runFinder[T any] struct {
	undoKind[T]
	*undoSearch
	roid registry.ROID
	// present is the latest version that has been read. home is the registrar that the object had
	// at the start.
	present  *T
	home     registry.RegistrarID
	runs     map[string]*changeRun[T]
	absences []*absence[T]
}

// findParts notes in the item the actor's last run of changes of each part, and what cannot be undone.
// An object that the actor created goes back to its first version.
func (k undoKind[T]) findParts(s *undoSearch, item *fsmpb.PlanItem) {
	tx := s.tx
	u := s.undo
	f := &runFinder[T]{undoKind: k, undoSearch: s, roid: registry.ROID(item.GetRoid()), runs: map[string]*changeRun[T]{}}
	begin := func(v *store.Version) bool {
		f.present = k.decode(v)
		item.Name = v.Key
		f.home = k.sponsor(f.present)
		if v.IsErased && v.Kind == registry.KindContact {
			addRemark(item, "", registry.LeftErased)
		}
		return false
	}
	from := placeFromProto(item.GetSeen())
	tx.VersionsBack(f.roid, from.Index, from.InEntry, begin)
	isNew := f.present == nil
	hasTakenName := false
	if isNew {
		addRemark(item, "", registry.LeftNew)
	}
	tx.HistoryFrom(f.roid, from, func(v *store.Version) bool {
		hasTakenName = hasTakenName || (isNew && f.hasNameOfOlder(v, from))
		switch {
		case v.Deleted && f.present != nil && isToUndo(u, v):
			item.Parts = append(item.Parts, &fsmpb.UndoPart{Part: partDeletion, First: placeOfVersion(v), Last: placeOfVersion(v)})
		case v.Deleted:
		case f.present == nil:
			begin(v)
		default:
			f.read(v)
		}
		return !v.Deleted
	})
	if f.present != nil {
		f.noteRuns(item)
		f.noteAbsences(item)
	}
	if hasTakenName && len(item.GetParts()) > 0 { // the item of the older object decides what the name stands for
		item.Parts = nil
		addRemark(item, "", registry.LeftConflict)
	}
}

// hasNameOfOlder reports whether the name in v may have been taken from an older host or contact
// during the undo's period.
func (f *runFinder[T]) hasNameOfOlder(v *store.Version, created registry.LogPlace) bool {
	key := v.Key
	if v.Kind == registry.KindContact {
		key = registry.ContactID(key).Key()
	}
	return v.Kind != registry.KindDomain && slices.ContainsFunc(f.tx.ROIDsOf(v.Kind, key), func(other registry.ROID) bool {
		first := f.tx.FirstVersionOf(other)
		return first != nil && first.Place().Precedes(created) && f.tx.LastVersionOf(other).At.UnixMilli() >= f.undo.GetSinceMs()
	})
}

// isInForce reports whether a part still has the value that the actor gave it.
func (f *runFinder[T]) isInForce(part string) bool {
	return f.runs[part] != nil && !f.runs[part].isOver
}

func (f *runFinder[T]) read(v *store.Version) {
	next := f.decode(v)
	from := f.sponsor(f.present)
	to := f.sponsor(next)
	if from == f.home && to != f.home {
		f.leave(v)
	}
	isOwn := isToUndo(f.undo, v) || (f.isInForce(partRequest) && grantsRequest(f.tx, f.undo, f.roid, v))
	f.extendRuns(next, v, isOwn && from == to)
	if (from != f.home || to != f.home) && f.isRegistrantChosen(v) {
		f.absences[len(f.absences)-1].links = nil
	}
	if from != f.home && to == f.home {
		f.comeBack(next, v)
	}
	f.present = next
}

// extendRuns updates the runs with the next version. isOwn says that the actor made the version. A
// version also counts as the actor's if it is an automatic change that the actor's name servers
// asked for, or if it requests a transfer while the actor's transfer code is set.
func (f *runFinder[T]) extendRuns(next *T, v *store.Version, isOwn bool) {
	isOwn = isOwn || f.isAskedByActor(v)
	for _, part := range f.parts {
		switch run := f.runs[part.name]; {
		case part.same(f.present, next):
		case isOwn && (run.goesOn() || (run != nil && part.keepsAdded != nil && part.keepsAdded(f.present, run.former, run.left))):
			*run = changeRun[T]{first: run.first, last: placeOfVersion(v), former: run.former, left: next, isMixed: run.isMixed || !run.goesOn()}
		case isOwn:
			f.runs[part.name] = &changeRun[T]{first: placeOfVersion(v), last: placeOfVersion(v), former: f.present, left: next}
		case part.name == partTransfer && f.isInForce(partCode) && part.same(f.present, new(T)):
			f.runs[part.name] = &changeRun[T]{first: f.runs[partCode].last, last: placeOfVersion(v), former: f.present, left: next}
		case run.goesOn() && part.isValue() && isOfShorterUndo(f.tx, f.undo, f.roid, v):
			run.isOver, run.undoneAt = true, placeOfVersion(v)
		case run != nil:
			run.isOver = !part.same(run.left, next)
			run.undoneAt = nil
		}
	}
}

// leave starts an absence: version v moves the object away from its home registrar.
func (f *runFinder[T]) leave(v *store.Version) {
	away := &absence[T]{before: f.present, links: map[string]*changeRun[T]{}}
	f.absences = append(f.absences, away)
	if v.Kind != registry.KindDomain || (!isToUndo(f.undo, v) && !f.isInForce(partTransfer) && !f.isInForce(partCode)) {
		return
	}
	for _, part := range []string{partRegistrant, partContacts} {
		away.links[part] = &changeRun[T]{first: placeOfVersion(v), former: f.present}
		if run := f.runs[part]; run.goesOn() {
			away.links[part] = &changeRun[T]{first: run.first, former: run.former}
		}
	}
}

// isRegistrantChosen reports whether staff other than the actor have given a domain another registrant
// in a version. The copy that a transfer makes is not their choice.
func (f *runFinder[T]) isRegistrantChosen(v *store.Version) bool {
	before, isDomain := any(f.present).(*registry.Domain)
	if !isDomain || fsmpb.ActorKind(v.ActorKind) != fsmpb.ActorKind_ACTOR_KIND_OPERATOR || isToUndo(f.undo, v) {
		return false
	}
	after := v.Domain()
	if after.Registrant == before.Registrant || after.Registrant == "" {
		return false
	}
	first := contactAt(f.tx, after.Registrant, v.Place())
	return after.Sponsor == before.Sponsor || first == nil || !first.IsCopy
}

// hasReusedID reports whether a contact id of a part has come to stand for another object during a run.
func (f *runFinder[T]) hasReusedID(part string, run *changeRun[T]) bool {
	d, isDomain := any(run.left).(*registry.Domain)
	return isDomain && slices.ContainsFunc(linkedContacts(d, part), func(id registry.ContactID) bool {
		was := contactAt(f.tx, id, placeFromProto(run.first))
		is := contactAt(f.tx, id, placeFromProto(run.last))
		return is != nil && (was == nil || was.ROID != is.ROID)
	})
}

// comeBack ends the latest absence. If staff transferred the domain back, the contacts that it
// returns with count as the actor's change, because they are copies of the contacts that it had at
// the other registrar.
func (f *runFinder[T]) comeBack(next *T, v *store.Version) {
	away := f.absences[len(f.absences)-1]
	away.after = next
	if len(away.links) == 0 || !isStaffTransfer(v) {
		return
	}
	for _, part := range f.parts {
		if run := away.links[part.name]; run != nil {
			run.last = placeOfVersion(v)
			run.left = next
			f.runs[part.name] = run
		}
	}
}

// noteRuns adds each run to the item: as a part to restore, or as a remark that says why the value
// stays.
func (f *runFinder[T]) noteRuns(item *fsmpb.PlanItem) {
	sponsor := f.sponsor(f.present)
	for _, part := range f.parts {
		run := f.runs[part.name]
		if run != nil && run.undoneAt != nil {
			run.last = run.undoneAt
			run.left = f.present
		}
		if run != nil && run.isMixed {
			addRemark(item, part.name, registry.LeftConflict)
		}
		switch {
		case run == nil, sponsor != f.home && f.sponsor(run.left) != sponsor:
		case part.onlyEnds && part.same(run.left, new(T)):
			if part.name != partCode && !part.same(run.former, run.left) {
				addRemark(item, part.name, registry.LeftUncovered) // the actor has ended somebody's request
			}
		case !part.onlyEnds && part.same(run.former, run.left) && !f.hasReusedID(part.name, run):
		case part.stays == "":
			item.Parts = append(item.Parts, &fsmpb.UndoPart{Part: part.name, First: run.first, Last: run.last})
		case !part.same(run.former, f.present):
			addRemark(item, part.name, part.stays)
		}
	}
}

// noteAbsences adds a remark for each value that the object brought back from another registrar and
// that the undo does not restore. If the object is still at another registrar, it adds one remark
// that says so.
func (f *runFinder[T]) noteAbsences(item *fsmpb.PlanItem) {
	if f.sponsor(f.present) != f.home {
		addRemark(item, "", registry.LeftTransferred)
		return
	}
	for _, part := range f.parts {
		if !part.isValue() || findPart(item.GetParts(), part.name) != nil {
			continue
		}
		if slices.ContainsFunc(f.absences, func(away *absence[T]) bool {
			return !part.same(away.before, away.after) && part.same(away.after, f.present)
		}) {
			addRemark(item, part.name, registry.LeftConflict)
		}
	}
}
